/** Tests the likelihood that `doctor` assigns to each cause of an error, and which errors get no cause. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { hypotheses } from '../../../doctor/causes';
import { tiedCausesWarning } from '../../../doctor/diagnosis';
import { certain, type KnownLine, type Suspicion, suspicionsOf, withDistinguishingValue } from '../../../doctor/log/log-line';
import { createScanner } from '../../../doctor/log/scanner';
import { symptoms } from '../../../doctor/symptoms';
import { diagnoseText } from '../../support/diagnose';
import { collectors } from '../../support/logs';

const marks = { certain: '!', likely: '', possible: '?' };
const causesWithLikelihood = (log: string) =>
  diagnoseText(log)
    .causes.map(({ id, likelihood = 'possible' }) => id + marks[likelihood])
    .join(' ');

const call = (target: string, reason: string) => `** (exit) exited in: GenServer.call(${target}, :get, 5000)\n    ** (EXIT) ${reason}`;
const noDistribution = (name: string, kind: string) =>
  `{:EXIT, :nodistribution}}}, {:child, :undefined, :net_sup_dynamic, {:erl_distribution, :start_link, [%{name: :"${name}", name_domain: :${kind}}]}`;
const noClause = (version: string) =>
  `** (FunctionClauseError) no function clause matching in Shop.Prices.handle_cast/2\n    (shop ${version}) lib/shop/prices.ex:21`;
const registry = '** (ArgumentError) unknown registry: Shop.PubSub';
const table = '  * 1st argument: the table identifier does not refer to an existing ETS table\n    (stdlib 7.3) :ets.lookup(Shop.Cache, 1)';
const deadlock = '** (Postgrex.Error) ERROR 40P01 (deadlock_detected) deadlock detected';
const pool = '** (DBConnection.ConnectionError) connection not available and request was dropped from queue after 2950ms.';
const missingProcessCauses = 'children-in-wrong-order? application-not-started? process-not-in-tree?';

/** Each log with all its expected causes. The suffix `!` means certain, `?` possible, and none likely. */
const cases: readonly (readonly [log: string, causes: string])[] = [
  ['ll_alloc: Cannot allocate 1073741887 bytes of memory (of type "port_tab").', 'vm-table-too-large!'],
  ['eheap_alloc: Cannot allocate 1073741887 bytes of memory (of type "old_heap").', 'node-out-of-memory!'],
  ['ll_alloc: Cannot allocate 1073741887 bytes', 'node-out-of-memory vm-table-too-large?'],
  ['["inet_tcp",{{badmatch,{error,duplicate_name}}', 'name-in-use!'],
  [
    '** Connection attempt from node tool@a rejected since it cannot handle ["BIG_CREATION"].**',
    'otp-versions-incompatible? peer-is-not-otp?',
  ],
  [
    'no function clause matching shop_cart:handle_call({add,1}, {<6604.72.0>,#Ref<6604.0.6.2>}, [])',
    'message-of-other-version? cluster-message-unhandled?',
  ],
  ['Reason: OOMKilled', 'node-out-of-memory vm-table-too-large?'],
  [noDistribution('shop-1.2@10.0.0.1', 'longnames'), 'name-has-invalid-character!'],
  [noDistribution('shop@10.0.0.1', 'shortnames'), 'short-name-with-dots!'],
  [noDistribution('shop@10.0.0.1', 'longnames'), 'epmd-not-running? name-in-use?'],
  ['register/listen error: badarg', 'listen-option-rejected? listen-address-unavailable?'],
  ['register/listen error: epmd_close', 'epmd-refuses-node!'],
  ['cannot query kubernetes (401 Unauthorized)', 'kubernetes-token-rejected!'],
  ["global: 'remshab12-shop@a' failed to connect to 'shop@b'", 'shell-not-hidden'],
  ['{aborted,{system_limit,carts,{shop@a,none_active}}}', 'mnesia-replica-not-active!'],
  ['{:aborted, {:node_not_running, :"a@127.0.0.1"}}', 'mnesia-stopped'],
  ['{:aborted, {:no_majority, :carts}}', 'mnesia-no-majority!'],
  ['"Protocol: ~tp: register/listen error: ~tp~n",["inet_tcp",econnrefused]}', 'epmd-not-running network-not-ready? epmd-blocked-locally?'],
  ['GenServer Shop.Feed terminating\n** (RuntimeError) no\nApplication shop exited: shutdown', 'application-exited'],
  ['Application shop exited: shutdown', 'application-exited restarts-without-crash?'],
  ['exited in: GenServer.stop(Shop.Carts.ProcessesSupervisor, :normal, :infinity)\n    ** (EXIT) no process', 'horde-stops-twice'],
  [`SIGTERM received\n${call('Shop.Cart', 'shutdown')}`, missingProcessCauses.replace('?', '')],
  [call('Shop.Cart', 'shutdown'), ''],
  ["Protocol 'inet_tls': not supported", 'distribution-module-missing'],
  ['{:timeout, {:stock, :"a@127.0.0.1"}}', 'ra-no-majority? ra-no-leader? remote-process-slow?'],
  [registry, missingProcessCauses],
  [`SIGTERM received - shutting down\n${registry}`, missingProcessCauses.replace('?', '')],
  [`SIGTERM received\n${'GET /\n'.repeat(60)}${registry}`, missingProcessCauses],
  [
    `${registry}\n    lib/ecto/migrator.ex:170: Ecto.Migrator.with_repo/3`,
    'application-not-started children-in-wrong-order? process-not-in-tree?',
  ],
  [
    `Application shop exited: Shop.Application.start(:normal, []) returned an error: shutdown: failed to start child: Shop.Feed\n${registry}`,
    'children-in-wrong-order? process-not-in-tree?',
  ],
  [`${table}\n    lib/horde/registry.ex:251: Horde.Registry.lookup/2`, missingProcessCauses],
  ['{noproc,{gen_server,call,[pg,{join_local,g,<0.101.0>},infinity]}}', 'pg-scope-not-started'],
  ['** (ArgumentError) argument error\n    :erlang.is_process_alive(#PID<18558.91.0>)', 'remote-pid-used-locally!'],
  ['{badarg,[{erlang,process_info,[<18558.91.0>,status],[]}]}', 'remote-pid-used-locally!'],
  ['(stdlib 7.3) :ets.lookup(#Reference<18558.862643927.3469082625.122981>, 1)', 'table-of-other-node!'],
  [
    'Discarding message hi from <0.90.0> to <0.91.0> in an old incarnation (3) of this node (1)',
    'pid-of-restarted-node nodes-share-a-name?',
  ],
  [`in an old incarnation (3) of this node (1)\n${call('#PID<20.3.0>', 'no process')}`, 'pid-of-restarted-node nodes-share-a-name?'],
  [call('#PID<18558.92.0>', 'no process'), 'stale-pid pid-of-restarted-node?'],
  ["{noproc,{'Elixir.GenServer',call,[<18558.92.0>,x,5000]}}", 'stale-pid pid-of-restarted-node?'],
  [call('{Shop.Store, :"a@127.0.0.1"}', 'no process'), 'peer-not-ready? peer-has-other-role?'],
  [call('{:global, Shop.Billing}', 'no process'), 'name-has-no-owner? name-not-yet-visible?'],
  [call('#PID<18558.92.0>', 'time out'), 'remote-process-slow? link-drops-packets? peer-frozen?'],
  [`${call('#PID<18558.92.0>', 'no connection to b@127.0.0.1')}\n${call('Shop.Cart', 'no process')}`, 'called-node-unreachable'],
  ['{:error, {:process_not_registered_via, Horde.Registry}}', 'name-not-yet-visible registry-name-conflict?'],
  ['** (stop) {:name_conflict, {"t1", nil}, Shop.Registry, #PID<20.3.0>}', 'registry-name-conflict!'],
  ['Erlang error: {:exception, :undef, [{Shop.Peers, :capacity, [], []}]}', 'versions-differ? peer-has-other-role?'],
  [`${noClause('1.0.0')}\n${noClause('1.1.0')}`, 'message-of-other-version?'],
  [
    'lib/shop/prices.ex:9: Shop.Prices.handle_call({:get, 1}, {#PID<20.3.0>, [:alias]}, %{})',
    'message-of-other-version? cluster-message-unhandled?',
  ],
  ['lib/shop/peers.ex:9: Shop.Peers.handle_info({:nodeup, :a@b, []}, %{})', 'cluster-message-unhandled'],
  ['** (RuntimeError) unknown worker: Shop.Mailer', 'job-for-other-version'],
  ['Received unexpected message: {:notification, :leader, %{"lock" => "web"}}', 'oban-peers-differ'],
  [deadlock, 'locks-in-different-order deadlock-with-migration?'],
  [`${deadlock}\nProcess 1 waits for ShareLock on transaction 7; blocked by process 2.`, 'locks-in-different-order!'],
  [`${deadlock}\nProcess 1 waits for AccessExclusiveLock on relation 7 of database 5`, 'deadlock-with-migration locks-in-different-order?'],
  [pool, 'connections-held-too-long? pool-too-small? database-unreachable?'],
  [`failed to connect: ** (DBConnection.ConnectionError) tcp connect (db:5432): timeout\n${pool}`, 'database-unreachable'],
  ['FATAL 53300 (too_many_connections) sorry, too many clients already', 'database-connections-exhausted!'],
  [
    '(Postgrex.Notifications) failed to connect to Postgres: ** (DBConnection.ConnectionError) tcp connect (db:5432): non-existing domain',
    'discovery-lacks-socket-options? listener-host-unresolved?',
  ],
  ['(Postgrex.Notifications) failed to connect to Postgres: ** (DBConnection.ConnectionError) tcp connect (db:5432): timeout', ''],
  ['event=connect_to_remote_server peer="a@b" result=failure reason="timeout"', 'gen-rpc-port-unreachable called-node-unreachable?'],
  ['event=connect_to_remote_server, peer=a@b, port=5370, reason=ehostunreach', 'called-node-unreachable gen-rpc-port-unreachable?'],
  ['event=connect_to_remote_server peer="a@b" socket="#Port<0.7>" result=success', ''],
  ["eaddrinuse\nProtocol 'inet_tcp': register/listen error:", 'distribution-port-in-use!'],
  ["HTTP: eaddrinuse\nProtocol 'inet_tcp': register/listen error:", 'listen-option-rejected? listen-address-unavailable?'],
  [table, ''],
  [call('Shop.Cart', 'no process'), ''],
  [call('#PID<0.92.0>', 'time out'), ''],
  [call('{:via, Registry, {Shop.Registry, "ann@example.com"}}', 'no process'), ''],
  [`${noClause('1.0.0')}\n${noClause('1.0.0')}`, ''],
  ['** (SystemLimitError) a system limit has been reached\n    :erlang.binary_to_atom("aaa")', ''],
  ['** (UndefinedFunctionError) function Shop.total/1 is undefined or private', ''],
  ['ERROR 23505 (unique_violation) duplicate key value violates unique constraint "users_email_index"', ''],
  ['[error] image pull failed, unknown registry: example.com', ''],
];

