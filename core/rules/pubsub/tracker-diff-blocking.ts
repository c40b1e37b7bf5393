import { isInTask } from '../../analysis/processes/entry-points';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import type { Call, Capture } from '../../elixir/ir';
import { clients, doesAny, libraryFunctionOf, libraryModuleOf, modulesThat } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { diffCallbacks } from './analysis/tracker';

/** By module, which functions wait for something, and for what. */
const waits: readonly { readonly module: RegExp; readonly name?: RegExp; readonly what: string }[] = [
  { module: new RegExp(`^(?:${modulesThat('reads rows').join('|')})$`), what: 'the database' },
  { module: new RegExp(`^(?:${clients.join('|')})$`), what: 'another service' },
  {
    module: /^(?:GenServer|:gen_server|:gen_statem|Agent)$/,
    name: /^(?:call|multi_call|get|get_and_update|update)$/,
    what: 'another process',
  },
  { module: /^(?:Process|:timer)$/, name: /^sleep$/, what: 'a timer' },
  { module: /^Task$/, name: /^(?:await|await_many|yield)$/, what: 'a task' },
  { module: /^File$/, name: /^(?:read|write|stream|copy|cp|rm)/, what: 'the disk' },
];

export default {
  id: 'tracker-diff-blocking',
  summary: 'A tracker callback makes a blocking call.',
  category: 'availability',
  severity: 'warning',
  strict: true,
  rationale: `
    \`handle_diff/2\` and \`handle_metas/4\` run in the tracker's shard process, which also sends and receives heartbeats. While it waits
    for the database or another service, heartbeats from other nodes queue up. If that takes longer than \`down_period\`, live nodes are
    considered down and all their presences leave. An exception in the callback crashes the shard, which loses this node's presences.

    Reported for blocking calls in the callback and in the private functions that it calls, but not for work passed to a task or another
    process.

    There is no fix: start a task, \`Task.Supervisor.start_child(Shop.Tasks, fn -> … end)\`, or send the change to a process that does the work.`,
  references: ['https://hexdocs.pm/phoenix_pubsub/Phoenix.Tracker.html#c:handle_diff/2'],
  examples: [
    {
      title: 'A database query for each join',
      bad: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def init(opts), do: {:ok, opts}

          def handle_diff(diff, state) do
            for {_topic, {joins, _leaves}} <- diff, {key, _meta} <- joins do
              Shop.Repo.insert!(%Shop.Visit{key: key})
            # ^^^^^^^^^^^^^^^^^
            end

            {:ok, state}
          end
        end`,
    },
    {
      title: 'A call in a helper function',
      bad: `
        defmodule ShopWeb.Presence do
          use Phoenix.Presence, otp_app: :shop, pubsub_server: Shop.PubSub

          def init(_opts), do: {:ok, %{}}

          def handle_metas(topic, diff, _presences, state) do
            count(topic, diff)
            {:ok, state}
          end

          defp count(topic, diff), do: GenServer.call(Shop.Counter, {:changed, topic, diff})
          #                            ^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'A function passed as an argument',
      bad: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def init(opts), do: {:ok, opts}

          def handle_diff(diff, state) do
            Enum.each(Map.to_list(diff), &Shop.Repo.insert!/1)
            #                            ^^^^^^^^^^^^^^^^^^^^
            {:ok, state}
          end
        end`,
    },
    {
      title: 'A task does the work',
      good: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def init(opts), do: {:ok, opts}

          def handle_diff(diff, state) do
            Task.Supervisor.start_child(Shop.Tasks, fn -> persist(diff) end)
            {:ok, state}
          end

          defp persist(diff), do: Enum.each(diff, &Shop.Repo.insert!/1)
        end`,
    },
    {
      title: 'Sent to another process',
      good: `
        defmodule Shop.Tracker do
          use Phoenix.Tracker

          def init(opts), do: {:ok, opts}

          def handle_diff(diff, state) do
            GenServer.cast(Shop.Counter, {:changed, diff})
            {:ok, state}
          end

          def persist(diff), do: Shop.Repo.insert_all(Shop.Visit, diff)
        end`,
    },
  ],
  triggers: { words: ['handle_diff', 'handle_metas'] },

  *check(file) {
    for (const { def, calls } of diffCallbacks(file)) {
      for (const call of calls) {
        const what = waitsFor(file, call);
        if (what === undefined) continue;
        const isOwn = functionClauseOf(file, call)?.def === def;
        yield {
          range: call.kind === 'call' ? call.callee : call.range,
          message: `Blocking call in a tracker callback: waiting for ${what} delays heartbeats, so live nodes can be marked as down. Move the work to a task.`,
          ...(!isOwn && { related: [{ message: 'This callback runs in the tracker process for each change.', range: def.nameRange }] }),
        };
      }
    }
  },
} satisfies Rule;

function waitsFor(file: FileFacts, call: Call | Capture): string | undefined {
  const row = waits.find(({ module, name }) => module.test(libraryModuleOf(call.module)) && (!name || name.test(call.name)));
  const what = row?.what ?? (doesAny(call, 'runs on other nodes') && libraryFunctionOf(call)?.waits ? 'another node' : undefined);
  return what && !isInTask(file, call) ? what : undefined;
}
