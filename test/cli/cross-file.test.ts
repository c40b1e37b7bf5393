/** Findings that need more than one file. */
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  application,
  clusteredApplication,
  expectedFindings,
  files,
  names,
  stockWithDirectRpc,
  wrapperWithoutTimeout,
} from '../support/cross-file';
import { directory, netsplit, write } from './netsplit';

/** Path and rule of each finding. */
async function check(cwd: string, ...args: readonly string[]): Promise<readonly (readonly [string, string])[]> {
  const { stdout } = await netsplit(['check', '--format', 'json', ...args], { cwd });
  const { findings } = JSON.parse(stdout) as { findings: { path: string; rule: string }[] };
  return findings.map(({ path, rule }) => [path, rule]);
}

test('cross-file analysis finds a singleton started on every node, and a topology that no supervisor starts', async (t) => {
  const cwd = directory(t, files);
  assert.deepEqual(await check(cwd), expectedFindings);
  assert.deepEqual(await check(cwd, 'lib/shop/leader.ex'), expectedFindings.slice(1));
  assert.deepEqual(await check(cwd, 'config'), expectedFindings.slice(0, 1));

  write(cwd, { 'lib/shop/application.ex': clusteredApplication });
  assert.deepEqual(await check(cwd), expectedFindings.slice(1));
  write(cwd, { 'lib/shop/names.ex': names.replace('name}}', '{name, node()}}}') });
  assert.deepEqual(await check(cwd), []);
  write(cwd, {
    'lib/shop/names.ex': names,
    'lib/shop/application.ex': application.replace('[Shop.Leader]', '[{Highlander, Shop.Leader}]'),
  });
  assert.deepEqual(await check(cwd), expectedFindings.slice(0, 1));
});

test('callers of an RPC wrapper are not reported, whether it is detected or listed in `rpcWrappers`', async (t) => {
  const cwd = directory(t, {
    ...files,
    'lib/shop/application.ex': clusteredApplication,
    'lib/shop/names.ex': names.replace('name}}', 'node()}}'),
  });
  assert.deepEqual(await check(cwd), []);
  write(cwd, { 'lib/shop/stock.ex': stockWithDirectRpc });
  assert.deepEqual(
    (await check(cwd)).map(([path]) => path),
    ['lib/shop/stock.ex', 'lib/shop/stock.ex', 'lib/shop/stock.ex'],
  );
  write(cwd, { 'lib/shop/stock.ex': files['lib/shop/stock.ex'], 'lib/shop/remote.ex': wrapperWithoutTimeout });
  assert.deepEqual(await check(cwd), [['lib/shop/remote.ex', 'rpc-infinite-timeout']]);
  write(cwd, { '.netsplit.json': '{ "rpcWrappers": ["Shop.Remote.call"] }' });
  assert.deepEqual(await check(cwd), []);
});

