/** Sample logs with their expected causes, and the ways in which log collectors and copy-paste reformat a log. */

/**
 * Maps a title to a log and the cause ids that its diagnosis must list first. The messages are those of OTP 24 to 28 and of the libraries.
 */
export const failingLogs: Readonly<Record<string, readonly [log: string, ...causes: string[]]>> = {
  'a failed connection alone': [
    '[libcluster:ec2] unable to connect to :"shop@10.0.1.5"',
    'base-name-differs',
    'cookies-differ',
    'port-blocked',
  ],
  'a permanent application exits': [
    'Application shop exited: shutdown\nKernel pid terminated (application_controller) ("{application_terminated,shop,shutdown}")',
    'application-exited',
  ],
  'a temporary application exits': ['[notice] Application shop exited: shutdown', 'application-exited'],
  'a failed start': [
    'Application shop exited: Shop.Application.start(:normal, []) returned an error: shutdown',
    'application-start-failed',
  ],
  'Khepri in a release without erts': [
    'Application shop exited: exited in: Shop.Application.start(:normal, [])\n** (ErlangError) Erlang error: {:horus_ex, :module_not_found, %{module: :erlang}}',
    'erts-not-in-release',
  ],
  'the same in Erlang notation': ['exit with reason {horus_ex,module_not_found,#{module => erlang}}', 'erts-not-in-release'],
  'a release without Mnesia': ['function :mnesia.start/0 is undefined (module :mnesia is not available)', 'application-not-in-release'],
  'an image without CA certificates': [
    'no match of right hand side value: {:error, :enoent}\n    (public_key 1.14) pubkey_os_cacerts.erl:38: :pubkey_os_cacerts.get/0',
    'ca-certificates-missing',
  ],
  'two Raft leaders in one term': ['stock: leader saw append_entries_rpc for same term 1 this should not happen!', 'ra-groups-joined'],
  'a failed start of distribution': [
    'register/listen error: econnrefused\nKernel pid terminated (application_controller) ({application_start_failure,kernel,{{shutdown',
    'epmd-not-running',
  ],
  'no memory': [
    'eheap_alloc: Cannot allocate 8162366936 bytes of memory (of type "heap").\nCrash dump is being written to: erl_crash.dump',
    'node-out-of-memory',
  ],
  'a clock that steps back': ['OS monotonic time stepped backwards!\nPrevious time: 81200455100420', 'monotonic-clock-stepped-back'],
  'a FLAME call without a runner': [
    '** (exit) exited in: FLAME.Pool.call(Shop.Runner, #Function<43.1/0 in :erl_eval.expr/6>, [])\n    ** (EXIT) time out',
    'flame-runner-does-not-connect',
    'flame-pool-full',
  ],
  'a FLAME runner that never connects': ['[error] failed to connect to fly machine within 30000ms', 'flame-runner-does-not-connect'],
  'an OOM kill': ['Reason: OOMKilled', 'node-out-of-memory'],
  'no atoms': ['Slogan: no more index entries in atom_tab (max=1048576)', 'atom-table-full'],
  'no processes': ['[error] Too many processes\n** (SystemLimitError) a system limit has been reached', 'process-limit-reached'],
  'some limit': ['{:error, :system_limit}', 'process-limit-reached', 'port-limit-reached'],
  'no descriptors': ['[error] accept failed: {:error, :emfile}', 'descriptors-exhausted'],
  'no descriptor for a file': ['** (File.Error) could not read file "/dev/null": too many open files', 'descriptors-exhausted'],
  'no process for a connection': [
    '** (SystemLimitError) a system limit has been reached\n    :erlang.spawn_opt(:inet_tcp_dist, :do_setup, [:inet_tcp, #PID<0.878.0>',
    'process-limit-reached',
  ],
  'no ports': ['** (SystemLimitError) a system limit has been reached', 'process-limit-reached', 'port-limit-reached'],
  'no memory for a binary': ['binary_alloc: Cannot allocate 10000000 bytes of memory (of type "binary").', 'node-out-of-memory'],
  'Mnesia overloaded': [
    '[warning] Mnesia(:"shop3@127.0.0.13"): ** WARNING ** Mnesia is overloaded: {:dump_log, :write_threshold}',
    'mnesia-overloaded',
  ],
  heart: ['heart: Sat Dec 26 04:34:10 2026: heart-beat time-out, no activity for 15 seconds', 'heart-ended-node'],
  'another crash': ['Crash dump is being written to: erl_crash.dump...done', 'vm-crashed'],
  'short names': [
    '** System NOT running to use fully qualified hostnames **\n** Hostname 10.0.1.5 is illegal **\n[libcluster:k8s] unable to connect to :"shop@10.0.1.5"',
    'short-name-dials-long',
  ],
  'only the first line about short names': ['** System NOT running to use fully qualified hostnames **', 'short-name-dials-long'],
  'the warning of dns_cluster': ['node not running with longnames which are required for DNS discovery.', 'short-name-dials-long'],
  'long names': ['** System running to use fully qualified hostnames **\n** Hostname web is illegal **', 'long-name-dials-short'],
  'an illegal IPv6 host': [
    '** System running to use fully qualified hostnames **\n** Hostname fdaa:0:1:a7b:1::2 is illegal **',
    'ipv6-without-inet6',
  ],
  'an IPv6 peer': ['[libcluster:fly] unable to connect to :"shop@fdaa:0:1:a7b:1::2"', 'ipv6-without-inet6'],
  'no name': ['[libcluster:dev] unable to connect to :"a@127.0.0.1": not part of network', 'node-not-distributed'],
  'no name, says dns_cluster': ['node not running in distributed mode. Ensure the following exports are set', 'node-not-distributed'],
  'an unnamed stranger': ['[libcluster:dev] unable to connect to :nonode@nohost', 'gossip-hears-stranger'],
  'another project': ['iex(shop@10.0.0.2)1>\n[libcluster:gossip] unable to connect to :"blog@10.0.0.7"', 'gossip-hears-stranger'],
  'another base name': ['[libcluster:dns] unable to connect to :"store@10.0.1.5"\niex(shop@10.0.1.5)1>', 'base-name-differs'],
  'epmd has another name': [
    'iex(1)> Node.ping(:"store@10.0.1.5")\n:pang\niex(2)> :erl_epmd.names(~c"10.0.1.5")\n{:ok, [{~c"shop", 40001}]}',
    'base-name-differs',
  ],
  'named after loopback': ['iex(shop@127.0.0.1)1>\n[libcluster:dns] unable to connect to :"shop@10.0.1.5"', 'host-part-differs'],
  'dials itself': [
    '** Cannot get connection id for node :"shop@web1.example.com"\n[libcluster:dns] unable to connect to :"shop@10.0.1.5"',
    'host-part-differs',
  ],
  'no host': ['** Cannot get connection id for node :shop', 'name-without-host'],
  'no at sign': ["** Nodename shop illegal, no '@' character **", 'name-without-host'],
  'OTP 21': ["Erlang/OTP 21 [erts-10.0]\n** Cannot get connection id for node 'a@10.0.0.1'", 'otp-21-connect-bug'],
  'epmd is closed': [
    '[libcluster:ec2] unable to connect to :"shop@10.0.1.5"\niex(1)> :erl_epmd.names(\'10.0.1.5\')\n{:error, :address}',
    'port-blocked',
  ],
  'the distribution port is closed': [
    '1> erl_epmd:names("10.0.1.5").\n{ok,[{"shop",40001}]}\n2> gen_tcp:connect("10.0.1.5", 40001, [], 3000).\n{error,timeout}',
    'port-blocked',
  ],
  'epmd knows no node': ['iex(1)> :erl_epmd.names(~c"10.0.1.5")\n{:ok, []}', 'peer-not-in-epmd'],
  'always one address': ['[libcluster:k8s] unable to connect to :"shop@10.96.14.2"\n'.repeat(3), 'service-not-headless'],
  'the name of a Service': ['[libcluster:pods] unable to connect to :"shop@shop-web.prod.svc.cluster.local"', 'service-not-headless'],
  'a host that is a number': ['[libcluster:dev] unable to connect to :shop@50', 'host-is-a-number'],
  'a rollout': [
    '[libcluster:k8s] unable to connect to :"shop@10.0.1.5"\n[libcluster:k8s] connected to :"shop@10.0.1.5"',
    'peer-not-running',
  ],
  'a peer that was connected': [
    '[libcluster:k8s] connected to :shop@web\n[libcluster:k8s] unable to connect to :shop@web',
    'peer-not-running',
    'port-blocked',
  ],
  'repeated tick timeouts': ["** Node 'shop@10.0.1.5' not responding **\n".repeat(3), 'tick-times-differ'],
  'no peers': ['iex(shop@10.0.1.5)1> Node.list()\n[]', 'base-name-differs', 'discovery-finds-nobody', 'discovery-off'],
  'no peers and no query': ['iex(1)> Node.list()\n[]\niex(2)> System.get_env("DNS_CLUSTER_QUERY")\nnil', 'discovery-off'],
  'no addresses': ['iex(1)> :inet_res.lookup(~c"shop.internal", :in, :a)\n[]', 'discovery-finds-nobody'],
  'only its own heartbeats': ['[libcluster:dev] heartbeat\n[libcluster:dev] heartbeat', 'gossip-gets-no-packets'],
  'another cookie': [
    '[libcluster:k8s] unable to connect to :"shop@10.0.1.5"\n** Connection attempt from node :"shop@10.0.1.5" rejected. Invalid challenge reply. **',
    'cookies-differ',
  ],
  'another cookie, in Erlang': ['** Connection attempt from node shop@web rejected. Invalid challenge reply. **', 'cookies-differ'],
  'a wrong acknowledgement': ["** Connection attempt to node 'a@10.0.0.1' cancelled. Invalid challenge ack. **", 'cookies-differ'],
  'the cookie of a shell': [
    '** Connection attempt from node :"rem-1a2b-shop@web" rejected. Invalid challenge reply. **',
    'shell-cookie-differs',
  ],
  'a cookie with a sign': [
    'RELEASE_COOKIE=-abcdef\n** Connection attempt from node :a@b rejected. Invalid challenge reply. **',
    'cookie-read-as-flag',
  ],
  'a list of allowed nodes': ['Erlang/OTP 27 [erts-15.2]\n** Connection attempt from disallowed node a@10.0.0.1 ** ', 'node-not-allowed'],
  'a cookie on old OTP': ["Erlang/OTP 20 [erts-9.3]\n** Connection attempt from disallowed node 'a@10.0.0.1' ** ", 'cookies-differ'],
  'OTP versions': [
    "** 'a@10.0.0.1': Connection attempt from node 'b@10.0.0.2' rejected since it cannot handle [\"V4_NC\"].**",
    'otp-versions-incompatible',
  ],
  TLS: ['Cannot accept TLS distribution connection: TLS server: In state hello', 'tls-distribution-mismatch'],
  RBAC: [
    '[libcluster:k8s] cannot query kubernetes (unauthorized): endpoints is forbidden: User "system:serviceaccount:prod:default" cannot list resource "endpoints"',
    'kubernetes-forbidden',
  ],
  'the API does not resolve': [
    "request to kubernetes failed!: {:failed_connect, [{:to_address, {'kubernetes.default.svc', 443}}, {:inet, [:inet], :nxdomain}]}",
    'kubernetes-api-unresolved',
  ],
  'the API does not answer': [
    'request to kubernetes failed!: {:failed_connect, [{:to_address, {~c"kubernetes.default.svc", 443}}, {:inet, [:inet], :timeout}]}',
    'kubernetes-api-unreachable',
  ],
  'no :ssl': [
    "request to kubernetes failed!: {:failed_connect, [{:to_address, {'kubernetes.default.svc', 443}}, {:inet, [:inet], {:eoptions, {:undef, [{:ssl, :connect, [",
    'ssl-not-in-release',
  ],
  'no Service': ['[libcluster:k8s] lookup against shop-headless failed: :nxdomain', 'service-not-found', 'no-ready-pods'],
  'no endpoints': ['lookup against shop failed: :nxdomain\nNAME   ENDPOINTS   AGE\nshop   <none>      4m', 'no-ready-pods'],
  'no DNS server': ['[libcluster:k8s] lookup against shop failed: :timeout', 'dns-server-fails'],
  'a missing option': ['kubernetes strategy is selected, but :service is not configured!', 'topology-misconfigured'],
  'connect/1': ['** (RuntimeError) net_kernel.connect/1 is undefined!', 'connect-function-removed'],
  'the port of Gossip': [
    '** (MatchError) no match of right hand side value: {:error, :eaddrinuse}\n    (libcluster) lib/strategy/gossip.ex:99: Cluster.Strategy.Gossip.init/1',
    'gossip-port-in-use',
  ],
  'an empty base name': [
    "Invalid node name!\n{mfargs,{net_kernel,start_link,\n  [#{clean_halt => true,name => '@10.0.0.1',\n  name_domain => longnames}]}}",
    'name-variable-empty',
  ],
  'an empty host, on OTP 24': [
    "Can't set long node name!\n{mfargs,{net_kernel,start_link,[[shop@,longnames],true,net_sup]}}",
    'name-variable-empty',
  ],
  'a slash in the name': [
    "Invalid node name!\n{mfargs,{net_kernel,start_link,[#{name=>'shop-registry.fly.io/shop@fdaa::2',supervisor=>net_sup}]}}",
    'name-has-invalid-character',
  ],
  'no domain': ["Can't set long node name!\n{mfargs,{net_kernel,start_link,[#{name=>shop,supervisor=>net_sup}]}}", 'host-has-no-domain'],
  'a short name with dots': ["Can't set short node name!\nPlease check your configuration", 'short-name-with-dots'],
  'no epmd': ["Protocol 'inet_tcp': register/listen error: econnrefused", 'epmd-not-running'],
  'a taken port': ["Protocol 'inet6_tcp': register/listen error: eaddrinuse", 'distribution-port-in-use'],
  'a local firewall': ["Protocol 'inet_tcp': register/listen error: etimedout", 'epmd-blocked-locally'],
  'no such address': ["Protocol 'inet_tcp': register/listen error: eaddrnotavail", 'listen-address-unavailable'],
  'a reason before its heading': [
    "Setting RLIMIT_NOFILE to 100000\neaddrnotavail\nProtocol 'inet6_tcp': register/listen error:",
    'listen-address-unavailable',
  ],
  'a listener without IPv6': [
    '#PID<0.4921.0> (Postgrex.Notifications) failed to connect to Postgres: ** (DBConnection.ConnectionError) tcp connect (db.internal:5432): non-existing domain - :nxdomain',
    'discovery-lacks-socket-options',
    'listener-host-unresolved',
  ],
  'the port of gen_rpc': [
    '[error] event=connect_to_remote_server peer="shop@10.0.0.7" result=failure reason="econnrefused"',
    'gen-rpc-port-unreachable',
  ],
  'another reason': ["Protocol 'inet_tcp': register/listen error: badarg", 'listen-option-rejected'],
  'no such family': ["Protocol 'inet6_tcp': register/listen error: eafnosupport", 'listen-address-unavailable'],
  'no network': ["Protocol 'inet_tcp': register/listen error: enetunreach", 'network-not-ready'],
  'a taken name': ["Protocol 'inet_tcp': the name shop@web seems to be in use by another Erlang node", 'name-in-use'],
  'the cookie file': ['Cookie file /app/.erlang.cookie must be accessible by owner only', 'cookie-file-unusable'],
  'only the end of a failed boot': [
    "{failed_to_start_child,net_kernel,{'EXIT',nodistribution}}",
    'epmd-not-running',
    'name-variable-empty',
  ],
  'a shell alone': [
    '--rpc-eval : RPC failed with reason :noconnection',
    'shell-target-not-running',
    'shell-cookie-differs',
    'shell-name-kind-differs',
  ],
  'a shell on OTP 26': ["Could not connect to 'shop@10.0.0.1'\n", 'shell-target-not-running'],
  'a shell and IPv6': ['Could not contact remote node shop@fdaa:0:1::2, reason: :nodedown. Aborting...', 'ipv6-without-inet6'],
  'a shell with a short name': [
    '** Hostname 127.0.0.1 is illegal **\nCould not contact remote node shop@127.0.0.1, reason: :nodedown. Aborting...',
    'shell-name-kind-differs',
  ],
  'a tick timeout': [
    '** Node :"shop@10.0.1.5" not responding **\n** Removing (timedout) connection **',
    'peer-frozen',
    'link-drops-packets',
    'tick-times-differ',
  ],
  'overlapping partitions': [
    "'global' at node a@one requested disconnect from node b@two in order to prevent overlapping partitions",
    'overlapping-partitions',
    'link-drops-packets',
  ],
  'a partial answer': [
    '[libcluster:dns] disconnected from :"b@10.0.0.2"\n\'global\' at node :"a@10.0.0.1" disconnected node :"b@10.0.0.2" in order to prevent overlapping partitions',
    'discovery-answer-partial',
  ],
  'a conflict at boot': ['global: Name conflict terminating {Shop.Scheduler, #PID<20.3.0>}', 'registered-before-connecting'],
  'a conflict after a nodedown': [
    "{nodedown,b@two}\nglobal: Name conflict terminating {'Elixir.Shop.Leader',<20.3.0>}",
    'conflict-after-partition',
  ],
  Swoosh: ['global: Name conflict terminating {Swoosh.Adapters.Local.Storage.Memory, #PID<20.3.0>}', 'swoosh-local-storage'],
  'a taken global name': ['** (EXIT) already started: #PID<20412.310.0>', 'global-name-taken'],
  'a held replication slot': ['ERROR 55006 (object_in_use) replication slot "changes" is active for PID 4182', 'replication-slot-in-use'],
  'a failed call used as a map': ['** (KeyError) key :free not found in: {:badrpc, {:EXIT, :terminating}}', 'badrpc-used-as-result'],
  'stray spaces': ['** ( EXIT ) already star ted : #PID<20412.310.0>', 'global-name-taken'],
  'stray spaces in a term': ['{ :badrpc , : nodedown }', 'called-node-unreachable'],
  'a closure': [
    '** (BadFunctionError) function #Function<3.881/0 in Shop.Rates> is invalid, likely because it points to an old version of the code',
    'closure-from-other-build',
  ],
  'a closure, in Erlang': ['{badfun,#Fun<shop_rates.0.1234>}', 'closure-from-other-build'],
  'a closure from a shell': [
    '** (BadFunctionError) expected a function, got: #Function<43.3316493/0 in :erl_eval.expr/6>',
    'closure-from-shell',
  ],
  'two creators': ['{:merge_schema_failed, ~c"Bad cookie in table definition carts: a@one = {cstruct', 'mnesia-created-separately'],
  'a renamed node': ['{aborted,{badarg,schema,unknown}}', 'mnesia-directory-of-other-node'],
  'a schema in memory': ['{:aborted, {:bad_type, Shop.Cart, :disc_copies, :nonode@nohost}}', 'mnesia-schema-in-memory'],
  'tables that do not load': [
    'iex(1)> :mnesia.wait_for_tables([:carts], 5000)\n{:timeout, [:carts]}',
    'mnesia-directory-of-other-node',
    'mnesia-waits-for-replica',
  ],
  'a partition of Mnesia': [
    "Mnesia('a@10.0.0.1'): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, 'b@10.0.0.2'}",
    'mnesia-diverged',
  ],
  'an isolated notifier': ["notifier can't receive messages from any nodes, functionality degraded", 'oban-behind-pooler'],
  'a solitary notifier': [
    'notifier only receiving messages from its own node, functionality may be degraded',
    'oban-notifier-without-cluster',
  ],
  'a notifier that flaps': [
    "notifier can't receive messages from any nodes, functionality degraded\nnotifier is receiving messages from other nodes",
    'oban-notifier-flaps',
  ],
  'local staging': ['job staging switched to local mode. local mode polls for jobs', 'oban-behind-pooler'],
  Horde: [
    '** (stop) exited in: GenServer.call(Shop.Registry, {:set_members, [{Shop.Registry, :"a@10.0.0.1"}]}, 5000)\n    ** (EXIT) time out',
    'horde-process-busy',
  ],
  'unreachable members': [
    'ra: failed to start a server {stock,b@two}, error: {error,nodedown}\nra: failed to form a new cluster stock. No servers were successfully started.',
    'ra-members-unreachable',
  ],
  'no Ra system': [
    'ra: failed to start a server {stock,b@two}, error: system_not_started\n{:error, :cluster_not_formed}',
    'ra-system-not-started',
  ],
};

