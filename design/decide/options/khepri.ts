import { khepri as library } from '../../../core/libraries/khepri';
import { majority, recommendedVoters } from '../../../core/libraries/quorum';
import type { Assessment, NamedUse, Use } from '../assessment';
import { quorumCost } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';
import { raftMetrics } from './ra';

export const khepri: Option = {
  name: 'Khepri',
  sentence: (it) => `Keep ${it} in Khepri: a tree that Raft replicates and each member reads from memory.`,
  decides: 'majority',
  connected: 'trusted',
  keeps: 'disk',
  far: 'Each write waits for a majority, which spans regions.',
  most: {
    nodes: [20, 'the leader sends each write to every member'],
    writesPerSecond: [5_000, 'one leader orders all writes'],
    count: [500_000, 'each member holds all of them in memory'],
    gigabytes: [4, 'each member holds all of it in memory'],
  },
  least: { nodes: [3, 'one or two members tolerate no failure'] },
  partition: library.partition,
  steps: [
    'Run three or five members with stable names and persistent disks, and `join/1` them once.',
    'Give each owner its own path in the tree, and update with a compare-and-swap or a transaction.',
    'Read locally, and use `favor: :consistency` only where the latest write must be seen.',
  ],
  watch: [
    'Set `default_timeout`, or writes without a quorum block forever. One that timed out may still be applied.',
    'Khepri is pre-1.0: read the release notes before each upgrade.',
    'A transaction function runs on every member: no clocks, random numbers or messages.',
  ],
  references: library.references,
  guarantee,
  assessment,
};

function guarantee({ answers: { nodes = 3, regions } }: Use): Guarantee {
  const voters = recommendedVoters(nodes);
  const cutOff = { reads: 'stale', writes: 'fail' } as const;
  return {
    cap: 'CP',
    consistency: 'sequential',
    scope:
      'Writes are linearizable. Default reads are local: a member sees writes in order, but can lag. `favor: :consistency` waits for it to catch up.',
    partitionCost: quorumCost(voters, voters === 1 ? 'nothing is read or written' : 'writes cannot commit and local reads go stale'),
    latency:
      voters === 1
        ? 'Reads come from memory, and each write waits for an fsync.'
        : `Reads on a member come from memory. Each write waits for ${regions ? 'a cross-region' : 'a'} round trip and an fsync on ${majority(voters)} of ${voters} members.`,
    sides: { majority: voters === 2 ? cutOff : { reads: 'stale', writes: 'accepted' }, minority: cutOff },
  };
}

function assessment({ kind, it, module, answers: { nodes = 3 } }: NamedUse): Assessment {
  const voters = recommendedVoters(nodes);
  return {
    pros: [
      'Raft without writing a state machine: paths, compare-and-swap and transactions are built in.',
      'Members keep serving local reads without a quorum.',
      'It runs inside your release, and RabbitMQ keeps its own metadata in it.',
    ],
    cons: [
      kind === 'inventory'
        ? 'A local read can show stock that is gone: take it only by compare-and-swap or in a transaction.'
        : 'A local read can miss a write that another member has already acknowledged.',
      'The whole tree is in every member’s memory, and members need stable names and persistent disks.',
      'The API still changes between minor releases.',
    ],
    reads: `From the local member with \`favor: :low_latency\`.${nodes > voters ? ' A node that is not a member has no copy, and must call one with `:erpc`.' : ''}`,
    writes: `Through the Raft leader. \`${module}.put/2\` overwrites, and \`put/3\` is a compare-and-swap.`,
    quorum: { voters, of: 'the Khepri store' },
    failures:
      voters < 3
        ? [{ when: 'A member stops', result: 'Nothing can be written until it is back, also during a deploy.' }]
        : [
            {
              when: 'The leader crashes',
              result: 'Writes pause for an election, usually seconds. Local reads on the other members continue.',
            },
            { when: 'A member restarts', result: 'It recovers from its snapshot and log, and its reads are stale until it has caught up.' },
          ],
    splitBrain:
      'Raft commits only on a majority of the members. A node that never joined is a one-member store of its own, and accepts writes.',
    detection:
      'Writes and `:khepri.fence/1` time out without a quorum, if you set a timeout: Khepri’s `default_timeout` is `:infinity`. Local reads give no sign.',
    migration: [
      `Join all members before you load anything: \`${module}.join/1\` erases the joining node’s data.`,
      `Pause writes, load ${it} with \`${module}.put/2\`, and compare with the old store before you switch.`,
    ],
    testing: [
      'Run two compare-and-swaps from the same old value to different new ones: exactly one returns `:ok`.',
      voters < 3
        ? 'Stop a member and start it again: no write commits meanwhile, and every acknowledged write is there afterwards.'
        : 'Cut one member off and change a value on the majority. The isolated member returns the old value and cannot write. After healing it returns the new one.',
    ],
    monitoring: [
      { signal: 'Quorum: `:khepri.fence/1` with a five-second timeout, on each member', alert: 'Fails for 30 seconds.' },
      {
        signal: 'Membership: `:khepri_cluster.nodes/0` on each member',
        alert: 'Differs from the intended members, such as a node that lists only itself.',
      },
      raftMetrics.term,
      raftMetrics.commit,
    ],
    rollback: [
      'Pause writes, export the tree with `:khepri.export/4` or `:khepri.get_many/1`, load it into the previous store, and switch back.',
      'Keep the data directories until the export is verified: `:khepri_cluster.reset/0` erases a member’s copy for good.',
    ],
  };
}
