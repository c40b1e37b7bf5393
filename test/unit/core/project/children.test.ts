import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { childrenIn } from '../../../../core/project/children';
import { dedent } from '../../../../core/text/positions';
import { createAppsPathReader } from '../../../../core/workspace/umbrella';
import { parser } from '../../../support/parser';

const extract = await createExtractor();

function children(text: string): readonly (readonly [string, string])[] {
  const source = dedent(text);
  return childrenIn(extract('lib/app.ex', source)).map(({ module, range }) => [module, source.slice(range.start, range.end)]);
}

const modules = (text: string): readonly string[] => children(text).map(([module]) => module);

test('supervisor children are found in every form of child spec', () => {
  const found = children(`
    defmodule App do
      use Application
      import Supervisor.Spec
      alias App.{Repo, Cache}

      def start(_, _) do
        children = [
          Repo,
          {Cache, size: 10},
          %{id: :worker, start: {App.Worker, :start_link, [[]]}, restart: :transient},
          Supervisor.child_spec({App.Jobs, []}, id: :jobs),
          worker(App.Old, [1]),
          supervisor(App.OldSupervisor, []),
          {Highlander, {App.Singleton, []}},
          {HighlanderPG, [child: App.Other, connect_opts: []]},
          {PartitionSupervisor, child_spec: DynamicSupervisor, name: App.Partitions},
          :poolboy.child_spec(:pool, []),
          {:not_a_module, 1}
        ]

        Supervisor.start_link(children, strategy: :one_for_one)
      end
    end
  `);
  assert.deepEqual(found, [
    ['App.Repo', 'Repo'],
    ['App.Cache', '{Cache, size: 10}'],
    ['App.Worker', '%{id: :worker, start: {App.Worker, :start_link, [[]]}, restart: :transient}'],
    ['App.Jobs', '{App.Jobs, []}'],
    ['App.Old', 'worker(App.Old, [1])'],
    ['App.OldSupervisor', 'supervisor(App.OldSupervisor, [])'],
    ['Highlander', '{Highlander, {App.Singleton, []}}'],
    ['App.Singleton', '{App.Singleton, []}'],
    ['HighlanderPG', '{HighlanderPG, [child: App.Other, connect_opts: []]}'],
    ['App.Other', 'App.Other'],
    ['PartitionSupervisor', '{PartitionSupervisor, child_spec: DynamicSupervisor, name: App.Partitions}'],
    ['DynamicSupervisor', 'DynamicSupervisor'],
    [':poolboy', ':poolboy.child_spec(:pool, [])'],
  ]);
});

test('children are found in concatenated, conditional and filtered lists', () => {
  const found = modules(`
    defmodule App do
      use Application

      def start(_, _) do
        [A, b()]
        |> Kernel.++(if(prod?(), do: [C], else: []))
        |> Enum.reject(&is_nil/1)
        |> Supervisor.start_link(strategy: :one_for_one)
      end

      defp b, do: {B, []}
    end

    defmodule Sup do
      use Supervisor
      @static [D, E]
      def init(_) do
        base = @static ++ maybe(:f)
        pools = for name <- [:x, :y], do: {H, name}
        more = Enum.map(1..2, fn n -> {I, n} end)
        Supervisor.init(List.flatten([base, pools, more | tail()]), strategy: :one_for_one)
      end

      defp maybe(:f) do
        case System.get_env("F") do
          nil -> []
          _ -> [F, G]
        end
      end

      defp tail, do: [J]
    end
  `);
  assert.deepEqual([...found].sort(), ['A', 'B', 'C', 'D', 'E', 'F', 'G', 'H', 'I', 'J']);
});

test('children are found in functions named `children`', () => {
  const found = modules(`
    defmodule App do
      use Application
      def start(_, _), do: App.Boot.run(children(Mix.env()))
      defp children(:test), do: [A]
      defp children(_), do: children(:test) ++ [B | web_children()]
      defp web_children(), do: [C]
    end
  `);
  assert.deepEqual(found, ['A', 'B', 'C']);
});

test("dynamically started children and a module's own child_spec are not listed", () => {
  const found = modules(`
    defmodule App.Worker do
      use GenServer
      def child_spec(arg), do: %{id: arg, start: {__MODULE__, :start_link, [arg]}}
      def start(arg), do: DynamicSupervisor.start_child(App.Supervisor, {App.Worker, arg})
      def link(arg), do: Supervisor.start_link(App.Module, arg, name: App.Name)
    end

    defmodule App.Wrapper do
      def child_spec(arg), do: %{id: arg, start: {App.Wrapped, :start_link, [arg]}}
    end
  `);
  assert.deepEqual(found, ['App.Wrapped']);
});

test("an umbrella's `apps_path` is read from code, and outlasts a syntax error", () => {
  const read = createAppsPathReader(parser.extract);
  const appsPathOf = (options: string) =>
    read('/shop', `defmodule Shop.MixProject do\n  @apps "apps"\n  def project, do: [${options}\n]\nend\n`);
  assert.equal(appsPathOf('# apps_path: "old",\n  apps_path: "./services/"'), 'services');
  assert.equal(appsPathOf('version: ", apps_path: "./services/"'), 'services');
  assert.equal(appsPathOf('name: "#1", apps_path: @apps'), 'apps');
  assert.equal(appsPathOf('# apps_path: "apps",\n  description: ~s(apps_path: "apps")'), undefined);
});
