import type { Assessment, NamedUse, Use } from '../assessment';
import { quorumCost } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';
import { machineRollback, raftMetrics } from './ra';

export const followers: Option = {
  name: 'Raft core with read-only followers',
  sentence: (it) => `Keep ${it} in a small Raft group, and let all other nodes follow: each reads its own copy and has no vote.`,
  decides: 'majority',
  connected: 'trusted',
  keeps: 'disk',
  far: 'Followers in other regions lag, and their writes wait.',
  most: {
    writesPerSecond: [20_000, 'a few nodes order all writes, and every node receives them'],
    count: [1_000_000, 'every node holds every entry'],
    gigabytes: [16, 'each node holds all of it in memory'],
  },
  least: { nodes: [10, 'so few nodes can all be members'] },
  partition: {
    majority: 'Stays available where a majority of the voters is.',
    minority: 'Reads continue from the last copy. Writes time out.',
    heal: 'Followers fetch the changes since the last version that they saw.',
  },
  steps: [
    'Keep the data on three nodes with `:ra` or Khepri, with a version that increases with each change.',
    'Let every other node load a copy when it starts, and read from it.',
    'Poll every second for changes since the last version seen.',
  ],
  watch: [
    'A lagging follower still serves reads: measure its lag, and take it out of service.',
    'Followers that start together all request full copies: add jitter.',
  ],
  references: ['https://github.com/emqx/mria'],
  guarantee,
  assessment,
};

const votersOf = ({ answers: { nodes = 3 } }: Use): number => Math.min(3, nodes);

function guarantee(use: Use): Guarantee {
  const voters = votersOf(use);
  const cutOff = { reads: 'stale', writes: 'fail' } as const;
  return {
    cap: 'CP',
    consistency: 'eventual',
    scope: 'CP covers writes, which Raft orders. Reads come from a polled copy, so even the writer may not see its write for a second.',
    partitionCost: quorumCost(voters, 'writes time out and copies stop updating'),
    latency: `Reads are ETS lookups. A write waits for ${voters === 1 ? 'an fsync' : 'a round trip and an fsync on two voters'}, and reaches the copies with their next poll.`,
    sides: { majority: voters === 2 ? cutOff : { reads: 'stale', writes: 'accepted' }, minority: cutOff },
  };
}

function assessment(use: NamedUse): Assessment {
  const { it, module } = use;
  const voters = votersOf(use);
  return {
    pros: [
      'Reads never leave the node, and continue while the voters are unreachable.',
      'Followers need no disk or stable name, and adding one does not enlarge the quorum.',
    ],
    cons: [
      'Reads lag by up to a second, and without limit in a partition.',
      'Every node polls the leader each second, and the generated query scans all entries each time.',
      'The generated store overwrites without compare-and-set, and has no delete.',
    ],
    reads: `\`${module}.get/1\` reads this node’s ETS copy.`,
    writes: `\`${module}.put/3\` sends a command from any node to the Raft leader.`,
    quorum: { voters, of: 'the Raft core' },
    failures: [
      voters < 3
        ? { when: 'A voter stops', result: 'Writes and polls fail until it is back.' }
        : { when: 'The leader crashes', result: 'Writes and polls pause for an election, usually seconds. Reads continue.' },
      {
        when: 'A node starts while the voters are unreachable',
        result: 'Its copy is empty, and `get/1` returns `nil` for every key until a poll succeeds.',
      },
    ],
    splitBrain:
      'Only a majority of the voters can commit. Followers never write to their copy on their own, so they can lag but not diverge.',
    detection: `Polls fail, so \`${module}.age/0\` grows on every node that cannot reach a quorum.`,
    migration: [`Form the core, load ${it} with \`put/3\`, and write to both stores while you move readers over node by node.`],
    testing: [
      'Write a value: every node returns it within two seconds.',
      'Cut a follower off from the voters and change the value. The follower returns the old one, its `age/0` grows, and it catches up after healing.',
      'Restart all followers at once with production-sized data: writes still commit while they load.',
    ],
    monitoring: [
      {
        signal: `Age of the copy: \`${module}.age/0\` on each node`,
        alert: 'Above ten seconds: fail the readiness probe. On all nodes at once: page.',
      },
      raftMetrics.term,
      raftMetrics.commit,
    ],
    rollback: [
      `Pause writes, export everything with \`${module}.Raft.query(:since, [0])\`, load it into the previous store, and move readers back.`,
      machineRollback,
    ],
  };
}
