import { definitionOf } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import { type Expr, keywordPair, type List } from '../../elixir/ir';
import { spliceArguments } from '../../lint/edits/code';
import { appendItem, makesLineTooLong, replace } from '../../lint/fix';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isBefore } from '../../project/project';
import { startsIn } from '../../project/sites';
import type { Range } from '../../text/positions';

export default {
  id: 'crdt-sync-size-limited',
  summary: 'DeltaCrdt replicas lose entries when more than `max_sync_size` keys differ.',
  category: 'consistency',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  rationale: `
    When two replicas differ in more than \`max_sync_size\` keys (200 by default), \`delta_crdt\` sends only that many values but tells the neighbour that
    it has seen all of them. A value that was seen but is missing counts as removed, so **both** replicas delete it. With 1,000 entries on one node
    and none on a second, both hold 200 entries after the first sync. This happens when a node joins or restarts, when a partition heals, and when
    more than 200 keys change between two syncs.

    \`max_sync_size: :infinite\` sends them all, and nothing is lost. Horde sets it for the same reason.

    Not reported where no neighbours are set, where the options are computed, or before version 0.5.`,
  references: [
    'https://hexdocs.pm/delta_crdt/DeltaCrdt.html#t:crdt_option/0',
    'https://github.com/derekkraan/delta_crdt_ex/blob/main/lib/delta_crdt/causal_crdt.ex',
  ],
  examples: [
    {
      title: 'Carts on every node',
      bad: `
        def start(peers) do
          {:ok, carts} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, name: Carts)
          #              ^^^^^^^^^^^^^^^^^^^^
          DeltaCrdt.set_neighbours(carts, peers)
        end`,
      good: `
        def start(peers) do
          {:ok, carts} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, name: Carts, max_sync_size: :infinite)
          DeltaCrdt.set_neighbours(carts, peers)
        end`,
    },
    {
      title: 'A larger limit still loses entries',
      project: {
        'lib/fleet/neighbours.ex': `
          defmodule Fleet.Neighbours do
            def connect(nodes), do: DeltaCrdt.set_neighbours(Fleet.Devices, Enum.map(nodes, &{Fleet.Devices, &1}))
          end`,
      },
      bad: `
        children = [
          {DeltaCrdt, crdt: DeltaCrdt.AWLWWMap, name: Fleet.Devices, max_sync_size: 5_000}
        #  ^^^^^^^^^
        ]`,
      good: `
        children = [
          {DeltaCrdt, crdt: DeltaCrdt.AWLWWMap, name: Fleet.Devices, max_sync_size: :infinite}
        ]`,
    },
    {
      title: 'A map that no other node has',
      project: { 'lib/shop/other.ex': 'defmodule Shop.Other do\nend' },
      good: 'DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, name: Shop.Drafts)',
    },
    {
      title: 'Without options',
      bad: `
        def start(peers) do
          {:ok, carts} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap)
          #              ^^^^^^^^^^^^^^^^^^^^
          DeltaCrdt.set_neighbours(carts, peers)
        end`,
      suggested: [
        `
        def start(peers) do
          {:ok, carts} = DeltaCrdt.start_link(DeltaCrdt.AWLWWMap, max_sync_size: :infinite)
          DeltaCrdt.set_neighbours(carts, peers)
        end`,
      ],
    },
  ],
  triggers: { words: ['DeltaCrdt'] },

  *check(file, context) {
    if (isBefore(context.project, 'delta_crdt', '0.5.0') || !setsNeighbours(file, context)) return;
    for (const { module, whole, at, options } of startsIn(file)) {
      const finding = module === 'DeltaCrdt' && limited(file, whole, at, options);
      if (finding) yield finding;
    }
  },
} satisfies Rule;

const setting = 'max_sync_size: :infinite';
const title = `Set \`${setting}\``;

function limited(file: FileFacts, start: Expr, range: Range, given: Expr): Finding | undefined {
  const message =
    'DeltaCrdt data loss: when replicas differ in more than `max_sync_size` keys (default 200), both delete the excess keys. Set `max_sync_size: :infinite`.';
  const options = definitionOf(file, given);
  // Only the type is given.
  if (options.kind === 'alias') {
    const edit = start.kind === 'call' && spliceArguments(file, start, 1, 0, [setting]);
    return { range, message, suggestions: () => (edit ? [{ title, edits: [edit] }] : []) };
  }
  if (!isWrittenOut(options)) return undefined;
  const size = keywordPair(options, 'max_sync_size')?.value;
  if (size && size.kind !== 'integer') return undefined;
  const edit = size ? replace(size.range, ':infinite') : (appendItem(file, options, setting) ?? replace(options.range, `[${setting}]`));
  // Options behind a name may have other users, and a long line needs the layout of a suggestion.
  const isFix = (size || options === given) && !makesLineTooLong(file.text, [edit]);
  return { range, message, ...(isFix ? { fix: { title, edits: [edit] } } : { suggestions: () => [{ title, edits: [edit] }] }) };
}

function isWrittenOut(options: Expr): options is List {
  return options.kind === 'list' && !options.tail && options.items.every((item) => item.kind === 'pair');
}

function setsNeighbours(file: FileFacts, { project }: Context): boolean {
  const name = 'DeltaCrdt.set_neighbours';
  return file.calls.has(name) || (project?.code.callsTo(name) ?? []).length > 0;
}
