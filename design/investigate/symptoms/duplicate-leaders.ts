/** Symptom: two leaders, or a singleton runs twice. */

import { iptablesPartition, traceCorrelation } from '../../shared/tools';
import { countVisibleNodes, measureClockOffset, nodedownLogs, onEachNode, pauseNode } from '../checks';
import type { Symptom } from '../symptom';

export const duplicateLeaders: Symptom = {
  id: 'duplicate-leaders',
  title: 'Two leaders, or a singleton runs twice',
  looksLike: 'Two nodes log that they are the leader, or work is done twice, mostly after network problems or a deploy.',
  hypotheses: [
    {
      id: 'election-among-visible-nodes',
      cause: 'The election uses the visible nodes, not the configured cluster size',
      why: 'Each side of a partition elects the first visible node, or computes a majority of the visible nodes. Both sides have a leader.',
      rules: [
        'election-by-node-order',
        'election-without-quorum',
        'quorum-from-visible-nodes',
        'quorum-half-is-not-majority',
        'quorum-forgets-self',
        'bootstrap-by-sleep',
      ],
      look: onEachNode('MyApp.Leader, :leader?, []'),
      shows: 'More than one `{:ok, true}`.',
      fix: 'Compare with the configured size, count this node, and make the resource check a term or fencing token. A quorum check alone does not stop a leader that is paused after it.',
    },
    {
      id: 'registry-without-quorum',
      cause: 'The name is registered with :global, Highlander, syn or Swarm',
      why: 'Each side of a partition registers the name, and one of the two processes is stopped only after the partition.',
      rules: [
        'global-default-resolver-kills',
        'global-conflict-message-unhandled',
        'global-singleton-no-takeover',
        'syn-wall-clock-conflict',
        'swarm-static-quorum-misconfigured',
      ],
      look: onEachNode(':global, :whereis_name, [MyApp.Singleton]'),
      shows: 'Different pids, or `:undefined` on some nodes.',
      fix: 'Accept two copies during a partition and make the work idempotent, or use an option that needs a majority.',
    },
    {
      id: 'horde-minority-keeps-running',
      cause: 'Horde does not stop processes on the minority side',
      why: 'From 0.8.4 to 0.10.0, a node without a quorum keeps its children. With `members: :auto`, it never notices that it lost the quorum.',
      rules: ['horde-quorum-with-auto-members', 'horde-quorum-not-enforced', 'horde-name-conflict-swallowed', 'horde-members-missing'],
      look: onEachNode('Horde.Cluster, :members, [MyApp.Supervisor]'),
      shows: 'Lists that contain only the nodes on the same side.',
      fix: 'With a static list of members, the minority refuses new children. If there must never be two, use :ra, a database lock, or a lease with fencing.',
    },
    {
      id: 'lease-outlived-clock',
      cause: 'A lease outlived its holder’s clock',
      why: 'The holder was paused, or compared a deadline from another clock. It continues after another node was granted the role.',
      rules: ['clock-wall-lease', 'clock-monotonic-shared', 'clock-wall-local-deadline', 'redis-lock-unsafe'],
      look: ':erlang.system_monitor(self(), [{:long_gc, 500}, {:long_schedule, 500}])\nflush()',
      shows: '`{:monitor, pid, :long_gc, info}` around the time of the symptom.',
      fix: 'Send a duration, add a margin for clock drift and pauses, and make the resource check a fencing token.',
    },
    {
      id: 'ra-two-leaders',
      cause: 'A `:ra` group has two leaders',
      why: 'A leader that is cut off keeps its role until it hears of a higher term. It cannot commit, but it serves stale leader queries, and code that only asks who leads acts twice.',
      rules: [],
      look: ':ets.tab2list(:ra_state)',
      shows: '`:leader` on two nodes. The one with the lower term is stale.',
      fix: 'Reconnect the nodes, and the stale leader steps down. Guard what only the leader may do with a command or `:ra.consistent_query/2`.',
    },
    {
      id: 'global-name-held-twice',
      cause: 'A `:global` name is held by two nodes',
      why: 'Each side of a partition has registered the name, so the singleton runs twice. When the sides connect, `:global` kills one of the two by default.',
      rules: [],
      look: 'for name <- :global.registered_names(), do: {name, node(:global.whereis_name(name))}',
      shows: 'Different nodes for the same name, depending on where it runs.',
      fix: 'Save the state of both processes if it matters, then reconnect the nodes. Elect a process that must never run twice with a quorum or a database lock.',
    },
  ],
  steps: {
    reproduce: `Find out whether the second leader appears after a network failure, a deploy or a long pause, and repeat that event in staging. For a pause: ${pauseNode}`,
    logs: `Merge the logs of all nodes and look for two elections with no step-down between them, and for \`global: Name conflict terminating\`. ${nodedownLogs}`,
    quorum: countVisibleNodes,
    timing: `Compare the lease or election timeout with the longest pause of a node. A leader must step down before the others may replace it. ${measureClockOffset}`,
    trace: `Follow one duplicated operation to both leaders. ${traceCorrelation}`,
    partition: `Split five nodes into three and two, and kill the leader if it is among the three. ${iptablesPartition}`,
  },
  verify:
    'In that partition, the side of three elects one leader and the side of two elects none. A leader on the side of two steps down, and its late writes are rejected.',
  prevent:
    'Keep a partition test that counts the leaders (snippet `partition-test`). Alert when more than one node reports the role, and when the visible nodes fall below the quorum (snippet `quorum-health`).',
};
