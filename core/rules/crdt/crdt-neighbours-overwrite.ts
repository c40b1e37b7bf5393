import { type Binding, bindingOf } from '../../analysis/values/bindings';
import { dependenciesOf } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import { type Expr, tagOf } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { neighboursIn } from './analysis/neighbours';
import { allNeighboursSuggestions } from './edits/neighbours';

export default {
  id: 'crdt-neighbours-overwrite',
  summary: 'DeltaCrdt neighbours are set one node at a time, and each call replaces the previous list.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    \`DeltaCrdt.set_neighbours/2\` replaces the list. Called with a one-element list for each node that joins, it leaves the last node as the only
    neighbour. Of three nodes, two keep syncing and the third receives no more updates, without any error. The bug does not show with two nodes, as in
    a local test.

    Pass all neighbours each time: \`for node <- Node.list(), do: {Carts, node}\`, or the list collected in the state. Reported where a one-element list
    is built from a loop variable or from the node of a \`:nodeup\`. Not reported where each iteration sets the neighbours of a different replica.`,
  references: ['https://hexdocs.pm/delta_crdt/DeltaCrdt.html#set_neighbours/2'],
  examples: [
    {
      title: 'For each node that comes up',
      bad: `
        def handle_info({:nodeup, node}, state) do
          DeltaCrdt.set_neighbours(Carts, [{Carts, node}])
          #                               ^^^^^^^^^^^^^^^
          {:noreply, state}
        end`,
      suggested: [
        `
        def handle_info({:nodeup, _node}, state) do
          neighbours = for node <- Node.list(), do: {Carts, node}
          DeltaCrdt.set_neighbours(Carts, neighbours)
          {:noreply, state}
        end`,
      ],
    },
    {
      title: 'In a loop',
      bad: `
        def connect(crdt) do
          for node <- Node.list() do
            DeltaCrdt.set_neighbours(crdt, [{Carts, node}])
            #                              ^^^^^^^^^^^^^^^
          end

          Enum.each(Node.list(), fn node ->
            pid = :rpc.call(node, Process, :whereis, [Carts], 5_000)
            DeltaCrdt.set_neighbours(crdt, [pid])
            #                              ^^^^^
          end)
        end`,
      suggested: [
        `
        def connect(crdt) do
          neighbours =
            for node <- Node.list() do
              {Carts, node}
            end

          DeltaCrdt.set_neighbours(crdt, neighbours)

          Enum.each(Node.list(), fn node ->
            pid = :rpc.call(node, Process, :whereis, [Carts], 5_000)
            DeltaCrdt.set_neighbours(crdt, [pid])
          end)
        end`,
      ],
    },
    {
      title: 'All of them each time',
      good: `
        def handle_info({:nodeup, _node}, state) do
          DeltaCrdt.set_neighbours(Carts, for(node <- Node.list(), do: {Carts, node}))
          {:noreply, state}
        end

        def handle_call({:add_neighbour, other}, _from, state) do
          neighbours = [other | state.neighbours]
          DeltaCrdt.set_neighbours(state.crdt, neighbours)
          {:reply, :ok, %{state | neighbours: neighbours}}
        end`,
    },
    {
      title: 'A star: each replica has one neighbour',
      good: `
        def connect(crdts, hub) do
          Enum.each(crdts, fn crdt -> DeltaCrdt.set_neighbours(crdt, [hub]) end)
          for {a, b} <- Enum.zip(crdts, tl(crdts)), do: DeltaCrdt.set_neighbours(a, [b])
        end`,
    },
    {
      title: 'A pair',
      good: `
        def init(other) do
          {:ok, crdt} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, name: Carts)
          DeltaCrdt.set_neighbours(crdt, [{Carts, other}])
          {:ok, crdt}
        end`,
    },
  ],
  triggers: { calls: ['DeltaCrdt.set_neighbours'] },

  *check(file) {
    for (const { call, crdt, neighbours } of neighboursIn(file)) {
      const [only, ...more] = neighbours?.items ?? [];
      if (!neighbours || !only || more.length > 0 || comesOneByOne(file, crdt, false) || !comesOneByOne(file, only, true)) continue;
      yield {
        range: neighbours.range,
        message:
          'DeltaCrdt neighbours overwritten: `set_neighbours` replaces the list, so only the last node gets updates. Pass all neighbours in one call.',
        suggestions: () => allNeighboursSuggestions(file, call, only),
      };
    }
  },
} satisfies Rule;

/** Whether the value is made from the element of a loop or, if asked, from a node that comes up. */
function comesOneByOne(file: FileFacts, value: Expr, events: boolean): boolean {
  const bindings = [...dependenciesOf(file, value)].flatMap((e) => (e.kind === 'variable' && bindingOf(file, e)) || []);
  return bindings.some((binding) => binding.source.from === 'element' || (events && isAdded(binding)));
}

/** The node of `{:nodeup, node}`. */
function isAdded({ source }: Binding): boolean {
  if (source.from !== 'parameter' || source.path[0]?.step !== 'tuple') return false;
  const pattern = source.clause.clause.patterns[source.index];
  return tagOf(pattern) === 'nodeup';
}
