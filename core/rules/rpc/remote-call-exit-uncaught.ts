import { codeAround } from '../../analysis/code';
import { runnersOf } from '../../analysis/linking';
import { originsOf } from '../../analysis/origins';
import { waiterOf } from '../../analysis/processes';
import { definitionOf } from '../../analysis/values';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { remotenessOf } from '../../project/usage/remote-targets';
import { catchExitSuggestions, unlinkTaskSuggestions } from './shared/exit-suggestion';

export default {
  id: 'remote-call-exit-uncaught',
  summary: 'A process asks another node, and ends when that node goes away.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    \`Node.list()\` says which nodes are connected, not which of them run the server that is called. While a release starts or stops, the node
    is there and the server is not; a moment later the node may be gone too. \`GenServer.call\` then exits with \`{:noproc, _}\` or
    \`{{:nodedown, node}, _}\`, and in a callback the exit takes the process and its state with it, on a node that was well. During a rolling
    deployment every restart of one node can so restart a process on each of the others.

    Reported where a callback, or a function of the file that it calls, makes the call to a node that comes from \`Node.list()\`, and nothing
    around it catches. \`catch :error, _\` does not: a call that fails is an \`:exit\`.

    A warning where the process waits for a task on the other node that is linked to it: \`Task.Supervisor.async/2\` with \`{supervisor, node}\`. When the
    node goes away the link ends the process, caught or not. \`async_nolink\` with \`Task.yield/2\` tells of it instead.

    The suggestions log the failure and keep the process running. What it does without the reply is for you to choose: usually it retries later,
    or on another node. They are withheld where the error would be discarded and the code would continue as after a success.`,
  references: [
    'https://hexdocs.pm/elixir/GenServer.html#call/3',
    'https://hexdocs.pm/elixir/Task.Supervisor.html#async_nolink/3',
    'https://github.com/nerves-hub/nerves_hub_web/commit/aafd57dad88d9c2b76905217ef625d80a39a45a3',
  ],
  examples: [
    {
      title: 'Any other node is asked for its state',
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
      title: 'A clause for errors does not take an exit',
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
      title: 'Two nodes go down, and the process on the third with them',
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
      title: 'A caller that lives no longer than its call',
      good: `
        defmodule Shop.Stock do
          def of(sku) do
            GenServer.call({Shop.Stock, Enum.random(Node.list())}, {:count, sku})
          end
        end`,
    },
    {
      title: 'The caller would discard the error of the task',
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
      title: 'The caller would discard the error of the call',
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
        message: `When that node is gone, or does not run the server, this exits, and the process with it in \`${waiter.callback}\`. Catch \`:exit\`.`,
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
        message: `When that node goes away, the linked task ends this process too, in \`${waiter.callback}\`. Use \`async_nolink\` and \`Task.yield\`.`,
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
