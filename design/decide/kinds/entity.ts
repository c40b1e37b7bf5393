import { stopsWhenIdle } from '../facts';
import type { Option, OptionOverrides } from '../option';
import { kindFrom } from '../option-page';
import { hashRing } from '../options/hash-ring';
import { localProcess } from '../options/local-process';
import { syn } from '../options/syn';
import type { Answers } from '../questions';
import page from './entity.md';

const isPinnedToNode = ({ lives }: Answers): boolean => lives === 'pinned' || lives === 'on-demand-pinned';

const rebalancingPenalty = (answers: Answers): Partial<Option> =>
  isPinnedToNode(answers) ? { against: [7, 'A node that joins takes over running processes, and their connections break.'] } : {};

const lacksRestart = ({ lives }: Answers): Partial<Option> =>
  lives === 'always' ? { lacks: 'The processes must run without callers, and nothing restarts them when their node is lost.' } : {};

const keeperStep =
  'Give {the generated|your} `Keeper` a function that lists the ids that must run: it starts missing ones every five seconds.';

/** Adapts a store-backed option to always-running processes: the keeper replaces the second step, which starts them on demand. */
function withKeeperStep({ steps, watch = [], without = {} }: Partial<Option>): Partial<Option> {
  return {
    recipe: 'always',
    ...(steps && { steps: [steps[0], keeperStep, steps[2]] }),
    without: Object.fromEntries(Object.entries(without).map(([absent, option]) => [absent, withKeeperStep({ watch, ...option })])),
    watch: [
      ...watch.slice(0, 2),
      'The first node to start claims all of them, and the others keep asking: with thousands, give each node a limit.',
    ],
  };
}

/** Whether a replicated registry is enough: every node can hold all names, and callers start the processes. */
function fitsInRegistry({ count = 0, nodes = 0, writesPerSecond = 0, lives }: Answers): boolean {
  return lives !== 'always' && nodes > 1 && nodes <= 30 && count < 100_000 && writesPerSecond <= 1_000;
}

const hashRingOverrides: OptionOverrides = (answers) => ({
  ...(answers.lives === 'always' && {
    recipe: 'always',
    least: {},
    sentence: (subject) =>
      `Spread ${subject} with a hash ring, and let each node keep its share running: the others take over when it is lost.`,
    steps: [hashRing.steps[0], keeperStep, hashRing.steps[2]],
  }),
  ...(fitsInRegistry(answers) && {
    least: {},
    against: [3, 'Below 100,000 processes a registry is simpler, and moves none of them when a node joins.'],
  }),
  ...(answers.nodes === 1
    ? {
        name: 'Plain processes',
        least: {},
        why: 'One node needs no coordination.',
        partition: { majority: 'One node cannot be partitioned.', minority: 'There is no other side.', heal: 'Nothing to do.' },
        watch: ['The state is in memory, and a deploy loses it.', 'A busy id is one process: monitor its message queue.'],
        sentence: (subject) => `Run ${subject} under a local \`Registry\` and supervisor. The same code spreads them when more nodes join.`,
      }
    : rebalancingPenalty(answers)),
});

const redisOverrides = {
  name: 'Plain process, state in Redis',
  keeps: 'disk',
  sentence: (subject) => `Run ${subject} under a local supervisor, keep the state in Redis, and let a key with an expiry name the owner.`,
  steps: [
    'Add your requests to {the generated|your} `handle_call/3`, and save each change as its `:put` clause does.',
    'Send requests with `call/2`, which starts the process if the id has no owner.',
    'On `{:error, {:owned_by, node}}`, send the request to that node.',
  ],
  watch: [
    'A failover can lose the last saves and claims: record final results, such as payments, in a store that rejects duplicates.',
    'Redis can drop state: set `appendonly yes` and `maxmemory-policy noeviction`.',
    'After a crash, an id has no process until its claim expires: 15 seconds.',
  ],
} satisfies Partial<Option>;

