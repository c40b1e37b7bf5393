import { placeOf, type Spot } from '../../analysis/calls/call-graph';
import { isRun } from '../../analysis/calls/reachability';
import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import type { Code } from '../../analysis/summaries/project-code';
import type { ModuleSummary } from '../../analysis/summaries/summary';
import type { FileFacts, ModuleDef } from '../../elixir/facts';
import { findFunction, isProcess } from '../../elixir/facts';
import type { Finding, Related, Rule, Suggestion } from '../../lint/rule';
import { evidenceOf, isApplication } from '../../project/evidence';
import type { ProjectFacts } from '../../project/project';
import { broadcastsTo, type Message, mayMatch, type Pattern, patternsOf, shown, subscriptionsOf } from './analysis/broadcasts';
import { clauseSuggestions } from './edits/pubsub-subscriber';

export default {
  id: 'pubsub-message-unhandled',
  summary: 'A process subscribes to a topic and crashes on a message that is broadcast there.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    PubSub delivers every message on a topic to every subscriber, on all nodes. A process that defines \`handle_info/2\` but has no clause
    for the message crashes with a \`FunctionClauseError\`. Each open LiveView remounts and loses its input, and each server loses its
    state, so one user's click affects everyone on the page.

    Add the clause, or a catch-all that ignores messages the process does not need. During a rolling deploy, the old version also receives
    the new version's messages, and only a catch-all helps. In a clustered project, \`netsplit check --changed-since\` compares both
    versions.

    The rule traces the topic and the message through the functions around \`subscribe\` and \`broadcast\`. Not reported if a \`use\`d
    module or a LiveView hook may handle the message.`,
  references: [
    'https://hexdocs.pm/phoenix_pubsub/Phoenix.PubSub.html',
    'https://hexdocs.pm/phoenix_live_view/Phoenix.LiveView.html#c:handle_info/2',
    'https://github.com/Logflare/logflare/pull/2144',
  ],
  examples: [
    {
      title: 'A LiveView without the clause',
      path: 'lib/shop_web/stock_live.ex',
      project: {
        'lib/shop/stock.ex': `
          defmodule Shop.Stock do
            def subscribe, do: Phoenix.PubSub.subscribe(Shop.PubSub, "stock")
            def add(item), do: item |> Repo.insert() |> tell(:added)
            def remove(item), do: item |> Repo.delete() |> tell(:removed)

            defp tell({:ok, item}, event) do
              Phoenix.PubSub.broadcast(Shop.PubSub, "stock", {event, item})
              {:ok, item}
            end
          end`,
      },
      bad: `
        defmodule ShopWeb.StockLive do
          use Phoenix.LiveView

          def mount(_params, _session, socket) do
            Shop.Stock.subscribe()
            {:ok, socket}
          end

          def handle_info({:added, item}, socket), do: {:noreply, stream_insert(socket, :items, item)}
          #   ^^^^^^^^^^^
        end`,
      suggested: [
        `
        defmodule ShopWeb.StockLive do
          use Phoenix.LiveView

          def mount(_params, _session, socket) do
            Shop.Stock.subscribe()
            {:ok, socket}
          end

          def handle_info({:added, item}, socket), do: {:noreply, stream_insert(socket, :items, item)}
          def handle_info({:removed, _}, socket), do: {:noreply, socket}
        end`,
        `
        defmodule ShopWeb.StockLive do
          use Phoenix.LiveView

          def mount(_params, _session, socket) do
            Shop.Stock.subscribe()
            {:ok, socket}
          end

          def handle_info({:added, item}, socket), do: {:noreply, stream_insert(socket, :items, item)}
          def handle_info(_message, socket), do: {:noreply, socket}
        end`,
      ],
      good: `
        defmodule ShopWeb.StockLive do
          use Phoenix.LiveView

          def mount(_params, _session, socket) do
            Shop.Stock.subscribe()
            {:ok, socket}
          end

          def handle_info({:added, item}, socket), do: {:noreply, stream_insert(socket, :items, item)}
          def handle_info({:removed, item}, socket), do: {:noreply, stream_delete(socket, :items, item)}
        end`,
    },
    {
      title: 'Endpoint events',
      path: 'lib/clinic/queue.ex',
      project: {
        'lib/clinic/visits.ex': `
          defmodule Clinic.Visits do
            def call_in(visit), do: ClinicWeb.Endpoint.broadcast("room:" <> visit.room, "called", %{id: visit.id})
          end`,
      },
      bad: `
        defmodule Clinic.Queue do
          use GenServer

          def init(room) do
            ClinicWeb.Endpoint.subscribe("room:" <> room)
            {:ok, []}
          end

          def handle_info(%{event: "arrived"}, waiting), do: {:noreply, waiting}
          #   ^^^^^^^^^^^
        end`,
      good: `
        defmodule Clinic.Queue do
          use GenServer

          def init(room) do
            ClinicWeb.Endpoint.subscribe("room:" <> room)
            {:ok, []}
          end

          def handle_info(%{event: "arrived"}, waiting), do: {:noreply, waiting}
          def handle_info(_other, waiting), do: {:noreply, waiting}
        end`,
    },
    {
      title: 'A different topic from the same function, and a newly inserted row',
      path: 'lib/shop/orders/watcher.ex',
      project: {
        'lib/shop/orders.ex': `
          defmodule Shop.Orders do
            def subscribe(id, :paid), do: Phoenix.PubSub.subscribe(Shop.PubSub, "order:#{id}:paid")
            def subscribe(id, :sent), do: Phoenix.PubSub.subscribe(Shop.PubSub, "order:#{id}:sent")
            def send(order), do: Phoenix.PubSub.broadcast(Shop.PubSub, "order:#{order.id}:sent", {:sent, order})

            def create(params) do
              order = Repo.insert!(struct(Order, params))
              Phoenix.PubSub.broadcast(Shop.PubSub, "order:#{order.id}:paid", {:created, order})
            end
          end`,
      },
      good: `
        defmodule Shop.Orders.Watcher do
          use GenServer
          def init(id), do: {Shop.Orders.subscribe(id, :paid), id}
          def handle_info({:paid, _order}, id), do: {:stop, :normal, id}
        end`,
    },
    {
      title: 'A struct, on a topic built by another module',
      project: {
        'lib/topics.ex': 'defmodule Topics do\n  def room(id), do: "room:#{id}"\nend',
        'lib/rooms.ex': 'defmodule Rooms do\n  def close(id), do: Phoenix.PubSub.broadcast(Bus, Topics.room(id), %Closed{})\nend',
      },
      bad: `
        defmodule Lobby do
          use GenServer
          def init(id), do: {Phoenix.PubSub.subscribe(Bus, Topics.room(id)), id}
          def handle_info(%Opened{room: id}, id), do: {:noreply, id}
          #   ^^^^^^^^^^^
        end`,
    },
  ],
  triggers: { words: ['handle_info'] },

  *check(file, { project, previous }) {
    if (!project) return;
    for (const module of file.modules) {
      const range = findFunction(module, 'handle_info', 2)?.nameRange;
      if (!range) continue;
      const listener = listenerOf(file, module);
      const missed = missedBy(listener, project, project);
      if (missed.length > 0) {
        const message = `Unhandled broadcast: this subscriber crashes with \`FunctionClauseError\`. Add a \`handle_info\` clause for ${listed(missed)}.`;
        const subscribed = missed
          .slice(0, 1)
          .map(({ subscription }) => ({ message: 'The process subscribes here.', ...placeOf(subscription) }));
        yield {
          range,
          message,
          related: [...missed.map(broadcastOf), ...subscribed],
          suggestions: () =>
            clauseSuggestions(
              file,
              module,
              missed.map(({ message }) => message),
            ),
        };
      } else if (previous && evidenceOf(project) === 'signs') {
        const finding = betweenVersions(listener, project, previous, (messages) => clauseSuggestions(file, module, messages));
        // A page mounts again by itself, and this lasts only as long as the deployment.
        if (finding) yield { range, ...finding, ...(module.behaviours.includes('Phoenix.LiveView') && { severity: 'info' as const }) };
      }
    }
  },
} satisfies Rule;

