/** Tests the agent's observations and reports in a drill, on real nodes of the oldest supported Elixir and a recent one. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import * as agent from '../../lab/drill/cluster/agent';
import { findDrillFiles, planDrillFiles } from '../../lab/drill/written';
import type { Look, NodeReport } from '../../lab/history/drill';
import type { LabNode } from '../../lab/nodes/node';
import { request } from '../../lab/nodes/protocol';
import { mixExs, openTestLab, writeProject } from '../support/lab';
import { raFolder, withRa } from '../support/ra';
import { recentPath, skipRecent } from '../support/recent-elixir';

const files = {
  'mix.exs': mixExs('shop', {
    project: 'deps: [{:lease, path: "deps/lease"}, {:test_kit, path: "deps/test_kit", only: [:dev, :test]}]',
    application: 'mod: {Shop.Application, []}',
  }).replace('[:logger]', '[:logger, :mnesia]'),
  'config/config.exs': 'import Config\nconfig :logger, level: :none, handle_sasl_reports: false',
  'deps/test_kit/mix.exs': mixExs('test_kit', { project: 'deps: [{:spy, path: "../spy"}, {:lease, path: "../lease"}]' }),
  'deps/spy/mix.exs': mixExs('spy'),
  'lib/own.ex': 'defmodule TestKit.Own do\nend',
  'lib/attributes.ex': 'defmodule Shop.Attributes do\n  def rest, do: %{type: :global}\nend',
  'deps/lease/mix.exs': mixExs('lease'),
  'deps/lease/lib/lease.ex': `defmodule Lease do
    def now, do: Enum.map([:second], &:os.system_time/1) |> hd()
    def mailbox(name), do: Agent.start(Map, :new, [], name: {:global, name})
    def inside(name), do: Agent.start(fn -> mailbox(name) end)
  end`,
  'lib/application.ex': `defmodule Shop.Application do
    use Application

    def start(_type, _arguments) do
      inner = {Supervisor, :start_link, [[Shop.Worker], [strategy: :one_for_one, max_restarts: 0, name: Shop.Inner]]}
      children = [%{id: :pg, start: {:pg, :start_link, [:shop]}}, %{id: :inner, start: inner, type: :supervisor}]
      Supervisor.start_link(children ++ Application.get_env(:shop, :more, []), strategy: :one_for_one, max_restarts: 0)
    end
  end`,
  'lib/billing.ex': `defmodule Shop.Billing do
    use GenServer

    def init(nil), do: {:ok, nil}
    def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: {:global, __MODULE__})
  end`,
  'lib/worker.ex': `defmodule Shop.Worker do
    use GenServer

    def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
    def init(nil), do: {:ok, nil}
    def handle_call(:hold, from, nil), do: {:noreply, from}
    def handle_cast(:release, from), do: {:noreply, GenServer.reply(from, :ok) && nil}
    def handle_cast({:ask, peer}, state), do: {:noreply, GenServer.call({__MODULE__, peer}, :hold, :infinity) && state}
    def handle_cast(:crash, state), do: {:noreply, Map.fetch!(%{state => 1}, :missing)}
  end`,
  'lib/slow.ex': `defmodule Shop.Slow do
    use GenServer, shutdown: :infinity

    def start_link(mode), do: GenServer.start_link(__MODULE__, mode)
    def init(:in_init), do: {:ok, Agent.get(:gate, & &1, :infinity)}
    def init(:in_tail_call), do: Agent.get(:gate, &{:ok, &1}, :infinity)
    def init(mode), do: {:ok, Process.flag(:trap_exit, true) || mode}
    def terminate(_, :stops_helper), do: [GenServer.stop(hd(for mode <- [:in_terminate, :idle], do: elem(start_link(mode), 1)))]
    def terminate(_, mode), do: mode == :in_terminate && [Agent.get(:gate, & &1, :infinity)]
    def poll, do: [GenServer.call(spawn_link(Process, :sleep, [:infinity]), :poll, :infinity)]
  end`,
  'lib/shop.ex': `defmodule Shop do
    def leader?, do: value(:leader)
    def value(key), do: :persistent_term.get(key, fn -> false end).()
    def join, do: :mnesia.change_config(:extra_db_nodes, Node.list())
    def task, do: Task.start(fn -> raise "in a task" end)
    def spawned, do: spawn(fn -> raise "in a plain process" end)

    def clocks do
      {mega, seconds, _} = :os.timestamp()
      unix = &(:calendar.datetime_to_gregorian_seconds(&1) - 62_167_219_200)
      naive = &unix.(NaiveDateTime.to_erl(&1))

      [System.system_time(:second), System.os_time(:second), div(:erlang.system_time(:millisecond), 1000), mega * 1_000_000 + seconds,
       DateTime.to_unix(DateTime.utc_now()), naive.(NaiveDateTime.utc_now()), naive.(NaiveDateTime.new!(Date.utc_today(), Time.utc_now())),
       unix.(:calendar.universal_time()), unix.(:erlang.localtime_to_universaltime(:calendar.local_time())), Lease.now(),
       System.monotonic_time(:second) + System.time_offset(:second)]
    end
  end`,
  'test/netsplit/shop.drill.exs': `version 1
    alias Shop.Billing

    drill "all statements" do
      nodes 5
      split [3, 2]
      scenarios [:cut, :kill_in_cut]
      repeat 3
      settle "1.5m"
      setup key = :stored
      write Shop.value(:write).(i)
      observe Shop.value(key)
      at_most_one "leader", Shop.leader?()
      always "healthy" do
        with sick when is_boolean(sick) <- Shop.value(:sick), do: not sick
      end
      unique_name {:global, Billing}
    end

    drill "defaults" do
    end`,
};

const at = (file: string, line: number) => ({ path: `lib/${file}.ex`, line });
const inDrill = (line: number) => ({ path: 'test/netsplit/shop.drill.exs', line });
const start = request('Netsplit.Node', 'start');
const look = (node: LabNode) => node.call(agent.look, { observe: false });
const stubShopValue = (node: LabNode, key: string, code: string) => node.eval(`:persistent_term.put(:${key}, fn -> ${code} end)`);

async function lookUntil(node: LabNode, holds: (seen: Look) => unknown): Promise<Look> {
  for (;;) {
    const seen = await look(node);
    if (holds(seen)) return seen;
  }
}

/** Runs `action`, and collects the node's reports up to the first one that matches `isLast`. */
async function reportsOf(node: LabNode, action: () => Promise<unknown>, isLast: (report: NodeReport) => boolean): Promise<NodeReport[]> {
  const reports: NodeReport[] = [];
  const done = new Promise<void>((resolve) => {
    const stop = node.on(agent.reportEvent, (report) => {
      reports.push(report);
      if (!isLast(report)) return;
      stop();
      resolve();
    });
  });
  await Promise.all([action(), done]);
  return reports;
}

