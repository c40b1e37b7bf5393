import { roleOf } from '../../analysis/sources/file-role';
import { described, perModule } from '../../analysis/summaries/descriptions';
import { codeAround } from '../../analysis/summaries/project-code';
import { calledFunction, definitionOf, resultsOf } from '../../analysis/values/data-flow';
import { optionsIn } from '../../analysis/values/evaluation/evaluate';
import { atomsIn, callsIn, exprsAt, type FileFacts, findFunction, functionClauseOf, type ModuleDef } from '../../elixir/facts';
import { type Call, isAtom } from '../../elixir/ir';
import { isGuarded, registries, singletons, wordsFor } from '../../libraries/functions';
import { singletonWrapper } from '../../libraries/highlander';
import { suggest } from '../../lint/edits/code';
import type { Context, Finding, Related, Rule, Suggestion } from '../../lint/rule';
import { childrenIn } from '../../project/children';
import { runsAlone, runsSeveral } from '../../project/evidence';
import { isOnlyNodeOfItsName } from '../../project/node-names';
import { type StartedChild, startedOnDemand } from '../../project/on-demand';
import type { ChildPlace, ProjectFacts } from '../../project/project';
import type { TakenAnswer } from '../../project/usage/already-started';
import {
  clusterNameOf,
  isOfThisNode,
  isSharedClusterName,
  isSharedName,
  lookupOf,
  type NamedStart,
  namedStartsIn,
  placeOfClusterName,
} from '../../project/usage/cluster-names';
import { contains, type Range } from '../../text/positions';
import { ignoreSuggestions, restartOf, standbySuggestions, temporarySuggestions, wrapSuggestions } from './edits/standby';

