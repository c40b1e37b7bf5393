/** Symptom: nodes disagree after a partition. */

import { iptablesPartition, traceCorrelation } from '../../shared/tools';
import { clockOffsets, countVisibleNodes, measureClockOffset, nodedownLogs, onEachNode } from '../checks';
import { certain } from '../log/log-line';
import type { Symptom } from '../symptom';

export const nodesDisagree: Symptom = {
  id: 'nodes-disagree',
  title: 'Nodes disagree after a partition',
  looksLike: 'The same query returns different results on different nodes, more than a few seconds after the network is back.',
  hypotheses: [
    {
      id: 'mnesia-diverged',
      cause: 'Mnesia was partitioned, and its replicas may have diverged',
      why: 'Mnesia kept running on nodes that counted each other as down. It reports that once, and never merges. The replicas differ only if something was written meanwhile, which `majority: true` allows on one side only.',
      rules: [
        'mnesia-no-partition-strategy',
        'mnesia-schema-from-visible-nodes',
        'mnesia-dirty-read-modify-write',
        'overlapping-partitions-disabled',
      ],
      look: onEachNode(':mnesia, :system_info, [:running_db_nodes]'),
      shows: 'Groups that do not include each other.',
      fix: 'Back up each side with `:mnesia.backup/1`, and compare the tables. If they are equal, restart Mnesia on one side. If they differ, copy the missing writes to one side first: `:mnesia.set_master_nodes/1` and a restart replace the data of the other. Then set `majority: true` and add a handler that sends an alert.',
    },
    {
      id: 'crdt-neighbours-missing',
      cause: 'A CRDT does not sync with all of its neighbours',
      why: '`set_neighbours/2` works one way and replaces the list. A node that is missing on one side silently receives nothing.',
      rules: ['crdt-one-way-neighbours', 'crdt-neighbours-overwrite'],
      look: 'nodes = [node() | Node.list()]\nfor n <- nodes, do: {n, :erpc.call(n, DeltaCrdt, :to_map, [MyApp.Map], 5_000) |> :erlang.phash2()}',
      shows: 'Different hashes while there are no writes.',
      fix: 'Pass the complete list on every node whenever the membership changes.',
    },
    {
      id: 'clock-decides-conflict',
      cause: 'A clock decided which write wins',
      why: 'One of two writes is dropped: the one with the lower wall-clock time, or, with AWLWWMap, the one from the node that was started later.',
      rules: ['clock-wall-conflict-winner', 'clock-monotonic-shared', 'syn-wall-clock-conflict'],
      look: clockOffsets,
      shows: 'An offset larger than the time between the writes.',
      fix: 'Give each concurrent writer its own key, or detect concurrent writes with a vector clock and merge them (snippet `crdt-vector-clock`). For a set, an OR-Set keeps concurrent additions (snippet `crdt-or-set`).',
    },
    {
      id: 'stale-read',
      cause: 'A stale read is treated as current',
      why: 'Local and leader queries of :ra, caches and replicas return stale data, especially on a disconnected node.',
      rules: ['ra-stale-read'],
      look: onEachNode(':ra_leaderboard, :lookup_leader, [:"RA_NAME"]'),
      shows: 'Different leaders. One of them was replaced and does not know it.',
      fix: 'Decide inside the state machine, or read with a consistent query.',
    },
    {
      id: 'replica-missed-writes',
      cause: 'A replica missed writes, and nothing repairs it',
      why: 'Writes are copied with casts or broadcasts. A node that was disconnected never receives them, and keeps its old value until the key is written again.',
      rules: ['cache-cleared-on-one-node'],
      look: onEachNode('MyApp.Store, :fetch, [key]'),
      shows: 'An older version on the nodes that were disconnected.',
      fix: 'Store a version with each value and add read repair: read from a majority, return the newest version, and write it back to the stale replicas (snippet `read-repair`). Keys that are never read also need a periodic sync.',
    },
  ],
  lines: [
    {
      forms: [
        'inconsistent_database, <reason>, <peer>}',
        'inconsistent_database, :running_partitioned',
        'inconsistent_database, :starting_partitioned',
      ],
      suggests: () => [certain('mnesia-diverged')],
    },
  ],
  steps: {
    reproduce:
      'Pick one key that differs and read it on every node. Save each value before you restart anything: a restart can discard one side’s writes.',
    logs: `Search for \`inconsistent_database\` (Mnesia) and \`Name conflict\` (\`:global\`). ${nodedownLogs}`,
    quorum: `${countVisibleNodes} If both sides accepted writes, they did not require a majority.`,
    timing: `If timestamps decide conflicts, compare the time between the two writes with the clock offset. ${measureClockOffset}`,
    trace: `Follow the last write of that key to each replica. ${traceCorrelation}`,
    partition: `Write different values to one key on both sides, then heal the partition. ${iptablesPartition}`,
  },
  verify:
    'After the partition heals, every node returns the same value, and each acknowledged write is present or was replaced by the merge rule that you chose.',
  prevent:
    'Keep that case as a test (snippet `partition-test`). Compare a hash of each replica in a periodic job, and alert when they stay different.',
};
