/** Symptom: a counter loses increments. */

import { iptablesPartition, traceCorrelation } from '../../shared/tools';
import { nodedownLogs } from '../checks';
import type { Symptom } from '../symptom';

export const counterLosesIncrements: Symptom = {
  id: 'counter-loses-increments',
  title: 'A counter loses increments',
  looksLike: 'The count is lower than the number of logged events, especially under load or with more nodes.',
  hypotheses: [
    {
      id: 'counter-read-modify-write',
      cause: 'The value is read, incremented and written back',
      why: 'Two callers read the same value and write the same result.',
      rules: ['ets-read-modify-write', 'kv-get-then-put', 'mnesia-dirty-read-modify-write', 'repo-read-modify-write'],
      look: '1..1_000\n|> Task.async_stream(fn _ -> MyApp.Counter.increment(:probe) end, max_concurrency: 50)\n|> Stream.run()\n\nMyApp.Counter.value(:probe)',
      shows: 'Less than 1,000.',
      fix: 'Let the store do the addition atomically, or use optimistic locking: write only if the version is unchanged, and retry otherwise (snippet `postgres-records`).',
    },
    {
      id: 'crdt-counter-overwritten',
      cause: 'A counter in a CRDT map is incremented with get and put',
      why: 'AWLWWMap merges per key. Of two new values for one key, only one is kept.',
      rules: ['crdt-read-modify-write', 'crdt-unknown-type-or-op'],
      look: 'MyApp.Counters |> DeltaCrdt.to_map() |> Map.keys() |> Enum.take(20)',
      shows: 'Keys without a node name, so that every node writes the same ones.',
      fix: 'Use one key per node, written by one process, and sum the keys when reading (snippet `crdt-counter`).',
    },
    {
      id: 'increments-discarded',
      cause: 'Increments during a failover or partition are discarded',
      why: 'The state of one side is discarded: a killed singleton, a replaced Redis primary, or a restarted Mnesia node.',
      rules: ['global-default-resolver-kills', 'mnesia-no-partition-strategy'],
      look: ':global.whereis_name(MyApp.Counter) |> node()',
      shows: 'A different node than before the loss.',
      fix: 'Store the count where a failover keeps acknowledged writes, or count per node and merge: a G-Counter if it only grows, a PN-Counter if it also shrinks (snippets `crdt-g-counter` and `crdt-pn-counter`).',
    },
  ],
  steps: {
    reproduce:
      'Increment one test key 1,000 times from concurrent processes, first on one node and then on two. A loss on one node is a local race.',
    logs: `Compare the count with the logged events per minute. A steady loss points to a race, and a sudden one to a failover or partition. ${nodedownLogs}`,
    trace: `Log the value that each increment reads and writes: two requests that read the same value are a lost update. ${traceCorrelation}`,
    partition: `Increment on both sides, then heal the partition. ${iptablesPartition}`,
  },
  verify: 'The count equals the number of acknowledged increments, under concurrent load and after a partition.',
  prevent: 'Keep a test that increments concurrently, and compare the counter with its source events every day.',
};
