/** Symptom: stale entries in the presence list. */

import { iptablesPartition } from '../../shared/tools';
import { nodedownLogs } from '../checks';
import type { Symptom } from '../symptom';

export const ghostPresences: Symptom = {
  id: 'ghost-presences',
  title: 'Stale entries in the presence list',
  looksLike: 'Users appear online after they left, or appear twice, mostly after deploys.',
  hypotheses: [
    {
      id: 'tracker-not-shut-down',
      cause: 'A node stopped without shutting down its tracker',
      why: 'Its entries remain until `down_period` (30 s), and its state until `permdown_period` (20 minutes).',
      rules: [],
      look: 'MyApp.Presence |> Phoenix.Tracker.list("room:1") |> Enum.map(fn {key, meta} -> {key, meta[:node]} end)',
      shows: 'Entries of nodes that are not in `Node.list()`. Add `node: node()` to the metadata to see them.',
      fix: 'Shut trackers down cleanly, and shorten the periods to match your deploys.',
    },
    {
      id: 'presence-broadcast-by-all',
      cause: 'Every node broadcasts the changes',
      why: '`handle_diff/2` runs on every node, so a cluster-wide broadcast there delivers each change once per node.',
      rules: ['tracker-diff-cluster-broadcast'],
      look: 'Phoenix.PubSub.subscribe(MyApp.PubSub, "room:1")\nflush()',
      shows: 'Each join once per node.',
      fix: 'Broadcast locally.',
    },
  ],
  steps: {
    reproduce: 'Connect a user to one staging node, stop that node with `kill -9 OS_PID`, and watch the list on another node.',
    logs: `Compare the time of each stale entry with the shutdown of its node. ${nodedownLogs}`,
    timing:
      'Measure how long an entry stays. Up to `down_period` (30 s by default) is expected after a crash; an entry that stays longer usually belongs to a process that is still alive.',
    partition: `Let users join and leave on both sides, then heal the partition. ${iptablesPartition}`,
  },
  verify: 'Entries of a stopped node disappear within `down_period`, and each join reaches a subscriber once.',
  prevent: 'Keep a test with two nodes and one subscriber, and drain connections before a node stops.',
};
