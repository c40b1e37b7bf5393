/** What `netsplit drill` reports. */
import type { LabRule } from './rule';

const whyNoEdit =
  'The run shows the failure, but not which remedy fits. If it names a finding of `netsplit check` as a possible cause, try that fix first. ' +
  '`netsplit drill --save` writes a drill file that fails until the bug is fixed.';

export const drillRules: readonly LabRule[] = [
  {
    id: 'drill-application-exits',
    summary: 'An application exits on a node that the fault did not hit.',
    category: 'availability',
    severity: 'error',
    rationale: `
      During \`netsplit drill\` an application exited, or its node halted. In a release that stops the node, and if all nodes react alike, the cluster.

      Usually a process crashes on a cluster event, crashes again when it restarts, and exceeds its supervisor's restart limit. The finding points at
      the first crash in your code, or else at that process. Its steps go back to the first crash of all, which may be in a dependency. Handle the failure there: a higher \`max_restarts\` only delays the exit.`,
    whyNoEdit,
    examples: [
      {
        title: 'Every node that joins is assumed to run the application',
        bad: ':erpc.call(node, Peers, :capacity, [], 2_000)',
        good: `
          try do
            {:ok, :erpc.call(node, Peers, :capacity, [], 2_000)}
          catch
            _kind, reason -> {:error, reason}
          end`,
      },
    ],
  },
  {
    id: 'drill-boot-fails',
    summary: 'The application starts on a single node, but fails or hangs when it starts in a cluster.',
    category: 'availability',
    severity: 'error',
    rationale: `
      \`netsplit drill\` started the application on one node alone, but in a cluster its start returned an error or did not return.

      The usual cause is a supervised child with a cluster-wide name: on the second node it gets \`:already_started\`. Supervise a process on every
      node that starts the singleton or monitors the running one. If the start hangs, move remote calls from \`init/1\` to \`handle_continue/2\`.`,
    whyNoEdit,
    examples: [
      {
        title: 'A global name in the supervision tree',
        bad: 'children = [{Billing, name: {:global, Billing}}]',
        good: 'children = [{Highlander, Billing}]',
      },
    ],
  },
  {
    id: 'drill-calls-fail',
    summary: 'Calls on healthy nodes fail during a deploy, or keep failing after the cluster has recovered.',
    category: 'availability',
    severity: 'error',
    rationale: `
      During \`rolling\` or \`replace\`, \`write\` failed for more than two seconds on nodes that were not being stopped or started. Or it still failed
      after a fault, when the cluster had settled and the time to settle had passed once more. The finding has the errors and the nodes that got them.

      A node stays in \`Node.list/0\` while its supervision tree shuts down, and is there again before its tree has started. Call the processes that
      exist, such as the members of a \`:pg\` group, or handle the exit and try another node. After a fault, look for a pid or a node that was stored once.

      A shorter gap is a handover, and is only noted. An error that also occurs without a fault does not count. It is a warning if the calls only
      returned an error of your own, such as \`{:error, :unavailable}\`.`,
    whyNoEdit,
    examples: [
      {
        title: 'Every connected node is assumed to run the server',
        bad: 'for node <- [node() | Node.list()], do: GenServer.call({Store, node}, {:add, item})',
        good: '{[_ | _], _stopping} = GenServer.multi_call([node() | Node.list()], Store, {:add, item}, 5_000)',
      },
    ],
  },
  {
    id: 'drill-dead-node-listed',
    summary: 'The observed value still names a node that is gone.',
    category: 'availability',
    severity: 'warning',
    rationale: `
      A node was killed or stopped, and on every other node \`observe\` kept naming it exactly as it did while the node ran. Work that is routed by
      such a list goes to a node that does not answer.

      Remove the node on \`:nodedown\`, or monitor the process that the entry stands for. If entries expire more slowly by design, raise \`--settle\`.

      An entry that changes when the node leaves, such as its status, is not reported. Three kinds of value are only noted: configuration, which
      also names nodes that never ran; a log, known by a word such as \`log\`, \`history\`, \`audit\`, \`events\` or \`created\` in the expression or the
      entry; and records that the setup stored about some of the nodes. To state exactly what must hold after a fault, use \`eventually\`.`,
    whyNoEdit,
    examples: [
      {
        title: 'Nodes are added and never removed',
        bad: 'def handle_info({:nodedown, _node}, nodes), do: {:noreply, nodes}',
        good: 'def handle_info({:nodedown, node}, nodes), do: {:noreply, MapSet.delete(nodes, node)}',
      },
    ],
  },
  {
    id: 'drill-deadlock',
    summary: 'Processes wait for each other and never continue.',
    category: 'availability',
    severity: 'error',
    rationale: `
      While \`netsplit drill\` waited for the cluster to settle, processes stayed in the same calls: in a cycle, or to a registry's own server that
      no longer answers. A long call to one of your processes, such as a long poll, is not reported.

      Typically each node's server calls its peer on \`:nodeup\`, with no timeout. Send a message instead, or make the call from a task.`,
    whyNoEdit,
    examples: [
      {
        title: 'Peers call each other when they connect',
        bad: 'GenServer.call({Cache, node}, :entries, :infinity)',
        good: 'GenServer.cast({Cache, node}, {:send_entries, self()})',
      },
    ],
  },
  {
    id: 'drill-invariant-broken',
    summary: 'An invariant of a drill file does not hold, such as at most one leader.',
    category: 'consistency',
    severity: 'error',
    rationale: `
      An \`always\` expression was false on a node, or \`at_most_one\` or \`unique_name\` had two holders for about a second. Invariants also apply
      during a fault. A shorter overlap is not reported, because nodes are asked at slightly different moments. Or an \`eventually\` expression
      was still not true on a node when the time to settle was over.

      In a partition, only a side with a majority of the configured nodes may lead. After a freeze or a clock step, a lease holder can still believe
      that it leads: measure the lease with the monotonic clock, check it at each use, and pass a fencing token to what it protects.`,
    whyNoEdit,
    examples: [
      {
        title: 'An election without a quorum',
        bad: 'node() == Enum.min([node() | Node.list()])',
        good: `
          visible = Enum.filter(members, &(&1 in [node() | Node.list()]))
          length(visible) * 2 > length(members) and node() == Enum.min(visible)`,
      },
    ],
  },
  {
    id: 'drill-mnesia-split',
    summary: 'Mnesia stays partitioned after the nodes reconnect.',
    category: 'partition-tolerance',
    severity: 'error',
    rationale: `
      After the fault the nodes were connected, but disagreed about Mnesia's \`running_db_nodes\`. Each side accepts writes that the other never sees.

      Mnesia does not heal a partition. Subscribe to its system events, choose the side that wins, and restart Mnesia on the other. The event
      \`inconsistent_database\` alone is not reported, nor is a Mnesia that never spanned nodes.`,
    whyNoEdit,
    examples: [
      {
        title: 'The partition is only logged',
        bad: 'Logger.error("Mnesia is partitioned from #{inspect(peer)}")',
        good: `
          if peer < node() do
            :stopped = :mnesia.stop()
            :ok = :mnesia.set_master_nodes([peer])
            :ok = :mnesia.start()
          end`,
      },
    ],
  },
  {
    id: 'drill-process-crashes',
    summary: 'Your code crashes during a fault, and not on a single node without faults.',
    category: 'availability',
    severity: 'warning',
    rationale: `
      During \`netsplit drill\` a process crashed in your code, at a line where the control run on a single node has no such crash. It loses its state
      and its mailbox, and repeated crashes stop its supervisor.

      A peer that is silent but still connected causes a timeout, not \`:noconnection\`. Handle both. If the crash is intended, turn the rule off for that line.`,
    whyNoEdit,
    examples: [
      {
        title: 'A lost connection is handled, a timeout is not',
        bad: `
          try do
            :erpc.call(node, Stats, :load, [], 5_000)
          catch
            :error, {:erpc, :noconnection} -> :unknown
          end`,
        good: `
          try do
            :erpc.call(node, Stats, :load, [], 5_000)
          catch
            :error, {:erpc, _reason} -> :unknown
          end`,
      },
    ],
  },
  {
    id: 'drill-process-duplicated',
    summary: 'A process that should run once in the cluster keeps running twice.',
    category: 'consistency',
    severity: 'error',
    rationale: `
      After the fault was over, a cluster-wide name still had two holders, the process that lost the name kept running, or a singleton without a name
      ran on several nodes. Its timers and jobs then run twice.

      Stop the process that loses a name conflict. Two holders during a partition are reported only if a drill file has \`unique_name\`. A process that
      also runs without the name in a healthy cluster counts as a standby.`,
    whyNoEdit,
    examples: [
      {
        title: 'The loser of a name conflict ignores it',
        bad: 'def handle_info({:global_name_conflict, _name}, state), do: {:noreply, state}',
        good: 'def handle_info({:global_name_conflict, _name}, state), do: {:stop, :normal, state}',
      },
    ],
  },
  {
    id: 'drill-process-lost',
    summary: 'A cluster-wide name, a leader or a singleton has no process after a fault, or its process runs on without the name.',
    category: 'availability',
    severity: 'error',
    rationale: `
      Before the fault the process ran, and after it no node took over within the time to settle. Nothing is logged: the work just stops. If your
      takeover is slower by design, raise \`--settle\`.

      Let every node monitor the holder and try to start it when it goes down. Names that contain a node's name, processes that finish, and temporary
      processes that die with their node are not reported. It is a warning if the process may be one that starts on demand.

      The process can also be alive without its name, so that calls by name fail. After a partition heals, Horde unregisters the loser of a name
      conflict and sends it an exit signal. A process that traps exits and ignores the signal keeps running, so its supervisor does not start it
      again. Stop on \`{:EXIT, _, {:name_conflict, _, _, _}}\`.`,
    whyNoEdit,
    examples: [
      {
        title: 'A node that finds the name taken never tries again',
        bad: 'with {:error, {:already_started, _pid}} <- Billing.start_link([]), do: :ignore',
        good: `
          # In a process on every node, at its start and at each :DOWN:
          case Billing.start_link([]) do
            {:ok, pid} -> Process.monitor(pid)
            {:error, {:already_started, pid}} -> Process.monitor(pid)
          end`,
      },
      {
        title: 'A process that traps exits outlives its Horde name',
        bad: 'def handle_info({:EXIT, _from, _reason}, state), do: {:noreply, state}',
        good: 'def handle_info({:EXIT, _from, {:name_conflict, _key, _registry, _winner}}, state), do: {:stop, :normal, state}',
      },
    ],
  },
  {
    id: 'drill-state-differs',
    summary: 'The observed state differs between nodes and does not converge.',
    category: 'consistency',
    severity: 'error',
    rationale: `
      The \`observe\` expression kept returning different values on nodes that were connected.

      Either the state is local to a node, or an update is sent once and a node that was away never catches up. Keep it in one place, or exchange the
      full state when a node connects. If only the order differs, sort the value in \`observe\`.`,
    whyNoEdit,
    examples: [
      {
        title: 'A node that reconnects is not brought up to date',
        bad: 'def handle_info({:nodeup, _node}, flags), do: {:noreply, flags}',
        good: `
          def handle_info({:nodeup, node}, flags) do
            GenServer.cast({Flags, node}, {:merge, flags})
            {:noreply, flags}
          end`,
      },
    ],
  },
  {
    id: 'drill-state-lost',
    summary: 'State that the setup created is gone or unreadable after a fault.',
    category: 'consistency',
    severity: 'error',
    rationale: `
      After the fault, the \`observe\` expression no longer returned what it did after \`setup\`, or it kept failing although a majority of nodes was up.

      A supervisor restarts a process, not its state, and a name conflict can keep the empty copy. Store the state outside the process and load it at the start.`,
    whyNoEdit,
    examples: [
      {
        title: 'A process that is taken over starts empty',
        bad: 'def init(id), do: {:ok, Game.new(id)}',
        good: 'def init(id), do: {:ok, Games.load(id) || Game.new(id)}',
      },
    ],
  },
  {
    id: 'drill-stop-hangs',
    summary: 'A node does not finish a graceful shutdown.',
    category: 'availability',
    severity: 'error',
    rationale: `
      \`netsplit drill\` asked a node to stop and had to kill it. In a deploy the platform does the same, and the remaining cleanup never runs.

      Look for a \`terminate/2\` or \`prep_stop/1\` that waits for another node, under \`shutdown: :infinity\`. Give the wait a timeout.`,
    whyNoEdit,
    examples: [
      {
        title: 'A handoff without a timeout',
        bad: 'def terminate(_reason, state), do: GenServer.call(successor(), {:handoff, state}, :infinity)',
        good: 'def terminate(_reason, state), do: GenServer.call(successor(), {:handoff, state}, 3_000)',
      },
    ],
  },
  {
    id: 'drill-views-differ',
    summary: 'Nodes keep disagreeing about connections, a registry or the members of a group.',
    category: 'partition-tolerance',
    severity: 'error',
    rationale: `
      After the fault the nodes did not form a full mesh, or kept disagreeing about a registered name, a \`:pg\` group, a tracker's presences, or the
      members of a Horde or \`:ra\` cluster. The finding lists what each node sees.

      Look for code that removes a member on \`:nodedown\` and does not add it again on \`:nodeup\`. If the library is just slow, raise \`--settle\`.`,
    whyNoEdit,
    examples: [
      {
        title: 'Members are set once',
        bad: 'Horde.Registry.start_link(name: Games, keys: :unique, members: Enum.map([node() | Node.list()], &{Games, &1}))',
        good: 'Horde.Registry.start_link(name: Games, keys: :unique, members: :auto)',
      },
    ],
  },
  {
    id: 'drill-write-duplicated',
    summary: 'One write is applied more than once.',
    category: 'consistency',
    severity: 'error',
    rationale: `
      The drill called \`write\` once with a counter, and \`observe\` returned that counter more than once.

      A call that times out may still be applied, so a retry applies it again; so does a merge that appends. Give each write an id and ignore an id that is already stored.`,
    whyNoEdit,
    examples: [
      {
        title: 'A retried command has no identity',
        bad: 'def handle_call({:add, order}, _from, orders), do: {:reply, :ok, [order | orders]}',
        good: 'def handle_call({:add, order}, _from, orders), do: {:reply, :ok, Map.put_new(orders, order.id, order)}',
      },
    ],
  },
  {
    id: 'drill-write-lost',
    summary: 'An acknowledged write is missing after a fault.',
    category: 'consistency',
    severity: 'error',
    rationale: `
      \`write\` returned success, but once the cluster had settled, \`observe\` did not return its counter on one node or on any. A write that failed or
      timed out may be stored or not. A write that comes back when its node restarts is not lost.

      Typically both sides of a partition accept writes and one copy is discarded, or a node replies before the write has left it. Acknowledge a write
      only once a database or a majority has it, or merge both copies when the partition heals.`,
    whyNoEdit,
    examples: [
      {
        title: 'The reply does not wait for replication',
        bad: 'GenServer.abcast(Orders, {:add, order})',
        good: 'with {:ok, reply, _leader} <- :ra.process_command({:orders, node()}, {:add, order}), do: reply',
      },
    ],
  },
];

