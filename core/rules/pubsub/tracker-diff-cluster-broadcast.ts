import { callSitesOf, everyCallSeen, reachedFrom } from '../../analysis/values/data-flow';
import { namesThisNode } from '../../analysis/values/known-functions';
import { type FileFacts, type FunctionDef, functionClauseOf, textOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { doesAny, libraryFunctionOf } from '../../libraries/functions';
import { replace } from '../../lint/fix';
import type { Rule, Suggestion } from '../../lint/rule';
import type { TextEdit } from '../../text/positions';
import { diffCallbacks } from './analysis/tracker';

export default {
  id: 'tracker-diff-cluster-broadcast',
  summary: 'A callback that runs on every node broadcasts cluster-wide, so each event arrives once per node.',
  category: 'correctness',
  severity: 'info',
  fixable: 'unsafe',
  hasSuggestions: true,
  rationale: `
    \`handle_diff/2\` of \`Phoenix.Tracker\` and \`handle_metas/4\` of \`Phoenix.Presence\` run on *every* node for each change. A broadcast
    from there also goes to every node: with five nodes, each subscriber receives each join five times, and n nodes exchange n² messages. On
    a single development node it looks correct.

    Not reported if the callback checks which node it runs on.

    The fix switches to a local broadcast, as the documentation of both modules does, so each node notifies its own subscribers.`,
  references: [
    'https://hexdocs.pm/phoenix_pubsub/Phoenix.Tracker.html#module-implementing-a-tracker',
    'https://hexdocs.pm/phoenix/Phoenix.Presence.html#module-using-elixir-as-a-presence-client',
  ],
  examples: [
    {
      title: 'Presence',
      bad: `
        defmodule ShopWeb.Presence do
          use Phoenix.Presence, otp_app: :shop, pubsub_server: Shop.PubSub

          def init(_opts), do: {:ok, %{}}

          def handle_metas(topic, %{joins: joins}, _presences, state) do
            for {id, _} <- joins do
              Phoenix.PubSub.broadcast!(Shop.PubSub, "proxy:" <> topic, {:joined, id})
            # ^^^^^^^^^^^^^^^^^^^^^^^^^
            end

            {:ok, state}
          end
        end`,
      good: `
        defmodule ShopWeb.Presence do
          use Phoenix.Presence, otp_app: :shop, pubsub_server: Shop.PubSub

          def init(_opts), do: {:ok, %{}}

          def handle_metas(topic, %{joins: joins}, _presences, state) do
            for {id, _} <- joins do
              Phoenix.PubSub.local_broadcast(Shop.PubSub, "proxy:" <> topic, {:joined, id})
            end

            {:ok, state}
          end
        end`,
    },
    {
      title: 'In a function that the callback calls',
      bad: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker
          alias Phoenix.PubSub

          def init(opts), do: {:ok, %{pubsub: Keyword.fetch!(opts, :pubsub_server)}}

          def handle_diff(diff, state) do
            for {topic, {joins, _leaves}} <- diff, {key, _meta} <- joins, do: announce(state, topic, key)
            {:ok, state}
          end

          defp announce(state, topic, key) do
            PubSub.broadcast(state.pubsub, topic, {:join, key})
          # ^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [
        `
        defmodule Shop.Tracker do
          use Phoenix.Tracker
          alias Phoenix.PubSub

          def init(opts), do: {:ok, %{pubsub: Keyword.fetch!(opts, :pubsub_server)}}

          def handle_diff(diff, state) do
            for {topic, {joins, _leaves}} <- diff, {key, _meta} <- joins, do: announce(state, topic, key)
            {:ok, state}
          end

          defp announce(state, topic, key) do
            PubSub.local_broadcast(state.pubsub, topic, {:join, key})
          end
        end`,
      ],
    },
    {
      title: 'Through the endpoint',
      bad: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def init(opts), do: {:ok, opts}

          def handle_diff(diff, state) do
            Enum.each(diff, fn {topic, _} -> ShopWeb.Endpoint.broadcast(topic, "changed", %{}) end)
            #                                ^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, state}
          end
        end`,
      good: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def init(opts), do: {:ok, opts}

          def handle_diff(diff, state) do
            Enum.each(diff, fn {topic, _} -> ShopWeb.Endpoint.local_broadcast(topic, "changed", %{}) end)
            {:ok, state}
          end
        end`,
    },
    {
      title: 'A local broadcast',
      good: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def init(opts), do: {:ok, %{pubsub: Keyword.fetch!(opts, :pubsub_server)}}

          def handle_diff(diff, state) do
            for {topic, {joins, _leaves}} <- diff, {key, meta} <- joins do
              Phoenix.PubSub.direct_broadcast!(node(), state.pubsub, topic, {:join, key, meta})
            end

            {:ok, state}
          end
        end`,
    },
    {
      title: "Only on the process's node",
      good: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def init(opts), do: {:ok, opts}

          def handle_diff(diff, state) do
            for {topic, {joins, _}} <- diff, {key, %{node: owner}} <- joins, owner == node() do
              Phoenix.PubSub.broadcast(Shop.PubSub, topic, {:join, key})
            end

            {:ok, state}
          end
        end`,
    },
    {
      title: 'Outside of the callback',
      good: `
        defmodule ShopWeb.Presence do
          use Phoenix.Presence, otp_app: :shop, pubsub_server: Shop.PubSub

          def announce(topic), do: Phoenix.PubSub.broadcast(Shop.PubSub, topic, :announced)
        end`,
    },
    {
      title: 'Joins and leaves are fixed together',
      bad: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def handle_diff(diff, state) do
            for {topic, {joins, leaves}} <- diff do
              Phoenix.PubSub.broadcast(Shop.PubSub, topic, {:joins, joins})
            # ^^^^^^^^^^^^^^^^^^^^^^^^
              Phoenix.PubSub.broadcast(Shop.PubSub, topic, {:leaves, leaves})
            end

            {:ok, state}
          end
        end`,
      good: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def handle_diff(diff, state) do
            for {topic, {joins, leaves}} <- diff do
              Phoenix.PubSub.local_broadcast(Shop.PubSub, topic, {:joins, joins})
              Phoenix.PubSub.local_broadcast(Shop.PubSub, topic, {:leaves, leaves})
            end

            {:ok, state}
          end
        end`,
    },
    {
      title: 'Another caller needs a cluster-wide broadcast',
      bad: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def handle_diff(diff, state) do
            for {topic, _change} <- diff, do: announce(topic)
            {:ok, state}
          end

          def announce(topic), do: Phoenix.PubSub.broadcast(Shop.PubSub, topic, :changed)
          #                        ^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [],
    },
  ],
  triggers: { words: ['handle_diff', 'handle_metas'] },

  *check(file) {
    for (const { def, calls: all } of diffCallbacks(file)) {
      const calls = all.filter((call) => call.kind === 'call');
      if (calls.some(namesThisNode)) continue;
      const broadcasts = calls.filter((call) => doesAny(call, 'tells all nodes'));
      const isInCallback = (call: Call): boolean => functionClauseOf(file, call)?.def === def;
      for (const call of broadcasts.slice(0, 1)) {
        const isOwn = isInCallback(call);
        // Others may call another function, and mean every node.
        const edits = broadcasts.filter(isInCallback).flatMap((each) => makeLocal(file, each) ?? []);
        const fix = edits.length === broadcasts.length && { title: 'Broadcast to this node only', edits };
        yield {
          range: call.callee,
          message: `Duplicate broadcasts: \`${def.name}/${def.arity}\` runs on every node, so subscribers receive each event once per node. Use \`local_broadcast\`.`,
          ...(!isOwn && { related: [{ message: 'Called for each change on every node.', range: def.nameRange }] }),
          ...(fix ? { fix } : { suggestions: () => localSuggestions(file, def, broadcasts) }),
        };
      }
    }
  },
} satisfies Rule;

/** Also in private functions, as long as only the callback leads there. */
function localSuggestions(file: FileFacts, callback: FunctionDef, broadcasts: readonly Call[]): readonly Suggestion[] {
  const defsOf = (calls: readonly Call[]) => calls.flatMap((call) => functionClauseOf(file, call)?.def ?? []);
  const callers = reachedFrom(defsOf(broadcasts), (def) => (def === callback ? [] : defsOf(callSitesOf(file, def))));
  const edits = broadcasts.flatMap((call) => makeLocal(file, call) ?? []);
  const isOwn = [...callers].every((def) => def === callback || everyCallSeen(file, def));
  return isOwn && edits.length === broadcasts.length ? [{ title: 'Broadcast to this node only', edits }] : [];
}

/** The local functions cannot fail, and have no name with `!`. */
function makeLocal(file: FileFacts, call: Call): TextEdit | undefined {
  const local = libraryFunctionOf(call)?.locally;
  const { end } = call.callee;
  return local && textOf(file, call.callee).endsWith(call.name) ? replace({ start: end - call.name.length, end }, local) : undefined;
}
