import { originsOf } from '../../analysis/origins';
import { type Api, lostUpdates } from '../../analysis/stores';
import { definitionOf } from '../../analysis/values';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { descendants, type Expr, isAtom } from '../../elixir/ir';
import { doesAny } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { counterSuggestions } from './shared/crdt-counter-suggestion';

const writing = ['DeltaCrdt.put', 'DeltaCrdt.merge', 'DeltaCrdt.mutate', 'DeltaCrdt.mutate_async'];

export default {
  id: 'crdt-read-modify-write',
  summary: 'A value is read from a delta CRDT, changed and written back under the same key.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    \`DeltaCrdt.AWLWWMap\` merges key by key: of two concurrent writes to one key, one survives. A counter that is read, incremented and put back
    on two replicas loses one of the increments each time; ten on each of two synchronised replicas gave 10, not 20, when it was tried. Add
    to that that the map orders concurrent writes by monotonic time, so the node that has been up longest wins, not the last writer.

    Keep one key per writer, such as \`{:hits, node()}\`, that only this node writes, and add them up when reading. For numbers that must be
    exact, use \`:ra\` or a database. Keys that hold \`node()\` or \`self()\` are left alone.

    The suggestion does that for a counter, and makes the readers in the module add the keys up. It is not offered where the old value also decides
    something, or where the module writes the key in another way. A list needs one entry per item, which changes all of its readers.`,
  references: ['https://hexdocs.pm/delta_crdt/DeltaCrdt.html', 'https://github.com/derekkraan/delta_crdt_ex/pull/34'],
  examples: [
    {
      title: 'A shared counter',
      bad: `
        def hit(crdt) do
          DeltaCrdt.put(crdt, :hits, (DeltaCrdt.get(crdt, :hits) || 0) + 1)
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        `
        def hit(crdt) do
          add_to_counter(crdt, :hits, 1)
        end

        def counter_value(crdt, key) do
          Enum.sum(for {{^key, _replica}, count} <- DeltaCrdt.to_map(crdt), do: count)
        end

        # Each replica writes only its own key; the node-local lock orders its callers.
        defp add_to_counter(crdt, key, amount) do
          own = {key, GenServer.whereis(crdt)}

          :global.trans(
            {own, self()},
            fn -> DeltaCrdt.put(crdt, own, (DeltaCrdt.get(crdt, own) || 0) + amount) end,
            [node()]
          )
        end`,
      ],
    },
    {
      title: 'A list in the map',
      bad: `
        def add(crdt, cart, item) do
          items = crdt |> DeltaCrdt.to_map() |> Map.get(cart, [])
          DeltaCrdt.put(crdt, cart, [item | items])
        # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
    },
    {
      title: 'One key per node, which only this node writes',
      good: `
        def hit(crdt) do
          key = {:hits, node()}
          DeltaCrdt.put(crdt, key, (DeltaCrdt.get(crdt, key) || 0) + 1)
        end`,
    },
    { title: 'An entry of its own for each item', good: 'DeltaCrdt.put(crdt, {cart, item.id}, item)' },
    {
      title: 'A limit cannot be kept by a sum that lags',
      bad: `
        def take(crdt, sku) do
          left = DeltaCrdt.get(crdt, sku) || 0
          if left > 0, do: DeltaCrdt.put(crdt, sku, left - 1)
          #                ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [],
    },
    {
      title: 'With a reader',
      bad: `
        defmodule Shop.Views do
          def seen(sku) do
            count = DeltaCrdt.get(Views, sku) || 0
            DeltaCrdt.put(Views, sku, count + 1)
          # ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          end

          def total(sku), do: DeltaCrdt.get(Views, sku) || 0
        end`,
      suggested: [
        `
        defmodule Shop.Views do
          def seen(sku) do
            add_to_counter(Views, sku, 1)
          end

          def total(sku), do: counter_value(Views, sku)

          def counter_value(crdt, key) do
            Enum.sum(for {{^key, _replica}, count} <- DeltaCrdt.to_map(crdt), do: count)
          end

          # Each replica writes only its own key; the node-local lock orders its callers.
          defp add_to_counter(crdt, key, amount) do
            own = {key, GenServer.whereis(crdt)}

            :global.trans(
              {own, self()},
              fn -> DeltaCrdt.put(crdt, own, (DeltaCrdt.get(crdt, own) || 0) + amount) end,
              [node()]
            )
          end
        end`,
      ],
    },
  ],
  triggers: { calls: writing },

  *check(file) {
    for (const { read, write } of lostUpdates(file, deltaCrdtApi(file))) {
      if (write.call.args.slice(1).some((arg) => namesWriter(file, arg))) continue;
      yield {
        range: write.call.range,
        message:
          'When two nodes write this key at once, one of the values is lost. Keep a key per node, such as `{key, node()}`, and combine them when reading.',
        related: read.call.range.start < write.call.range.start ? [{ message: 'The value is read here.', range: read.call.range }] : [],
        suggestions: () => counterSuggestions(file, read.call, write.call),
      };
    }
  },
} satisfies Rule;

function deltaCrdtApi(file: FileFacts): Api {
  return callsTo(file, ['DeltaCrdt.get', 'DeltaCrdt.take', 'DeltaCrdt.to_map', 'DeltaCrdt.read', ...writing]).flatMap((call): Api => {
    const [store, second, third] = call.args;
    if (doesAny(call, 'reads store')) return [{ call, store }];
    const added = isAtom(second, 'add') && third?.kind === 'list' ? third.items[1] : undefined;
    const value = call.name === 'put' ? third : call.name === 'merge' ? second : added;
    return value ? [{ call, store, value }] : [];
  });
}

function namesWriter(file: FileFacts, arg: Expr): boolean {
  for (const e of descendants(definitionOf(file, arg))) {
    if (originsOf(file, e).some((o) => o.kind === 'this-node' || o.kind === 'self')) return true;
  }
  return false;
}
