/** Symptom: calls hang when a node is gone. */

import { iptablesPartition, remoteObserver, toxiproxyPartition, traceCorrelation } from '../../shared/tools';
import { nodedownLogs, pauseNode } from '../checks';
import { possible } from '../log/log-line';
import type { Symptom } from '../symptom';

export const callsHang: Symptom = {
  id: 'calls-hang',
  title: 'Calls hang when a node is gone',
  looksLike: 'Requests pile up on healthy nodes while one node is unreachable. After about a minute, everything works again.',
  hypotheses: [
    {
      id: 'remote-call-without-timeout',
      cause: 'Remote calls without a timeout',
      why: 'A partition drops packets instead of rejecting them. `:rpc`, `:erpc` and `GenServer.multi_call` have no timeout by default, and the loss is detected after 45 to 75 s.',
      rules: ['rpc-infinite-timeout', 'rpc-in-loop', 'rpc-badrpc-unhandled', 'erpc-badrpc-clause', 'remote-call-exit-unhandled'],
      look: 'for pid <- Process.list(),\n    {:current_stacktrace, stack} <- [Process.info(pid, :current_stacktrace)],\n    Enum.any?(stack, fn {module, _, _, _} -> module in [:rpc, :erpc, :gen] end),\n    do: {pid, Enum.take(stack, 4)}',
      shows: 'Many processes in `:erpc` or `:gen`.',
      fix: 'Pass a timeout, and handle it.',
    },
    {
      id: 'single-process-bottleneck',
      cause: 'All requests wait for one process',
      why: 'A GenServer makes a remote call in a callback, and its callers have to wait.',
      rules: ['rpc-infinite-timeout', 'tracker-diff-blocking'],
      look: 'Process.info(Process.whereis(MyApp.Server), [:message_queue_len, :current_stacktrace])',
      shows: 'A growing queue, and a stack trace that ends in a remote call.',
      fix: 'Answer from local state. Load data in a task and receive its result as a message.',
    },
    {
      id: 'global-lock-waits',
      cause: ':global locks wait for the unreachable node',
      why: 'Registrations and locks ask every connected node and retry without limit by default.',
      rules: ['global-lock-as-cluster-mutex', 'global-lock-result-ignored', 'full-mesh-too-large'],
      look: 'Process.info(Process.whereis(:global_name_server), [:message_queue_len, :current_function])',
      shows: 'A growing queue.',
      fix: 'Limit the retries, and handle `:aborted`.',
    },
    {
      id: 'process-blocked',
      cause: 'A registered process is suspended or blocked',
      why: 'Every call to it waits. Without `:net_kernel`, a node keeps its connections and neither makes nor accepts one. Without `:global_name_server`, registrations and joins hang on all nodes.',
      rules: [],
      look: ':erpc.call(:"PEER", :erlang, :process_info, [:erpc.call(:"PEER", :erlang, :whereis, [PROCESS], 5_000), [:status, :message_queue_len, :current_stacktrace]], 5_000)',
      shows: 'The same stack each time, and a queue that does not shrink.',
      fix: 'If the stack has `:sys.suspend_loop`, call `:sys.resume({name, node})` from a connected node, and find the tool or upgrade that suspended it. Otherwise remove what the stack waits for, or restart the node.',
    },
    {
      id: 'global-lock-held',
      cause: 'The lock of `:global` is not released',
      why: 'Each registration and each sync with a new node takes one lock on all nodes. While it is held, `:global.register_name/2` hangs everywhere and a new node gets no names. A slow conflict resolver or a stalled node keeps it.',
      rules: [],
      look: 'for {_, _, holders} <- :ets.lookup(:global_locks, :global), {pid, _} <- holders, do: {pid, :erpc.call(node(pid), :erlang, :process_info, [pid, :current_stacktrace], 5_000)}',
      shows: 'The same process each time, and what it waits for. While many nodes join, the lock may be held for some seconds.',
      fix: 'Remove what the holder waits for, or restart its node. Keep conflict resolvers fast, and never lock the resource `:global` in your own code.',
    },
    {
      id: 'schedulers-saturated',
      cause: 'The schedulers of a node are saturated',
      why: 'Processes wait for their turn, so calls to the node time out. Ticks have the highest priority, so the node stays connected.',
      rules: [],
      look: '{:erlang.statistics(:run_queue_lengths_all), System.schedulers_online()}',
      onPeer: true,
      shows: 'Queues that stay far above 0. If a remote shell cannot attach, `top -H` on its host shows busy scheduler threads.',
      fix: 'Find the processes whose reductions grow fastest, and bound that work. Check for a loop at `:high` or `:max` priority, and for a CPU limit below the number of schedulers.',
    },
    {
      id: 'horde-process-busy',
      cause: 'A Horde process does not answer while its members change',
      why: 'The call that sets the members timed out. This is reported while pods come and go, and its cause is not established. The process may have a long mailbox, or wait for its CRDT.',
      rules: [],
      look: 'Process.info(Process.whereis(MODULE), [:message_queue_len, :current_stacktrace])',
      shows: 'A long message queue, or a stack that waits in a call.',
      fix: 'Upgrade Horde and delta_crdt, use `members: :auto`, and replace fewer nodes at a time.',
    },
  ],
  lines: [
    {
      forms: [
        'GenServer.call(<module>, {:set_members,…time out',
        'set_members,…time out',
        'timeout, {GenServer, :call, [<module>, {:set_members',
      ],
      suggests: () => [possible('horde-process-busy')],
    },
  ],
  steps: {
    reproduce: `Pause one node under load. Stopping it does not reproduce the hang, because its connections close at once. ${pauseNode}`,
    logs: `Check whether the requests recover at the moment of \`:nodedown\`. ${nodedownLogs}`,
    timing:
      'A hang of 45 to 75 s matches the default `net_ticktime`, so the call has no timeout of its own. About 7 s matches `net_setuptime`, the wait for a new connection.',
    trace: `The last log line of a slow request shows which call waits. ${traceCorrelation}`,
    observe: `Sort the Processes tab by message queue to find the process that the others wait for. ${remoteObserver('my_app')}`,
    partition: `Drop packets while requests are running. ${iptablesPartition} If the call goes to a database: ${toxiproxyPartition('Postgres')}`,
  },
  verify: 'While packets are dropped, calls to that node fail within their timeout, and other requests keep their latency.',
  prevent: 'Send all remote calls through one function that requires a timeout, and alert on long message queues.',
};
