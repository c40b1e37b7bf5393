/** What a module attribute stands for where it is read. */

import { type FileFacts, type ModuleDef, moduleOf, onceFor } from '../../elixir/facts';
import type { Attribute, AttributeWrite, Expr } from '../../elixir/ir';

/** The value last written to an attribute before it is read; undefined for attributes that collect. */
export function writtenTo(file: FileFacts, e: Attribute): Expr | undefined {
  const module = moduleOf(file, e);
  if (!module) return writtenInScript(file, e);
  if (accumulatingIn(module).has(e.name)) return undefined;
  const writes = module.attributes.get(e.name) ?? [];
  let index = lastIndexBefore(writes, (w) => w.range.start, e.range.start);
  // `@a @a ++ [1]` reads what was written before.
  while (index >= 0 && (writes[index] as Expr).range.end >= e.range.end) index--;
  return writes[index];
}

/** Attributes that collect all values written to them. */
const accumulatingIn = onceFor((module: ModuleDef): ReadonlySet<string> => {
  const names = new Set<string>();
  for (const statement of module.body) {
    const attribute = statement.kind === 'call' && statement.name === 'register_attribute' ? statement.args[1] : undefined;
    if (attribute?.kind === 'atom') names.add(attribute.value);
  }
  return names;
});

/** Outside of modules an attribute is not Elixir, but a part of a module may stand alone in a document. */
function writtenInScript(file: FileFacts, e: Attribute): Expr | undefined {
  let found: AttributeWrite | undefined;
  for (const statement of file.script.kind === 'block' ? file.script.body : []) {
    if (statement.range.end > e.range.start) break;
    if (statement.kind === 'attribute-write' && statement.name === e.name) found = statement;
  }
  return found?.value;
}

/** The index of the last item whose key is below `limit`, of items sorted by key; -1 if there is none. */
function lastIndexBefore<T>(sorted: readonly T[], key: (item: T) => number, limit: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (key(sorted[middle] as T) < limit) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
