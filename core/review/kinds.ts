/** The kinds of distributed parts that a review knows: what happens to each in a partition, and the rules that look at it. */
import { cachex } from '../libraries/cachex';
import { deltaCrdt } from '../libraries/delta-crdt';
import { etcd } from '../libraries/etcd';
import { global } from '../libraries/global';
import { highlander } from '../libraries/highlander';
import { horde, hordeQuorum } from '../libraries/horde';
import { khepri } from '../libraries/khepri';
import type { Library } from '../libraries/library';
import { mnesia, mnesiaMajority } from '../libraries/mnesia';
import { nebulex } from '../libraries/nebulex';
import { oban } from '../libraries/oban';
import { pubsub, tracker } from '../libraries/phoenix-pubsub';
import { advisoryLock, postgres } from '../libraries/postgres';
import { ra } from '../libraries/ra';
import { swarm } from '../libraries/swarm';
import { syn } from '../libraries/syn';

export type KindId =
  | 'global-name'
  | 'global-lock'
  | 'highlander'
  | 'highlander-pg'
  | 'horde-registry'
  | 'horde-supervisor'
  | 'horde-quorum'
  | 'swarm'
  | 'syn'
  | 'pg'
  | 'pubsub'
  | 'pubsub-adapter'
  | 'tracker'
  | 'ra'
  | 'khepri'
  | 'mnesia'
  | 'mnesia-majority'
  | 'mnesia-local'
  | 'delta-crdt'
  | 'oban'
  | 'quantum'
  | 'repo'
  | 'distributed-cache'
  | 'local-cache'
  | 'ets'
  | 'remote-call'
  | 'node-events'
  | 'decision';

/** Behaviour on the side with the majority of the nodes, on the other side, and after the partition. */
export interface InPartition {
  readonly majority: string;
  readonly minority: string;
  readonly heal: string;
}

/** The same in a few words, for a table. */
export type AtAGlance = readonly [majority: string, minority: string, heal: string];

/**
 * What keeps it consistent: a majority of the nodes, a database or service outside of the cluster, or a merge of what both sides wrote.
 * `one-per-side` and `unmerged` are split-brain by design.
 */
export type Consistency = 'majority' | 'outside' | 'merged' | 'one-per-side' | 'unmerged';

export interface PartKind {
  readonly id: KindId;
  /** As a heading, in the plural where there may be several. */
  readonly heading: string;
  readonly partition: InPartition;
  readonly glance: AtAGlance;
  /** Absent where it holds no state that the nodes share. */
  readonly consistency?: Consistency;
  /** Without these it does not do what `partition` says. */
  readonly needs: readonly string[];
  /** What guarantees more. */
  readonly alternatives: readonly Library[];
  /** Ids of the rules whose findings belong to it. */
  readonly rules: RegExp;
}

const needsMajority: AtAGlance = ['Available', 'Unavailable', 'Catches up'];
const needsService: AtAGlance = ['Available if the database is reachable', 'Available if the database is reachable', 'Nothing to repair'];
const copyPerSide: AtAGlance = ['Runs its own copy', 'Runs its own copy', 'One copy is stopped'];
const namePerSide: AtAGlance = ['Registers the name', 'Registers the same name', 'One process is stopped'];
const merges: AtAGlance = ['Accepts writes', 'Accepts writes', 'Merges both sides'];
const unaffected: AtAGlance = ['Unaffected', 'Unaffected', 'Nothing to repair'];

/** A kind that is a library, with the facts that are known of it. */
function fromLibrary(
  id: KindId,
  heading: string,
  { partition, needs }: Library,
  consistency: Consistency | undefined,
  glance: AtAGlance,
  rules: RegExp,
  alternatives: readonly Library[] = [],
): PartKind {
  return { id, heading, partition, glance, ...(consistency && { consistency }), needs, alternatives, rules };
}

/** What keeps a single holder, or a single run, through a partition. */
const single: readonly Library[] = [advisoryLock, oban, ra];

/** `:global` keeps names and locks, and its needs are about both. */
const isAboutLocks = (need: string): boolean => /\block\b/.test(need);