const splitBrain = [
  'election-without-quorum',
  'election-by-node-order',
  'quorum-from-visible-nodes',
  'quorum-half-is-not-majority',
  'horde-quorum-with-auto-members',
  'horde-quorum-not-enforced',
  'swarm-static-quorum-misconfigured',
];
const ignoredConflict = ['horde-name-conflict-swallowed', 'global-conflict-message-unhandled', 'swarm-message-unhandled'];
const discardedCopy = ['global-default-resolver-kills', 'syn-wall-clock-conflict', 'clock-wall-conflict-winner'];
const unsynced = ['crdt-one-way-neighbours', 'crdt-neighbours-overwrite', 'crdt-sync-size-limited', 'horde-members-missing'];
const missedNode = ['nodeup-without-node-list', 'node-list-before-discovery', 'monitor-nodes-message-shape', 'nodedown-handled-as-nodeup'];
const crash = [
  'node-event-unhandled',
  'remote-call-exit-uncaught',
  'remote-call-exit-unhandled',
  'rpc-badrpc-unhandled',
  'erpc-badrpc-clause',
  'rescue-misses-exit',
  'remote-process-alive',
  'hidden-node-given-work',
];

/** For each rule of a drill, the rules of `check` whose findings can cause such a failure, the likeliest first. */
export const possibleCauseRules: Readonly<Record<string, readonly string[]>> = {
  'drill-application-exits': [...crash, 'global-name-already-started'],
  'drill-boot-fails': ['global-name-already-started', 'mnesia-schema-from-visible-nodes', 'rpc-infinite-timeout'],
  'drill-calls-fail': [...crash.slice(1), 'global-singleton-no-takeover'],
  'drill-dead-node-listed': ['nodedown-handled-as-nodeup', 'monitor-nodes-message-shape'],
  'drill-deadlock': ['rpc-infinite-timeout', 'global-lock-never-released', 'tracker-diff-blocking'],
  'drill-invariant-broken': [...splitBrain, 'clock-wall-lease', 'bootstrap-by-sleep', 'global-lock-as-cluster-mutex'],
  'drill-mnesia-split': ['mnesia-no-partition-strategy', 'mnesia-schema-from-visible-nodes'],
  'drill-process-crashes': crash,
  'drill-process-duplicated': [...ignoredConflict, 'register-result-ignored', 'horde-members-missing', 'syn-wall-clock-conflict'],
  'drill-process-lost': ['global-singleton-no-takeover', ...ignoredConflict, 'quorum-forgets-self', 'quorum-over-strict'],
  'drill-state-differs': [
    ...unsynced,
    ...missedNode,
    'cache-cleared-on-one-node',
    'hash-ring-forgets-self',
    'ra-machine-nondeterministic',
    'bootstrap-by-sleep',
  ],
  'drill-state-lost': [...discardedCopy, 'rows-wiped-at-start', 'ra-config-durability', 'hash-ring-by-modulo'],
  'drill-stop-hangs': ['rpc-infinite-timeout'],
  'drill-views-differ': [
    ...missedNode,
    'horde-members-missing',
    'libcluster-never-reconnects',
    'libcluster-strategy-gives-up',
    'overlapping-partitions-disabled',
    'bootstrap-by-sleep',
  ],
  'drill-write-duplicated': ['ra-timeout-as-failure'],
  'drill-write-lost': [
    ...discardedCopy,
    ...unsynced,
    'crdt-read-modify-write',
    'mnesia-dirty-read-modify-write',
    'mnesia-no-partition-strategy',
    'kv-get-then-put',
    'ra-config-durability',
    ...splitBrain,
  ],
};
