/** Near misses of fixes and suggestions: code that an edit would make worse, beside the form that keeps its edit. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { isReady } from '../../../../core/lint/conflicts';
import { rules } from '../../../../core/rules/index';
import { safetyOf } from '../../../../core/workspace/fixing';
import { type Files, findingsOf, mixFile, moduleFile } from '../../../support/variations';

/** For each finding of the rule: `safe` or `unsafe` for a fix, or else `suggestion` or `none`. */
const editsIn = (rule: string, code: string): string =>
  findingsOf(rule, moduleFile('Depot.Sample', code))
    .map((finding) => safetyOf(finding) ?? (finding.suggestions?.().some(isReady) ? 'suggestion' : 'none'))
    .join(' ');

function check(name: string, rule: string, cases: readonly (readonly [code: string, expected: string])[]): void {
  test(name, () =>
    assert.deepEqual(
      cases.map(([code]) => [code, editsIn(rule, code)]),
      cases,
    ),
  );
}

test('only these rules have safe fixes', () => {
  assert.deepEqual(rules.flatMap(({ id, fixable }) => (fixable === 'safe' ? id : [])).sort(), ['unused-suppression']);
});

const timed = (rest: string) => `def run(node) do\nt = System.system_time(:second)\n${rest}\nend`;
check('elapsed time gets no edit across a closure, or between two clocks', 'clock-wall-elapsed', [
  [timed('work()\nSystem.system_time(:second) - t'), 'unsafe'],
  [timed('Enum.each([1], fn n -> work(n) end)\nSystem.system_time(:second) - t'), 'unsafe'],
  [timed('System.os_time(:second) - t'), 'none'],
  [timed(':erpc.call(node, fn -> System.system_time(:second) - t end)'), 'none'],
  [`${timed(':erpc.call(node, fn -> age(t) end)')}\ndefp age(t) do\nwork()\nSystem.system_time(:second) - t\nend`, 'none'],
]);

const lease = (use: string) => `
  def grant(holder), do: %{holder: holder, expiry: System.system_time(:second) + 30}
  def valid?(lease), do: System.system_time(:second) < lease.expiry
  end
  defmodule Depot.Web do
  ${use.replace('LEASE', 'Depot.Sample.grant(id)')}`;
check('a lease that is sent or serialised keeps its clock', 'clock-wall-lease', [
  [lease('def check(id), do: Depot.Sample.valid?(LEASE)'), 'suggestion'],
  [lease('def create(conn, id), do: json(conn, %{data: LEASE})'), 'none'],
  [lease('def create(id), do: JSON.encode!(LEASE)'), 'none'],
  [lease('def create(id), do: Req.post!("/leases", json: LEASE)'), 'none'],
  [lease('def handle_in("take", id, socket), do: {:reply, {:ok, LEASE}, socket}'), 'none'],
]);

// The fix of each of these rules does harm to the code beside it.
for (const [rule, harm, code] of [
  [
    'crdt-unknown-type-or-op',
    'makes a function call itself',
    'import DeltaCrdt, only: [mutate: 3]\ndef put(crdt, key, value) do\nmutate(crdt, :add, [key, value])\n:ok\nend',
  ],
  [
    'ets-check-then-insert',
    'builds a row that only the first call can build',
    'def init, do: :ets.new(:leases, [:public, :named_table])\ndef claim(id, ttl \\\\ nil) do\nif :ets.member(:leases, id) do\n{:error, :taken}\nelse\n:ets.insert(:leases, {id, System.monotonic_time(:second) + ttl})\n:ok\nend\nend',
  ],
  ['horde-invalid-option', 'leaves an `init/1` that fails at boot', 'use Horde.Supervisor\ndef init(options), do: {:ok, options}'],
  ['libcluster-supervisor-wiring', 'wraps topologies twice', 'def child, do: {Cluster.Supervisor, Depot.Config.wrapped_topologies()}'],
  [
    'libcluster-supervisor-wiring',
    'starts topologies that never ran',
    'def join(all), do: DynamicSupervisor.start_child(Extras, {Cluster.Supervisor, [all, name: Mesh]})',
  ],
  [
    'ra-result-shape',
    "bypasses a caller's fallback",
    'defp voters(s) do\n{:ok, all} = :ra.members(s)\nall\nend\ndef nodes(s) do\nvoters(s)\nrescue\n_ -> Node.list()\nend',
  ],
  [
    'ra-start-cluster-signature',
    "bypasses a caller's fallback",
    'defp form(ids) do\n{:ok, _} = :ra.start_cluster(:default, :stock, machine(), ids)\n:formed\nend\ndef ensure(ids) do\nform(ids)\nrescue\n_ -> :running\nend',
  ],
  ['ra-start-cluster-signature', 'deletes data that was kept', 'def forget(id) do\n:ra.force_delete_server(id)\nrescue\n_ -> :ok\nend'],
] as const)
  test(`${rule}: the fix is unsafe, since it ${harm}`, () =>
    assert.deepEqual(findingsOf(rule, moduleFile('Depot.Sample', code), true).map(safetyOf), ['unsafe']));