describe('the agent of a drill', { concurrency: true }, () => {
  for (const [version, env, skip] of [
    ['the oldest Elixir', {}, false],
    ['a recent Elixir', { PATH: recentPath, ERL_LIBS: raFolder }, skipRecent],
  ] as const)
    test(version, { skip, concurrency: false, timeout: 240_000 }, async (t) => {
      const root = writeProject(files);
      const lab = await openTestLab(root, { env });
      t.after(() => lab.close());
      const [a, b] = (await lab.boot(2)) as [LabNode, LabNode];
      const [program, defaults] = await planDrillFiles(findDrillFiles(root).map((file) => ({ file })))(lab);
      assert.ok(program);
      const labels = new Map([a, b].map(({ name, label }) => [name, label]));
      const prepare = (node: LabNode, program: agent.DrillProgram) => node.call(agent.prepare, { program, labels });
      const [prepared] = await Promise.all([prepare(a, program), prepare(b, program)]);
      await lab.start([a, b]);

      await t.test('a drill file is parsed into settings and source locations', () => {
        const { prelude, setup, write, observe, invariants, ...settings } = program;
        const scenarios = ['cut', 'kill-in-cut'];
        assert.deepEqual(settings, {
          name: 'all statements',
          place: inDrill(4),
          nodes: 5,
          split: [3, 2],
          scenarios,
          repeat: 3,
          settleMs: 90_000,
        });
        assert.deepEqual(Object.keys(defaults ?? {}).sort(), ['invariants', 'name', 'place', 'prelude']);
        assert.deepEqual(prepared.targets, { observe: at('shop', 3), write: at('shop', 3) });
        assert.deepEqual(prepared.invariants, [
          { kind: 'at-most-one', name: 'leader', place: inDrill(13), target: at('shop', 2) },
          { kind: 'always', name: 'healthy', place: inDrill(14), target: at('shop', 3) },
          { kind: 'unique-name', name: 'Shop.Billing', place: inDrill(17) },
        ]);
        assert.deepEqual(prepared.landmarks, {
          application: at('application', 4),
          global: at('billing', 5),
          mnesia: at('shop', 4),
          pg: at('application', 6),
        });
      });

      await t.test('an invalid drill file is rejected with the line of the error', async () => {
        const node = { call: a.call.bind(a), stop: async () => {} };
        const booted = Object.assign(Object.create(lab), { boot: async () => [node] });
        const drill = (body: string) => `drill "x" do\n${body}\nend`;
        for (const [text, message] of [
          [`version 7\n${drill('unknown 1')}`, /:1: this Netsplit reads version 1 to 6, not 7/],
          [`version 4\n${drill('nodes ["a@host", "b@127.0.0.1"]')}`, /with a dot in every host or in none/],
          [drill('read Shop.get(started)'), /:2: `started` is the result of the last `start`/],
          [drill('change Shop.add(i), only: :both'), /:2: `change` takes one expression/],
          [drill('from :main'), /:2: `from` takes a git ref/],
          [drill('get Shop.get(key)'), /:2: .* needs both `put` and `get`/],
          [drill('consistency :eventual'), /:2: .* needs both `put` and `get`/],
          [drill('consistency :causal'), /:2: `consistency` takes :linearizable or :eventual/],
          [drill('nodes 10'), /:2: `nodes` is a number from 2 to 9/],
          [drill('nodes 3\nnodes 3'), /:3: `nodes` is given twice/],
          [drill('nodes 3\nsplit [2, 2]'), /:3: the sides of `split` must add up to `nodes`/],
          [drill('split [3]'), /:2: `split` takes the sizes/],
          [drill('scenarios [:cutt]'), /:2: `scenarios` takes a list of .*:kill_in_cut/],
          [drill('settle 30'), /:2: `settle` takes a duration/],
          [drill('console_name "a b"'), /:2: `console_name` takes a node name/],
          [drill('eventually Shop.ok?()'), /:2: `eventually` takes a name and an expression/],
          [drill('repeat 0'), /:2: `repeat` is/],
          [drill('repeat 101'), /:2: `repeat` is a number from 1 to 100/],
          [drill('settle "25h"'), /:2: `settle` takes a duration of up to 24h/],
          [drill(`scenarios [${':cut, '.repeat(101)}]`), /:2: `scenarios` .* at most 100 items/],
          [drill(Array.from({ length: 101 }, (_, n) => `always "${n}", true`).join('\n')), /:102: a drill has at most 100 invariants/],
          [drill('read Shop.all()\n'.repeat(1001)), /:1002: a workload has at most 1000 calls/],
          [`${drill('')}\n`.repeat(1001), /:3001: a file has at most 1000 drills/],
          [drill('write Shop.add(i)'), /:2: `write` needs `observe`/],
          [drill('always Shop.ok?()'), /:2: `always` takes a name and an expression/],
          [drill('always "a", true\nalways "a", true'), /:3: another invariant/],
          [drill('Shop.seed()'), /:2: expected nodes, split/],
          [drill('observe ('), /:[23]: .*end/],
          [`${drill('')}\n${drill('')}`, /:4: another drill in this file has the same name/],
          ['File.rm!("mix.exs")', /:1: expected `drill "NAME" do/],
          ['', /has no `drill "NAME" do … end`/],
        ] as const) {
          writeProject({ 'wrong.drill.exs': text }, root);
          await assert.rejects(planDrillFiles([{ file: path.join(root, 'wrong.drill.exs') }])(booted), message);
        }
      });

      await t.test('all nodes identify a registered process by the same pid, and its exit is reported', async () => {
        await a.eval('{:ok, pid} = Shop.Billing.start_link([]); Process.unlink(pid); :pg.join(:shop, {:room, %{id: pid}}, pid)');
        const [here, there] = [await look(a), await lookUntil(b, ({ views }) => views.some(({ kind }) => kind === 'pg'))];
        const pid = here.names[0]?.pid ?? '';
        assert.match(pid, /^a\//);
        assert.deepEqual(there.names, [{ registry: 'global', name: 'Shop.Billing', pid }]);
        assert.deepEqual(there.views.at(-1), { kind: 'pg', name: `{:shop, {:room, %{id: #PID<${pid}>}}}`, members: [pid] });
        assert.deepEqual(here.views.at(-1), there.views.at(-1));
        assert.deepEqual(here.processes[pid], { module: 'Shop.Billing', place: at('billing', 5) });
        assert.deepEqual([here.peers, there.peers, there.processes[pid]], [['b'], ['a'], undefined]);
        assert.equal(JSON.stringify(await look(a)), JSON.stringify(here));
        const reports = await reportsOf(
          a,
          () => b.eval('GenServer.stop({:global, Shop.Billing})'),
          () => true,
        );
        assert.deepEqual(reports, [{ kind: 'holder-down', pid, reason: ':normal' }]);
      });

      await t.test('a server that overwrites its initial call is identified by its callback module', async () => {
        await a.eval(`{:ok, pid} = GenServer.start(Shop.Billing, nil, name: {:global, :labelled})
          :sys.replace_state(pid, fn state -> Process.put(:"$initial_call", {Shop, :join, 0}); state end)`);
        const { names, processes } = await look(a);
        const pid = names.find(({ name }) => name === ':labelled')?.pid ?? '';
        assert.deepEqual(processes[pid], { module: 'Shop.Billing', place: at('billing', 5) });
        await reportsOf(
          a,
          () => a.eval('GenServer.stop({:global, :labelled})'),
          ({ kind }) => kind === 'holder-down',
        );
      });

      await t.test("a library's process counts as the project's if project code starts or names it", async () => {
        await a.eval(
          'Lease.inside(Mox.Server); Lease.inside({Spy, 1}); Lease.inside(TestKit.Server); Lease.inside(TestKit.Own); Lease.inside(Lease); Lease.inside({Lease, Shop.Billing}); Lease.mailbox("started")',
        );
        const { names, processes, tooling } = await look(a);
        assert.deepEqual(tooling, ['Mox.Server', 'TestKit.Server', '{Spy, 1}']);
        assert.deepEqual(
          names.map(({ name, pid }) => [name, processes[pid]?.own]),
          [
            ['"started"', true],
            ['Lease', undefined],
            ['TestKit.Own', true],
            ['{Lease, Shop.Billing}', true],
          ],
        );
        let left = names.length;
        await reportsOf(
          a,
          () => a.eval('for name <- :global.registered_names(), do: Agent.stop({:global, name})'),
          ({ kind }) => kind === 'holder-down' && --left === 0,
        );
      });

      await t.test('a registered process that crashes is reported with its error', async () => {
        await a.eval('{:ok, pid} = GenServer.start(Shop.Worker, nil, name: {:global, :fragile})');
        await look(a);
        const isDown = ({ kind }: NodeReport) => kind === 'holder-down';
        const down = (await reportsOf(a, () => a.eval('GenServer.cast({:global, :fragile}, :unknown)'), isDown)).at(-1);
        assert.match(
          down && 'reason' in down ? down.reason : '',
          /^\(FunctionClauseError\) no function clause matching in Shop.Worker.handle_cast\/2/,
        );
      });

      await t.test('a blocked GenServer call keeps its id across looks, and identifies its remote callee', async () => {
        const worker = ({ processes }: Look) => Object.entries(processes).find(([, { module }]) => module === 'Shop.Worker');
        const waits = (seen: Look) => worker(seen)?.[1].waits;
        const release =
          '(fn f -> f.(f) end).(fn f -> if :sys.get_state(Shop.Worker), do: GenServer.cast(Shop.Worker, :release), else: f.(f) end)';
        await a.eval(`for _ <- 1..2, do: GenServer.cast(Shop.Worker, {:ask, :"${b.name}"})`);
        const first = waits(await lookUntil(a, (seen) => waits(seen)?.on));
        assert.deepEqual(first, { id: first?.id, on: worker(await look(b))?.[0], place: at('worker', 8) });
        await a.eval('send(Shop.Worker, :wakes_it_up)');
        assert.deepEqual(waits(await look(a)), first);
        await b.eval(release);
        await lookUntil(a, (seen) => waits(seen) && waits(seen)?.id !== first?.id);
        await b.eval(release);
        await lookUntil(a, (seen) => !waits(seen));
      });

      await t.test('a lasting Mnesia partition is reported, and a look does not reconnect the nodes', async () => {
        const running = async (node: LabNode) => (await look(node)).views.find(({ kind }) => kind === 'mnesia')?.members;
        await b.eval('Shop.join()');
        assert.deepEqual(await running(a), ['a', 'b']);
        await a.eval(`Node.disconnect(:"${b.name}")`);
        for (const node of [a, b]) await lookUntil(node, ({ views }) => views[0]?.members.length === 1);
        await reportsOf(
          a,
          () => lab.connect([a, b]),
          ({ kind }) => kind === 'mnesia-inconsistent',
        );
        assert.deepEqual([await running(a), await running(b)], [['a'], ['b']]);
      });

      if ('ERL_LIBS' in env)
        await t.test('only the leader of a :ra cluster is listed as the holder of its name', withRa, async () => {
          await Promise.all([a, b].map((node) => node.eval(':ra.start()')));
          await a.eval(
            '{:ok, _, []} = :ra.start_cluster(:default, :stock, {:simple, &+/2, 0}, for(n <- [node() | Node.list()], do: {:server, n}))',
          );
          const leader = (await a.eval('{:ok, _, {_, leader}} = :ra.process_command({:server, node()}, 1); leader')).includes(a.name)
            ? a
            : b;
          for (const node of [a, b]) {
            const { views, names, processes } = await lookUntil(node, (seen) => seen.views.some(({ kind }) => kind === 'ra'));
            assert.deepEqual(views.at(-1), { kind: 'ra', name: ':stock', members: ['a', 'b'] });
            const held = names.map(({ registry, name, pid }) => [registry, name, processes[pid]?.module]);
            assert.deepEqual(held, node === leader ? [['ra', ':stock', ':ra_server_proc']] : []);
          }
          await Promise.all([a, b].map((node) => node.eval('Application.stop(:ra)')));
        });

      await t.test(
        'invariants run only after the setup is bound; one that hangs or returns a non-boolean is listed as unread',
        async () => {
          await stubShopValue(b, 'leader', 'true');
          await stubShopValue(b, 'sick', 'true');
          assert.deepEqual((await look(b)).broken, []);
          await b.call(agent.bind, { variables: await a.call(agent.setup, {}) });
          const { names, broken } = await look(b);
          assert.deepEqual([names, broken], [[{ registry: 'role', name: 'leader', pid: 'b' }], ['healthy']]);
          await stubShopValue(b, 'sick', '{:error, :unbalanced}');
          assert.deepEqual((await look(b)).broken, ['healthy']);
          await stubShopValue(b, 'sick', ':ok');
          assert.deepEqual((await look(b)).broken, []);
          await stubShopValue(b, 'leader', '{:error, self()}');
          await stubShopValue(b, 'sick', 'Process.sleep(:infinity)');
          const unread = ['the invariant "healthy": no answer', 'the invariant "leader": it returned {:error, #PID<>}, not true or false'];
          assert.deepEqual((await look(b)).unread, unread);
          assert.deepEqual((await look(b)).unread, unread);
        },
      );

      await t.test('a write is acknowledged unless it fails', async () => {
        const write = async (code: string, timeoutMs = 60_000) => {
          await stubShopValue(b, 'write', `fn i -> _ = i; ${code} end`);
          return b.call(agent.write, { i: 7, timeoutMs });
        };
        for (const code of [':ok', '{:ok, i}', '{:atomic, :ok}', 'i == 7', '{}', '[]'])
          assert.deepEqual(await write(code), { acknowledged: true });
        for (const code of [
          'nil',
          'false',
          ':error',
          ':timeout',
          '{:error, 1}',
          '{:timeout, :a}',
          '{:aborted, :a}',
          '{:badrpc, :nodedown}',
          '{:ok, {:error, 1}}',
        ]) {
          const { class: result, ...outcome } = await write(code);
          assert.deepEqual(outcome, { acknowledged: false, answer: code });
          assert.equal(result?.kind, { nil: 'nothing', false: 'no' }[code] ?? 'error');
        }
        assert.deepEqual((await write('exit(:no)')).class, { kind: 'raised' });
        assert.equal((await write('raise "no"')).answer, '(RuntimeError) no');
        assert.equal((await write('Process.exit(self(), :kill)')).answer, '(exit) killed');
        assert.equal((await write('Process.sleep(:infinity)', 1)).answer, 'no answer within 1 ms');
      });

      await t.test('with `write`, `observe` must return a collection of the written integers', async () => {
        const observe = (code: string) =>
          stubShopValue(b, 'stored', code).then(async () => (await b.call(agent.look, { observe: true })).observed);
        assert.deepEqual(await observe('[2, 1, 2]'), { values: [1, 2, 2] });
        for (const code of ['MapSet.new([2, 1])', '%{1 => :a, 2 => :b}', '{:ok, [2, 1]}'])
          assert.deepEqual(await observe(code), { values: [1, 2] });
        for (const code of ['[{1, :a}]', '3', '{:error, :down}', '[1 | 2]'])
          assert.ok(JSON.stringify(await observe(code)).startsWith(`{"error":"it returned ${code}. With \`write\`, it must`), code);
      });

      await t.test('an expression that cannot run is refused', async () => {
        await assert.rejects(prepare(a, { observe: { text: 'Shop.value(' } }), /`Shop.value\(` is not valid Elixir: missing terminator/);
        await assert.rejects(prepare(a, { observe: { text: 'Shop.value(key)' } }), /does not compile: undefined .*key/);
        await assert.rejects(prepare(a, { observe: { text: 'length(Shop.al())' } }), /calls Shop.al\/0, which is undefined or private/);
        await prepare(a, { setup: { text: 'raise "no stock"' } });
        await assert.rejects(a.call(agent.setup, {}), /\(RuntimeError\) no stock/);
      });

      await t.test('observed values are normalised across nodes, and the digest covers truncated parts', async () => {
        await Promise.all([a, b].map((node) => prepare(node, { observe: { text: 'Shop.value(:stored)' } })));
        const observe = (node: LabNode, code: string) =>
          stubShopValue(node, 'stored', code).then(async () => (await node.call(agent.look, { observe: true })).observed);
        const value = (keys: string, last = 0) => `{self(), make_ref(), Map.new(${keys}, &{:"new#{&1}", MapSet.new([self()])}), ${last}}`;
        const [here, there, other] = [
          await observe(a, value('1..40')),
          await observe(b, value('40..1//-1')),
          await observe(b, value('1..40', 1)),
        ];
        assert.deepEqual(here, there);
        assert.ok(here && other && 'text' in here && 'text' in other);
        assert.match(here.text, /^\{#PID<>, #Reference<>, %\{new10: MapSet.new\(\[#PID<>\]\), .*…$/);
        assert.deepEqual([here.text === other.text, here.digest === other.digest], [true, false]);
        const nested = await observe(a, '{:ok, %{:tags => [1, %{a: 2}], "at" => ~D[2020-01-02], :by => [id: {1, 2}, all: []]}}');
        assert.deepEqual(nested && 'elements' in nested && nested.elements, [
          ':ok',
          'by: id: {1, 2}',
          'by: all: (empty)',
          'tags: 1',
          'tags: %{a: 2}',
          '"at" => ~D[2020-01-02]',
        ]);
      });

      await t.test('the wall clock is stepped in the project and its dependencies, and monotonic time is not', async () => {
        assert.deepEqual(await a.call(agent.prepareClock, {}), []);
        const day = 86_400;
        const monotonic = async () => Math.round(Number(await a.eval('System.monotonic_time(:second)')) / day);
        const before = await monotonic();
        for (const days of [3, -2, 0]) {
          await a.call(agent.shiftClock, { offsetMs: days * day * 1000 });
          const clocks: number[] = JSON.parse(await a.eval('Shop.clocks()'));
          assert.deepEqual(
            clocks.map((seconds) => Math.round((seconds - Date.now() / 1000) / day) + 0),
            Array(11).fill(days),
          );
          assert.ok(Math.abs((await monotonic()) - before) <= 1);
        }
      });

      await t.test('crashes are reported even with the logger off, and repeated crashes are throttled', async () => {
        const reports = await reportsOf(
          a,
          () =>
            a.eval(
              'for _ <- 1..200, {:ok, pid} = Shop.task(), ref = Process.monitor(pid), do: (receive do: ({:DOWN, ^ref, _, _, _} -> :ok)); Shop.spawned()',
            ),
          (report) => 'reason' in report && report.reason.includes('plain'),
        );
        assert.deepEqual(reports[0], { kind: 'crash', module: 'Shop', place: at('shop', 5), reason: '(RuntimeError) in a task' });
        assert.deepEqual(reports.at(-1), {
          kind: 'crash',
          module: 'Shop',
          place: at('shop', 6),
          reason: '(RuntimeError) in a plain process',
        });
        assert.ok(reports.length < 100);
        assert.doesNotMatch(a.vm.output(), /in a task/);
      });

      await t.test('an application exit is attributed to the worker that crashed', async () => {
        const reports = await reportsOf(
          a,
          () => a.eval('GenServer.cast(Shop.Worker, :crash)'),
          ({ kind }) => kind === 'application-exit',
        );
        const culprit = { module: 'Shop.Worker', place: at('worker', 9) };
        assert.deepEqual(reports, [
          { kind: 'crash', ...culprit, reason: '(KeyError) key :missing not found in: %{nil: 1}' },
          { kind: 'supervisor-gave-up', supervisor: 'Shop.Inner', ...culprit },
          { kind: 'supervisor-gave-up', supervisor: 'Supervisor.Default', child: ':inner', ...culprit },
          { kind: 'application-exit', application: 'shop', reason: 'shutdown', place: culprit.place },
        ]);
      });

      await t.test('a failed boot is blamed on the child that did not start', async () => {
        await b.eval('{:ok, pid} = Shop.Billing.start_link([]); Process.unlink(pid)');
        await a.eval('Application.put_env(:shop, :more, [Supervisor.child_spec(Shop.Billing, id: :billing)])');
        const [report] = await reportsOf(
          a,
          () => assert.rejects(a.call(start, {})),
          () => true,
        );
        assert.ok(report?.kind === 'application-exit');
        assert.deepEqual(report.place, at('billing', 5));
        assert.match(report.reason, /failed to start child: :billing .*already started/);
      });

      await t.test('a start or a stop that hangs is blamed on its child, not on another process that waits', async () => {
        const poller = '{Task, &Shop.Slow.poll/0}';
        const nested = (child: string) =>
          `%{id: :nested, type: :supervisor, start: {Supervisor, :start_link, [[${child}], [strategy: :one_for_one, name: Shop.Nested]]}}`;
        const setChildren = (children: string) => a.eval(`Application.put_env(:shop, :more, [${children}])`);
        const holdup = () => a.call(agent.locateHoldup, {});
        async function assertHeldUp(action: string, line: number): Promise<void> {
          await a.eval(`:sys.suspend(:gate); Process.register(spawn(fn -> ${action} end), :action)`);
          while ((await a.eval('Process.info(Process.whereis(:gate), :messages)')) === '{:messages, []}') await delay(20);
          await a.eval('spawn(Shop.Slow, :poll, [])');
          assert.deepEqual(await holdup(), at('slow', line));
          await a.eval('monitor = Process.monitor(:action); :sys.resume(:gate); receive do: ({:DOWN, ^monitor, _, _, _} -> :ok)');
          assert.equal(await holdup(), null);
        }
        await a.eval('Agent.start(fn -> nil end, name: :gate)');
        for (const [child, line] of [
          ['{Shop.Slow, :in_init}', 5],
          [nested('{Shop.Slow, :in_init}'), 5],
          ['{Shop.Slow, :in_tail_call}', 4],
        ] as const) {
          await setChildren(`${poller}, ${child}`);
          await assertHeldUp('Application.start(:shop)', line);
          await a.eval('Application.stop(:shop)');
        }
        const dynamic = '{DynamicSupervisor, strategy: :one_for_one, name: Shop.Dynamic}';
        for (const [children, more, line] of [
          [`${dynamic}, ${nested('{Shop.Slow, :in_terminate}')}`, poller, 9],
          [dynamic, '{Shop.Slow, :in_terminate}', 9],
          [dynamic, '{Shop.Slow, :stops_helper}', 8],
        ] as const) {
          await setChildren(children);
          await a.eval(`:ok = Application.start(:shop); {:ok, _} = DynamicSupervisor.start_child(Shop.Dynamic, ${more})`);
          await assertHeldUp('Application.stop(:shop)', line);
        }
      });

      await t.test('a long boot error is truncated without losing its end', async () => {
        const failing = '{Function, :identity, [{:error, {String.duplicate("x", 600), :the_cause}}]}';
        await b.eval(`Application.stop(:shop); Application.put_env(:shop, :more, [%{id: :long, start: ${failing}}])`);
        const isExit = ({ kind }: NodeReport) => kind === 'application-exit';
        const report = (await reportsOf(b, () => assert.rejects(b.call(start, {})), isExit)).at(-1);
        assert.match(report && 'reason' in report ? report.reason : '', /:the_cause\}$/);
      });

      await t.test('an expression counts as project code if it refers to a project module, directly or through a helper', async () => {
        const { own } = await prepare(b, {
          prelude: { text: 'defp state, do: :sys.get_state(Shop.Worker)' },
          setup: { text: 'length(Node.list())' },
          observe: { text: 'state()' },
          write: { text: 'GenServer.call(Shop.Worker, i)' },
          invariants: [],
        });
        assert.deepEqual([...own].sort(), ['observe', 'write']);
      });
    });
});
