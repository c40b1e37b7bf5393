import { type Hover, hoverOf, qualifiedFunctionNames } from './hover';
import type { Behaviours, Library, LibraryFunctionTable, Packages, Replacements } from './library';
import { needsMajorityPreset, type PartKind } from './part';

export const ra: Library = {
  name: 'Raft with :ra',
  partition: {
    majority: 'Stays available. If the leader was cut off, commands wait for an election, usually seconds.',
    minority: 'Commands time out (`{:timeout, server_id}` from `:ra`), and may still commit later. `:ra.local_query/3` returns stale data.',
    heal: 'Members catch up from the log or a snapshot. No acknowledged command is lost.',
  },
  needs: [
    'Three or five voters with stable names and persistent storage, with `config :ra, data_dir:` as a charlist.',
    'A deterministic `apply/3` with a catch-all clause, and an idempotency key in every command.',
    'A mechanism that reconnects nodes after a partition, which :ra does not do.',
  ],
  references: ['https://github.com/rabbitmq/ra', 'https://raft.github.io/raft.pdf'],
};

export const functions: LibraryFunctionTable = [
  [':ra', 'writes store', 'process_command', { raft: true, value: 1, onlyValue: true, leaves: 'goes into the Raft log', waits: true }],
  [':ra', 'writes store', 'pipeline_command', { raft: true, value: 1, onlyValue: true, leaves: 'goes into the Raft log' }],
  [':ra', 'reads store', 'consistent_query leader_query local_query', { raft: true, waits: true }],
  [':ra', 'reads store', 'members', { waits: true }],
  [':ra', 'starts voters', 'start_cluster/3 start_or_restart_cluster/3', { members: 2 }],
  [':ra', 'starts voters', 'start_cluster start_or_restart_cluster', { members: 3 }],
  [':ra', 'starts voters', 'start_server/5', { members: 4 }],
];

// 2.16.0 was the last version for OTP 25.
// Before 2.4.6, a new leader can answer a consistent query with stale data (rabbitmq/ra cc797663).
export const packages: Packages = {
  ra: { cluster: true, version: '3.1.10', requirement: '>= 2.4.6 and < 4.0.0', otp: '26', recoversInMs: 30_000 },
};

export const hovers: readonly Hover[] = [
  hoverOf(
    ra,
    ':ra',
    'process_command pipeline_command transfer_leadership trigger_election restart_server start_server',
    'ra-timeout-as-failure',
    'ra-stale-read',
  ),
  {
    ...hoverOf(ra, ':ra', 'consistent_query consistent_aux', 'ra-stale-read', 'ra-result-shape'),
    split: 'Majority side: returns the latest state after a round trip to a majority. Minority side: returns `{:timeout, server_id}`.',
  },
  {
    ...hoverOf(ra, ':ra', 'leader_query', 'ra-stale-read', 'ra-result-shape'),
    split: 'A leader on the minority side that has not yet noticed the partition returns stale data.',
  },
  {
    functions: [':ra.local_query', ':ra_leaderboard.lookup_leader', ':ra_leaderboard.lookup_members'],
    split: 'Returns this node’s data on both sides. On the minority side, the data is increasingly stale.',
    heal: ra.partition.heal,
    rules: ['ra-stale-read'],
  },
  {
    ...hoverOf(
      ra,
      ':ra',
      'add_member remove_member leave_and_terminate leave_and_delete_server delete_cluster',
      'ra-timeout-as-failure',
      'quorum-even-or-two-node',
    ),
    split:
      'A membership change is a command. The majority side commits it. On the minority side it returns `{:timeout, server_id}` and may still take effect later.',
  },
  {
    functions: qualifiedFunctionNames(':ra', 'start_cluster start_or_restart_cluster'),
    split:
      'Forms the cluster only if a majority of the listed members can be reached. Otherwise, it returns `{:error, :cluster_not_formed}`.',
    heal: 'Members that could not be started are listed in `{:ok, started, not_started}` and must be started later.',
    rules: ['ra-start-cluster-signature', 'ra-config-durability'],
  },
];

export const behaviours: Behaviours = {
  ':ra_machine': {
    callbacks:
      'init/1 apply/3 state_enter/2 tick/2 snapshot_installed/4 init_aux/1 handle_aux/5 handle_aux/6 overview/1 live_indexes/1 snapshot_module/0 version/0 which_module/1',
  },
};

export const parts: readonly PartKind[] = [
  {
    ...ra,
    ...needsMajorityPreset,
    id: 'ra',
    heading: '`:ra` state machines',
    rules: /^ra-/,
    found: [
      { use: ':ra_machine' },
      { calls: qualifiedFunctionNames(':ra', 'start_cluster start_or_restart_cluster start_server'), name: 'cluster started in {module}' },
    ],
  },
];

/** The tags of a machine spec: `{:module, Machine, config}` or `{:simple, fun, state}`. */
export const machineTags = ['module', 'simple'];

