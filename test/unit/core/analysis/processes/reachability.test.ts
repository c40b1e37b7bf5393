/** Tests the detection of application code that never runs. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { mayBeReachable } from '../../../../../core/analysis/processes/reachability';
import { summaryOf } from '../../../../../core/analysis/summaries/summary-reads';
import { createExtractor } from '../../../../../core/elixir/extract';
import { parsedProject } from '../../../../support/project';

const extract = await createExtractor();

const texts: Readonly<Record<string, string>> = {
  'lib/shop/application.ex': `defmodule Shop.Application do
  use Application
  def start(_, _) do
    Supervisor.start_link([
      Shop.Counter,
      {Task, &Shop.Stock.loaded/0},
      # Shop.Retired,
    ], strategy: :one_for_one)
  end
end`,
  'lib/shop/counter.ex': `defmodule Shop.Counter do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, 0, name: __MODULE__)
  def handle_info(:tick, state), do: Shop.Stock.ticked(state)
  def reset, do: GenServer.call(__MODULE__, :zero)
end`,
  'lib/shop/retired.ex': `defmodule Shop.Retired do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, 0, name: __MODULE__)
  def handle_info(:tick, state), do: Shop.Stock.retired(state)
end`,
  'lib/shop/stock.ex': `defmodule Shop.Stock do
  def ticked(state), do: deeper(state)
  def retired(state), do: state
  def orphan(x), do: circle(x)
  def circle(x), do: orphan(x)
  def tested(x), do: x
  def delegated(x), do: x
  def routed(conn, _), do: conn
  def applied(x), do: x
  def imported(x), do: x
  def loaded, do: :ok
  def answered(x), do: x
  defp deeper(state), do: state
end`,
  'lib/shop/router.ex': `defmodule Shop.Router do
  use Phoenix.Router
  defdelegate delegated(x), to: Shop.Stock
  import Shop.Stock, only: [imported: 1]
  get "/stock", Shop.Stock, :routed
  get "/answer", do: send_resp(conn, 200, Shop.Stock.answered(conn))
  def call(conn, _), do: imported(conn)
  def run(module), do: module.applied(1)
end`,
  'lib/shop/release.ex': `defmodule Shop.Release do
  def migrate do
    Application.load(:shop)
    Ecto.Migrator.with_repo(Shop.Repo, &Ecto.Migrator.run(&1, :up, all: true))
  end
end`,
  'mix.exs':
    'defmodule Shop.MixProject do\n  def application, do: [mod: {Shop.Application, []}]\n  def project, do: [aliases: [r: Shop.Router]]\nend',
  'test/stock_test.exs': 'defmodule Shop.StockTest do\n  def run, do: Shop.Stock.tested(1)\nend',
};

const files = new Map(Object.entries(texts).map(([path, text]) => [path, extract(path, text)]));
const code = parsedProject({ facts: [...files.values()] }).code;

const unusedIn = (among: typeof code, file: ReturnType<typeof extract>) =>
  summaryOf(file)
    .functions.filter((fn) => !mayBeReachable(among, fn))
    .map(({ module, name, arity }) => `${module}.${name}/${arity}`);

test('functions that production code never calls, references or starts are unused', () => {
  const unused = [...files.values()].filter(({ path }) => path.startsWith('lib/')).flatMap((file) => unusedIn(code, file));
  assert.deepEqual(unused, [
    'Shop.Counter.reset/0',
    'Shop.Retired.start_link/1',
    'Shop.Retired.handle_info/2',
    'Shop.Stock.retired/1',
    'Shop.Stock.orphan/1',
    'Shop.Stock.circle/1',
    'Shop.Stock.tested/1',
  ]);
});

test('a plug without a behaviour counts as used if a router references it', () => {
  const plug = extract('lib/limit.ex', 'defmodule Limit do\n  def call(conn, _), do: conn\nend');
  const router = extract('lib/router.ex', 'defmodule Router do\n  plug Limit\nend');
  assert.deepEqual(unusedIn(parsedProject({ facts: [plug] }).code, plug), ['Limit.call/2']);
  assert.deepEqual(unusedIn(parsedProject({ facts: [plug, router] }).code, plug), []);
});