function betweenVersions(
  listener: Listener,
  project: ProjectFacts,
  previous: ProjectFacts,
  suggest: (messages: readonly Message[]) => readonly Suggestion[],
): Omit<Finding, 'range'> | undefined {
  const old = previous.code.gatherAt(listener.name, listenersIn).find(({ name }) => name === listener.name);
  if (!old) return undefined;
  const before = missedBy(old, previous, previous);
  const isNew = ({ what }: Missed): boolean => !before.some((other) => other.what === what);
  const added = missedBy(old, previous, project).filter(isNew);
  if (added.length > 0) {
    const message = `Unhandled broadcast in a rolling deploy: the old version of this process crashes on ${listed(added)}. Deploy the clause before the broadcast.`;
    return { message, related: added.map(broadcastOf) };
  }
  const dropped = missedBy(listener, project, previous).filter(isNew);
  if (dropped.length === 0) return undefined;
  return {
    message: `Unhandled broadcast in a rolling deploy: old nodes still send ${listed(dropped)}, which crashes this process. Keep the clause for one more release.`,
    suggestions: () => suggest(dropped.map(({ message }) => message)),
  };
}

interface Listener {
  readonly name: string;
  readonly path: string;
  /** What each clause of `handle_info/2` takes; undefined where no message can crash the process. */
  readonly clauses: readonly (readonly Pattern[])[] | undefined;
}