test('--why explains why a rule did or did not report a line', async (t) => {
  const cache = `defmodule Shop.PlanCache do
  def fetch(id), do: Cachex.fetch(:plans, id, fn id -> {:commit, Shop.Repo.get(Shop.Plan, id)} end)

  def forget(id), do: Cachex.del(:plans, id)
end
`;
  const cwd = directory(t, {
    ...files,
    'lib/shop/plan.ex': 'defmodule Shop.Plan do\n  use Ecto.Schema\n  schema "plans", do: field(:name, :string)\nend\n',
    'lib/shop/plans.ex': `defmodule Shop.Plans do
  def rename(plan, name) do
    Shop.Repo.update!(Shop.Plan.changeset(plan, %{name: name}))
    Shop.PlanCache.forget(plan.id)
  end
end
`,
    'lib/shop/plan_cache.ex': cache,
  });
  const why = async (line: string) => (await netsplit(['check', '--why', line], { cwd })).stdout;
  assert.match(
    await why('lib/shop/plan_cache.ex:4'),
    /^cache-cleared-on-one-node \(info\): .*\n {2}lib\/shop\/plans\.ex:3: The row is written here\.\n.* has a conflict .*\nReached from /,
  );
  write(cwd, { 'lib/shop/caches.ex': 'defmodule Shop.Caches do\n  def plans(, do: {Cachex, name: :plans\n' });
  assert.match(await why('lib/shop/plan_cache.ex:4'), /not reported\. .*\n {2}lib\/shop\/caches\.ex names the cache and does not parse/);
  write(cwd, { 'lib/shop/caches.ex': 'defmodule Shop.Caches do\n  def plans, do: {Cachex, name: :plans, expiration: 60_000}\nend\n' });
  assert.match(
    await why('lib/shop/plan_cache.ex:4'),
    /^cache-cleared-on-one-node: not reported\. .*\n {2}lib\/shop\/caches\.ex:2: Entries expire\.\nReached from /,
  );
  assert.match(await why('lib/shop/plan_cache.ex:1'), /^No findings on this line\..*\n {2}cache-cleared-on-one-node\n/);
  assert.match(await why('lib/shop/plan.ex:1'), /^No rule checks this file: it contains none of the keywords/);
  write(cwd, { 'test/support/plan_cache.ex': cache });
  assert.match(await why('test/support/plan_cache.ex:1'), /^No rule checks this file: all rules are off for it/);
});

test('--why names the processes that run a line, and the calls that lead there', async (t) => {
  const cwd = directory(t, {
    'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend\n',
    'lib/stock.ex': 'defmodule Stock do\n  def count(node), do: :erpc.call(node, Shelf, :count, [])\nend\n',
    'lib/page.ex':
      'defmodule Page do\n  def show(conn, node), do: text(conn, total(node))\n  defp total(node), do: Stock.count(node)\nend\n',
    'lib/warm.ex': 'defmodule Warm do\n  def up(node), do: Task.start(fn -> Stock.count(node) end)\nend\n',
  });
  const { stdout } = await netsplit(['check', '--why', 'lib/stock.ex:2'], { cwd });
  assert.deepEqual(stdout.trimEnd().split('\n').slice(-5), [
    'Run by a task that Warm.up/1 starts.',
    '  lib/warm.ex:2: calls Stock.count',
    'Run by a process for each request, from Page.show/2.',
    '  lib/page.ex:2: calls Page.total',
    '  lib/page.ex:3: calls Stock.count',
  ]);
});

test('--why tells on which nodes a line runs', async (t) => {
  const server = (name: string, body: string) => `defmodule ${name} do\n  use Server\n  def handle_info(node, _), do: ${body}\nend\n`;
  const cwd = directory(t, {
    'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend\n',
    'lib/app.ex': 'defmodule App do\n  def start(_, _), do: Supervisor.start_link([Each, {Highlander, One}], [])\nend\n',
    'lib/server.ex': 'defmodule Server do\n  defmacro __using__(_) do\n    quote do\n      use GenServer\n    end\n  end\nend\n',
    'lib/each.ex': server('Each', 'Repo.transaction(fn -> Stock.count() end)'),
    'lib/one.ex': server('One', ':erpc.call(node, Stock, :count, [], 100)'),
    'lib/stock.ex': 'defmodule Stock do\n  def count, do: Shelf.size()\nend\n',
  });
  const { stdout } = await netsplit(['check', '--why', 'lib/stock.ex:2'], { cwd });
  assert.deepEqual(stdout.trimEnd().split('\n').slice(1), [
    'Run by Each.handle_info/2, a callback of GenServer.',
    '  lib/app.ex:2: each node that runs this supervisor starts it',
    '  lib/each.ex:3: calls Stock.count in a transaction',
    'Run by One.handle_info/2, a callback of GenServer.',
    '  lib/app.ex:2: one node of the cluster starts it',
    '  lib/one.ex:3: calls Stock.count on another node',
  ]);
});

