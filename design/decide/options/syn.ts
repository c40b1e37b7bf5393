import { fullMeshLimit } from '../../../core/libraries/erlang';
import { syn as library } from '../../../core/libraries/syn';
import type { Assessment, NamedUse, Use } from '../assessment';
import type { KindId } from '../ids';
import { bothSidesWrite, nodedownDelay, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const syn: Option = {
  name: 'syn',
  sentence: (it) => `Register ${it} with \`:syn\`: every node holds each name with its metadata, and looks it up locally.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  late: ['seconds', 'Names replicate asynchronously: another node may not find a process that has just started.'],
  far: 'Every name is replicated to every region.',
  most: {
    nodes: [fullMeshLimit, 'every name is sent to every node'],
    count: [1_000_000, 'every node holds every name'],
    writesPerSecond: [10_000, 'every start and stop is sent to every node'],
  },
  least: { nodes: [2, 'on one node a local `Registry` is enough'] },
  partition: {
    ...library.partition,
    heal: 'The process on the node whose name sorts first stays. The other stops, and its state is lost.',
  },
  steps: [
    'Add the same scope on every node with `:syn.add_node_to_scopes/1`.',
    'Register each process with `{:via, :syn, {scope, id}}` or `:syn.register/4`, and use the running one when the name is taken.',
    'Write `resolve_registry_conflict/4`: it must choose the same process on both nodes, and stop the other.',
  ],
  watch: [
    'A process dies with its node, and syn does not restart it.',
    'Every node holds every entry: if you need only a count, count on each node instead.',
  ],
  references: library.references,
  guarantee,
  assessment,
};

/** Whether each id is a group that its connection joins, instead of a unique name. */
const isPinned = ({ kind, answers }: Use): boolean => kind === 'entity' && answers.lives === 'pinned';

function guarantee(use: Use): Guarantee {
  if (use.answers.nodes === 1) return onOneNode('Lookups are ETS reads, and calls stay on the node.');
  return {
    cap: 'AP',
    consistency: 'eventual',
    scope: 'Registrations and their metadata converge on all connected nodes. The processes’ own state is not replicated or merged.',
    partitionCost: isPinned(use)
      ? 'Connections on the other side look offline, and a client that reconnects can have a process on each side.'
      : use.kind === 'presence'
        ? 'Users who are connected to the other side look offline.'
        : 'Each side sees only its own processes, and can register the same name. On healing, one duplicate is stopped.',
    latency: 'Lookups are local ETS reads. Registering a local process waits for no other node, and replicates in the background.',
    sides: bothSidesWrite,
  };
}

const drawbacks: Partial<Record<KindId, string>> & { readonly presence: string } = {
  presence: 'Callbacks report joins and leaves, but sending diffs to clients is yours to write.',
  metadata: 'Every entry must belong to a live process, so it cannot describe something that is stopped.',
};

function assessment(use: NamedUse): Assessment {
  const { kind, module, answers } = use;
  const pinned = isPinned(use);
  const general: Assessment = {
    pros: [
      'Registration takes no cluster-wide lock, so it keeps up with frequent starts and stops.',
      'Processes stay where they started: a node that joins moves nothing.',
      'An entry is removed when its process exits or its node disconnects.',
    ],
    cons: [
      drawbacks[kind] ?? 'It is a registry, not a supervisor: nothing restarts a lost node’s processes or restores their state.',
      pinned
        ? 'Just after a reconnect, another node can still route to the old process or report the id as offline.'
        : 'Two nodes that register a name at the same moment both succeed, until the conflict is resolved.',
      'Every node in the scope stores every entry, and a joining node receives them all.',
    ],
    reads: pinned
      ? `\`${module}.newest/1\` reads the id’s group from the local table.`
      : '`:syn.lookup/2` and via tuples read the local table.',
    writes: `The process’s own node records the ${pinned ? 'membership' : 'name'}, then broadcasts it to the scope.`,
    quorum: 'None: each node is the authority for its own processes.',
    failures: [
      {
        when: 'A node crashes',
        result: pinned
          ? 'Its ids are offline until their clients reconnect.'
          : 'Its entries are removed once it is declared down. A process that is started again has none of the old state.',
      },
    ],
    splitBrain: pinned
      ? 'Both processes stay in the group. The next lookup picks the newer one, and sends `:replaced` to the older.'
      : 'Not prevented. `resolve_registry_conflict/4` runs on both nodes, keeps the process on the node whose name sorts first, and stops the other.',
    detection: `Unreachable nodes drop out of \`:syn.subcluster_nodes/2\`. ${nodedownDelay}`,
    clocks: pinned
      ? 'The newer connection is chosen by wall clock. A registration is stamped later than those it can see, so skew matters only for those it cannot.'
      : 'syn’s default resolver compares wall clocks. The generated one compares node names, so skew does not affect it.',
    ignoresSkew: !pinned,
    migration: [
      'Add the scope on every node, and register in both the old registry and syn. Switch lookups once every running process is in both.',
    ],
    testing: [
      pinned
        ? 'Connect one id to a second node while its first socket is still open: calls reach the new process, and the old one receives `:replaced`.'
        : 'Start one id on two nodes at once: when the registries have synced, one process is alive and both nodes find it.',
      `Cut one node off and ${pinned ? 'connect' : 'start'} the same id on both sides. After healing${pinned ? ' and one lookup' : ''}, every node finds the same process, and the other has exited.`,
    ],
    monitoring: [
      {
        signal: `Entries: \`:syn.${pinned ? 'group_count' : 'registry_count'}/1\` on each node`,
        alert: answers.nodes === 1 ? 'Above 1,000,000.' : 'More than 1% apart between nodes for two minutes.',
      },
      {
        signal: pinned
          ? 'Replaced connections: count the `:replaced` messages'
          : 'Conflicts: count the calls of `resolve_registry_conflict/4`',
        alert: pinned
          ? 'One id is replaced several times a minute: two clients share it.'
          : 'A sustained rate outside a deploy: each one discards a process.',
      },
      ...withPeers(answers, {
        signal: `Nodes in the scope: \`:syn.subcluster_nodes(${pinned ? ':pg' : ':registry'}, scope)\``,
        alert: 'One of the other nodes is missing for a minute, outside a deploy.',
      }),
    ],
    rollback: [
      'Register in both registries again, switch lookups back, then remove the scope. syn stores nothing on disk; the state of a stopped duplicate cannot be recovered.',
    ],
  };
  return kind === 'presence' ? asGroups(general, use) : general;
}