/**
 * Signatures from before ra 2.0 added the `system` argument. `since` is the major version that removed the signature. If the arity still
 * exists, the old form is recognised by a machine spec at index `machine`, or by having only server ids.
 */
export const withoutSystem = [
  { calls: 'start_cluster/3 start_cluster/4 start_or_restart_cluster/3 start_or_restart_cluster/4', since: 2, machine: 1 },
  { calls: 'start_server/4', since: 2, machine: 2 },
  { calls: 'force_delete_server/1 leave_and_terminate/1', since: 2 },
  { calls: 'leave_and_terminate/2', since: 2, serverIds: true },
  // ra 2.x still accepts these calls, and uses the default system.
  { calls: 'restart_server/1 stop_server/1', since: 3 },
];

export const instead = {
  ':ra.get_leader': 'Call `:ra_leaderboard.lookup_leader/1`',
  ':ra.leader': 'Call `:ra_leaderboard.lookup_leader/1`',
  ':ra.command': 'Call `:ra.process_command/2`',
  ':ra.query': 'Call `:ra.consistent_query/2`',
  ':ra.stop': 'Stop the application: `Application.stop(:ra)`',
};

export const replacements: Replacements = [
  [':ra.get_leader/1', ':ra_leaderboard.lookup_leader($1)', 'Pass the name of the cluster.'],
  [':ra.leader/1', ':ra_leaderboard.lookup_leader($1)', 'Pass the name of the cluster.'],
  [':ra.command/2', ':ra.process_command($1, $2)'],
  [':ra.command/3', ':ra.process_command($1, $2, $3)'],
  [':ra.query/2', ':ra.consistent_query($1, $2)'],
  [':ra.query/3', ':ra.consistent_query($1, $2, $3)'],
  [':ra.stop/0', 'Application.stop(:ra)'],
];

/** Functions that start a Ra system. Any `:ra_system` call counts too. Khepri starts a system of its own. */
export const systems = [':ra.start', ':ra.start_in', ':khepri.start', ':khepri_cluster.start'];

/** Queries that send their function argument to the leader. */
export const queries = [':ra.consistent_query', ':ra.leader_query'];

export const raftFunctions = /^:(?:ra|khepri)(?:_\w+)?\./;

export const clusterStarts = [':ra.start_cluster', ':ra.start_or_restart_cluster'];

/**
 * Raft membership calls: `forming` creates a cluster from a list, `forcing` overrides the membership without a majority, and `changing`
 * goes through the log.
 */
export const membership = {
  words: /:ra(?:_server_proc)?\b|:khepri_cluster/,
  forming: qualifiedFunctionNames(':ra', 'start_cluster start_or_restart_cluster start_server'),
  forcing: [':ra.force_delete_server', ':ra_server_proc.force_shrink_members_to_current_member', ':khepri_cluster.reset'],
  changing: [
    ...qualifiedFunctionNames(':ra', 'add_member remove_member leave_and_terminate leave_and_delete_server'),
    ':khepri_cluster.join',
  ],
};

export const reformedCluster: PartKind = {
  id: 'raft-reformed',
  heading: 'Raft clusters formed or reset from the visible nodes',
  purpose: 'consensus',
  consistency: 'unmerged',
  partition: {
    majority: 'Keeps its cluster, or forms one from the nodes that it sees.',
    minority: 'If this code runs here without the existing membership, it forms a second cluster with a majority of its own.',
    heal: 'Two Raft clusters do not merge. The writes of one have to be discarded.',
  },
  glance: ['Forms or keeps a cluster', 'May form a second cluster', 'Two clusters do not merge'],
  needs: ['A configured list of members. Form the cluster once, and change members with `:ra.add_member/2` and `:ra.remove_member/2`.'],
};

export const trackedMembers: PartKind = {
  id: 'raft-tracked-members',
  heading: 'Raft members added or removed as nodes come and go',
  purpose: 'consensus',
  partition: {
    majority: 'Can commit a change of membership. Removing members leaves fewer that may fail.',
    minority: 'Cannot commit a change of membership.',
    heal: 'Removed members do not rejoin until they are added again.',
  },
  glance: ['Can change members', 'Cannot change members', 'Removed members must be added again'],
  needs: ['Remove a member only when it is gone for good: a partition looks the same as a crash.'],
};

/** Functions that block until the command commits, fails or times out. */
export const commands = [':ra.process_command'];

export const unawaitedCommands: PartKind = {
  id: 'raft-unawaited',
  heading: 'Raft commands sent in the background',
  purpose: 'consensus',
  partition: {
    majority: 'The caller continues before the command commits.',
    minority: 'The caller continues, and is not told that the command timed out.',
    heal: 'What the caller stored or acknowledged may be missing from the Raft log.',
  },
  glance: ['The caller continues', 'The caller continues without a commit', 'Commands may be missing from the log'],
  needs: ['Wait for the result of a command before acknowledging the write.'],
};