const listenersIn = (file: FileFacts) => file.modules.map((module) => listenerOf(file, module));

function listenerOf({ path, broken }: FileFacts, module: ModuleDef): Listener {
  const clauses = findFunction(module, 'handle_info', 2)?.clauses.map(({ clause }) => patternsOf(clause.patterns[0]));
  const isSafe = broken || !isProcess(module) || module.behaviours.includes('Phoenix.LiveComponent');
  return { name: module.name, path, clauses: isSafe || clauses?.some(({ length }) => length === 0) ? undefined : clauses };
}

interface Missed {
  readonly what: string;
  readonly message: Message;
  readonly at: Spot;
  readonly subscription: Spot;
}

/** The messages of `sending` that a process of `own` subscribes to and has no clause for. They may be two versions of a project. */
function missedBy({ name, path, clauses }: Listener, own: ProjectFacts, sending: ProjectFacts): readonly Missed[] {
  const module = clauses && own.code.moduleNamed(name);
  if (!module || mayHaveHiddenClauses(module, own.code) || hasHooks(module, own.code)) return [];
  const missed = new Map<string, Missed>();
  const callbacks = own.code.functionsOf(name).filter((by) => by.path === path && by.callback !== undefined);
  for (const subscription of callbacks.flatMap((by) => [...subscriptionsOf(own.code, by)])) {
    for (const { message, at } of broadcastsTo(sending.code, subscription.topic)) {
      const what = shown(message);
      // What an endpoint sends on the topic of a channel goes to its client, or to `handle_out/3`.
      const isSentOn = 'event' in message && module.behaviours.includes('Phoenix.Channel');
      if (isSentOn || missed.has(what) || clauses.some((patterns) => patterns.every((pattern) => mayMatch(pattern, message)))) continue;
      if (!isApplication(sending) || isRun(sending.code, at.by)) missed.set(what, { what, message, at, subscription: subscription.at });
    }
  }
  return [...missed.values()];
}

const listed = (missed: readonly Missed[]): string =>
  missed.length > 2 ? `${missed[0]?.what} and ${missed.length - 1} others` : missed.map(({ what }) => what).join(' and ');

const broadcastOf = ({ what, at }: Missed): Related => ({ message: `${what} is broadcast here.`, ...placeOf(at) });

/** `attach_hook(socket, :toasts, :handle_info, …)` takes messages of a page before its own clauses do: which ones, its function decides. */
const hasHooks = ({ behaviours }: ModuleSummary, code: Code): boolean =>
  behaviours.includes('Phoenix.LiveView') && code.filesWith(['attach_hook', ':handle_info']).length > 0;
