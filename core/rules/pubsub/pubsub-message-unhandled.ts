import type { Code } from '../../analysis/code';
import { placeOf } from '../../analysis/linking';
import { mayHaveHiddenClauses } from '../../analysis/messages';
import { summaryOf } from '../../analysis/summary';
import { isRun } from '../../analysis/unused';
import type { FileFacts, ModuleDef } from '../../elixir/facts';
import { isProcess } from '../../elixir/facts';
import type { Related, Rule } from '../../lint/rule';
import { isApplication } from '../../project/evidence';
import { broadcastsTo, mayTakeMessage, shown, subscriptionsOf } from './shared/broadcasts';

export default {
  id: 'pubsub-message-unhandled',
  summary: 'A process subscribes to a topic and crashes on a message that is broadcast there.',
  category: 'availability',
  severity: 'warning',
  rationale: `
    PubSub delivers every message of a topic to every subscriber, on all nodes. A process that has clauses for \`handle_info/2\`, and none for this message, ends with a \`FunctionClauseError\`: each open page mounts again and loses what was typed, each server loses its state. One user's click does that to all others who look.

    Add the clause, or a last one that ignores what the process does not need. In a rolling deployment the old version gets the messages of the new one as well, and only a last clause helps there.

    Found by following the topic and the message through the functions around \`subscribe\` and \`broadcast\`. Silent where a \`use\`d module or a hook of the page may take the message.`,
  references: [
    'https://hexdocs.pm/phoenix_pubsub/Phoenix.PubSub.html',
    'https://hexdocs.pm/phoenix_live_view/Phoenix.LiveView.html#c:handle_info/2',
    'https://github.com/Logflare/logflare/pull/2144',
  ],
  examples: [
    {
      title: 'A page that was forgotten',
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
      title: 'Events of an endpoint',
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
      title: 'Another topic of the same function, and a row that nobody can know yet',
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
      title: 'A struct, on a topic that another module makes',
      project: {
        'lib/topics.ex': 'defmodule Topics do\n  def room(id), do: "room:#{id}"\nend',
        'lib/rooms.ex': 'defmodule Rooms do\n  def close(id), do: Phoenix.PubSub.broadcast(Bus, Topics.room(id), %Closed{})\nend',
      },
      bad: `
        defmodule Lobby do
          use GenServer
          def init(id), do: {Phoenix.PubSub.subscribe(Bus, Topics.room(id)), id}
          def handle_info(%Opened{}, id), do: {:noreply, id}
          #   ^^^^^^^^^^^
        end`,
    },
  ],
  triggers: { words: ['handle_info'] },

  *check(file, { project }) {
    if (!project || file.broken) return;
    for (const module of file.modules) {
      const handler = module.functions.find(({ name, arity }) => name === 'handle_info' && arity === 2);
      if (!handler || !isProcess(module) || module.behaviours.includes('Phoenix.LiveComponent')) continue;
      if (mayHaveHiddenClauses(module, project.code) || hasHooks(module, project.code)) continue;
      if (handler.clauses.some(({ clause }) => clause.patterns[0]?.kind === 'variable')) continue;
      const missed = new Map<string, Related>();
      let subscribed: Related | undefined;
      for (const subscription of callbacksOf(file, module).flatMap((by) => [...subscriptionsOf(project.code, by)])) {
        for (const { message, at } of broadcastsTo(project.code, subscription.topic)) {
          // What an endpoint sends on the topic of a channel goes to its client, or to `handle_out/3`.
          const isSentOn = 'event' in message && module.behaviours.includes('Phoenix.Channel');
          if (
            isSentOn ||
            missed.has(shown(message)) ||
            handler.clauses.some(({ clause }) => mayTakeMessage(clause, message)) ||
            (isApplication(project) && !isRun(project.code, at.by))
          )
            continue;
          missed.set(shown(message), { message: `${shown(message)} is broadcast here.`, ...placeOf(at) });
          subscribed ??= { message: 'The process subscribes here.', ...placeOf(subscription.at) };
        }
      }
      const [first, ...others] = missed.keys();
      if (first === undefined || !subscribed) continue;
      const more = others.length === 0 ? '' : others.length === 1 ? ` and ${others[0]}` : ` and ${others.length} others`;
      yield {
        range: handler.nameRange,
        message: `This process crashes on broadcasts that it subscribes to. Add a clause for ${first}${more}.`,
        related: [...missed.values(), subscribed],
      };
    }
  },
} satisfies Rule;

/** `attach_hook(socket, :toasts, :handle_info, …)` takes messages of a page before its own clauses do: which ones, its function decides. */
const hasHooks = ({ behaviours }: ModuleDef, code: Code): boolean =>
  behaviours.includes('Phoenix.LiveView') && code.filesWith(['attach_hook', ':handle_info']).length > 0;

const callbacksOf = (file: FileFacts, module: ModuleDef) =>
  summaryOf(file).functions.filter((by) => by.module === module.name && by.callback !== undefined);