test('a config file has the same findings when checked alone as with the whole project', async (t) => {
  const cwd = directory(t, {
    'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:oban, "~> 2.19"}]]\nend\n',
    'config/config.exs': 'import Config\nconfig :shop, Oban, queues: [mail: 1], plugins: [Oban.Plugins.Pruner]\n',
    'lib/mail.ex': 'defmodule Mail do\n  use Oban.Worker\n  def perform(_job), do: :ok\nend\n',
    'lib/orders.ex': 'defmodule Orders do\n  def place(id), do: Oban.insert(Mail.new(%{id: id}))\nend\n',
  });
  const check = async (...paths: string[]) => (await netsplit(['check', '--format', 'concise', ...paths], { cwd })).stdout;
  const whole = await check();
  assert.match(whole, /^config\/config\.exs:2:\d+: info\[oban-orphans-not-rescued\]/);
  assert.equal(await check('config/config.exs'), whole);
});

test('a table that only one server writes has no race, until a request writes it too', async (t) => {
  const cwd = directory(t, {
    'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend\n',
    'lib/hits.ex': `defmodule Hits do
  def new, do: :ets.new(:hits, [:named_table, :public])
  def add(key) do
    [{^key, count}] = :ets.lookup(:hits, key)
    :ets.insert(:hits, {key, count + 1})
  end
end
`,
    'lib/counter.ex': `defmodule Counter do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)
  def handle_cast(key, _), do: {:noreply, Hits.add(key)}
end
`,
  });
  const why = async () => (await netsplit(['check', '--strict', '--why', 'lib/hits.ex:5'], { cwd })).stdout;
  assert.match(await why(), /^ets-read-modify-write: not reported\..*\n {2}lib\/counter\.ex:4: Only Counter reaches this code/);
  write(cwd, { 'lib/page.ex': 'defmodule Page do\n  def show(conn, key), do: text(conn, Hits.add(key))\nend\n' });
  assert.match(await why(), /^ets-read-modify-write \(info\)/);
});

test('--why notes when a file is checked without a project', async (t) => {
  const { stderr } = await netsplit(['check', '--why', 'a.ex:1'], { cwd: directory(t, { 'a.ex': 'Node.list()' }) });
  assert.match(stderr, /checked in isolation/);
});

test('the Pogo library model identifies remote pids and cluster-wide singleton children', async (t) => {
  const cwd = directory(t, {
    'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:pogo, "~> 0.3"}]]\nend\n',
    'lib/rooms.ex': `defmodule Rooms do
  alias Pogo.DynamicSupervisor, as: Pool
  def all, do: for({_, pid, _, _} <- Pool.which_children(Rooms, :global), do: Process.alive?(pid))
  def here, do: for({_, pid, _, _} <- Pool.which_children(Rooms, :local), do: Process.alive?(pid))
  def open(id), do: if(:global.whereis_name(id) == :undefined, do: :ok = Pool.start_child(Rooms, {Room, id}))
  def start, do: Supervisor.start_link([{Pool, name: Rooms, children: [Leader]}], strategy: :one_for_one)
end`,
    'lib/leader.ex': 'defmodule Leader do\n  use GenServer\n  def init(state), do: {:ok, state}\nend',
  });
  assert.match((await netsplit(['check'], { cwd })).stdout, /^lib\/rooms\.ex:3:.*remote-process-alive.*\n$/);
  assert.match((await netsplit(['check', '--why', 'lib/leader.ex:3'], { cwd })).stdout, /one node of the cluster starts it/);
});

test('supervisor children are found in a module attribute that depends on Mix.env()', async (t) => {
  const cwd = directory(t, {
    'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend\n',
    'lib/application.ex': `defmodule Shop.Application do
  if Mix.env() == :prod do
    @started [Leader]
  else
    @started []
  end
  def start(_, _), do: Supervisor.start_link(@started, strategy: :one_for_one)
end`,
    'lib/leader.ex': 'defmodule Leader do\n  use GenServer\n  def init(state), do: {:ok, state}\nend',
  });
  assert.match((await netsplit(['check', '--why', 'lib/leader.ex:3'], { cwd })).stdout, /each node that runs this supervisor starts it/);
});