/** Log lines of a healthy cluster, and unrelated errors that resemble cluster errors. */
export const healthyLog = `Erlang/OTP 27 [erts-15.2] [source] [64-bit]
[info] Running ShopWeb.Endpoint with Bandit 1.6.0 at :::4000 (http)
[info] notifier only receiving messages from its own node, functionality may be degraded
[debug] [libcluster:gossip] heartbeat
[debug] [libcluster:gossip] received heartbeat from shop@10.0.1.5
[info] [libcluster:gossip] connected to :"shop@10.0.1.5"
[debug] [libcluster:gossip] heartbeat
[info] notifier is receiving messages from other nodes
iex(shop@10.0.1.4)1> Node.list()
[:"shop@10.0.1.5"]
iex(shop@10.0.1.4)2> :erl_epmd.names(~c"10.0.1.5")
{:ok, [{~c"shop", 9100}]}
iex(shop@10.0.1.4)3> :gen_tcp.connect(~c"redis", 6379, [])
{:error, :econnrefused}
[error] Postgrex.Protocol failed to connect: ** (DBConnection.ConnectionError) tcp connect (db:5432): non-existing domain - :nxdomain
[error] unable to connect to the mail server
[error] Could not connect to Redis at redis:6379
[error] unable to connect to 'postgres@db'
[debug] query: ignored
iex(shop@10.0.1.4)4> Node.connect(peer)
false
[error] Running ShopWeb.Endpoint failed: :eaddrinuse
[warning] Node worker-1 not responding
** (EXIT) already started: #PID<0.310.0>
** (BadFunctionError) expected a function, got: nil
[notice] SIGTERM received - shutting down
[info] [libcluster:gossip] disconnected from :"shop@10.0.1.5"`;

