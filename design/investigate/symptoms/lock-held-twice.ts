/** Symptom: a lock is held twice. */

import { iptablesPartition, toxiproxyPartition, traceCorrelation } from '../../shared/tools';
import { countVisibleNodes, measureClockOffset, nodedownLogs, onEachNode, pauseNode } from '../checks';
import type { Symptom } from '../symptom';

export const lockHeldTwice: Symptom = {
  id: 'lock-held-twice',
  title: 'A lock is held twice',
  looksLike: 'Two processes are in the critical section: duplicate charges, duplicate exports, corrupt files.',
  hypotheses: [
    {
      id: 'global-lock-same-requester',
      cause: 'All callers use the same requester for the :global lock',
      why: 'A lock id is `{resource, requester}`, and the same requester always gets the lock. A constant locks nobody out.',
      rules: ['global-lock-shared-requester', 'global-lock-result-ignored'],
      look: 'id = {:probe, :constant}\nTask.async(fn -> :global.trans(id, fn -> Process.sleep(2_000) end) end)\n:timer.tc(fn -> :global.trans(id, fn -> :in end, [node()], 0) end)',
      shows: '`:in` immediately, although the lock is held.',
      fix: 'Use `self()` as the requester.',
    },
    {
      id: 'global-lock-on-both-sides',
      cause: ':global grants the lock on both sides of a partition',
      why: 'The lock is set on the connected nodes only, so each side gets its own.',
      rules: ['global-lock-as-cluster-mutex'],
      look: onEachNode('Node, :list, []'),
      shows: 'Rows of different lengths, which means that nodes see different clusters.',
      fix: 'Use a lock in a database or in :ra, with a fencing token in each write.',
    },
    {
      id: 'lock-expired',
      cause: 'The lock expired while its holder was working',
      why: 'The time to live expired during a pause or a slow call. The holder then deletes or overwrites the next holder’s lock or data.',
      rules: ['redis-lock-unsafe', 'clock-wall-lease', 'clock-monotonic-shared'],
      look: 'for _ <- 1..100, do: :timer.tc(MyApp.Export, :run, []) |> elem(0) |> div(1_000)',
      shows: 'Milliseconds near or above the time to live.',
      fix: 'Compare a token before releasing the lock, and make the resource reject lower fencing tokens.',
    },
  ],
  steps: {
    reproduce: `Let two processes on different nodes take the same lock. If that holds, pause the holder for longer than the lock’s time to live: ${pauseNode}`,
    logs: `Log each acquire and release with the node, the pid and the token, and look for intervals that overlap. ${nodedownLogs}`,
    quorum: `If the nodes grant the lock themselves, check that only a majority can. ${countVisibleNodes}`,
    timing: `Compare the time to live with the slowest run of the critical section. ${measureClockOffset}`,
    trace: `Follow both holders to the writes that they made. ${traceCorrelation}`,
    partition: `Take the lock on one side, then request it on the other. For a \`:global\` lock: ${iptablesPartition} For a lock in Redis: ${toxiproxyPartition('Redis')}`,
  },
  verify:
    'The second caller waits or is refused. When the lock has expired, the resource rejects the writes of the old holder (snippet `lease-fence`).',
  prevent:
    'Keep a test that tries to enter twice. Alert when the work takes more than half of the time to live, and on rejected fencing tokens.',
};
