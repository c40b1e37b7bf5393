import { runnersOf } from '../../analysis/calls/call-graph';
import { bindingOf } from '../../analysis/values/bindings';
import { originsOf } from '../../analysis/values/origins';
import { ancestorsOf, callsTo, type FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { argumentOf, functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { isBounded, isInteractive } from '../../project/usage/remote';
import { contains } from '../../text/positions';
import { concurrentSuggestions } from './edits/concurrent-calls';

const calls = [...functionsWhere(({ waits, node }) => waits && node !== undefined), 'GenServer.call'];

/** Functions that run another one for each element, and for all of them. */
const visiting =
  /^(?:each|map|flat_map|reduce|map_reduce|filter|reject|into|group_by|split_with|sum_by|map_join|foldl|foldr|with_index|count|sort_by)$/;

export default {
  id: 'rpc-in-loop',
  summary: 'Nodes are called sequentially in a loop.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  rationale: `
    A loop of remote calls takes the sum of all their latencies, and a node that hangs delays the rest by its full timeout. With five nodes
    and a five-second timeout each, a caller that waits five seconds times out long before the loop ends. With \`:erpc.call\` and
    \`GenServer.call\`, a node that is down aborts the loop, so only part of the cluster gets the update.

    \`:erpc.multicall/5\` and \`GenServer.multi_call/4\` call all nodes concurrently within one timeout, and return the outcome for each.
    For per-process calls, group the processes by \`node(pid)\` first.

    Not reported for concurrent tasks, or for searches such as \`Enum.find\` that stop at the first result.

    The suggestion uses a multicall, or one task per node where a failed node does not raise (a caller cannot catch the failure of a linked
    task). It is not offered where order may matter, as in a rolling restart.`,
  references: ['https://www.erlang.org/doc/apps/kernel/erpc.html#multicall/5', 'https://hexdocs.pm/elixir/GenServer.html#multi_call/4'],
  examples: [
    {
      title: 'Every other node in turn',
      bad: `
        def flush(key) do
          Enum.each(Node.list(), fn node ->
            :erpc.call(node, Cache, :delete, [key], 5_000)
          # ^^^^^^^^^^
          end)
        end`,
      suggested: [
        `
          def flush(key) do
            results = :erpc.multicall(Node.list(), Cache, :delete, [key], 5_000)
            failures = Enum.reject(results, &match?({:ok, _}, &1))
            if failures != [], do: raise("Remote calls failed: #{inspect(failures)}")
            :ok
          end`,
      ],
    },
    {
      title: 'In a comprehension',
      bad: `
        def sizes do
          for node <- [node() | Node.list()] do
            {node, :rpc.call(node, Queue, :size, [], 5_000)}
            #      ^^^^^^^^^
          end
        end`,
      suggested: [
        `
          def sizes do
            [node() | Node.list()]
            |> Enum.map(fn node ->
              Task.async(fn -> {node, :rpc.call(node, Queue, :size, [], 5_000)} end)
            end)
            |> Task.await_many(:infinity)
          end`,
      ],
    },
    {
      title: 'One call for each process',
      bad: `
        def living(pids) do
          Enum.filter(pids, fn pid -> :rpc.call(node(pid), Process, :alive?, [pid], 5_000) == true end)
          #                           ^^^^^^^^^
        end`,
    },
    {
      title: 'A server on each node',
      bad: `
        def states do
          Enum.map(Node.list(), &GenServer.call({Cache, &1}, :state))
          #                      ^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
          def states do
            nodes = Node.list()
            {results, _bad_nodes} = GenServer.multi_call(nodes, Cache, :state, 5_000)

            nodes
            |> Enum.map(fn target ->
              case List.keyfind(results, target, 0) do
                {^target, value} -> value
                nil -> raise "No reply from #{target}"
              end
            end)
          end`,
      ],
    },
    {
      title: 'All at once',
      good: `
        def flush(key) do
          :erpc.multicall([node() | Node.list()], Cache, :delete, [key], 5_000)
        end`,
    },
    {
      title: 'Each in a task',
      good: `
        Node.list()
        |> Task.async_stream(fn node -> :erpc.call(node, Queue, :size, [], 5_000) end)
        |> Enum.to_list()`,
    },
    {
      title: 'Until one replies',
      good: 'Enum.find_value(Node.list(), fn node -> :rpc.call(node, Cache, :get, [key], 5_000) end)',
    },
    {
      title: 'One node, several calls',
      good: 'Enum.map(keys, fn key -> :rpc.call(node, Cache, :get, [key], 5_000) end)',
    },
    {
      title: 'The results are discarded',
      bad: `
        defmodule Cache.Cluster do
          def flush(key), do: Enum.each(Node.list(), &:rpc.call(&1, Cache, :delete, [key]))
          #                                           ^^^^^^^^^
        end`,
      suggested: [
        `
          defmodule Cache.Cluster do
            require Logger

            def flush(key) do
              {_replies, bad_nodes} = :rpc.multicall(Node.list(), Cache, :delete, [key], 5_000)
              if bad_nodes != [], do: Logger.warning("No reply from #{inspect(bad_nodes)}")
              :ok
            end
          end`,
      ],
    },
    {
      title: 'A rolling restart',
      bad: `
        def restart(nodes) do
          for node <- nodes, do: :erpc.call(node, Workers, :restart, [], 60_000)
          #                      ^^^^^^^^^^
        end`,
      suggested: [],
    },
    {
      title: 'The results are used, and a failed node raises',
      bad: `
        def sizes(timeout) do
          for node <- [node() | Node.list()] do
            {node, :erpc.call(node, Queue, :size, [], timeout)}
            #      ^^^^^^^^^^
          end
        end`,
      suggested: [
        `
          def sizes(timeout) do
            nodes = [node() | Node.list()]
            results = :erpc.multicall(nodes, Queue, :size, [], timeout)

            nodes
            |> Enum.zip(results)
            |> Enum.map(fn
              {node, {:ok, value}} -> {node, value}
              {node, failure} -> raise "Call to #{node} failed: #{inspect(failure)}"
            end)
          end`,
      ],
    },
    {
      title: 'Different arguments per node, and a failure would crash a linked task',
      bad: `
        def sizes(nodes) do
          for node <- nodes, do: :erpc.call(node, Queue, :size, [shard_of(node)], 5_000)
          #                      ^^^^^^^^^^
        end`,
      suggested: [],
    },
    {
      title: 'The result is bound, then used',
      bad: `
        def sizes(nodes) do
          Enum.map(nodes, fn node ->
            size = :erpc.call(node, Queue, :size, [], 5_000)
            #      ^^^^^^^^^^
            report(size)
            size
          end)
        end`,
      suggested: [
        `
          def sizes(nodes) do
            results = :erpc.multicall(nodes, Queue, :size, [], 5_000)

            nodes
            |> Enum.zip(results)
            |> Enum.map(fn
              {_node, {:ok, size}} ->
                report(size)
                size

              {node, failure} ->
                raise "Call to #{node} failed: #{inspect(failure)}"
            end)
          end`,
      ],
    },
  ],
  triggers: { calls },

  *check(file) {
    const reported = new Set<Expr>();
    for (const call of callsTo(file, calls)) {
      const node = nodeOf(call);
      const loop = node && !isBounded(file, call) && !isInteractive(file, call) ? loopOver(file, call, node) : undefined;
      if (!loop || reported.has(loop)) continue;
      reported.add(loop);
      const raises = !libraryFunctionOf(call)?.badrpc && !runnersOf(file, call).includes(call.module === 'GenServer' ? 'catch' : 'rescue');
      const instead = call.module === 'GenServer' ? '`GenServer.multi_call/4`' : '`:erpc.multicall/5`';
      yield {
        range: call.callee,
        message: `Sequential remote calls in a loop: a node that hangs delays the rest${raises ? ', and one that is down aborts the loop' : ''}. Use ${instead}.`,
        suggestions: () => concurrentSuggestions(file, call, loop),
      };
    }
  },
} satisfies Rule;

/** The node that is called. */
function nodeOf(call: Call): Expr | undefined {
  const [target] = call.args;
  if (call.module !== 'GenServer') return argumentOf(call, 'node');
  return target?.kind === 'tuple' && target.items.length === 2 ? target.items[1] : undefined;
}

/** The loop around the call that walks the list of nodes of which this is one, or the processes whose node it is. */
function loopOver(file: FileFacts, call: Call, node: Expr): Expr | undefined {
  const isOfProcess = node.kind === 'call' && node.name === 'node' && node.args.length === 1;
  const variable = isOfProcess ? node.args[0] : node;
  const binding = variable?.kind === 'variable' ? bindingOf(file, variable) : undefined;
  const loop = binding && [...ancestorsOf(file, call)].find((a) => isLoop(a) && contains(a.range, binding.at.range));
  if (!binding || !loop) return undefined;
  const { source } = binding;
  if (source.from === 'argument') return isOfProcess && loop.kind === 'call' && loop.module === ':ets' ? loop : undefined;
  return source.from === 'element' && (isOfProcess || areNodes(file, source.expr)) ? loop : undefined;
}

function isLoop(e: Expr): boolean {
  if (e.kind === 'for') return true;
  return e.kind === 'call' && visiting.test(e.name) && /^(?:Enum|:lists|:ets|Map|Keyword|MapSet)$/.test(e.module ?? '');
}

function areNodes(file: FileFacts, list: Expr): boolean {
  if (originsOf(file, list).some((o) => o.kind === 'nodes')) return true;
  const name = list.kind === 'variable' || list.kind === 'field' ? list.name : '';
  return /^(?:\w+_)?nodes$/.test(name);
}