const pinnedSynOverrides = {
  recipe: 'pinned',
  why: 'Each process stays where it started, and every node finds it.',
  partition: {
    majority: 'Each side finds its own processes. The others look offline.',
    minority: 'The same.',
    heal: 'Of two processes with one id, callers get the newer one, and the next lookup tells the older one to stop.',
  },
  steps: [
    syn.steps[0],
    'Call `register/1` in the process that holds the connection, and stop it when it receives `:replaced`.',
    'Reach it with `call/2`, and handle `{:error, :offline}` and `{:error, :unknown}`.',
  ],
  watch: [
    'A dead socket looks alive until its heartbeat fails: keep that short.',
    'Other nodes find a new process a moment later: retry before you report it offline.',
  ],
} satisfies Partial<Option>;

const onDemandSynOverrides = {
  watch: [
    'A start waits for the node that the id hashes to, which can be in any region. After five seconds it proceeds alone.',
    'While a node joins, leaves or is silent, an id can start twice, and one process loses the writes that it has acknowledged.',
    'An idle process keeps running until your code stops it.',
  ],
} satisfies Partial<Option>;

const multiRegionSynOverrides = {
  multiRegionDrawback: undefined,
  why: 'Names replicate to every region in the background, so a lookup is local and each process can run near its users.',
} satisfies Partial<Option>;

