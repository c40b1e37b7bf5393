import type { FileFacts, ModuleDef } from '../../elixir/facts';
import type { Fix, Rule } from '../../lint/rule';
import { type UnhandledEvents, unhandledEventsOf } from './analysis/event-clauses';
import { eventPatternsOf } from './analysis/node-events';
import { ignoreEvents } from './edits/event-fix';
import { nodedownSuggestions } from './edits/nodedown';

export default {
  id: 'node-event-unhandled',
  summary: 'A process subscribes to node events and crashes on those that no `handle_info/2` clause matches.',
  category: 'partition-tolerance',
  severity: 'error',
  hasSuggestions: true,
  fixable: 'unsafe',
  rationale: `
    \`:net_kernel.monitor_nodes(true)\` sends \`:nodeup\` and \`:nodedown\` for *every* node. It cannot be limited to one event or one node. An event that
    no \`handle_info/2\` clause matches raises a \`FunctionClauseError\`, so the process crashes and loses its state whenever a node joins or leaves.
    After a partition, when many events arrive at once, its supervisor may also reach its restart limit.

    This happens where only \`{:nodedown, node}\` has a clause, or where a clause matches the events of only one node.
    \`def handle_info({:nodeup, node}, node)\` requires both values to be equal, which passes a test with two nodes.

    The default \`handle_info/2\` of \`GenServer\`, which logs and continues, no longer applies once a module defines its own clause.

    Not reported where any clause may match the event (a variable, \`_\`, \`{event, _node}\`, a guard that cannot be analysed), where the module has no
    clauses, where a macro of the project may add some, or where the process also unsubscribes. Clauses with the wrong tuple size are reported by
    monitor-nodes-message-shape.

    The fix adds clauses that ignore the unmatched events, but never the only \`:nodedown\` clause, since the node then has to be removed from
    something. The suggestion adds a clause that undoes what the \`:nodeup\` clause does, or a placeholder for that.`,
  references: [
    'https://www.erlang.org/doc/apps/kernel/net_kernel.html#monitor_nodes/1',
    'https://hexdocs.pm/elixir/GenServer.html#c:handle_info/2',
  ],
  examples: [
    {
      title: 'Only one of the two events has a clause',
      bad: `
        defmodule Shop.Sessions do
          use GenServer

          def init(_) do
            :ok = :net_kernel.monitor_nodes(true)
            #     ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, %{}}
          end

          def handle_info({:nodedown, node}, sessions) do
            {:noreply, Map.delete(sessions, node)}
          end
        end`,
      good: `
        defmodule Shop.Sessions do
          use GenServer

          def init(_) do
            :ok = :net_kernel.monitor_nodes(true)
            {:ok, %{}}
          end

          def handle_info({:nodedown, node}, sessions) do
            {:noreply, Map.delete(sessions, node)}
          end

          def handle_info({:nodeup, _node}, state), do: {:noreply, state}
        end`,
    },
    {
      title: 'The clauses match the events of one node',
      bad: `
        defmodule Shop.Standby do
          use GenServer

          def init(primary) do
            :net_kernel.monitor_nodes(true)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, primary}
          end

          def handle_info({:nodeup, primary}, primary), do: {:noreply, primary}
          def handle_info({:nodedown, primary}, primary), do: {:stop, :primary_lost, primary}
        end`,
      good: `
        defmodule Shop.Standby do
          use GenServer

          def init(primary) do
            :net_kernel.monitor_nodes(true)
            {:ok, primary}
          end

          def handle_info({:nodeup, primary}, primary), do: {:noreply, primary}
          def handle_info({:nodedown, primary}, primary), do: {:stop, :primary_lost, primary}
          def handle_info({:nodeup, _node}, state), do: {:noreply, state}
          def handle_info({:nodedown, _node}, state), do: {:noreply, state}
        end`,
    },
    {
      title: 'A guarded clause and clauses for task replies do not match them either',
      bad: `
        defmodule Shop.Standby do
          use GenServer

          @primary :"shop@10.0.0.1"

          def init(state) do
            :net_kernel.monitor_nodes(true, node_type: :all)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, state}
          end

          def handle_info({:nodeup, _node, _info}, state), do: {:noreply, state}

          def handle_info({:nodedown, node, _info}, state) when node == @primary do
            {:noreply, %{state | primary: false}}
          end

          def handle_info({ref, _result}, state) when is_reference(ref), do: {:noreply, state}
        end`,
      good: `
        defmodule Shop.Standby do
          use GenServer

          @primary :"shop@10.0.0.1"

          def init(state) do
            :net_kernel.monitor_nodes(true, node_type: :all)
            {:ok, state}
          end

          def handle_info({:nodeup, _node, _info}, state), do: {:noreply, state}

          def handle_info({:nodedown, node, _info}, state) when node == @primary do
            {:noreply, %{state | primary: false}}
          end

          def handle_info({ref, _result}, state) when is_reference(ref), do: {:noreply, state}
          def handle_info({:nodedown, _node, _info}, state), do: {:noreply, state}
        end`,
    },
    {
      title: 'A clause for all other messages',
      good: `
        defmodule Shop.Standby do
          use GenServer

          def init(primary) do
            :net_kernel.monitor_nodes(true)
            {:ok, primary}
          end

          def handle_info({:nodedown, primary}, primary), do: {:stop, :primary_lost, primary}
          def handle_info(_message, primary), do: {:noreply, primary}
        end`,
    },
    {
      title: 'One clause for both events',
      good: `
        defmodule Shop.Members do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
            {:ok, Node.list()}
          end

          def handle_info({event, _node}, _nodes) when event in [:nodeup, :nodedown] do
            {:noreply, Node.list()}
          end
        end`,
    },
    {
      title: 'Another process subscribes',
      good: `
        defmodule Shop.Members do
          use GenServer

          def init(_), do: {:ok, %{}}
          def subscribe, do: :net_kernel.monitor_nodes(true)
          def handle_info({:tick, time}, state), do: {:noreply, Map.put(state, :time, time)}
        end`,
    },
    {
      title: 'No clause at all: the default one logs',
      good: `
        defmodule Shop.Members do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
            {:ok, []}
          end
        end`,
    },
    {
      title: 'A macro may add clauses',
      good: `
        defmodule Shop.Members do
          use GenServer
          use Shop.IgnoresOtherMessages

          def init(_) do
            :net_kernel.monitor_nodes(true)
            {:ok, []}
          end

          def handle_info({:nodedown, node}, nodes), do: {:noreply, List.delete(nodes, node)}
        end`,
    },
    {
      title: 'Nodes are added, and there is no clause to remove them',
      bad: `
        defmodule Shop.Members do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, %{nodes: MapSet.new(Node.list())}}
          end

          def handle_info({:nodeup, node}, state) do
            send({__MODULE__, node}, :hello)
            nodes = MapSet.put(state.nodes, node)
            {:noreply, %{state | nodes: nodes}}
          end
        end`,
      suggested: [
        `
        defmodule Shop.Members do
          use GenServer

          def init(_) do
            :net_kernel.monitor_nodes(true)
            {:ok, %{nodes: MapSet.new(Node.list())}}
          end

          def handle_info({:nodeup, node}, state) do
            send({__MODULE__, node}, :hello)
            nodes = MapSet.put(state.nodes, node)
            {:noreply, %{state | nodes: nodes}}
          end

          def handle_info({:nodedown, node}, state) do
            nodes = MapSet.delete(state.nodes, node)
            {:noreply, %{state | nodes: nodes}}
          end
        end`,
      ],
    },
    {
      title: 'The handling of a new node is not visible',
      bad: `
        defmodule Shop.Sync do
          use GenServer

          def init(state) do
            :net_kernel.monitor_nodes(true)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
            {:ok, state}
          end

          def handle_info({:nodeup, node}, state), do: {:noreply, Shop.Peers.join(state, node)}
        end`,
      suggested: [
        `
        defmodule Shop.Sync do
          use GenServer

          require Logger

          def init(state) do
            :net_kernel.monitor_nodes(true)
            {:ok, state}
          end

          def handle_info({:nodeup, node}, state), do: {:noreply, Shop.Peers.join(state, node)}

          def handle_info({:nodedown, node}, state) do
            Logger.warning("Node #{node} is down")
            # Remove what this process keeps about the node.
            {:noreply, state}
          end
        end`,
      ],
    },
  ],
  triggers: { calls: [':net_kernel.monitor_nodes'] },

  *check(file) {
    for (const module of file.modules) {
      const unhandled = unhandledEventsOf(file, module);
      if (!unhandled) continue;
      const { subscription, events, ofOneNode } = unhandled;
      const names = events.map((event) => `\`:${event}\``).join(' or ');
      const node = ofOneNode.length > 0 ? 'any node but the matched one' : 'a node';
      const happens = events.length === 2 ? 'joins or leaves' : events[0] === 'nodeup' ? 'comes up' : 'goes down';
      const fix = addClauses(file, module, unhandled);
      yield {
        range: subscription.call.range,
        message: `Unhandled ${names}: the process crashes whenever ${node} ${happens}. Add a \`handle_info/2\` clause.`,
        related: ofOneNode.map((tuple) => ({ message: 'This clause matches the event of one node only.', range: tuple.range })),
        ...(fix ? { fix } : { suggestions: () => nodedownSuggestions(file, module, subscription, events.includes('nodeup')) }),
      };
    }
  },
} satisfies Rule;

/** Clauses after the last one of `handle_info/2`. */
function addClauses(file: FileFacts, module: ModuleDef, { subscription, handler, events, ofOneNode }: UnhandledEvents): Fix | undefined {
  const last = handler.clauses.at(-1);
  if (!last || !module.behaviours.includes('GenServer')) return undefined;
  if (events.includes('nodedown') && !eventPatternsOf(file, module).some(({ event }) => event === 'nodedown')) return undefined;
  const names = events.map((event) => `\`:${event}\``).join(' and ');
  return {
    title: `Ignore ${names}${ofOneNode.length > 0 ? ' of other nodes' : ''}`,
    edits: [ignoreEvents(file, last, events, subscription)],
  };
}
