import { exitTrapOf } from '../../analysis/processes/entry-points';
import { resultsOf } from '../../analysis/values/data-flow';
import { type FileFacts, findFunction, type ModuleDef, moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Finding, Related, Rule } from '../../lint/rule';
import { isSharedClusterName, namedStartsIn, ownRegistration, registrationsIn } from '../../project/usage/cluster-names';
import { reRegisterSuggestions, resolverSuggestions } from './edits/name-conflict';

export default {
  id: 'global-default-resolver-kills',
  summary: 'The default `:global` resolver kills one of two processes with the same name after a partition.',
  category: 'partition-tolerance',
  severity: 'info',
  yieldsTo: ['global-name-already-started'],
  hasSuggestions: true,
  rationale: `
    During a netsplit, each side can register the same name. When the sides reconnect, the default \`:global\` resolver sends an untrappable
    \`exit(pid, :kill)\` to the process on the node whose name sorts higher. \`terminate/2\` does not run, linked processes exit too, and
    in-memory state and pending writes are lost. Despite its name, \`random_exit_name\` does not choose at random.

    Reported when a name is registered without a resolver and the process relies on a clean shutdown: it traps exits, or its \`terminate/2\`
    does work. \`name: {:global, …}\` always uses the default resolver.

    Register with a resolver. \`&:global.random_notify_name/3\` sends \`{:global_name_conflict, name}\` to the loser, which can hand over
    its state and stop. A custom three-argument function can choose by age or by state, and must make the same choice on every node. In a
    \`GenServer\` the suggestion uses \`random_notify_name\`, so that \`terminate/2\` runs; elsewhere it adds a resolver function. For a
    process started with \`name:\`, set the resolver with \`:global.re_register_name/3\`.`,
  references: [
    'https://www.erlang.org/doc/apps/kernel/global.html#register_name/3',
    'https://www.erlang.org/doc/apps/kernel/global.html#random_exit_name/3',
  ],
  examples: [
    {
      title: 'No resolver',
      bad: `
        def init(id) do
          case :global.register_name({:room, id}, self()) do
            #  ^^^^^^^^^^^^^^^^^^^^^
            :yes -> {:ok, id}
            :no -> :ignore
          end
        end`,
      suggested: [
        `
          require Logger

          def init(id) do
            case :global.register_name({:room, id}, self(), &__MODULE__.resolve_name_conflict/3) do
              :yes -> {:ok, id}
              :no -> :ignore
            end
          end

          # Called by :global when two nodes have registered the name. Returns the process that keeps it.
          @doc false
          def resolve_name_conflict(name, pid1, pid2) do
            [winner, loser] = Enum.sort_by([pid1, pid2], &node/1)
            Logger.warning("#{inspect(name)} is registered twice, stopping it on #{node(loser)}")
            # As a supervisor does: a process that traps exits has five seconds to clean up.
            Process.exit(loser, {:shutdown, :name_conflict})
            :timer.kill_after(5_000, loser)
            winner
          end`,
      ],
    },
    {
      title: 'A process that needs a clean shutdown',
      bad: `
        defmodule MyApp.Writer do
          use GenServer

          def start_link(path) do
            GenServer.start_link(__MODULE__, path, name: {:global, __MODULE__})
            #                                            ^^^^^^^^^^^^^^^^^^^^^
          end

          def init(path) do
            Process.flag(:trap_exit, true)
            {:ok, %{path: path, pending: []}}
          end

          def terminate(_reason, state), do: File.write!(state.path, state.pending)
        end`,
      suggested: [
        `
          defmodule MyApp.Writer do
            use GenServer

            require Logger

            def start_link(path) do
              GenServer.start_link(__MODULE__, path, name: {:global, __MODULE__})
            end

            def init(path) do
              # Replaces the default resolver, which kills one of two processes after a partition.
              :yes = :global.re_register_name(__MODULE__, self(), &:global.random_notify_name/3)
              Process.flag(:trap_exit, true)
              {:ok, %{path: path, pending: []}}
            end

            def terminate(_reason, state), do: File.write!(state.path, state.pending)

            def handle_info({:global_name_conflict, _name}, state), do: {:stop, :shutdown, state}

            def handle_info(message, state) do
              Logger.warning("Unexpected message: #{inspect(message)}")
              {:noreply, state}
            end
          end`,
      ],
    },
    {
      title: 'A name unique to this node',
      good: `
        defmodule MyApp.Watcher do
          use GenServer

          def start_link(parent) do
            GenServer.start_link(__MODULE__, parent, name: {:global, {__MODULE__, parent}})
          end

          def init(parent) do
            Process.flag(:trap_exit, true)
            {:ok, parent}
          end
        end`,
    },
    {
      title: 'A custom resolver',
      good: `
        def init(id) do
          :yes = :global.register_name({:room, id}, self(), &__MODULE__.resolve/3)
          {:ok, id}
        end`,
    },
    {
      title: 'No cleanup to lose',
      good: `
        defmodule MyApp.Clock do
          use GenServer

          def start_link(_), do: GenServer.start_link(__MODULE__, [], name: {:global, __MODULE__})
          def init(state), do: {:ok, state}
          def terminate(_reason, _state), do: :ok
        end`,
    },
    {
      title: 'Another registry',
      good: `
        defmodule MyApp.Writer do
          use GenServer

          def start_link(_), do: GenServer.start_link(__MODULE__, [], name: __MODULE__)
          def terminate(_reason, state), do: File.write!(state.path, state.pending)
        end`,
    },
    {
      title: 'A server that registers itself',
      bad: `
        defmodule MyApp.Room do
          use GenServer

          @impl true
          def init(id) do
            :yes = :global.register_name({:room, id}, self())
            #      ^^^^^^^^^^^^^^^^^^^^^
            {:ok, id}
          end

          @impl true
          def handle_info(_message, state), do: {:noreply, state}
        end`,
      suggested: [
        `
          defmodule MyApp.Room do
            use GenServer

            @impl true
            def init(id) do
              :yes = :global.register_name({:room, id}, self(), &:global.random_notify_name/3)
              {:ok, id}
            end

            @impl true
            def handle_info({:global_name_conflict, _name}, state), do: {:stop, :shutdown, state}
            def handle_info(_message, state), do: {:noreply, state}
          end`,
      ],
    },
  ],
  triggers: { words: ['global'], pattern: /:global\s*[.,]/ },

  *check(file) {
    for (const { call, registry, resolver, process } of registrationsIn(file)) {
      if (registry !== ':global' || resolver || !process) continue;
      const module = moduleOf(file, call);
      const isOwn = module !== undefined && ownRegistration(file, module)?.at === call;
      yield {
        ...finding(call.callee, isOwn ? cleanEndOf(file, module) : undefined),
        suggestions: () => resolverSuggestions(file, call, isOwn ? module : undefined),
      };
    }
    for (const { clause, name } of namedStartsIn(file)) {
      const isShared = name.registry === ':global' && isSharedClusterName(file, name) !== undefined;
      const { module } = clause.def;
      const end = isShared && !registrationsIn(file, module).some(({ resolver }) => resolver) ? cleanEndOf(file, module) : undefined;
      if (end) yield { ...finding(name.at.range, end), suggestions: () => reRegisterSuggestions(file, module, name.term) };
    }
  },
} satisfies Rule;

function finding(range: Finding['range'], end: Related | undefined): Finding {
  return {
    range,
    message: `When a partition heals, \`:global\` kills one of two processes with this name${end ? ' without cleanup' : ''}. Register with \`&:global.random_notify_name/3\` and stop it cleanly.`,
    ...(end && { related: [end] }),
  };
}

/** What shows that the process counts on being stopped in order. */
function cleanEndOf(file: FileFacts, module: ModuleDef): Related | undefined {
  const terminate = findFunction(module, 'terminate', 2);
  if (terminate?.clauses.some(({ clause }) => resultsOf(clause.body).length > 1 || !isPlain(clause.body))) {
    return { message: '`terminate/2` does not run when the process is killed.', range: terminate.nameRange };
  }
  const trap = exitTrapOf(file, module);
  return trap && { message: 'Trapping exits does not stop a `:kill` signal.', range: trap.range };
}

/** Nothing is done: `:ok`, or only something is logged. */
function isPlain(e: Expr): boolean {
  if (e.kind === 'block') return e.body.every(isPlain);
  return (
    e.kind === 'atom' || e.kind === 'variable' || (e.kind === 'call' && (e.module === 'Logger' || (e.module === 'IO' && e.name === 'puts')))
  );
}