export default {
  id: 'global-name-already-started',
  summary: 'A supervisor starts a process with a cluster-wide name and fails when another node already has that name.',
  category: 'availability',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    A name such as \`{:global, MyApp.Leader}\` is unique in the cluster, so on the second node \`start_link\` returns
    \`{:error, {:already_started, pid}}\`. A supervisor treats that as a failed start:

    - If every node has the child in its supervision tree, the second node fails to boot. If both nodes boot separately and connect later,
      \`:global\` kills one of the two processes. Its restart fails, and after three attempts the supervisor exits and stops the
      application. This is a warning for a \`:global\` name unless the deployment has one instance, and for other registries when it has
      several.
    - If a \`DynamicSupervisor\` or Horde starts the process on demand, one conflict after a netsplit terminates the supervisor with *all*
      its children. A process with \`restart: :temporary\` is not restarted, and callers find the one on the other node.
    - \`{:error, {:already_started, pid}} -> {:ok, pid}\` gives the supervisor a remote process. When this node shuts down, its supervisor
      stops that process on a healthy node.

    Reported even if nothing starts the process yet, unless the starting code handles \`:already_started\`. Not reported for children that
    \`Highlander\` or a similar wrapper starts on one node, for names that contain a node-specific value, or for \`:syn\` processes started
    on demand.

    If \`start_link\` returns \`:ignore\`, the supervisor continues without the process, and this node does not start it when the other node
    goes down. \`Highlander\` and \`Horde\` provide that failover. The suggestion needs neither: it gives the supervisor a standby task that
    exits when the running process does, so the child is restarted and one node takes over. Each takeover counts as one restart, so raise
    \`max_restarts\` for a supervisor with more than three singletons.

    Seen in [eventstore](https://github.com/commanded/eventstore/issues/164), [swoosh](https://github.com/swoosh/swoosh/issues/333) and
    [Horde](https://github.com/elixir-horde/horde/issues/259).`,
  references: [
    'https://hexdocs.pm/elixir/GenServer.html#module-name-registration',
    'https://hexdocs.pm/elixir/Supervisor.html#module-restart-values-restart',
    'https://hexdocs.pm/horde/getting_started.html',
  ],
  examples: [
    {
      title: 'A singleton started on every node',
      path: 'lib/my_app/leader.ex',
      severity: 'warning',
      project: {
        'compose.yaml': 'services:\n  web:\n    build: .\n    scale: 2\n',
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:libcluster, "~> 3.5"}]]\nend',
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  def start(_, _), do: Supervisor.start_link([MyApp.Leader], strategy: :one_for_one)\nend',
      },
      bad: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})
          # ^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            case GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__}) do
              {:error, {:already_started, _pid}} -> :ignore
              other -> other
            end
          end
        end`,
      suggested: [
        `
          defmodule MyApp.Leader do
            use GenServer

            def start_link(_) do
              case GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__}) do
                {:error, {:already_started, pid}} -> Task.start_link(fn -> stand_by(pid) end)
                other -> other
              end
            end

            # Exits after the running process does, so the supervisor calls start_link again and one node
            # takes over. Each takeover counts towards the supervisor's max_restarts.
            defp stand_by(pid) do
              ref = Process.monitor(pid)

              receive do
                # The pause lets the name be released.
                {:DOWN, ^ref, :process, _pid, _reason} -> Process.sleep(1_000)
              end
            end
          end`,
      ],
    },
    {
      title: 'A registry name, with an unknown number of instances',
      severity: 'info',
      path: 'lib/my_app/leader.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:horde, "~> 0.10"}]]\nend',
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  def start(_, _), do: Supervisor.start_link([{MyApp.Leader, []}], strategy: :one_for_one)\nend',
      },
      bad: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_), do: GenServer.start_link(__MODULE__, [], name: via())
          #                      ^^^^^^^^^^^^^^^^^^^^

          defp via, do: {:via, Horde.Registry, {MyApp.Registry, :leader}}
        end`,
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            case GenServer.start_link(__MODULE__, [], name: via()) do
              {:error, {:already_started, _pid}} -> :ignore
              other -> other
            end
          end

          defp via, do: {:via, Horde.Registry, {MyApp.Registry, :leader}}
        end`,
    },
    {
      title: "A library's supervisor may start it on one node",
      severity: 'info',
      path: 'lib/my_app/cleaner.ex',
      project: {
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  def start(_, _), do: Supervisor.start_link([{OneNode, children: [MyApp.Cleaner]}], strategy: :one_for_one)\nend',
      },
      bad: `
        defmodule MyApp.Cleaner do
          def start_link(_), do: GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})
          #                      ^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'The cluster has one node per service',
      severity: 'info',
      path: 'lib/bets/server.ex',
      project: {
        'config/runtime.exs':
          'import Config\nconfig :libcluster, topologies: [all: [strategy: Cluster.Strategy.Epmd, config: [hosts: [:bets@a, :users@b]]]]',
        'rel/env.sh.eex': 'export RELEASE_NODE=bets\n',
      },
      bad: `
        defmodule Bets.Server do
          def start_link(_), do: GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})
          #                      ^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'Started in one file, named in another',
      severity: 'info',
      path: 'lib/my_app/leader.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:horde, "~> 0.10"}]]\nend',
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  def start(_, _), do: Supervisor.start_link([{MyApp.Leader, []}], strategy: :one_for_one)\nend',
        'lib/my_app/names.ex': 'defmodule MyApp.Names do\n  def via(name), do: {:via, Horde.Registry, {MyApp.Registry, name}}\nend',
      },
      bad: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_opts) do
            GenServer.start_link(__MODULE__, [], name: MyApp.Names.via(:leader))
          # ^^^^^^^^^^^^^^^^^^^^
          end
        end`,
    },
    {
      title: 'A node-specific name built in another file',
      path: 'lib/my_app/leader.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:horde, "~> 0.10"}]]\nend',
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  def start(_, _), do: Supervisor.start_link([{MyApp.Leader, []}], strategy: :one_for_one)\nend',
        'lib/my_app/names.ex':
          'defmodule MyApp.Names do\n  def via(name), do: {:via, Horde.Registry, {MyApp.Registry, {name, node()}}}\nend',
      },
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_opts) do
            GenServer.start_link(__MODULE__, [], name: MyApp.Names.via(:leader))
          end
        end`,
    },
    {
      title: 'The supervisor passes the name',
      path: 'lib/my_app/application.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:libcluster, "~> 3.5"}]]\nend',
        'lib/my_app/counter.ex':
          'defmodule MyApp.Counter do\n  use GenServer\n  def start_link(opts), do: GenServer.start_link(__MODULE__, [], opts)\nend',
      },
      bad: `
        defmodule MyApp.Application do
          def start(_type, _args) do
            children = [{MyApp.Counter, name: {:global, :counter}}]
            #                                 ^^^^^^^^^^^^^^^^^^^
            Supervisor.start_link(children, strategy: :one_for_one)
          end
        end`,
      suggested: [
        {
          'lib/my_app/counter.ex': `
            defmodule MyApp.Counter do
              use GenServer

              def start_link(opts) do
                case GenServer.start_link(__MODULE__, [], opts) do
                  {:error, {:already_started, pid}} -> Task.start_link(fn -> stand_by(pid) end)
                  other -> other
                end
              end

              # Exits after the running process does, so the supervisor calls start_link again and one node
              # takes over. Each takeover counts towards the supervisor's max_restarts.
              defp stand_by(pid) do
                ref = Process.monitor(pid)

                receive do
                  # The pause lets the name be released.
                  {:DOWN, ^ref, :process, _pid, _reason} -> Process.sleep(1_000)
                end
              end
            end`,
        },
      ],
    },
    {
      title: 'Named where it is started on demand',
      path: 'lib/game/lobby.ex',
      project: {
        'mix.exs': 'defmodule Game.MixProject do\n  def project, do: [app: :game, deps: [{:horde, "~> 0.10"}]]\nend',
        'lib/game/table.ex':
          'defmodule Game.Table do\n  use GenServer\n  def start_link(opts), do: GenServer.start_link(__MODULE__, opts, name: opts[:name])\nend',
      },
      severity: 'info',
      bad: `
        defmodule Game.Lobby do
          def start(id) do
            name = {:via, Horde.Registry, {Game.Tables, id}}
            Horde.DynamicSupervisor.start_child(Game.TableSupervisor, {Game.Table, name: name, seats: 4})
            #                                                                            ^^^^
          end
        end`,
    },
    {
      title: 'Started on one node by a wrapper',
      path: 'lib/my_app/leader.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:highlander, "~> 0.2"}]]\nend',
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  def start(_, _), do: Supervisor.start_link([{Highlander, MyApp.Leader}], strategy: :one_for_one)\nend',
      },
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})
          end
        end`,
    },
    {
      title: 'The supervisor is started on one node',
      path: 'lib/my_app/leader.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:highlander, "~> 0.2"}]]\nend',
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  def start(_, _), do: Supervisor.start_link([{Highlander, MyApp.Only}], strategy: :one_for_one)\nend',
        'lib/my_app/only.ex':
          'defmodule MyApp.Only do\n  use Supervisor\n  def init(_), do: Supervisor.init([MyApp.Leader], strategy: :one_for_one)\nend',
      },
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})
          end
        end`,
    },
    {
      title: 'Found or started on demand',
      path: 'lib/my_app/room.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:libcluster, "~> 3.5"}]]\nend',
        'lib/my_app/rooms.ex':
          'defmodule MyApp.Rooms do\n  def open(id) do\n    case DynamicSupervisor.start_child(MyApp.RoomSupervisor, {MyApp.Room, id}) do\n      {:error, {:already_started, pid}} -> {:ok, pid}\n      other -> other\n    end\n  end\nend',
      },
      severity: 'info',
      bad: `
        defmodule MyApp.Room do
          use GenServer

          def start_link(id), do: GenServer.start_link(__MODULE__, id, name: {:global, {:room, id}})
          #                       ^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          defmodule MyApp.Room do
            use GenServer, restart: :temporary

            def start_link(id), do: GenServer.start_link(__MODULE__, id, name: {:global, {:room, id}})
          end`,
      ],
    },
    {
      title: 'Started on demand and not restarted',
      path: 'lib/my_app/room.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:libcluster, "~> 3.5"}]]\nend',
        'lib/my_app/rooms.ex':
          'defmodule MyApp.Rooms do\n  def open(id) do\n    case DynamicSupervisor.start_child(MyApp.RoomSupervisor, {MyApp.Room, id}) do\n      {:error, {:already_started, pid}} -> {:ok, pid}\n      other -> other\n    end\n  end\nend',
      },
      good: `
        defmodule MyApp.Room do
          use GenServer, restart: :temporary

          def start_link(id), do: GenServer.start_link(__MODULE__, id, name: {:global, {:room, id}})
        end`,
    },
    {
      title: 'A name generated for each process',
      path: 'lib/shop/import.ex',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: [{:libcluster, "~> 3.5"}]]\nend',
        'lib/shop/imports.ex':
          'defmodule Shop.Imports do\n  def run(file) do\n    id = Shop.Ids.next()\n    {:ok, _} = DynamicSupervisor.start_child(Shop.ImportSupervisor, {Shop.Import, id})\n    Shop.Import.read(id, file)\n  end\nend',
      },
      good: `
        defmodule Shop.Import do
          use GenServer

          def start_link(id), do: GenServer.start_link(__MODULE__, id, name: {:global, {:import, id}})
        end`,
    },
    {
      title: 'An umbrella app under Horde',
      path: 'apps/billing/lib/billing/account.ex',
      project: {
        'mix.exs': 'defmodule Bank.MixProject do\n  def project, do: [apps_path: "apps"]\nend',
        'apps/billing/mix.exs': 'defmodule Billing.MixProject do\n  def project, do: [app: :billing, deps: [{:horde, "~> 0.10"}]]\nend',
        'apps/billing/lib/billing.ex':
          'defmodule Billing do\n  def open(id), do: Billing.AccountSupervisor.start_account({Billing.Account, id})\nend',
        'apps/billing/lib/billing/account_supervisor.ex':
          'defmodule Billing.AccountSupervisor do\n  use Horde.DynamicSupervisor\n\n  def start_account(spec), do: Horde.DynamicSupervisor.start_child(__MODULE__, spec)\nend',
      },
      severity: 'info',
      bad: `
        defmodule Billing.Account do
          use GenServer, restart: :transient

          def start_link(id) do
            name = {:via, Horde.Registry, {Billing.Registry, id}}

            with {:ok, pid} <- GenServer.start_link(__MODULE__, id, name: name) do
              #                ^^^^^^^^^^^^^^^^^^^^
              {:ok, pid}
            end
          end
        end`,
      suggested: [
        `
          defmodule Billing.Account do
            use GenServer, restart: :transient

            def start_link(id) do
              name = {:via, Horde.Registry, {Billing.Registry, id}}

              case GenServer.start_link(__MODULE__, id, name: name) do
                {:ok, pid} -> {:ok, pid}
                {:error, {:already_started, _pid}} -> :ignore
                other -> other
              end
            end
          end`,
      ],
    },
    {
      title: 'A remote process under a local supervisor',
      severity: 'info',
      path: 'lib/lamp/scheduler.ex',
      project: {
        'mix.exs': 'defmodule Lamp.MixProject do\n  def project, do: [app: :lamp, deps: [{:libcluster, "~> 3.5"}]]\nend',
        'lib/lamp/application.ex':
          'defmodule Lamp.Application do\n  def start(_, _), do: Supervisor.start_link([{Lamp.Scheduler, name: {:global, :lamp}}], strategy: :one_for_one)\nend',
      },
      bad: `
        defmodule Lamp.Scheduler do
          use GenServer

          def start_link(opts) do
            name = Keyword.get(opts, :name, {:global, __MODULE__})

            case GenServer.start_link(__MODULE__, opts, name: name) do
              {:ok, pid} -> {:ok, pid}
              {:error, {:already_started, pid}} -> {:ok, pid}
              #                                    ^^^^^^^^^^
              {:error, reason} -> {:error, reason}
            end
          end
        end`,
    },
    {
      title: 'A library that starts a given child',
      path: 'lib/conveyor/global_registry.ex',
      project: {
        'mix.exs':
          'defmodule Conveyor.MixProject do\n  def project, do: [app: :conveyor, package: [licenses: ["MIT"]], deps: [{:libcluster, "~> 3.5", only: :test}]]\nend',
        'lib/conveyor/cluster.ex': 'defmodule Conveyor.Cluster do\n  def join(node), do: Node.connect(node)\nend',
      },
      severity: 'warning',
      bad: `
        defmodule Conveyor.GlobalRegistry do
          @behaviour Conveyor.Registry

          def start_link(name, module, args, options) do
            case GenServer.start_link(module, args, Keyword.put(options, :name, via(name))) do
              {:error, {:already_started, pid}} ->
                true = Process.link(pid)
                {:ok, pid}
              # ^^^^^^^^^^

              reply ->
                reply
            end
          end

          defp via(name), do: {:via, :global, {__MODULE__, name}}
        end`,
      suggested: [
        `
          defmodule Conveyor.GlobalRegistry do
            @behaviour Conveyor.Registry

            def start_link(name, module, args, options) do
              case GenServer.start_link(module, args, Keyword.put(options, :name, via(name))) do
                {:error, {:already_started, pid}} ->
                  Task.start_link(fn -> stand_by(pid) end)

                reply ->
                  reply
              end
            end

            defp via(name), do: {:via, :global, {__MODULE__, name}}

            # Exits after the running process does, so the supervisor calls start_link again and one node
            # takes over. Each takeover counts towards the supervisor's max_restarts.
            defp stand_by(pid) do
              ref = Process.monitor(pid)

              receive do
                # The pause lets the name be released.
                {:DOWN, ^ref, :process, _pid, _reason} -> Process.sleep(1_000)
              end
            end
          end`,
      ],
    },
    {
      title: 'A node-specific name',
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_) do
            GenServer.start_link(__MODULE__, [], name: {:global, {__MODULE__, node()}})
          end
        end`,
    },
    {
      title: 'A local name',
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)
        end`,
    },
    {
      title: 'Nothing starts it yet',
      bad: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(opts) do
            {:ok, pid} = GenServer.start_link(__MODULE__, opts, name: {:global, __MODULE__})
            #            ^^^^^^^^^^^^^^^^^^^^
            send(pid, :load)
            {:ok, pid}
          end
        end`,
      suggested: [
        `
          defmodule MyApp.Leader do
            use GenServer

            def start_link(opts) do
              case GenServer.start_link(__MODULE__, opts, name: {:global, __MODULE__}) do
                {:ok, pid} ->
                  send(pid, :load)
                  {:ok, pid}

                {:error, {:already_started, pid}} ->
                  Task.start_link(fn -> stand_by(pid) end)

                other ->
                  other
              end
            end

            # Exits after the running process does, so the supervisor calls start_link again and one node
            # takes over. Each takeover counts towards the supervisor's max_restarts.
            defp stand_by(pid) do
              ref = Process.monitor(pid)

              receive do
                # The pause lets the name be released.
                {:DOWN, ^ref, :process, _pid, _reason} -> Process.sleep(1_000)
              end
            end
          end`,
      ],
    },
    {
      title: 'Not restarted, so a standby could not take over',
      severity: 'info',
      bad: `
        defmodule MyApp.Import do
          use GenServer, restart: :temporary

          def start_link(opts), do: GenServer.start_link(__MODULE__, opts, name: {:global, __MODULE__})
          #                         ^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [],
    },
    {
      title: 'The project has Highlander',
      path: 'lib/my_app/leader.ex',
      project: {
        'mix.exs': 'defmodule MyApp.MixProject do\n  def project, do: [app: :my_app, deps: [{:highlander, "~> 0.2"}]]\nend',
        'lib/my_app/application.ex':
          'defmodule MyApp.Application do\n  def start(_, _), do: Supervisor.start_link([{MyApp.Leader, []}], strategy: :one_for_one)\nend',
      },
      bad: `
        defmodule MyApp.Leader do
          use GenServer

          def start_link(_), do: GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})
          #                      ^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        {
          'lib/my_app/application.ex': `
            defmodule MyApp.Application do
              def start(_, _),
                do: Supervisor.start_link([{Highlander, {MyApp.Leader, []}}], strategy: :one_for_one)
            end`,
        },
        `
          defmodule MyApp.Leader do
            use GenServer

            def start_link(_) do
              case GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__}) do
                {:error, {:already_started, pid}} -> Task.start_link(fn -> stand_by(pid) end)
                other -> other
              end
            end

            # Exits after the running process does, so the supervisor calls start_link again and one node
            # takes over. Each takeover counts towards the supervisor's max_restarts.
            defp stand_by(pid) do
              ref = Process.monitor(pid)

              receive do
                # The pause lets the name be released.
                {:DOWN, ^ref, :process, _pid, _reason} -> Process.sleep(1_000)
              end
            end
          end`,
      ],
    },
  ],
  triggers: {
    words: [...wordsFor(registries), 'via', 'via_tuple', 'via_name', 'global_name', 'cluster_name'],
    pattern: /\bstart(?:_link|_monitor|_child|\()|child_spec|Supervisor/,
  },

  *check(file, context) {
    for (const start of namedStartsIn(file, context.project)) {
      const finding = start.taken ? judged(file, start, start.taken, context) : undefined;
      if (finding) yield finding;
    }
    if (context.project) yield* namedChildren(file, context.project);
  },
} satisfies Rule;

