import { type Api, lostUpdates } from '../../analysis/stores/lost-updates';
import { definitionOf } from '../../analysis/values/data-flow';
import { originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { descendants, type Expr, isAtom } from '../../elixir/ir';
import { doesAny } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { counterSuggestions } from './edits/crdt-counter';

const writing = ['DeltaCrdt.put', 'DeltaCrdt.merge', 'DeltaCrdt.mutate', 'DeltaCrdt.mutate_async'];

export default {
  id: 'crdt-read-modify-write',
  summary: 'A value is read from a delta CRDT, changed and written back under the same key.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    \`DeltaCrdt.AWLWWMap\` merges per key: only one of two concurrent writes to a key survives. A counter that is read, incremented and written back on
    two replicas loses one of the increments each time. In a test, ten increments on each of two synchronised replicas gave 10, not 20. The map also
    orders concurrent writes by monotonic time, so the node with the longest uptime wins, not the last writer.

    Use one key per writer, such as \`{:hits, node()}\`, that only this node writes, and sum the keys when reading. For numbers that must be exact, use
    \`:ra\` or a database. Keys that contain \`node()\` or \`self()\` are not reported.

    The suggestion does this for a counter, and makes the module's readers sum the keys. It is not offered where the old value is also used in a
    condition, or where the module writes the key in another way. A list needs one entry per item, which changes all of its readers.`,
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
    { title: 'One entry per item', good: 'DeltaCrdt.put(crdt, {cart, item.id}, item)' },
    {
      title: 'An eventually consistent sum cannot enforce a limit',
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
          'Lost update in a CRDT: when two nodes write this key at once, only one value survives. Use a key per node, such as `{key, node()}`, and combine them on read.',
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
