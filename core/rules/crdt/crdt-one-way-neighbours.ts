import { type FileFacts, groupBy, textOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { localReplica, type Neighbours, neighboursIn } from './analysis/neighbours';
import { mirrorEdits } from './edits/neighbours';

export default {
  id: 'crdt-one-way-neighbours',
  summary: 'Only one of two DeltaCrdt replicas has the other as its neighbour.',
  category: 'consistency',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  triggers: { calls: ['DeltaCrdt.set_neighbours'] },

  *check(file) {
    const all = neighboursIn(file);
    const received = pairsIn(file, all);
    const byReplica = groupBy(all, (set) => localReplica(file, set.crdt));
    for (const set of all) {
      const missing = missingMirrors(file, received, set);
      if (missing.length === 0) continue;
      const [from, to] = [textOf(file, set.crdt.range), missing.map((e) => `\`${textOf(file, e.range)}\``).join(' and ')];
      yield {
        range: set.call.callee,
        message: `One-way DeltaCrdt sync: \`${from}\` never receives writes made to ${to}. Set the neighbours of ${to} too.`,
        ...mirrorEdits(file, byReplica, set, missing),
      };
    }
  },
} satisfies Rule;

/** Wildcard id for an unknown replica. */
const any = '?';

/** Returns a `"from to"` string for each replica `from` that has `to` as a neighbour. */
function pairsIn(file: FileFacts, all: readonly Neighbours[]): ReadonlySet<string> {
  const pairs = new Set<string>();
  for (const { crdt, neighbours } of all) {
    const from = localReplica(file, crdt) ?? any;
    if (!neighbours) pairs.add(`${from} ${any}`);
    for (const item of neighbours?.items ?? []) pairs.add(`${from} ${localReplica(file, item)}`);
  }
  return pairs;
}

/** Returns the local neighbours that do not list this replica as a neighbour in return. */
function missingMirrors(file: FileFacts, pairs: ReadonlySet<string>, { crdt, neighbours }: Neighbours): readonly Expr[] {
  const self = localReplica(file, crdt);
  if (self === undefined || !neighbours) return [];
  return neighbours.items.filter((item) => {
    const other = localReplica(file, item);
    if (other === undefined || other === self) return false;
    return ![other, any].some((from) => pairs.has(`${from} ${self}`) || pairs.has(`${from} ${any}`));
  });
}