function judged(file: FileFacts, start: NamedStart, taken: TakenAnswer, { project }: Context): Finding | undefined {
  const module = start.clause.def.module.name;
  // That the pid of another process is taken says that the name is no process’s own, however it is made.
  const shared =
    isSharedClusterName(file, start.name) ?? (taken.kind === 'foreign' && !isOfThisNode(file, start.name) ? 'given' : undefined);
  if (shared === undefined) return undefined;
  const children = project ? staticChildren(project, module) : [];
  const [everywhere] =
    shared === 'same' ? children : children.filter(({ path, range }) => project?.code.gatherIn(path, givenTheSameIn).includes(range.start));
  const related: Related[] = [
    {
      message: 'This name is unique in the cluster.',
      range: (start.name.made ?? start.name.at).range,
      ...(start.name.made && { path: start.name.made.path }),
    },
  ];
  const standby = () => [
    ...(everywhere && children.length === 1 && project?.dependencies.has(singletonWrapper.dependency)
      ? wrapSuggestions(file, everywhere)
      : []),
    ...standbySuggestions(file, start.clause.def.module, start.call, taken.at, singletonsBeside(file, children, project)),
  ];
  if (everywhere) related.push({ message: 'Every node starts it here.', range: everywhere.range, path: everywhere.path });
  else {
    if (isGuarded(start.name.registry)) return undefined;
    const started = onDemand(file, module, start.name.registry, shared, project);
    if (started) {
      related.push({ message: 'A supervisor starts it here.', range: started.range, path: started.path });
      const suggestions = () => onDemandSuggestions(file, start, taken, started, project);
      return {
        range: taken.at === start.call ? start.call.callee : taken.at.range,
        ...dies(taken, started, start.name.registry),
        related,
        suggestions,
      };
    }
    // Under a wrapper that starts it on one node.
    if (children.length === 0 && project?.children.has(module)) return undefined;
    // Nobody but a supervisor, perhaps one of those who use the package, calls `start_link`.
    if (taken.kind === 'foreign') {
      const isSupervised = !project?.code.mayCall(`${module}.start_link`);
      return {
        range: taken.at.range,
        severity: isSupervised ? 'warning' : 'info',
        message: foreign,
        related,
        suggestions: () => (isSupervised ? standby() : []),
      };
    }
    const isHandledElsewhere = project?.code.names('already_started') && project.code.isNamedElsewhere(module);
    if (shared !== 'same' || isHandledElsewhere || atomsIn(start.clause.def.module, file).has('already_started')) return undefined;
  }
  const isPlain = taken.kind === 'error' && (everywhere !== undefined || restartOf(start.clause.def.module) !== 'temporary');
  // What names the module without listing it as a child may start it on one node.
  const isStartedUnseen = !everywhere && project?.code.isNamedElsewhere(module);
  const severity = weightOf(isPlain && !isStartedUnseen ? start.name.registry : undefined, everywhere !== undefined, project);
  // Other callers of `start_link` would take the task for the process.
  const suggestions = () => (everywhere || !project?.code.mayCall(`${module}.start_link`) ? standby() : []);
  if (taken.kind === 'foreign') return { range: taken.at.range, severity, message: foreign, related, suggestions };
  return {
    range: taken.at === start.call ? start.call.callee : taken.at.range,
    severity,
    message:
      'Global name conflict: on a second node, `{:already_started, pid}` fails the supervisor. In that case start a standby that monitors `pid` and takes over.',
    related,
    suggestions,
  };
}

