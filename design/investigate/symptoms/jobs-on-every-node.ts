/** Symptom: jobs run on every node. */

import { iptablesPartition } from '../../shared/tools';
import { cookieHash, nodedownLogs, onEachNode } from '../checks';
import type { Symptom } from '../symptom';

export const jobsOnEveryNode: Symptom = {
  id: 'jobs-on-every-node',
  title: 'Jobs run on every node',
  looksLike: 'The nightly mail arrives once per node.',
  hypotheses: [
    {
      id: 'scheduler-on-every-node',
      cause: 'Each node runs its own scheduler',
      why: 'Quantum schedulers and process timers on different nodes do not coordinate. `global: true` was removed in Quantum 3 and is ignored.',
      rules: ['scheduler-runs-on-every-node'],
      look: onEachNode('Process, :whereis, [MyApp.Scheduler]'),
      shows: 'A pid on every node.',
      fix: 'Let the database elect the scheduler.',
    },
    {
      id: 'schedulers-not-connected',
      cause: 'The nodes are not connected',
      why: 'Singletons in :global, Highlander and Horde exist once per group of connected nodes. Each unconnected node is its own group.',
      rules: ['libcluster-supervisor-wiring', 'libcluster-unknown-strategy', 'libcluster-missing-or-unknown-key', 'horde-members-missing'],
      look: cookieHash,
      shows: '`:nonode@nohost`, or a cookie that differs between nodes.',
      fix: 'Start Cluster.Supervisor with the topologies, and check the node names.',
    },
    {
      id: 'oban-global-peer',
      cause: 'Oban elects its leader through :global',
      why: '`Oban.Peers.Global` elects a leader on each side of a partition and on each unconnected node.',
      rules: ['scheduler-runs-on-every-node'],
      look: onEachNode('Oban.Peer, :get_leader, []'),
      shows: 'Different names.',
      fix: 'Use the default peer, which elects through the database.',
    },
  ],
  steps: {
    reproduce: 'Start two nodes, move the schedule to the next minute, and count the runs.',
    logs: `Log \`node()\` in the job. One run per node every time points to the scheduler; occasional duplicates point to a partition or a deploy. ${nodedownLogs}`,
    partition: `If the duplicates are occasional, let the schedule fire during a partition. ${iptablesPartition}`,
  },
  verify: 'The job takes effect once per period with several nodes, also during a partition and a rolling deploy.',
  prevent: 'Give each run a key, such as its date, and let a unique index reject the second one.',
};