const eachLine = (change: (line: string) => string) => (log: string) => log.split('\n').map(change).join('\n');

const time = '2026-03-01T09:14:02.117Z';

export const wrapAt = (width: number): ((log: string) => string) =>
  eachLine((line) => (line.match(new RegExp(`.{1,${width}}`, 'g')) ?? []).join('\n'));

export const collectors: Readonly<Record<string, (log: string) => string>> = {
  'as written': (log) => log,
  CRLF: (log) => log.replaceAll('\n', '\r\n'),
  colours: eachLine((line) => `\x1b[31m${line}\x1b[0m`),
  'colours without their escape': eachLine((line) => `[33m${line}[0m`),
  Compose: eachLine((line) => `\x1b[36mweb-1  |\x1b[0m ${line}`),
  kubectl: eachLine((line) => `[pod/shop-0/app] ${time} ${line}`),
  stern: eachLine((line) => `shop-7d9f8b6c5d-x2x4z app ${line}`),
  Fly: eachLine((line) => `${time} app[e286065a] fra [info] ${line}`),
  Heroku: eachLine((line) => `2026-03-01T09:14:02.117+00:00 app[web.1]: ${line}`),
  journald: eachLine((line) => `Mar  1 09:14:02 web1 shop[812]: ${line}`),
  rsyslog: (log) => `Mar  1 09:14:02 web1 shop[812]: #033[31m${log.replaceAll('\n', '#012')}`,
  CRI: eachLine((line) => `${time} stdout P ${line.slice(0, 25)}\n${time} stdout F ${line.slice(25)}`),
  Docker: eachLine((line) => JSON.stringify({ log: `\x1b[31m${line}\n`, stream: 'stdout', time })),
  JSON: (log) => JSON.stringify({ time, severity: 'error', message: log }),
  'JSON in JSON': (log) => JSON.stringify({ textPayload: JSON.stringify({ message: log }).replaceAll('<', '\\u003c') }),
  'a quotation': eachLine((line) => `> ${line}`),
  'wrapped at words': eachLine((line) => line.replace(/(.{20,}?) /g, '$1\n    ')),
  'wrapped by a terminal': wrapAt(80),
};