/** How many children with a cluster-wide name share a supervisor with one of these. */
function singletonsBeside(file: FileFacts, places: readonly ChildPlace[], project: ProjectFacts | undefined): number {
  const isBeside = (other: ChildPlace) => places.some(({ supervisor }) => supervisor === other.supervisor);
  return [...(project?.children ?? [])].filter(
    ([child, at]) => project && at.some(isBeside) && placeOfClusterName(file, project.code, child),
  ).length;
}

/** A name of `:global` is taken on every second node. The other registries may have no members, so there the deployment has to show one. */
function weightOf(registry: string | undefined, isChild: boolean, project: ProjectFacts | undefined): 'warning' | 'info' {
  if (isChild && project && runsSeveral(project)) return 'warning';
  return registry === ':global' && !(project && (runsAlone(project) || isOnlyNodeOfItsName(project))) ? 'warning' : 'info';
}

function onDemandSuggestions(
  file: FileFacts,
  start: NamedStart,
  taken: TakenAnswer,
  started: StartedChild,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  if (!started.isTakenOver) return taken.kind === 'error' && !started.restart ? temporarySuggestions(file, start.clause.def.module) : [];
  // A caller that expects the pid of the running process would get `:ignore` instead.
  const isExpected = codeAround(file, project)
    .gatherIn(started.path, expectingIn)
    .some((range) => contains(range, started.range));
  return isExpected ? [] : ignoreSuggestions(file, start.call, taken.at);
}

