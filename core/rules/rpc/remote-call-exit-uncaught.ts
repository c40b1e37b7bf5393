import { runnersOf } from '../../analysis/calls/call-graph';
import { waiterOf } from '../../analysis/processes/entry-points';
import { codeAround } from '../../analysis/summaries/project-code';
import { definitionOf } from '../../analysis/values/data-flow';
import { originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { remotenessOf } from '../../project/usage/remote-targets';
import { catchExitSuggestions, unlinkTaskSuggestions } from './edits/exit';

export default {
  id: 'remote-call-exit-uncaught',
  summary: 'A process calls another node without catching exits, and crashes when that node goes down.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    \`Node.list()\` returns the connected nodes, not the nodes that run the server being called. While a release starts or stops, the node
    is connected but the server is not running, and a moment later the node may be down too. \`GenServer.call\` then exits with
    \`{:noproc, _}\` or \`{{:nodedown, node}, _}\`. In a callback, that exit crashes the process and loses its state on a healthy node.
    During a rolling deploy, each node restart can crash a process on every other node.

    Reported when a callback, or a function in the same file that it calls, calls a node from \`Node.list()\` and nothing catches the exit.
    \`catch :error, _\` does not catch it: a failed call is an \`:exit\`.

    It is a warning when the process awaits a linked task on the other node: \`Task.Supervisor.async/2\` with \`{supervisor, node}\`. When
    the node goes down, the link terminates the process regardless of any \`catch\`. \`async_nolink\` with \`Task.yield/2\` returns the
    failure instead.

    The suggestions log the failure and keep the process running. You choose what it does without the reply: usually it retries later, or on
    another node. They are not offered where the error would be discarded and the code would continue as if the call had succeeded.`,
  references: [
    'https://hexdocs.pm/elixir/GenServer.html#call/3',
    'https://hexdocs.pm/elixir/Task.Supervisor.html#async_nolink/3',
    'https://github.com/nerves-hub/nerves_hub_web/commit/aafd57dad88d9c2b76905217ef625d80a39a45a3',
  ],
  examples: [
    {
      title: 'Fetching state from another node',
      bad: `
        defmodule Shop.Stock do
          use GenServer

          def init(_), do: {:ok, %{}}

          def handle_info(:sync, state) do
            case Node.list() do
              [] ->
                {:noreply, state}

              nodes ->
                node = Enum.random(nodes)
                {:noreply, GenServer.call({__MODULE__, node}, :state)}
                #          ^^^^^^^^^^^^^^
            end
          end
        end`,
      suggested: [
        `
          defmodule Shop.Stock do
            use GenServer

            require Logger

            def init(_), do: {:ok, %{}}

            def handle_info(:sync, state) do
              case Node.list() do
                [] ->
                  {:noreply, state}

                nodes ->
                  node = Enum.random(nodes)

                  try do
                    {:noreply, GenServer.call({__MODULE__, node}, :state)}
                  catch
                    :exit, reason ->
                      Logger.warning("Call to another node failed: #{inspect(reason)}")
                      {:noreply, state}
                  end
              end
            end
          end`,
      ],
    },
    {
      title: '`catch :error` does not catch an exit',
      bad: `
        defmodule Shop.Stock do
          use GenServer

          def init(_), do: {:ok, fetch()}

          defp fetch do
            GenServer.call({__MODULE__, hd(Node.list())}, :state)
          # ^^^^^^^^^^^^^^
          rescue
            _error -> %{}
          end
        end`,
    },
    {
      title: 'A remote failure crashes the local process',
      severity: 'warning',
      bad: `
        defmodule Store.Peers do
          use GenServer

          def init(_), do: {:ok, []}

          def handle_info({:nodedown, _node}, _state) do
            tasks = for node <- Node.list(), do: Task.Supervisor.async({Store.Tasks, node}, Store, :replica, [])
            #                                    ^^^^^^^^^^^^^^^^^^^^^
            {:noreply, Enum.map(tasks, &Task.await/1)}
          end
        end`,
      good: `
        defmodule Store.Peers do
          use GenServer

          def init(_), do: {:ok, []}

          def handle_info({:nodedown, _node}, _state) do
            tasks = for node <- Node.list(), do: Task.Supervisor.async_nolink({Store.Tasks, node}, Store, :replica, [])
            {:noreply, for({_task, {:ok, replica}} <- Task.yield_many(tasks, 2_000), do: replica)}
          end
        end`,
      suggested: [
        `
          defmodule Store.Peers do
            use GenServer

            require Logger

            def init(_), do: {:ok, []}

            def handle_info({:nodedown, _node}, _state) do
              tasks = for node <- Node.list(), do: async_remote({Store.Tasks, node}, Store, :replica, [])
              {:noreply, Enum.map(tasks, &await_remote/1)}
            end

            defp async_remote(supervisor, module, function, args) do
              Task.Supervisor.async_nolink(supervisor, module, function, args)
            catch
              :exit, reason ->
                Logger.warning("Task on another node did not start: #{inspect(reason)}")
                {:not_started, reason}
            end

            defp await_remote({:not_started, reason}), do: {:error, reason}

            defp await_remote(task) do
              case Task.yield(task, 5_000) || Task.shutdown(task) || {:exit, :timeout} do
                {:ok, result} ->
                  result

                {:exit, reason} ->
                  Logger.warning("Task on another node failed: #{inspect(reason)}")
                  {:error, reason}
              end
            end
          end`,
      ],
    },
    {
      title: 'The exit is caught',
      good: `
        defmodule Shop.Stock do
          use GenServer

          def init(_), do: {:ok, %{}}

          def handle_info(:sync, state) do
            node = Enum.random(Node.list())

            try do
              {:noreply, GenServer.call({__MODULE__, node}, :state)}
            catch
              :exit, _reason -> {:noreply, state}
            end
          end
        end`,
    },
    {
      title: 'In a task that may fail',
      good: `
        defmodule Shop.Stock do
          use GenServer

          def init(_), do: {:ok, %{}}

          def handle_info(:sync, state) do
            node = Enum.random(Node.list())
            Task.Supervisor.async_nolink(Shop.Tasks, fn -> GenServer.call({__MODULE__, node}, :state) end)
            {:noreply, state}
          end
        end`,
    },
    {
      title: 'A short-lived caller',
      good: `
        defmodule Shop.Stock do
          def of(sku) do
            GenServer.call({Shop.Stock, Enum.random(Node.list())}, {:count, sku})
          end
        end`,
    },
    {
      title: "The caller would discard the task's error",
      severity: 'warning',
      bad: `
        defmodule Store.Leader do
          use GenServer

          def handle_info({:elected, node}, state) do
            register(node)
            announce(state)
            {:noreply, state}
          end

          defp register(node) do
            Task.Supervisor.async({Store.Tasks, node}, Store, :register, []) |> Task.await()
          # ^^^^^^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [],
    },
    {
      title: "The caller would discard the call's error",
      bad: `
        defmodule Store.Leader do
          use GenServer

          def handle_info(:elected, state) do
            register()
            announce(state)
            {:noreply, state}
          end

          defp register do
            GenServer.call({Store.Names, hd(Node.list())}, :register)
          # ^^^^^^^^^^^^^^
          end
        end`,
      suggested: [],
    },
  ],
  triggers: { calls: ['GenServer.call', 'Task.Supervisor.async'], pattern: /\bNode\.list\b|\bnodes\(|\bSupervisor\.async\b/ },

  *check(file) {
    for (const call of callsTo(file, ['GenServer.call'])) {
      if (!asksVisibleNode(file, call) || runnersOf(file, call).includes('catch')) continue;
      const waiter = waiterOf(codeAround(file, undefined), file, call);
      if (waiter?.kind !== 'process') continue;
      yield {
        range: call.callee,
        message: `Uncaught exit from a remote call: if the node is down or does not run the server, this process crashes in \`${waiter.callback}\`. Catch \`:exit\`.`,
        suggestions: () => catchExitSuggestions(file, call),
      };
    }
    for (const call of callsTo(file, ['Task.Supervisor.async'])) {
      const supervisor = call.args[0] && definitionOf(file, call.args[0]);
      const waiter =
        supervisor?.kind === 'tuple' && remotenessOf(file, supervisor) ? waiterOf(codeAround(file, undefined), file, call) : undefined;
      if (waiter?.kind !== 'process' || file.calls.has('Process.flag')) continue;
      yield {
        range: call.callee,
        severity: 'warning',
        message: `Linked task on another node: if that node goes down, this process crashes in \`${waiter.callback}\`. Use \`async_nolink\` and \`Task.yield\`.`,
        suggestions: () => unlinkTaskSuggestions(file, call),
      };
    }
  },
} satisfies Rule;

const choosing = /^(?:Enum\.(?:random|at|find|min_by|max_by)|Kernel\.hd|List\.(?:first|last))$/;

/** `{name, node}` with a node that comes from `Node.list()`. */
function asksVisibleNode(file: FileFacts, call: Call): boolean {
  const target = call.args[0] && definitionOf(file, call.args[0]);
  const node = target?.kind === 'tuple' && target.items.length === 2 ? target.items[1] : undefined;
  const chosen = node && definitionOf(file, node);
  const of = chosen?.kind === 'call' && choosing.test(`${chosen.module}.${chosen.name}`) ? chosen.args[0] : node;
  return of !== undefined && originsOf(file, of).some((origin) => origin.kind === 'nodes');
}
