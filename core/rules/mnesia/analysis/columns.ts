/** Determines which columns are set and which are copied when a row is read and written back. */

import { pathInPatternOf } from '../../../analysis/values/bindings';
import { definitionOf, dependsOn } from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';

/**
 * Returns the indexes of the columns set independently of the read, provided that all others are copied unchanged. Undefined if a column is
 * computed from the old row, or the new row cannot be analysed.
 */
export function independentlySetColumns(file: FileFacts, row: Expr, read: Call): readonly number[] | undefined {
  const set = new Set<number>();
  let at = definitionOf(file, row);
  // A helper receives the old row as a parameter, so `dependsOn` cannot tell which columns it derives from the read.
  if (functionClauseOf(file, at) !== functionClauseOf(file, read)) return undefined;
  while (at.kind === 'call' && at.name === 'put_elem' && at.args.length === 3) {
    const [before, index, value] = at.args;
    if (!before || !value || index?.kind !== 'integer' || dependsOn(file, value, read)) return undefined;
    set.add(index.value);
    at = definitionOf(file, before);
  }
  if (at.kind !== 'tuple') return set.size > 0 ? [...set] : undefined;
  for (const [index, item] of at.items.entries()) {
    if (index < 2) continue;
    if (!dependsOn(file, item, read)) set.add(index);
    else if (!isColumn(file, item, index) && !set.has(index)) return undefined;
  }
  return [...set];
}

/** Whether `e` is a variable bound at position `index` of a tuple pattern. */
export function isColumn(file: FileFacts, e: Expr, index: number): boolean {
  const last = pathInPatternOf(file, e).at(-1);
  return last?.step === 'tuple' && last.index === index;
}