/** The suggestion for a `start_link` that passes on the name that it is given. */
const standbyIn = (file: FileFacts) =>
  perModule(file, (module) => {
    const results = findFunction(module, 'start_link', 1)?.clauses.flatMap(({ clause }) => resultsOf(clause.body)) ?? [];
    const [start, other] = results.filter((e): e is Call => e.kind === 'call' && isGivenName(file, e));
    const [found] = start && !other ? standbySuggestions(file, module, start, start) : [];
    return found && { path: file.path, ...found };
  });

const foreign =
  'Remote pid returned to a local supervisor: when this node shuts down, it stops the process on the other node. Do not return the existing pid as the child.';

/** What becomes of a supervisor that starts the process on demand, when two nodes have started it. */
function dies({ kind }: Pick<TakenAnswer, 'kind'>, { isTakenOver }: StartedChild, registry: string): Pick<Finding, 'message' | 'severity'> {
  // What to do depends on those who start it and use the answer.
  const severity = 'info' as const;
  if (kind === 'foreign') return { severity, message: foreign };
  const loser = `Restart loop after a name conflict: \`${registry}\` stops the duplicate, its restarts fail, and the supervisor exits.`;
  return { severity, message: `${loser} ${isTakenOver ? 'Return `:ignore` if the name is taken.' : 'Use `restart: :temporary`.'}` };
}