const cluster = 'def form(ids), do: :ra.start_cluster(:stock, {:module, Stock, %{}}, ids)';
check('the default system is not passed beside a system of the project', 'ra-start-cluster-signature', [
  [cluster, 'unsafe'],
  [`${cluster}\ndef boot(config), do: :ra_system.start(config)`, 'none'],
]);

const machine = (body: string) => `@behaviour :ra_machine\ndef init(_), do: %{}\ndef apply(meta, {:renew, id}, state) do\n${body}\nend`;
const renewal = '{Map.put(state, id, {meta, System.system_time(:millisecond)}), :ok}';
check('`meta` is used only if it is the one that :ra passes', 'ra-machine-nondeterministic', [
  [machine(renewal), 'unsafe'],
  [machine(`meta = state[meta.index]\n${renewal}`), 'none'],
  [`${machine(renewal)}\ndef replay(command, state), do: __MODULE__.apply(%{}, command, state)`, 'none'],
]);

const watcher = (rest: string) => `use GenServer\ndef init(_), do: {:net_kernel.monitor_nodes(true, [:nodedown_reason]), []}\n${rest}`;
const onPair = (head: string) => `${head}({:nodeup, node}, all), do: {:noreply, [node | all]}`;
check('only patterns for real node events are reported, and a pair that the module sends is not changed', 'monitor-nodes-message-shape', [
  [watcher(onPair('def handle_info')), 'unsafe'],
  [watcher(`def handle_info(event, all), do: track(event, all)\n${onPair('defp track')}`), 'unsafe'],
  [watcher('def handle_info(event, all) do\ncase event do\n{:nodeup, node} -> {:noreply, [node | all]}\nend\nend'), 'unsafe'],
  [watcher(`def handle_info({event, node, _}, all), do: track({event, node}, all)\n${onPair('defp track')}`), ''],
  [watcher(onPair('def handle_cast')), ''],
  [watcher(`def greet(node), do: send(self(), {:nodeup, node})\n${onPair('def handle_info')}`), 'none'],
]);

check('Horde.Supervisor is reported as a module, and not as a name', 'horde-invalid-option', [
  ['def open(spec), do: Horde.Supervisor.start_child(Games, spec)', 'unsafe'],
  ['def child, do: {Horde.Supervisor, name: Horde.Supervisor, strategy: :one_for_one}', 'unsafe'],
  ['def child, do: %{id: Games, start: {Horde.Supervisor, :start_link, [[]]}}', 'unsafe'],
  ['def open(spec), do: Horde.DynamicSupervisor.start_child(Horde.Supervisor, spec)', ''],
  ['def members(nodes), do: for(node <- nodes, do: {Horde.Supervisor, node})', ''],
  ['def join(peer), do: for({name, all} <- [{Horde.Supervisor, [peer]}], do: Horde.Cluster.set_members(name, all))', ''],
  ['def pids do\nchildren = [Horde.Supervisor]\nEnum.map(children, &Process.whereis/1)\nend', ''],
  ['def start do\nchildren = [Horde.Supervisor]\nSupervisor.start_link(children, strategy: :one_for_one)\nend', 'unsafe'],
  ['def children(options), do: [{Horde.Supervisor, options}]', 'unsafe'],
]);