/** Every kind, in the order in which a review shows them: what must be single first, what each node has for itself last. */
export const partKinds: readonly PartKind[] = [
  {
    id: 'decision',
    heading: 'Custom leader elections and quorums',
    partition: {
      majority: 'Decides by the nodes that this code counts. See the findings.',
      minority: 'Decides as well, unless the code requires a majority of the configured nodes.',
      heal: 'Conflicting decisions remain unless this code resolves them.',
    },
    glance: ['Decides', 'May decide as well', 'Conflicts remain'],
    needs: ['Count the configured voters, including this node, and decide only with more than half of them.'],
    alternatives: single,
    rules: /^(?:election-|quorum-|bootstrap-)/,
  },
  {
    ...fromLibrary('global-name', '`:global` names', global, 'one-per-side', namePerSide, /^global-(?!lock)/, single),
    needs: global.needs.filter((need) => !isAboutLocks(need)),
  },
  {
    id: 'global-lock',
    heading: '`:global` locks',
    partition: {
      majority: 'Grants the lock. Only the nodes that are connected are asked.',
      minority: 'Grants the same lock.',
      heal: 'Nothing is reconciled: work that both sides did under the lock remains.',
    },
    glance: ['Grants the lock', 'Grants the same lock', 'Duplicate work remains'],
    consistency: 'one-per-side',
    needs: [
      ...global.needs.filter(isAboutLocks),
      'Use it only to avoid duplicate work. It does not protect a resource outside the cluster.',
    ],
    alternatives: [advisoryLock, etcd, ra],
    rules: /^global-lock-/,
  },
  fromLibrary('highlander', '`Highlander` singletons', highlander, 'one-per-side', copyPerSide, /^$/, single),
  fromLibrary('highlander-pg', '`HighlanderPG` singletons', advisoryLock, 'outside', needsService, /^$/),
  fromLibrary('horde-supervisor', 'Horde supervisors', horde, 'one-per-side', copyPerSide, /^horde-(?!name|quorum)/, single),
  fromLibrary(
    'horde-quorum',
    'Horde supervisors with a quorum',
    hordeQuorum,
    'one-per-side',
    ['Starts the missing children', 'Keeps its children, starts none', 'One copy is stopped'],
    /^horde-quorum/,
    single,
  ),
  {
    ...fromLibrary('horde-registry', 'Horde registries', horde, 'one-per-side', namePerSide, /^horde-name/, single),
    partition: {
      majority: 'Registers names on its side.',
      minority: 'Registers the same names on its side.',
      heal: horde.partition.heal,
    },
  },
  fromLibrary('swarm', 'Swarm names', swarm, 'one-per-side', namePerSide, /^swarm-/, single),
  fromLibrary('syn', '`:syn` names and groups', syn, 'one-per-side', namePerSide, /^syn-/, single),
  fromLibrary('oban', 'Oban jobs', oban, 'outside', needsService, /^$/),
  {
    id: 'quantum',
    heading: 'Quantum schedulers',
    partition: {
      majority: 'Every node that starts a scheduler runs its jobs, with or without a partition.',
      minority: 'The same.',
      heal: 'Nothing to repair: the schedulers do not coordinate.',
    },
    glance: ['Runs its jobs', 'Runs its jobs', 'Nothing to repair'],
    needs: ['For jobs that must run once, start a single scheduler or take a lock outside the cluster for each run.'],
    alternatives: [oban, advisoryLock, highlander],
    rules: /^scheduler-/,
  },
  fromLibrary('ra', '`:ra` state machines', ra, 'majority', needsMajority, /^ra-/),
  fromLibrary('khepri', 'Khepri', khepri, 'majority', needsMajority, /^$/),
  fromLibrary(
    'mnesia-majority',
    'Mnesia tables with `majority: true`',
    mnesiaMajority,
    'majority',
    ['Available', 'Unavailable', 'Needs a restart of the minority'],
    /^$/,
  ),
  fromLibrary(
    'mnesia',
    'Mnesia tables on several nodes',
    mnesia,
    'unmerged',
    ['Accepts writes', 'Accepts writes', 'Stays inconsistent'],
    /^mnesia-/,
    [postgres, khepri, mnesiaMajority],
  ),
  {
    id: 'mnesia-local',
    heading: 'Mnesia tables without known copies',
    partition: {
      majority: 'Unaffected if the table exists on this node only.',
      minority: 'The same. A node that reads the table remotely loses access to it.',
      heal: 'Nothing to repair.',
    },
    glance: unaffected,
    needs: ['If copies are added elsewhere, by hand or by a library, treat it as a table on several nodes.'],
    alternatives: [],
    rules: /^$/,
  },
  fromLibrary('delta-crdt', 'Delta CRDTs', deltaCrdt, 'merged', merges, /^crdt-/),
  fromLibrary(
    'tracker',
    'Phoenix Presence and trackers',
    tracker,
    'merged',
    ['Lists its own side', 'Lists its own side', 'Merges both sides'],
    /^tracker-/,
  ),
  fromLibrary(
    'pubsub',
    '`Phoenix.PubSub`',
    pubsub,
    undefined,
    ['Delivers on its own side', 'Delivers on its own side', 'Missed messages are lost'],
    /^pubsub-/,
  ),
  {
    id: 'pubsub-adapter',
    heading: '`Phoenix.PubSub` with a custom adapter',
    partition: {
      majority: 'Nodes that reach the service behind the adapter deliver to each other.',
      minority: 'Nodes that cannot reach it deliver to themselves at most.',
      heal: 'Missed messages are lost unless the adapter stores them.',
    },
    glance: ['Depends on the adapter', 'Depends on the adapter', 'Depends on the adapter'],
    needs: [],
    alternatives: [],
    rules: /^$/,
  },
  {
    id: 'pg',
    heading: '`:pg` process groups',
    partition: {
      majority: 'Each group contains only the processes on this side, once the other nodes are considered down.',
      minority: 'The same.',
      heal: 'Both sides exchange their members again. Messages sent in the meantime are lost.',
    },
    glance: ['Sees its own side', 'Sees its own side', 'Merges both sides'],
    needs: ['Treat the members as the processes that can be reached now, not as all processes. Do not elect a leader from them.'],
    alternatives: [],
    rules: /^pg-/,
  },
  {
    id: 'remote-call',
    heading: 'Remote calls and messages',
    partition: {
      majority: 'Calls to the other side fail: at once when the node is considered down, otherwise when they time out.',
      minority: 'The same.',
      heal: 'Calls work again once the nodes are connected. A call that failed may still have been executed, and messages are lost.',
    },
    glance: ['Calls to the other side fail', 'Calls to the other side fail', 'Failed calls may have been executed'],
    needs: [],
    alternatives: [],
    rules: /^(?:rpc|erpc|remote|multicall|node-spawn|node-list)-/,
  },
  {
    id: 'node-events',
    heading: 'Node monitoring',
    partition: {
      majority: 'Receives `:nodedown` for each node on the other side. A partition looks the same as a crash.',
      minority: 'The same.',
      heal: 'Receives `:nodeup` for each node once something connects them again.',
    },
    glance: ['Receives `:nodedown`', 'Receives `:nodedown`', 'Receives `:nodeup` when reconnected'],
    needs: [],
    alternatives: [],
    rules: /^(?:monitor-nodes|nodedown|node-connect)-/,
  },
  fromLibrary('repo', 'Ecto databases', postgres, 'outside', needsService, /^repo-/),
  fromLibrary(
    'distributed-cache',
    'Distributed caches',
    nebulex,
    undefined,
    ['Serves its own side', 'Serves its own side', 'May return old values'],
    /^$/,
  ),
  fromLibrary('local-cache', 'Local caches', cachex, undefined, unaffected, /^$/),
  {
    id: 'ets',
    heading: 'Local ETS tables',
    partition: {
      majority: 'Unaffected: each node has its own table, with its own content.',
      minority: 'The same.',
      heal: 'Nothing is exchanged unless this code does so.',
    },
    glance: unaffected,
    needs: ['Do not keep data here that must be the same on all nodes, such as a cluster-wide limit or counter.'],
    alternatives: [],
    rules: /^ets-/,
  },
];