/** The place where a supervisor starts the process on demand, and would start it again when it is stopped for having the name of another. */
function onDemand(
  file: FileFacts,
  module: string,
  registry: string,
  shared: 'same' | 'given',
  project: ProjectFacts | undefined,
): StartedChild | undefined {
  const code = codeAround(file, project);
  const { restart, trapsExits, takesConflict } = described(file, code, module, serversIn) ?? {};
  const started = startedOnDemand(code).filter((child) => child.module === module);
  // Horde only tells a process that traps exits: it goes on, or stops for a reason after which only a permanent one is started again.
  const isTold = registry !== ':global' && trapsExits;
  return started.find((child) => {
    const mode = child.restart ?? restart;
    if (mode === 'temporary' || (isTold && (mode === 'transient' || !takesConflict))) return false;
    // Without Horde, a name that is made for each process is started once, by the node that made it.
    return child.isTakenOver || shared === 'same' || code.gatherIn(child.path, expectingIn).some((range) => contains(range, child.range));
  });
}

const serversIn = (file: FileFacts) =>
  perModule(file, (module) => ({
    restart: restartOf(module),
    trapsExits: atomsIn(module, file).has('trap_exit'),
    takesConflict: atomsIn(module, file).has('name_conflict'),
    passesName: passesName(file, module),
  }));