test('the argument of Cluster.Supervisor is reported only if it is bare', () => {
  const countOf = (argument: string, others: Files) =>
    findingsOf('libcluster-supervisor-wiring', {
      ...moduleFile('Depot.Boot', `def child, do: {Cluster.Supervisor, ${argument}}`),
      ...others,
    }).length;
  const [bare, read] = ['[main: [strategy: Cluster.Strategy.Gossip]]', 'Application.fetch_env!(:depot, :topologies)'];
  const helper = (result: string) => moduleFile('Depot.Config', `def topologies, do: ${result}`);
  const setting = (value: string) => ({
    ...mixFile('{:libcluster, "~> 3.5"}'),
    'config/config.exs': `config :depot, topologies: ${value}`,
  });
  for (const [value, count] of [
    [bare, 1],
    [`[${bare}, [name: Mesh]]`, 0],
  ] as const) {
    assert.equal(countOf('Depot.Config.topologies()', helper(value)), count);
    assert.equal(countOf(read, setting(value)), count);
    assert.equal(countOf('Depot.Config.topologies()', { ...helper(read), ...setting(value) }), count);
  }
  assert.equal(countOf('Depot.Config.topologies()', helper(`[${read}]`)), 0);
  for (const argument of ['[]', '[Node.list(), name: Peers]']) {
    assert.equal(countOf(argument, {}), 1);
    assert.equal(countOf(argument, moduleFile('Cluster.Supervisor', 'use Supervisor')), 0);
  }
});

check('a pair that a loop takes apart is no child', 'libcluster-supervisor-wiring', [
  ['def all(t), do: for({module, extra} <- [{Cluster.Supervisor, []}], do: Supervisor.child_spec({module, [t]}, extra))', ''],
  ['def all(t), do: Enum.map([{Cluster.Supervisor, []}], fn {module, extra} -> Supervisor.child_spec({module, [t]}, extra) end)', ''],
  ['def all, do: for(child <- [{Cluster.Supervisor, []}], do: Supervisor.child_spec(child, []))', 'unsafe'],
]);

check('options are not wrapped as topologies', 'libcluster-supervisor-wiring', [
  ['def child, do: {Cluster.Supervisor, [main: [strategy: Cluster.Strategy.Gossip]]}', 'unsafe'],
  ['def child(all), do: {Cluster.Supervisor, [topologies: all, name: Mesh]}', 'none'],
  ['def child(all), do: {Cluster.Supervisor, topologies: all}', 'none'],
]);

const vote = (total: string, voters = 'peers') =>
  `def write(${voters}, cluster_size) do\nquorum = div(${total}, 2)\nacks = Enum.count(${voters}, &store/1)\nacks >= quorum\nend`;
check('half of the cluster is enough for acks of the peers alone', 'quorum-half-is-not-majority', [
  [vote('cluster_size'), ''],
  [vote('cluster_size', 'nodes'), 'unsafe'],
  [vote('length(peers)'), 'unsafe'],
]);

const takeover = (condition: string, head = 'state') => `
  def check(${head}), do: if(${condition}, do: become_leader(state), else: state)
  def leader_dead?(state), do: Node.ping(state.leader) == :pang
  def ready?(state), do: leader_dead?(state) and state.standby?
  defp become_leader(state), do: %{state | leader: node()}`;
const server = (condition: string) => `
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def init(_), do: {:ok, %{leader: nil, standby?: Application.get_env(:depot, :standby)}}
  def handle_info({:nodedown, node}, state) do
    if ${condition}, do: {:noreply, %{state | leader: node()}}, else: {:noreply, state}
  end`;
check('a takeover with another condition gets no tie-break', 'election-without-quorum', [
  [takeover('leader_dead?(state)'), 'suggestion'],
  [takeover('leader_dead?(state) and state.role != :leader'), 'suggestion'],
  [takeover('leader_dead?(state) and state.standby?'), 'none'],
  [takeover('leader_dead?(state) and state.role == :replica'), 'none'],
  [takeover('ready?(state)'), 'none'],
  [takeover('leader_dead?(state)', '%{standby?: true} = state'), 'none'],
  [server('node == state.leader'), 'suggestion'],
  [server('node == state.leader and node() == Enum.min([node() | Node.list()])'), 'suggestion'],
  [server('node == state.leader and state.standby?'), 'none'],
]);

const poll = (connect: string) =>
  `use GenServer\ndef handle_info(:poll, state) do\nlisted = discover()\nfresh = listed -- state.listed\n${connect}\n{:noreply, %{state | listed: listed}}\nend`;
check('a loop is widened only if it runs on each poll', 'libcluster-strategy-gives-up', [
  [poll('Enum.each(fresh, &Node.connect/1)'), 'suggestion'],
  [poll('if fresh != [], do: Enum.each(fresh, &Node.connect/1)'), 'none'],
  [poll('if listed != state.listed, do: Enum.each(fresh, &Node.connect/1)'), 'none'],
]);
