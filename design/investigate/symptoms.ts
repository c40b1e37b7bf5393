/** From what is seen to what may be wrong: symptoms with their causes, how to recognise each, and the rules that look for it. */

export interface Symptom {
  readonly id: string;
  /** As a person would say it. */
  readonly title: string;
  /** What it looks like in logs and in the product. */
  readonly looksLike: string;
  /** Most likely first. */
  readonly hypotheses: readonly Hypothesis[];
}

export interface Hypothesis {
  readonly cause: string;
  /** How the cause makes the symptom. */
  readonly why: string;
  /** Rules that look for it in the code. */
  readonly rules: readonly string[];
  /** A look at the running system, in IEx on one of its nodes, and what it shows if this is the cause. */
  readonly look: string;
  readonly shows: string;
  readonly fix: string;
}

/** A function of every node, called from one of them. */
const onEachNode = (call: string): string => `nodes = [node() | Node.list()]\nEnum.zip(nodes, :erpc.multicall(nodes, ${call}, 5_000))`;

/** The symptoms, those that people report most first. */
export const symptoms: readonly Symptom[] = [
  {
    id: 'duplicate-leaders',
    title: 'Two leaders, or a singleton runs twice',
    looksLike: 'Two nodes log that they are the leader, or work is done twice, mostly after network problems or a deploy.',
    hypotheses: [
      {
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
        cause: 'Horde does not stop processes on the minority side',
        why: 'From 0.8.4 to 0.10.0, a node without a quorum keeps its children. With `members: :auto`, it never notices that it lost the quorum.',
        rules: ['horde-quorum-with-auto-members', 'horde-quorum-not-enforced', 'horde-name-conflict-swallowed', 'horde-members-missing'],
        look: onEachNode('Horde.Cluster, :members, [MyApp.Supervisor]'),
        shows: 'Lists that contain only the nodes on the same side.',
        fix: 'With a static list of members, the minority refuses new children. If there must never be two, use :ra, a database lock, or a lease with fencing.',
      },
      {
        cause: 'A lease outlived its holder’s clock',
        why: 'The holder was paused, or compared a deadline from another clock. It continues after another node was granted the role.',
        rules: ['clock-wall-lease', 'clock-monotonic-shared', 'clock-wall-local-deadline', 'redis-lock-unsafe'],
        look: ':erlang.system_monitor(self(), [{:long_gc, 500}, {:long_schedule, 500}])\nflush()',
        shows: '`{:monitor, pid, :long_gc, info}` around the time of the symptom.',
        fix: 'Send a duration, add a margin for clock drift and pauses, and make the resource check a fencing token.',
      },
    ],
  },
  {
    id: 'nodes-disagree',
    title: 'Nodes disagree after a partition',
    looksLike: 'The same query returns different results on different nodes, more than a few seconds after the network is back.',
    hypotheses: [
      {
        cause: 'Mnesia diverged and needs a manual repair',
        why: 'Without `majority: true`, both sides accepted writes. Mnesia reports the inconsistency once and never merges.',
        rules: [
          'mnesia-no-partition-strategy',
          'mnesia-schema-from-visible-nodes',
          'mnesia-dirty-read-modify-write',
          'overlapping-partitions-disabled',
        ],
        look: onEachNode(':mnesia, :system_info, [:running_db_nodes]'),
        shows: 'Groups that do not include each other.',
        fix: 'Choose the side to keep, call `:mnesia.set_master_nodes/1` on the other nodes and restart them. Then set `majority: true` and add a handler that sends an alert.',
      },
      {
        cause: 'A CRDT does not sync with all of its neighbours',
        why: '`set_neighbours/2` works one way and replaces the list. A node that is missing on one side silently receives nothing.',
        rules: ['crdt-one-way-neighbours', 'crdt-neighbours-overwrite'],
        look: 'nodes = [node() | Node.list()]\nfor n <- nodes, do: {n, :erpc.call(n, DeltaCrdt, :to_map, [MyApp.Map], 5_000) |> :erlang.phash2()}',
        shows: 'Different hashes while there are no writes.',
        fix: 'Pass the complete list on every node whenever the membership changes.',
      },
      {
        cause: 'A clock decided which write wins',
        why: 'One of two writes is dropped: the one with the lower wall-clock time, or, with AWLWWMap, the one from the node that was started later.',
        rules: ['clock-wall-conflict-winner', 'clock-monotonic-shared', 'syn-wall-clock-conflict'],
        look: 'for n <- Node.list() do\n  before = System.monotonic_time(:millisecond)\n  theirs = :erpc.call(n, System, :system_time, [:millisecond], 5_000)\n  half = div(System.monotonic_time(:millisecond) - before, 2)\n  {n, theirs + half - System.system_time(:millisecond)}\nend',
        shows: 'An offset larger than the time between the writes.',
        fix: 'Give each concurrent writer its own key, or add a version that shows which write came later.',
      },
      {
        cause: 'A stale read is treated as current',
        why: 'Local and leader queries of :ra, caches and replicas return stale data, especially on a disconnected node.',
        rules: ['ra-stale-read'],
        look: onEachNode(':ra_leaderboard, :lookup_leader, [:stock]'),
        shows: 'Different leaders. One of them was replaced and does not know it.',
        fix: 'Decide inside the state machine, or read with a consistent query.',
      },
    ],
  },
  {
    id: 'counter-loses-increments',
    title: 'A counter loses increments',
    looksLike: 'The count is lower than the number of logged events, especially under load or with more nodes.',
    hypotheses: [
      {
        cause: 'The value is read, incremented and written back',
        why: 'Two callers read the same value and write the same result.',
        rules: ['ets-read-modify-write', 'kv-get-then-put', 'mnesia-dirty-read-modify-write', 'repo-read-modify-write'],
        look: '1..1_000\n|> Task.async_stream(fn _ -> MyApp.Counter.increment(:probe) end, max_concurrency: 50)\n|> Stream.run()\n\nMyApp.Counter.value(:probe)',
        shows: 'Less than 1,000.',
        fix: 'Let the store do the addition.',
      },
      {
        cause: 'A counter in a CRDT map is incremented with get and put',
        why: 'AWLWWMap merges per key. Of two new values for one key, only one is kept.',
        rules: ['crdt-read-modify-write', 'crdt-unknown-type-or-op'],
        look: 'MyApp.Counters |> DeltaCrdt.to_map() |> Map.keys() |> Enum.take(20)',
        shows: 'Keys without a node name, so that every node writes the same ones.',
        fix: 'Use one key per node, written by one process, and sum the keys when reading.',
      },
      {
        cause: 'Increments during a failover or partition are discarded',
        why: 'The state of one side is discarded: a killed singleton, a replaced Redis primary, or a restarted Mnesia node.',
        rules: ['global-default-resolver-kills', 'mnesia-no-partition-strategy'],
        look: ':global.whereis_name(MyApp.Counter) |> node()',
        shows: 'A different node than before the loss.',
        fix: 'Store the count where a failover keeps acknowledged writes, or per node with a merge that adds the values.',
      },
    ],
  },
  {
    id: 'messages-vanish',
    title: 'Messages vanish',
    looksLike: 'A broadcast or cast returns `:ok`, but some subscribers never receive it.',
    hypotheses: [
      {
        cause: 'Phoenix.PubSub runs with a different pool_size on some nodes',
        why: 'The sender chooses a shard by its own pool size. A node with fewer shards does not listen to some of them.',
        rules: ['pubsub-pool-size-varies'],
        look: onEachNode('System, :schedulers_online, []'),
        shows: 'Different numbers, and a pool_size that depends on them.',
        fix: 'Use the same fixed number on every node. Change it in two deploys with `broadcast_pool_size`.',
      },
      {
        cause: 'The receiver was disconnected',
        why: 'Broadcasts and casts only reach connected nodes. Nothing is stored for the others, and `:ok` does not mean that a message was delivered.',
        rules: ['pg-misuse', 'nodedown-not-handled'],
        look: onEachNode('Node, :list, []'),
        shows: 'Rows of different lengths, which means that nodes see different clusters.',
        fix: 'Store the message first, then broadcast it, and let readers load what they missed.',
      },
      {
        cause: 'A clause of the wrong shape ignores them',
        why: '`:net_kernel.monitor_nodes/2` with options sends 3-tuples, and :ra sends `{:ra_event, …}`. A catch-all clause ignores messages that no other clause matches.',
        rules: ['monitor-nodes-message-shape', 'ra-pipeline-correlation-atom', 'ra-result-shape'],
        look: ':dbg.tracer()\n:dbg.p(Process.whereis(MyApp.Listener), [:r])',
        shows: 'Messages that only the last clause matches. Stop with `:dbg.stop()`.',
        fix: 'Match the shape that the subscription sends.',
      },
    ],
  },
  {
    id: 'lock-held-twice',
    title: 'A lock is held twice',
    looksLike: 'Two processes are in the critical section: duplicate charges, duplicate exports, corrupt files.',
    hypotheses: [
      {
        cause: 'All callers use the same requester for the :global lock',
        why: 'A lock id is `{resource, requester}`, and the same requester always gets the lock. A constant locks nobody out.',
        rules: ['global-lock-shared-requester', 'global-lock-result-ignored'],
        look: 'id = {:probe, :constant}\nTask.async(fn -> :global.trans(id, fn -> Process.sleep(2_000) end) end)\n:timer.tc(fn -> :global.trans(id, fn -> :in end, [node()], 0) end)',
        shows: '`:in` immediately, although the lock is held.',
        fix: 'Use `self()` as the requester.',
      },
      {
        cause: ':global grants the lock on both sides of a partition',
        why: 'The lock is set on the connected nodes only, so each side gets its own.',
        rules: ['global-lock-as-cluster-mutex'],
        look: onEachNode('Node, :list, []'),
        shows: 'Rows of different lengths, which means that nodes see different clusters.',
        fix: 'Use a lock in a database or in :ra, with a fencing token in each write.',
      },
      {
        cause: 'The lock expired while its holder was working',
        why: 'The time to live expired during a pause or a slow call. The holder then deletes or overwrites the next holder’s lock or data.',
        rules: ['redis-lock-unsafe', 'clock-wall-lease', 'clock-monotonic-shared'],
        look: 'for _ <- 1..100, do: :timer.tc(MyApp.Export, :run, []) |> elem(0) |> div(1_000)',
        shows: 'Milliseconds near or above the time to live.',
        fix: 'Compare a token before releasing the lock, and make the resource reject lower fencing tokens.',
      },
    ],
  },
  {
    id: 'jobs-on-every-node',
    title: 'Jobs run on every node',
    looksLike: 'The nightly mail arrives once per node.',
    hypotheses: [
      {
        cause: 'Each node runs its own scheduler',
        why: 'Quantum schedulers and process timers on different nodes do not coordinate. `global: true` was removed in Quantum 3 and is ignored.',
        rules: ['scheduler-runs-on-every-node'],
        look: onEachNode('Process, :whereis, [MyApp.Scheduler]'),
        shows: 'A pid on every node.',
        fix: 'Let the database elect the scheduler.',
      },
      {
        cause: 'The nodes are not connected',
        why: 'Singletons in :global, Highlander and Horde exist once per group of connected nodes. Each unconnected node is its own group.',
        rules: [
          'libcluster-supervisor-wiring',
          'libcluster-unknown-strategy',
          'libcluster-missing-or-unknown-key',
          'horde-members-missing',
        ],
        look: '{node(), Node.get_cookie()}',
        shows: '`:nonode@nohost`, or a cookie that differs between nodes.',
        fix: 'Start Cluster.Supervisor with the topologies, and check the node names.',
      },
      {
        cause: 'Oban elects its leader through :global',
        why: '`Oban.Peers.Global` elects a leader on each side of a partition and on each unconnected node.',
        rules: ['scheduler-runs-on-every-node'],
        look: onEachNode('Oban.Peer, :get_leader, []'),
        shows: 'Different names.',
        fix: 'Use the default peer, which elects through the database.',
      },
    ],
  },
  {
    id: 'node-never-rejoins',
    title: 'A node never rejoins',
    looksLike: 'After a short network failure or a restart, a node stays disconnected until it is restarted manually.',
    hypotheses: [
      {
        cause: 'The strategy connects once',
        why: 'Epmd, LocalEpmd and ErlangHosts connect at boot. Without `timeout:`, they never try again.',
        rules: ['libcluster-never-reconnects', 'node-connect-result'],
        look: 'Application.get_env(:libcluster, :topologies)',
        shows: 'One of these strategies without `timeout:`.',
        fix: 'Set a timeout, or use a strategy that polls.',
      },
      {
        cause: 'Node names or cookies do not match',
        why: 'After a reschedule, the node has a different address in its name or a different cookie. The other nodes reject it or look for the old name.',
        rules: ['cluster-secrets', 'ra-config-durability', 'mnesia-schema-from-visible-nodes'],
        look: '{node(), Node.get_cookie()}',
        shows: 'A name or cookie that the others do not expect.',
        fix: 'Set stable names (StatefulSet or fixed hosts) in `rel/env.sh.eex`, and read the cookie from one secret.',
      },
      {
        cause: ':global disconnects it to avoid overlapping partitions',
        why: 'With `prevent_overlapping_partitions` (the default since OTP 25), one broken connection isolates both nodes from all others.',
        rules: ['node-disconnect-overlap', 'overlapping-partitions-disabled', 'full-mesh-too-large'],
        look: ':application.get_env(:kernel, :prevent_overlapping_partitions)',
        shows: '`:undefined` (then true) or `{:ok, true}`, with “disconnected … overlapping partitions” in the log.',
        fix: 'Repair the link. Do not turn the protection off.',
      },
    ],
  },
  {
    id: 'cluster-drops-nodes',
    title: 'The cluster drops healthy nodes',
    looksLike: 'Many nodedown events at once although the hosts are healthy, followed by a slow recovery.',
    hypotheses: [
      {
        cause: 'Node discovery returned an empty or truncated answer',
        why: 'Polling strategies disconnect nodes that are missing from the last answer. One failed DNS or API request disconnects all nodes.',
        rules: ['libcluster-pruning-discovery', 'libcluster-missing-or-unknown-key'],
        look: ':inet_res.lookup(~c"my-app-headless.default.svc.cluster.local", :in, :a)',
        shows: 'Fewer addresses than pods. UDP answers can be truncated.',
        fix: 'Do not disconnect nodes only because they are missing from one answer.',
      },
      {
        cause: 'The mesh is too large or its links are busy',
        why: 'Heartbeats wait behind large messages. A node that sends none for 60 s is considered down.',
        rules: ['full-mesh-too-large', 'rpc-in-loop'],
        look: ':erlang.system_monitor(self(), [:busy_dist_port])\nflush()',
        shows: '`{:monitor, pid, :busy_dist_port, port}`, which names the process that sends too much.',
        fix: 'Send bulk data over another channel, or split the cluster. Change `net_ticktime` on all nodes together.',
      },
    ],
  },
  {
    id: 'memory-grows',
    title: 'Memory grows after a deploy',
    looksLike: 'Memory grows steadily, often on one node, until it is restarted.',
    hypotheses: [
      {
        cause: 'A mailbox fills',
        why: 'A process that receives messages from every node cannot keep up: a tracker with slow callbacks, a CRDT with more writes than it can sync, or a logger.',
        rules: ['tracker-diff-blocking', 'tracker-diff-cluster-broadcast'],
        look: 'Process.list()\n|> Enum.map(&{&1, Process.info(&1, [:message_queue_len, :registered_name, :current_function])})\n|> Enum.reject(fn {_pid, info} -> info == nil end)\n|> Enum.sort_by(fn {_pid, info} -> -info[:message_queue_len] end)\n|> Enum.take(5)',
        shows: 'One process with thousands of messages.',
        fix: 'Do only fast, local work in the callback. Do the rest in a task.',
      },
      {
        cause: 'Replicas wait for a node that no longer exists',
        why: 'State for a node with an old name is kept until the node is considered permanently down: after 20 minutes for a tracker, never for a member of a :ra group.',
        rules: ['ra-config-durability'],
        look: ':ra.members({:local, {:stock, node()}}, 5_000)',
        shows: 'Names of pods that no longer exist.',
        fix: 'Remove the member that will not return. Shut trackers down with `permdown_on_shutdown: true`.',
      },
      {
        cause: 'Atoms or binaries from outside',
        why: 'Decoding untrusted data creates atoms, which are never freed. Node names with addresses are atoms as well.',
        rules: ['unsafe-binary-to-term', 'cluster-secrets'],
        look: '{:erlang.system_info(:atom_count), :erlang.system_info(:atom_limit)}',
        shows: 'A count that grows over time.',
        fix: 'Decode to existing atoms only.',
      },
    ],
  },
  {
    id: 'ghost-presences',
    title: 'Stale entries in the presence list',
    looksLike: 'Users appear online after they left, or appear twice, mostly after deploys.',
    hypotheses: [
      {
        cause: 'A node stopped without shutting down its tracker',
        why: 'Its entries remain until `down_period` (30 s), and its state until `permdown_period` (20 minutes).',
        rules: [],
        look: 'MyApp.Presence |> Phoenix.Tracker.list("room:1") |> Enum.map(fn {key, meta} -> {key, meta[:node]} end)',
        shows: 'Entries of nodes that are not in `Node.list()`. Add `node: node()` to the metadata to see them.',
        fix: 'Shut trackers down cleanly, and shorten the periods to match your deploys.',
      },
      {
        cause: 'Every node broadcasts the changes',
        why: '`handle_diff/2` runs on every node, so a cluster-wide broadcast there delivers each change once per node.',
        rules: ['tracker-diff-cluster-broadcast'],
        look: 'Phoenix.PubSub.subscribe(MyApp.PubSub, "room:1")\nflush()',
        shows: 'Each join once per node.',
        fix: 'Broadcast locally.',
      },
    ],
  },
  {
    id: 'calls-hang',
    title: 'Calls hang when a node is gone',
    looksLike: 'Requests pile up on healthy nodes while one node is unreachable. After about a minute, everything works again.',
    hypotheses: [
      {
        cause: 'Remote calls without a timeout',
        why: 'A partition drops packets instead of rejecting them. `:rpc`, `:erpc` and `GenServer.multi_call` have no timeout by default, and the loss is detected after 45 to 75 s.',
        rules: ['rpc-infinite-timeout', 'rpc-in-loop', 'rpc-badrpc-unhandled', 'erpc-badrpc-clause', 'remote-call-exit-unhandled'],
        look: 'for pid <- Process.list(),\n    {:current_stacktrace, stack} <- [Process.info(pid, :current_stacktrace)],\n    Enum.any?(stack, fn {module, _, _, _} -> module in [:rpc, :erpc, :gen] end),\n    do: {pid, Enum.take(stack, 4)}',
        shows: 'Many processes in `:erpc` or `:gen`.',
        fix: 'Pass a timeout, and handle it.',
      },
      {
        cause: 'All requests wait for one process',
        why: 'A GenServer makes a remote call in a callback, and its callers have to wait.',
        rules: ['rpc-infinite-timeout', 'tracker-diff-blocking'],
        look: 'Process.info(Process.whereis(MyApp.Server), [:message_queue_len, :current_stacktrace])',
        shows: 'A growing queue, and a stack trace that ends in a remote call.',
        fix: 'Answer from local state. Load data in a task and receive its result as a message.',
      },
      {
        cause: ':global locks wait for the unreachable node',
        why: 'Registrations and locks ask every connected node and retry without limit by default.',
        rules: ['global-lock-as-cluster-mutex', 'global-lock-result-ignored', 'full-mesh-too-large'],
        look: 'Process.info(Process.whereis(:global_name_server), [:message_queue_len, :current_function])',
        shows: 'A growing queue.',
        fix: 'Limit the retries, and handle `:aborted`.',
      },
    ],
  },
  {
    id: 'second-node-fails-to-boot',
    title: 'The second node does not boot',
    looksLike: 'One node runs, and the next one fails to start with `{:already_started, pid}` or `:killed`.',
    hypotheses: [
      {
        cause: 'A global name is taken',
        why: '`start_link` returns `{:error, {:already_started, pid}}` on the second node, and the supervisor treats it as a failure.',
        rules: ['global-name-already-started', 'registry-check-then-act', 'register-result-ignored'],
        look: ':global.whereis_name(MyApp.Singleton) |> node()',
        shows: 'A different node.',
        fix: 'Let one node start the process, and let another one take over if that node stops. Without Highlander: return `:ignore`, monitor the registered process, and try again when it stops.',
      },
      {
        cause: 'Mnesia or :ra finds old data',
        why: 'The schema or log belongs to another node name, or was created before the nodes were connected.',
        rules: ['mnesia-schema-from-visible-nodes', 'ra-config-durability', 'ra-data-dir-binary', 'ra-start-without-system'],
        look: '{:mnesia.system_info(:directory), :mnesia.system_info(:db_nodes), Application.get_env(:ra, :data_dir)}',
        shows: 'Names of other nodes, or a directory inside the container.',
        fix: 'Use stable names, and create the cluster in one place.',
      },
    ],
  },
  {
    id: 'consensus-group-stops',
    title: 'The :ra group does not form, or stops',
    looksLike: 'Repeated `{:error, :cluster_not_formed}`, `{:error, :noproc}` or `{:timeout, _}`, or servers that restart in a loop.',
    hypotheses: [
      {
        cause: 'The call or configuration is for a different version',
        why: 'Since 2.0, the system is the first argument, ids are `{name, node}`, the machine’s configuration is a map, `data_dir` is a charlist, and the system must be started.',
        rules: [
          'ra-start-cluster-signature',
          'ra-data-dir-binary',
          'ra-machine-config-not-map',
          'ra-start-without-system',
          'ra-result-shape',
        ],
        look: ':ra_system.start_default()',
        shows: '`{:error, {:already_started, pid}}` is fine. Other errors name the directory.',
        fix: 'Use the current API.',
      },
      {
        cause: 'A command crashes the machine',
        why: 'A command that no clause matches is committed and then crashes every member, again after each restart. Code that differs between replicas has the same effect.',
        rules: ['ra-machine-missing-catch-all', 'ra-machine-nondeterministic', 'ra-machine-side-effect'],
        look: ':ra.key_metrics({:stock, node()})',
        shows: '`state: :noproc`, and a `last_applied` that does not change.',
        fix: 'Add a catch-all clause, and take time and random values from the command or `meta`.',
      },
      {
        cause: 'There is no majority',
        why: 'Members that are permanently gone are still counted, or each node formed its own group from the visible nodes.',
        rules: ['quorum-even-or-two-node', 'ra-config-durability', 'bootstrap-by-sleep'],
        look: 'nodes = [node() | Node.list()]\nfor n <- nodes, do: {n, :erpc.call(n, :ra, :members, [{:local, {:stock, n}}, 5_000], 6_000)}',
        shows: 'Different lists, or fewer running members than a majority.',
        fix: 'Bring members back. Remove a member only while the group has a majority.',
      },
    ],
  },
  {
    id: 'applied-twice',
    title: 'A command or charge is applied twice',
    looksLike: 'A request timed out, was retried, and took effect twice.',
    hypotheses: [
      {
        cause: 'A timeout was treated as a failure',
        why: 'The first request was queued, or its answer was lost. Both the request and its retry took effect.',
        rules: ['ra-timeout-as-failure'],
        look: 'MyApp.Repo.all(from(p in Payment, group_by: p.request_id, having: count(p.id) > 1, select: p.request_id))',
        shows: 'Rows, if requests have an id. Without an id, duplicates cannot be detected.',
        fix: 'Add an id to the command, and store it in the state machine or in a unique index.',
      },
      {
        cause: 'The worker died after the effect',
        why: 'At-least-once queues run a job again if its node crashed before reporting success.',
        rules: ['scheduler-runs-on-every-node'],
        look: 'MyApp.Repo.all(from(j in Oban.Job, where: j.attempt > 1, select: {j.id, j.worker, j.attempted_by}, limit: 20))',
        shows: 'The job, with two nodes in `attempted_by`.',
        fix: 'Check the key before the effect, in the same transaction if possible.',
      },
    ],
  },
  {
    id: 'expires-at-wrong-time',
    title: 'Leases, tokens or caches expire at the wrong time',
    looksLike: 'Entries expire immediately or never, or durations are negative, mostly after a clock change or a restart.',
    hypotheses: [
      {
        cause: 'Durations are measured with the wall clock',
        why: 'NTP or an administrator changes the clock, and `System.system_time/0` jumps with it.',
        rules: ['clock-wall-elapsed', 'clock-wall-elapsed-state', 'clock-wall-local-deadline', 'clock-wall-lease'],
        look: '{:erlang.system_info(:time_warp_mode), :erlang.time_offset(:millisecond)}',
        shows: '`:multi_time_warp`, and an offset that changes between two calls.',
        fix: 'Use the monotonic clock for durations on one node.',
      },
      {
        cause: 'Monotonic time was sent to another node',
        why: 'Its origin differs for every VM and every start, so comparing it on another node or after a restart is meaningless.',
        rules: ['clock-monotonic-shared', 'clock-monotonic-as-timestamp'],
        look: onEachNode('System, :monotonic_time, [:second]'),
        shows: 'Unrelated values.',
        fix: 'Send the remaining time, and compute the deadline where it is used.',
      },
    ],
  },
];

/** The symptoms that a rule's pattern causes, in order. */
export function symptomsOfRule(rule: string): readonly Symptom[] {
  return symptoms.filter((symptom) => symptom.hypotheses.some((hypothesis) => hypothesis.rules.includes(rule)));
}