/** The function clauses that expect that somebody else may have started a process, or whose callers do. */
function expectingIn(file: FileFacts): readonly Range[] {
  const signs = file.exprs.filter((e) => isAtom(e, 'already_started') || (e.kind === 'call' && lookupOf(file, e)));
  const clauses = [...new Set(signs.flatMap((e) => functionClauseOf(file, e) ?? []))];
  const called = clauses.flatMap((clause) => callsIn(file, clause)).flatMap((call) => calledFunction(file, call)?.clauses ?? []);
  return [...clauses, ...called].map(({ clause }) => clause.range);
}

/** The places at which supervisors start the module on every node. */
function staticChildren(project: ProjectFacts, module: string): readonly ChildPlace[] {
  return (project.children.get(module) ?? []).filter((place) => roleOf(place.path) !== 'test' && !isWrapped(project, place));
}

/** Whether the child, or one of the supervisors above it, runs on one node of the cluster. */
function isWrapped(project: ProjectFacts, place: ChildPlace, hops = 3): boolean {
  const wrapped = singletons.flatMap((name) => project.children.get(name) ?? []);
  if (wrapped.some((w) => w.path === place.path && contains(w.range, place.range))) return true;
  const above = place.supervisor && hops > 0 ? (project.children.get(place.supervisor) ?? []) : [];
  return above.length > 0 && above.every((each) => isWrapped(project, each, hops - 1));
}

