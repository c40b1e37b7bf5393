/** Symptom: a command or charge is applied twice. */

import { toxiproxyPartition, traceCorrelation } from '../../shared/tools';
import { nodedownLogs } from '../checks';
import type { Symptom } from '../symptom';

export const appliedTwice: Symptom = {
  id: 'applied-twice',
  title: 'A command or charge is applied twice',
  looksLike: 'A request timed out, was retried, and took effect twice.',
  hypotheses: [
    {
      id: 'timeout-taken-for-failure',
      cause: 'A timeout was treated as a failure',
      why: 'The first request was queued, or its answer was lost. Both the request and its retry took effect.',
      rules: ['ra-timeout-as-failure'],
      look: 'MyApp.Repo.all(from(p in Payment, group_by: p.request_id, having: count(p.id) > 1, select: p.request_id))',
      shows: 'Rows, if requests have an id. Without an id, duplicates cannot be detected.',
      fix: 'Add an id to the command, and store it in the state machine or in a unique index.',
    },
    {
      id: 'worker-died-after-effect',
      cause: 'The worker died after the effect',
      why: 'At-least-once queues run a job again if its node crashed before reporting success.',
      rules: ['scheduler-runs-on-every-node'],
      look: 'MyApp.Repo.all(from(j in Oban.Job, where: j.attempt > 1, select: {j.id, j.worker, j.attempted_by}, limit: 20))',
      shows: 'The job, with two nodes in `attempted_by`.',
      fix: 'Check the key before the effect, in the same transaction if possible.',
    },
  ],
  steps: {
    reproduce: 'Kill the caller or the worker after the effect and before the acknowledgement, and let the retry run.',
    logs: `Look for a timeout or a restart between the two effects. ${nodedownLogs}`,
    timing: 'Compare the caller’s timeout with the slowest response. A timeout that is shorter retries requests that are still running.',
    trace: `One id on both effects means a retry inside your system; two ids mean that the client sent the request twice. ${traceCorrelation}`,
    partition: `Drop only the replies, just before the commit, so that the write succeeds and the caller times out. ${toxiproxyPartition('Postgres')}`,
  },
  verify: 'A request that is sent twice with the same id takes effect once and returns the same result.',
  prevent: 'Keep a test that applies each command twice, and count the duplicates that are rejected.',
};
