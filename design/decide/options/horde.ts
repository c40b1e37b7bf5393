import { horde as library, quorumDefect } from '../../../core/libraries/horde';
import type { Assessment, NamedUse, Use } from '../assessment';
import type { KindId } from '../ids';
import { bothSidesWrite, nodedownDelay, onOneNode, withPeers } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';

export const horde: Option = {
  name: 'Horde',
  sentence: (it) => `Run ${it} under Horde, which fails over to another node when one stops.`,
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'copies',
  late: ['seconds', 'Names replicate asynchronously: another node may not find a process that has just started.'],
  far: 'Every change is sent to every member, in every region.',
  most: {
    nodes: [30, 'every process is replicated to every member'],
    count: [20_000, 'every member tracks every process'],
    writesPerSecond: [500, 'every start and stop is sent to every member'],
  },
  least: { nodes: [2, 'on one node a local `Registry` is enough'] },
  partition: library.partition,
  steps: [
    'Set `members: :auto` on the registry and the supervisor, on every node.',
    'Return `:ignore` from `start_link/1` when the name is taken, and handle `{:EXIT, _, {:name_conflict, _, _, _}}`.',
    'Persist the state elsewhere: Horde restarts the process without it.',
  ],
  watch: [
    'After a partition one duplicate is stopped, and it may be the one with newer state.',
    'Processes that every node starts at boot conflict as soon as two nodes connect.',
    `Up to ${quorumDefect.until}, its quorum distribution does not stop the minority’s processes.`,
  ],
  references: library.references,
  guarantee,
  assessment,
};

function guarantee({ answers }: Use): Guarantee {
  if (answers.nodes === 1) return onOneNode('Lookups are ETS reads, and calls stay on the node.');
  return {
    cap: 'AP',
    consistency: 'eventual',
    scope: 'The registry and the list of children converge. The processes’ own state is not replicated or merged.',
    partitionCost: 'Each side can run its own copy of every process. On healing, one copy is stopped and its state is lost.',
    latency: 'Lookups are local, and a call goes to the owner’s node. Other nodes see a new name after a sync, every 300 ms by default.',
    sides: bothSidesWrite,
  };
}

const drawbacks: Partial<Record<KindId, string>> = {
  job: 'It supervises workers, not jobs: there is no queue, schedule or record of what ran.',
  leader: 'It is not an election: there is no quorum or fencing token to stop a second leader.',
};

function assessment({ kind, module, answers }: NamedUse): Assessment {
  const isSingleton = kind !== 'entity';
  return {
    pros: [
      'It restarts a lost node’s processes on the remaining nodes, without waiting for a caller.',
      'Its API mirrors `Registry` and `DynamicSupervisor`, and it needs no database.',
    ],
    cons: [
      drawbacks[kind] ?? 'Every member holds every name and child specification, so frequent starts and stops load all nodes.',
      'Duplicates occur even without a partition, when two nodes register a name within one sync interval.',
      'A restarted process begins with its initial arguments, not its last state.',
    ],
    reads: `\`${module}.via/1\` resolves a name in the local copy of the registry.`,
    writes: `\`${module}.start_child/1\` starts the process on a node that Horde chooses, and the name replicates in the background.`,
    quorum: 'None: with `members: :auto`, each side of a partition considers itself the whole cluster.',
    failures: [
      ...withPeers(answers, {
        when: 'A node crashes',
        result: 'Once it is declared down, the others restart its processes. Calls to them exit until then.',
      }),
      {
        when: answers.nodes === 1 ? 'The node restarts' : 'All nodes stop at once',
        result: `The list of children is lost: ${isSingleton ? `\`${module}.Keeper\` starts the worker again five seconds after boot` : 'your code must start them again'}.`,
      },
    ],
    splitBrain:
      'Not prevented. When the registries merge, one process keeps the name, and the other receives a `:name_conflict` exit signal and must stop.',
    detection: `Membership follows node connections. ${nodedownDelay}`,
    clocks: 'Name conflicts are resolved by delta_crdt’s monotonic timestamps, which in practice favour the VM with the longest uptime.',
    ignoresSkew: true,
    migration: isSingleton
      ? [`Stop the old process before you deploy: \`${module}.Keeper\` does not see it, and starts a second.`]
      : [
          'Deploy Horde on every node first, with no children.',
          'Then stop each old process and start it with `start_child/1`: Horde does not see names in another registry.',
        ],
    testing: [
      'Kill one node of three: each of its processes runs again on exactly one other node, with the state that it saved.',
      'Cut one node off until both sides run the same name. After healing, one process is registered and the other has exited.',
    ],
    monitoring: [
      {
        signal: 'Backlog: `message_queue_len` in the telemetry event `[:horde, :supervisor]`',
        alert: 'Above 1,000 messages for a minute.',
      },
      {
        signal: `Names: \`Horde.Registry.count(${module}.Registry)\` on each node`,
        alert: 'Differs between nodes, or from the expected number, for two minutes.',
      },
      { signal: 'The “also runs on” warning in the log', alert: 'Any outside a deploy: a process ran twice.' },
    ],
    rollback: [
      ...(isSingleton ? [`Remove \`${module}.Keeper\` first, or it starts the worker again.`] : []),
      'Let each process save its state, stop it with `Horde.DynamicSupervisor.terminate_child/2`, and start it the previous way.',
      'Remove Horde last: a child that is still listed is restarted on the remaining members. Unsaved state cannot be recovered.',
    ],
  };
}