/** Where children are listed with an argument that is the same on every node. */
const givenTheSameIn = (file: FileFacts) =>
  childrenIn(file)
    .flatMap(({ range }) => exprsAt(file, range))
    .flatMap((e) => (e.kind === 'tuple' && e.items[1] && isSharedName(file, e.items[1]) === 'same' ? e.range.start : []));

/** Children that are given their name where they are listed: `{MyApp.Counter, name: {:global, :counter}}`. */
function* namedChildren(file: FileFacts, project: ProjectFacts): Iterable<Finding> {
  for (const e of file.exprs) {
    if (e.kind !== 'tuple' || e.items.length !== 2) continue;
    const [module, options] = e.items;
    if (module?.kind !== 'alias' || options?.kind !== 'list') continue;
    const value = optionsIn(file, options).get('name');
    const name = value && clusterNameOf(file, value, project);
    const shared = name && isSharedClusterName(file, name);
    if (!shared || !described(file, project.code, module.name, serversIn)?.passesName) continue;
    const isChild = staticChildren(project, module.name).some((p) => p.path === file.path && p.range.start === e.range.start);
    const started = isChild ? undefined : onDemand(file, module.name, name.registry, shared, project);
    if (started?.path === file.path && started.argument?.start === options.range.start && !isGuarded(name.registry)) {
      yield { range: value.range, ...dies({ kind: 'error' }, started, name.registry) };
    }
    if (!isChild || shared !== 'same') continue;
    // Where the module is started in other ways too, those callers would get the task.
    const isOnlyStart = project.children.get(module.name)?.length === 1 && !project.code.mayCall(`${module.name}.start_link`);
    const standby = isOnlyStart ? described(file, project.code, module.name, standbyIn) : undefined;
    const edits = standby?.edits.map((edit) => (standby.path === file.path ? edit : { ...edit, path: standby.path })) ?? [];
    yield {
      range: value.range,
      severity: weightOf(name.registry, true, project),
      suggestions: () => (standby ? suggest(standby.title, ...edits) : []),
      message:
        'Global name conflict: on a second node this child fails with `:already_started`, and so does its supervisor. Make `start_link` monitor the pid and take over.',
    };
  }
}

/** Whether `start_link` of the module starts a process with the name that it is given, and answers what that answers. */
function passesName(file: FileFacts, module: ModuleDef): boolean {
  const start = findFunction(module, 'start_link', 1);
  return start?.clauses.some(({ clause }) => resultsOf(clause.body).some((r) => r.kind === 'call' && isGivenName(file, r))) ?? false;
}

function isGivenName(file: FileFacts, call: Call): boolean {
  const last = call.name === 'start_link' ? call.args.at(-1) : undefined;
  if (!last || last.kind === 'variable') return last !== undefined;
  const name = optionsIn(file, last).get('name');
  const given = name && definitionOf(file, name);
  if (given?.kind === 'access') return given.key.kind === 'atom' && given.key.value === 'name';
  const [, key] = given?.kind === 'call' && given.module === 'Keyword' ? given.args : [];
  return key?.kind === 'atom' && key.value === 'name';
}