for (const collector of ['as written', 'kubectl', 'Docker', 'wrapped at words']) {
  test(`the details of an error determine its causes and their likelihood: ${collector}`, () => {
    assert.deepEqual(
      cases.map(([log]) => [log, causesWithLikelihood(collectors[collector]!(log))]),
      cases,
    );
  });
}

test("one of a log line's several causes is certain only if a detail in the line supports it", () => {
  const read = (claim: Suspicion) => {
    const line: KnownLine = { origin: 'A: test', causes: ['a', 'b'], forms: ['failed: <reason>'], suggests: () => [claim] };
    const scanner = createScanner([line]);
    scanner.push('failed: full');
    const log = scanner.finish();
    return suspicionsOf(line, log.all(line)[0]!, log).map(({ cause, likelihood }) => cause + marks[likelihood]);
  };
  assert.deepEqual(read(certain('a')), ['a', 'b?']);
  assert.deepEqual(read(certain('a', undefined)), ['a', 'b?']);
  assert.deepEqual(read(withDistinguishingValue('not in the line', certain('a'))), ['a', 'b?']);
  assert.deepEqual(read(withDistinguishingValue('full', certain('a'))), ['a!']);
});

test('every known log line has an origin and refers only to existing causes', () => {
  for (const { origin, causes, forms } of symptoms.flatMap(({ lines = [] }) => lines)) {
    assert.match(origin, /^\w.*: \w/, forms[0]);
    for (const cause of causes) assert.ok(hypotheses.has(cause), cause);
  }
});

test('the diagnosis says when several causes are equally likely', () => {
  assert.match(tiedCausesWarning(diagnoseText(pool)) ?? '', /^3 causes fit/);
  assert.match(tiedCausesWarning(diagnoseText('** Node a@b not responding **')) ?? '', /^3 causes fit/);
  assert.equal(tiedCausesWarning(diagnoseText(deadlock)), undefined);
});

test('repeats of an error with different pids are counted as one piece of evidence', () => {
  const { causes, unknown } = diagnoseText(Array.from({ length: 600 }, (_, n) => call(`#PID<20.${n}.0>`, 'no process')).join('\n'));
  assert.deepEqual([causes[0]?.evidence.map(({ log }) => log?.count), unknown], [[600], []]);
});

test('the name of a pod is not taken for that of a Service, nor a host with a letter for a number', () => {
  for (const host of ['shop-0.shop.prod.svc.cluster.local', '10-0-1-5.prod.pod.cluster.local', '50a7c1e2']) {
    const causes = causesWithLikelihood(`[libcluster:pods] unable to connect to :"shop@${host}"`);
    assert.match(causes, /port-blocked/);
    assert.doesNotMatch(causes, /service-not-headless|host-is-a-number/);
  }
});
