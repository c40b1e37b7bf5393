import { ra } from '../../../core/libraries/ra';
import type { Assessment, NamedUse, Use } from '../assessment';
import type { KindId } from '../ids';
import { majorityOnly, quorumCost } from '../in-cluster';
import type { Option } from '../option';
import type { Guarantee } from '../types';
import { machineRollback, raftMetrics } from './ra';

export const raftGroups: Option = {
  name: 'Multi-Raft: groups split by key',
  sentence: (it) => `Split ${it} by key over many Raft groups with \`:ra\`, each with its own leader and up to three members.`,
  decides: 'majority',
  connected: 'trusted',
  keeps: 'disk',
  far: 'Each write waits for a majority, which may span regions.',
  least: { nodes: [3, 'one or two members tolerate no failure'] },
  partition: {
    majority: 'Each group continues on the side that has a majority of its members.',
    minority: 'For groups without a majority here, writes and consistent reads time out.',
    heal: 'Nothing to repair: members that were cut off catch up from the log.',
  },
  steps: [
    'Set `@groups` (64 as generated) well above the number of nodes, and hash each key to a group.',
    'Start each group on up to three nodes with stable names and persistent disks, spread evenly.',
    'Before you add nodes, store the group-to-nodes map in a small group of its own, and let callers cache it.',
  ],
  watch: [
    'No command spans two groups: put what must change together under one key.',
    'Move a group one member at a time: add the new member, wait until it has caught up, then remove the old one.',
    'All groups on a node share one write-ahead log: measure its fsync latency.',
  ],
  references: ra.references,
  guarantee,
  assessment,
};

const membersOf = ({ answers: { nodes = 3 } }: Use): number => Math.min(3, nodes);

function guarantee(use: Use): Guarantee {
  const members = membersOf(use);
  return {
    cap: 'CP',
    consistency: 'linearizable',
    scope: 'Each key is linearizable, and nothing is atomic across groups. Majority and minority are per group, not per cluster.',
    partitionCost:
      members < 3
        ? quorumCost(members, 'writes and consistent reads time out')
        : 'A key is available only on the side with two of its group’s three members. Elsewhere its reads and writes time out.',
    latency:
      members === 1
        ? 'Each write waits for an fsync on the only node.'
        : `A write waits for ${use.answers.regions ? 'a cross-region' : 'a'} round trip and two fsyncs. \`:ra\` has no leader leases, so a linearizable read costs a heartbeat round.`,
    sides: members === 2 ? { majority: majorityOnly.minority, minority: majorityOnly.minority } : majorityOnly,
  };
}

/** What the generated key-value store leaves to the application. */
const missing: Partial<Record<KindId, string>> = {
  inventory: 'An order for items in different groups is not atomic: reserve each by compare-and-set, and give them back if one fails.',
  events: 'The generated code stores versioned values: appending, consumer offsets, redelivery and retention are yours to write.',
  entity: 'The generated code is only a versioned store: starting the processes and taking over from a dead owner are yours to write.',
};

function assessment(use: NamedUse): Assessment {
  const { kind, it, module, answers } = use;
  const members = membersOf(use);
  const spreads = (answers.nodes ?? 3) > 3;
  return {
    pros: [
      'Every group has its own leader, so writes to different groups proceed in parallel.',
      spreads
        ? 'Each node stores only the groups that it belongs to, so the data can outgrow one node’s memory.'
        : 'Keys are already split, so groups can move to new nodes later without rehashing.',
      'An election pauses only the keys of that group.',
    ],
    cons: [
      missing[kind] ?? 'There are no transactions or queries across groups: a change to two keys needs a saga or a two-phase commit.',
      'Placing and rebalancing groups is yours to build, and changing their number moves most keys.',
      'CockroachDB and TiKV serve reads under leader leases, which assume bounded clock drift. `:ra` has none, so read-heavy keys pay for a quorum on every read.',
    ],
    reads: 'Through the leader of the key’s group with `:ra.consistent_query/2`.',
    writes: 'To the leader of the key’s group with `:ra.process_command/3`, as a compare-and-set on the key’s version.',
    quorum: { voters: members, of: 'each group' },
    failures:
      members < 3
        ? [{ when: 'A node stops', result: 'Every group stops until it is back.' }]
        : [
            { when: 'A node crashes', result: 'The groups that it led elect new leaders, usually within seconds. The others continue.' },
            {
              when: 'Two nodes are down at once',
              result: spreads
                ? 'Groups with members on both stop, however large the cluster is. The others continue.'
                : 'Every group stops.',
            },
            {
              when: 'A node loses its disk',
              result: 'Its members stay out. In each group, call `:ra.remove_member/2`, `:ra.start_server/5` and `:ra.add_member/2`.',
            },
          ],
    splitBrain: 'Each group commits only with a majority of its own members, so at most one side can write a given key.',
    detection:
      'Members that lose their leader start an election. Callers get `{:error, :unknown}` for the keys of groups without a reachable quorum.',
    clocks: 'Ordering does not depend on clocks. Idempotency keys are kept for at least an hour by each leader’s wall clock.',
    migration: [
      'Choose the number of groups before the first write: it is part of the hash.',
      `Move ${it} one group at a time: pause writes to its keys, load them with \`${module}.put/4\` at version 0, compare, and switch.`,
    ],
    testing: [
      'Write one key from two processes with the same version: one succeeds, and the other gets `{:error, {:changed, version}}`.',
      members < 3
        ? 'Cut a caller off from the members: its writes return `{:error, :unknown}`. After healing, a retry with the same id is applied once.'
        : 'Cut one node off and write a key of every group on both sides: all writes succeed on the larger side, and none on the isolated node.',
    ],
    monitoring: [
      {
        signal: 'Leaders: `state` in `:ra.key_metrics/1` (`:ra` 2.7 and later) for the members of every group',
        alert: 'A group has no `:leader` for 30 seconds.',
      },
      ...(members < 3
        ? []
        : [
            {
              signal: 'Groups led by each node: `:ra_leaderboard.lookup_leader/1`',
              alert: 'A node leads twice its share: rebalance with `:ra.transfer_leadership/2`.',
            },
          ]),
      raftMetrics.commit,
      raftMetrics.snapshot,
    ],
    rollback: [
      'Group by group: pause writes, export with `:ra.consistent_query/2`, and route its keys back. Exports of different groups are not one snapshot unless all writes are paused.',
      machineRollback,
    ],
  };
}