/** Each topic is a group that connections join, so there are no names to conflict. */
function asGroups({ clocks: _, ...general }: Assessment, { module, answers }: NamedUse): Assessment {
  return {
    ...general,
    cons: [drawbacks.presence, 'Every node in the scope stores every connection, and a joining node receives them all.'],
    reads: `\`${module}.online/1\` reads the topic’s group from the local table.`,
    writes: `\`${module}.track/3\` joins the group on the connection’s node, which broadcasts that to the scope.`,
    failures: [{ when: 'A node crashes', result: 'Its users are removed once it is declared down, and return when they reconnect.' }],
    splitBrain: 'Each side lists its own connections. After healing, a group is the union of both, and no process is stopped.',
    testing: [
      'Connect one user to two nodes, and close one connection: the user stays online.',
      'Cut one node off: each side lists only its own users. After healing, both list all.',
    ],
    monitoring: [
      { signal: 'Members of a busy topic: `:syn.member_count/2` on each node', alert: 'More than 1% apart between nodes for two minutes.' },
      ...withPeers(answers, {
        signal: 'Nodes in the scope: `:syn.subcluster_nodes(:pg, scope)`',
        alert: 'One of the other nodes is missing for a minute, outside a deploy.',
      }),
    ],
    rollback: ['Track connections in both again, switch lookups back, then remove the scope. syn stores nothing on disk.'],
  };
}