export const entity = kindFrom(page, {
  detail: 'Many processes with state, each of which should run once.',
  keywords: ['registry', 'Horde', 'syn', 'Swarm', 'actor', 'GenServer', 'tenant', 'room', 'game', 'device', 'sharding'],
  requires: ['Eventual', 'Callers find the process for an id, and duplicates end when nodes meet again.'],
  subject: 'the processes',
  normal: {
    runs: ['postgres'],
    nodes: 3,
    count: 10_000,
    twice: 'harmless',
    late: 'seconds',
    survives: false,
    rolling: true,
    lives: 'on-demand',
    writesPerSecond: 100,
    regions: false,
    crossRegion: true,
    alone: false,
  },
  // With a database available, assume that state is persisted unless the answers suggest that it may be lost.
  implied: (answers) => {
    const { runs = [], lives, twice, alone, regions, offline, partition } = answers;
    // A keeper stops its processes while it cannot reach the database.
    const mustRunCutOff = lives === 'always' && (offline || partition === 'continue');
    return {
      survives: runs.includes('postgres') && !isPinnedToNode(answers) && !mustRunCutOff && twice !== 'merges' && !alone && !regions,
    };
  },
  obvious: ['horde', 'global'],
  fits: {
    'every-node': [
      10,
      'Each node starts the processes that it needs, so nothing is registered across the cluster.',
      (answers) => ({
        ...lacksRestart(answers),
        name: 'Local processes on each node',
        decides: answers.twice === 'damage' && answers.nodes !== 1 ? 'each-side' : 'each-node',
      }),
    ],
    'hash-ring': [9, 'The caller computes the owner, so no registry is replicated.', hashRingOverrides],
    'local-process': [
      8,
      'The row decides who owns the process, so a second one cannot save.',
      ({ lives, twice, survives }) => ({
        ...(stopsWhenIdle('entity', lives) && {
          watch: [...localProcess.watch, 'A process stops after five idle minutes (`@idle`), and loses what it has not saved.'],
        }),
        ...(lives === 'always' && {
          ...withKeeperStep(localProcess),
          watch: [
            ...localProcess.watch,
            'The keeper checks each process with a query. One whose check fails stops until the database is back.',
          ],
        }),
        ...(lives === 'pinned' && {
          watch: [
            '`call/2` would start a process for someone offline: call `start/1` only where the connection arrives, and stop the process with it.',
            'On `:moved`, free the id with `call(id, :stop)`, and start again. At a disconnect, stop only that connection’s own process.',
            ...localProcess.watch.slice(0, 2),
          ],
        }),
        // Here the row records only ownership, so avoid the penalty for persisting disposable state.
        ...(twice === 'damage' && !survives && { keeps: 'shared' }),
      }),
    ],
    log: [8, 'Each partition has one reader: its node runs the processes, and the next one rebuilds them.', rebalancingPenalty],
    redis: [
      8,
      'The state outlives the nodes, and only its owner can save, but a failover can lose the last saves.',
      ({ lives, twice, runs }) => ({
        ...redisOverrides,
        ...(lives === 'always' && withKeeperStep(redisOverrides)),
        ...((twice === 'damage' || !runs?.includes('redis')) && { against: [2, 'A failover of Redis can admit a second owner.'] }),
      }),
    ],
    presence: [
      6,
      'Every node can list them with their metadata, but nothing stops a second one.',
      (answers) => ({
        ...lacksRestart(answers),
        propagationDelay: ['seconds', 'Other nodes see a new process only with the next heartbeat.'],
        least: { nodes: [2, 'on one node a local `Registry` is enough'] },
      }),
    ],
    'separate-clusters': [
      7,
      'Each process runs near its callers, and a broken link between regions starts no duplicate.',
      ({ crossRegion }) => ({
        ...(crossRegion && { against: [5, 'Separate clusters share no registry, and here callers must find a process in any region.'] }),
        decides: 'outside',
        cutOff: 'continue',
        keeps: 'shared',
        singleRegionDrawback: 'One region needs only one cluster.',
        least: {},
      }),
    ],
    syn: [
      7,
      'Every node looks up names locally, and one of two duplicates is stopped when nodes meet.',
      (answers) => ({
        ...lacksRestart(answers),
        ...(answers.lives === 'pinned' ? pinnedSynOverrides : onDemandSynOverrides),
        ...(answers.regions && (answers.count ?? 0) < 100_000 && multiRegionSynOverrides),
      }),
    ],
    batches: [
      9,
      'Made for state that changes all the time: a crash loses the last seconds.',
      (answers) => ({
        decides: 'each-side',
        least: { writesPerSecond: [500, 'saving each change is simpler'] },
        ...lacksRestart(answers),
      }),
    ],
    horde: [
      6,
      'It restarts them elsewhere, without their state unless you write a handoff, and kills one of two after a partition.',
      { keeps: 'memory' },
    ],
    postgres: [
      6,
      'If a request can load the row and save it, no process is needed at all.',
      ({ lives }) => ({
        ...(lives !== 'on-demand' && { against: [4, 'A row holds no connection, and does nothing by itself.'] }),
      }),
    ],
    ra: [
      6,
      'A quorum assigns each owner, which is a lot to operate for a registry.',
      ({ survives }) => ({
        // Only a change of owner waits for the quorum, unless the state is saved there too.
        ...(!survives && { multiRegionDrawback: undefined }),
        sentence: (subject, { survives }) =>
          `Let a Raft group with \`:ra\` decide which node owns each of ${subject}; ${survives ? 'they save their state there, and the next owner starts with it' : 'they run there, outside of the group'}.`,
        most: {
          count: [200_000, 'a deploy changes all owners at once, through one leader'],
          writesPerSecond: [10_000, 'one leader orders every change'],
        },
      }),
    ],
    'raft-groups': [5, 'Only worth it for more processes than one Raft group can assign.'],
    'delta-crdt': [6, 'Every node has a copy of the state, so another node can continue with it.'],
    'ring-copies': [
      7,
      'The state survives rolling deploys and the loss of a node, without a database.',
      (answers) => ({
        ...(answers.survives &&
          answers.twice !== 'merges' && { least: { nodes: [2, 'no other node can hold the state during a deploy'] } }),
        ...lacksRestart(answers),
        ...(isPinnedToNode(answers) && {
          against: [7, 'It holds only values, and here callers must reach the process with the connection.'],
        }),
      }),
    ],
    global: [
      7,
      'A name is visible on every connected node as soon as it is registered, but each registration locks all nodes.',
      lacksRestart,
    ],
  },
});
