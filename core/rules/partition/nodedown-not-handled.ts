import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { resultsOf } from '../../analysis/values/data-flow';
import { atomsIn, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Call, descendants, type Expr } from '../../elixir/ir';
import { raftFunctions } from '../../libraries/ra';
import type { Rule } from '../../lint/rule';
import { unhandledEventsOf } from './analysis/event-clauses';
import { type EventPattern, eventPatternsOf, subscriptionsOf } from './analysis/node-events';
import { nodedownSuggestions } from './edits/nodedown';

export default {
  id: 'nodedown-not-handled',
  summary: 'A process subscribes to node events but never reacts to `:nodedown`.',
  category: 'partition-tolerance',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    If \`:nodedown\` falls into a catch-all clause, the module's record of other nodes only grows: a ring still routes to a node that is down, a member
    list never shrinks, and a partition goes unnoticed.

    Not reported where the \`:nodeup\` clause leaves the state unchanged and at most sends the new node a message. The same applies with \`:ra\` and
    Khepri, whose members must not be removed just because they are unreachable. Without a catch-all clause the process crashes on \`:nodedown\`
    instead, which node-event-unhandled reports.

    Reported when \`:nodeup\` is handled and \`:nodedown\` is not mentioned anywhere in the module. A clause that explicitly ignores the event,
    \`def handle_info({:nodedown, _node}, state), do: {:noreply, state}\`, is accepted.

    The suggestion adds a clause that undoes what the \`:nodeup\` clause does, or a placeholder for that.`,
  references: ['https://www.erlang.org/doc/apps/kernel/net_kernel.html#monitor_nodes/1'],
  examples: [
    {
      title: 'Members are only ever added',
      bad: `
        defmodule Members do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, Node.list()}
          end

          def handle_info({:nodeup, node}, nodes), do: {:noreply, [node | nodes]}
          def handle_info(_other, nodes), do: {:noreply, nodes}
        end`,
      suggested: [
        `
        defmodule Members do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
            {:ok, Node.list()}
          end

          def handle_info({:nodeup, node}, nodes), do: {:noreply, [node | nodes]}
          def handle_info({:nodedown, node}, nodes), do: {:noreply, List.delete(nodes, node)}
          def handle_info(_other, nodes), do: {:noreply, nodes}
        end`,
      ],
      good: `
        defmodule Members do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
            {:ok, Node.list()}
          end

          def handle_info({:nodeup, node}, nodes), do: {:noreply, [node | nodes]}
          def handle_info({:nodedown, _node}, state), do: {:noreply, state}
          def handle_info(_other, nodes), do: {:noreply, nodes}
        end`,
    },
    {
      title: 'Handled',
      good: `
        defmodule Members do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
            {:ok, Node.list()}
          end

          def handle_info({:nodeup, node}, nodes), do: {:noreply, [node | nodes]}
          def handle_info({:nodedown, node}, nodes), do: {:noreply, List.delete(nodes, node)}
        end`,
    },
    {
      title: 'The new node is sent a message, and nothing is stored',
      good: `
        defmodule Greeter do
          use GenServer

          def init(name) do
            :net_kernel.monitor_nodes(true)
            {:ok, name}
          end

          def handle_info({:nodeup, node}, name) do
            Logger.info("up: #{node}")
            send({name, node}, {:hello, node()})
            {:noreply, name}
          end

          def handle_info(_other, name), do: {:noreply, name}
        end`,
    },
    {
      title: 'The same in a `case`',
      good: `
        defmodule Greeter do
          use GenServer

          def init(table) do
            :net_kernel.monitor_nodes(true)
            {:ok, table}
          end

          def handle_info(message, table) do
            case message do
              {:nodeup, node} ->
                GenServer.cast({__MODULE__, node}, {:rows, table})
                {:noreply, table}

              _other ->
                {:noreply, table}
            end
          end
        end`,
    },
    {
      title: 'Both events in one clause',
      good: `
        defmodule Members do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
            {:ok, []}
          end

          def handle_info({event, _node}, _) when event in [:nodeup, :nodedown] do
            {:noreply, Node.list()}
          end
        end`,
    },
    {
      title: 'Members of a Raft cluster stay members',
      good: `
        defmodule Store do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
            {:ok, []}
          end

          def handle_info({:nodeup, node}, joined) do
            :khepri_cluster.join(:store, node)
            {:noreply, [node | joined]}
          end

          def handle_info(_other, joined), do: {:noreply, joined}
        end`,
    },
  ],
  triggers: { calls: [':net_kernel.monitor_nodes'] },

  *check(file) {
    if ([...file.calls.keys()].some((name) => raftFunctions.test(name))) return;
    for (const module of file.modules) {
      const [subscription] = subscriptionsOf(file, module);
      const up = eventPatternsOf(file, module).filter((p) => p.event === 'nodeup' && !keepsNothing(file, p));
      if (!subscription || up.length === 0 || atomsIn(module, file).has('nodedown') || mayHaveHiddenClauses(module)) continue;
      if (unhandledEventsOf(file, module)?.events.includes('nodedown')) continue;
      yield {
        range: subscription.call.range,
        message:
          'Missing `:nodedown` handler: state added on `:nodeup` stays after the node goes down. Add a `:nodedown` clause that removes it.',
        related: up.slice(0, 1).map((p) => ({ message: '`:nodeup` is handled here.', range: p.tuple.range })),
        suggestions: () => nodedownSuggestions(file, module, subscription),
      };
    }
  },
} satisfies Rule;

/** Whether all that the clause does is to log and to greet the new node, so that there is nothing to clear when it goes. */
function keepsNothing(file: FileFacts, { tuple, clause }: EventPattern): boolean {
  const states = functionClauseOf(file, tuple)?.clause.patterns.slice(1) ?? [];
  const node = tuple.items[1];
  if (node?.kind !== 'variable') return false;
  const isState = (e: Expr | undefined): boolean =>
    e?.kind === 'variable' && states.some((state) => state.kind === 'variable' && state.name === e.name);
  const isUnchanged = resultsOf(clause.body).every((e) => e.kind === 'tuple' && e.items.length === 2 && isState(e.items[1]));
  const greets = (call: Call): boolean => {
    const [to] = call.args;
    const host = to?.kind === 'tuple' ? to.items[1] : undefined;
    return /^(?:send|cast)$/.test(call.name) && host?.kind === 'variable' && host.name === node.name;
  };
  return (
    isUnchanged && [...descendants(clause.body)].every((e) => e.kind !== 'call' || reads.test(`${e.module ?? ''}.${e.name}`) || greets(e))
  );
}

/** Functions after which everything is as before. */
const reads = /^(?:Logger|IO|:telemetry|:logger|Process)\.|^Kernel\.(?:node|self|inspect|to_string)$|^Node\.self$/;
