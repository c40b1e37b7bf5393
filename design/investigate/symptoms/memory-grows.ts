/** Symptom: memory grows after a deploy. */

import { remoteObserver } from '../../shared/tools';
import { nodedownLogs } from '../checks';
import { likely } from '../log/log-line';
import type { Symptom } from '../symptom';

export const memoryGrows: Symptom = {
  id: 'memory-grows',
  title: 'Memory grows after a deploy',
  looksLike: 'Memory grows steadily, often on one node, until it is restarted.',
  hypotheses: [
    {
      id: 'mailbox-grows',
      cause: 'A mailbox fills',
      why: 'A process that receives messages from every node cannot keep up: a tracker with slow callbacks, a CRDT with more writes than it can sync, or a logger.',
      rules: ['tracker-diff-blocking', 'tracker-diff-cluster-broadcast'],
      look: 'Process.list()\n|> Enum.map(&{&1, Process.info(&1, [:message_queue_len, :registered_name, :current_function])})\n|> Enum.reject(fn {_pid, info} -> info == nil end)\n|> Enum.sort_by(fn {_pid, info} -> -info[:message_queue_len] end)\n|> Enum.take(5)',
      shows: 'One process with thousands of messages.',
      fix: 'Do only fast, local work in the callback. Do the rest in a task.',
    },
    {
      id: 'replicas-wait-for-gone-node',
      cause: 'Replicas wait for a node that no longer exists',
      why: 'State for a node with an old name is kept until the node is considered permanently down: after 20 minutes for a tracker, never for a member of a :ra group.',
      rules: ['ra-config-durability'],
      look: ':ra.members({:local, {:"RA_NAME", node()}}, 5_000)',
      shows: 'Names of pods that no longer exist.',
      fix: 'Remove the member that will not return. Shut trackers down with `permdown_on_shutdown: true`.',
    },
    {
      id: 'atoms-or-binaries-leak',
      cause: 'Atoms or binaries from outside',
      why: 'Decoding untrusted data creates atoms, which are never freed. Node names with addresses are atoms as well.',
      rules: ['unsafe-binary-to-term', 'cluster-secrets'],
      look: '{:erlang.system_info(:atom_count), :erlang.system_info(:atom_limit)}',
      shows: 'A count that grows over time.',
      fix: 'Decode to existing atoms only.',
    },
    {
      id: 'mnesia-overloaded',
      cause: 'Mnesia cannot keep up with its writes',
      why: 'With `dump_log`, its transaction log fills again before the last dump to disk has ended. With `mnesia_tm`, updates from other nodes queue up. A burst is harmless; if it lasts, memory grows and transactions slow down.',
      rules: [],
      look: '{Process.info(Process.whereis(:mnesia_tm), :message_queue_len), :mnesia.system_info(:dump_log_write_threshold)}',
      onPeer: true,
      shows: 'A long queue, or the default threshold of 1000 on a node that writes far more each second.',
      fix: 'Raise `-mnesia dump_log_write_threshold`, and slow the writers down with `:mnesia.sync_transaction/1` or `:mnesia.sync_dirty/1`.',
    },
  ],
  lines: [
    {
      forms: ['Mnesia is overloaded: {<reason>,'],
      suggests: () => [likely('mnesia-overloaded')],
    },
  ],
  steps: {
    reproduce:
      'Record `:erlang.memory()` on every node before and after a deploy. It shows whether processes, binaries, ETS or atoms grow.',
    logs: `Look for nodes that left and never returned under the same name. ${nodedownLogs}`,
    observe: `Sort the Processes tab by message queue and by memory, and the Table Viewer by size. ${remoteObserver('my_app')}`,
  },
  verify: 'Memory returns to its earlier level after several rolling deploys under load.',
  prevent: 'Alert on long message queues, and when the atom count reaches 80% of its limit.',
};
