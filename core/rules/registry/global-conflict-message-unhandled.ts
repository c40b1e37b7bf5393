import { mayHaveHiddenClauses, takesMessage } from '../../analysis/processes/received-messages';
import { moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { ownRegistration, registrationsIn } from '../../project/usage/cluster-names';
import { conflictClauseSuggestions } from './edits/name-conflict';

/** Resolvers of `:global` that only send a message, by the size of the tuple that they send. */
const notifying: Readonly<Record<string, 2 | 3>> = { random_notify_name: 2, notify_all_name: 3 };

export default {
  id: 'global-conflict-message-unhandled',
  summary: 'A process does not handle the `:global_name_conflict` message that its resolver sends.',
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    \`&:global.random_notify_name/3\` kills neither process: after a partition, the loser receives \`{:global_name_conflict, name}\` and is
    no longer registered. \`&:global.notify_all_name/3\` unregisters both and sends \`{:global_name_conflict, name, other_pid}\`. A process
    that has no clause for the message, or a catch-all that ignores it, keeps running, so the cluster is left with two leaders or two
    schedulers.

    Reported when the process registers itself and no clause in its module handles the message. Not reported for modules that \`use\` an
    unknown module, which may define the clause.

    Stop the loser in a way that its supervisor does not restart it, or let it retry the registration later. With \`notify_all_name\` you
    have to decide which process continues, so the suggestion switches to \`random_notify_name\`.`,
  references: ['https://www.erlang.org/doc/apps/kernel/global.html#random_notify_name/3'],
  examples: [
    {
      title: 'The loser keeps running',
      bad: `
        defmodule MyApp.Leader do
          use GenServer

          def init(name) do
            :yes = :global.register_name(name, self(), &:global.random_notify_name/3)
            #                                          ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, name}
          end

          def handle_info(_message, state), do: {:noreply, state}
        end`,
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def init(name) do
            :yes = :global.register_name(name, self(), &:global.random_notify_name/3)
            {:ok, name}
          end

          def handle_info({:global_name_conflict, _name}, state), do: {:stop, :shutdown, state}
          def handle_info(_message, state), do: {:noreply, state}
        end`,
      suggested: [
        `
          defmodule MyApp.Leader do
            use GenServer

            def init(name) do
              :yes = :global.register_name(name, self(), &:global.random_notify_name/3)
              {:ok, name}
            end

            def handle_info({:global_name_conflict, _name}, state), do: {:stop, :shutdown, state}
            def handle_info(_message, state), do: {:noreply, state}
          end`,
      ],
    },
    {
      title: 'No message handler',
      bad: `
        defmodule MyApp.Leader do
          use GenServer

          @impl true
          def init(name) do
            :yes = :global.register_name(name, self(), &:global.random_notify_name/3)
            #                                          ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, name}
          end
        end`,
      good: `
        defmodule MyApp.Leader do
          use GenServer

          @impl true
          def init(name) do
            :yes = :global.register_name(name, self(), &:global.random_notify_name/3)
            {:ok, name}
          end

          @impl true
          def handle_info({:global_name_conflict, _name}, state), do: {:stop, :shutdown, state}
        end`,
      suggested: [
        `
          defmodule MyApp.Leader do
            use GenServer

            require Logger

            @impl true
            def init(name) do
              :yes = :global.register_name(name, self(), &:global.random_notify_name/3)
              {:ok, name}
            end

            @impl true
            def handle_info({:global_name_conflict, _name}, state), do: {:stop, :shutdown, state}

            def handle_info(message, state) do
              Logger.warning("Unexpected message: #{inspect(message)}")
              {:noreply, state}
            end
          end`,
      ],
    },
    {
      title: 'A clause for the wrong message',
      bad: `
        defmodule MyApp.Leader do
          use GenServer

          def init(name) do
            :yes = :global.register_name(name, self(), &:global.notify_all_name/3)
            #                                          ^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, name}
          end

          def handle_info({:global_name_conflict, _name}, state), do: {:stop, :shutdown, state}
        end`,
      suggested: [
        `
          defmodule MyApp.Leader do
            use GenServer

            def init(name) do
              :yes = :global.register_name(name, self(), &:global.random_notify_name/3)
              {:ok, name}
            end

            def handle_info({:global_name_conflict, _name}, state), do: {:stop, :shutdown, state}
          end`,
      ],
    },
    {
      title: 'A custom resolver',
      good: `
        defmodule MyApp.Leader do
          use GenServer

          def init(name) do
            :yes = :global.register_name(name, self(), &MyApp.Leader.resolve/3)
            {:ok, name}
          end
        end`,
    },
    {
      title: 'A process registered by another process',
      good: `
        defmodule MyApp.Names do
          def register(name, pid), do: :global.register_name(name, pid, &:global.random_notify_name/3)
        end`,
    },
  ],
  triggers: { calls: [':global.register_name', ':global.re_register_name'] },

  *check(file) {
    for (const { call, resolver } of registrationsIn(file)) {
      const size = resolver && sizeOf(resolver);
      const module = moduleOf(file, call);
      if (!resolver || !size || !module || ownRegistration(file, module)?.at !== call || mayHaveHiddenClauses(module)) continue;
      if (takesMessage(file, module, 'global_name_conflict', size)) continue;
      const sent = size === 2 ? '`{:global_name_conflict, name}`' : '`{:global_name_conflict, name, other_pid}`';
      yield {
        range: resolver.range,
        message: `Unhandled name conflict: after a partition the loser only receives ${sent} and keeps running. Add a clause that stops it.`,
        suggestions: () => conflictClauseSuggestions(file, module, resolver),
      };
    }
  },
} satisfies Rule;

function sizeOf(resolver: Expr): 2 | 3 | undefined {
  return resolver.kind === 'capture' && resolver.module === ':global' ? notifying[resolver.name] : undefined;
}
