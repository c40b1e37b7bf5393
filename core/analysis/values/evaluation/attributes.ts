/** Resolves a read of a module attribute to its value. */

import { type FileFacts, lowerBoundIndex, type ModuleDef, moduleOf, onceFor } from '../../../elixir/facts';
import type { Attribute, Expr } from '../../../elixir/ir';
import { isOneOf } from '../../../text/one-of';
import { contains } from '../../../text/positions';

/** Returns the value last assigned before the read. Undefined for an attribute that may accumulate, or is conditionally reassigned. */
export function attributeValueOf(file: FileFacts, e: Attribute): Expr | undefined {
  const module = moduleOf(file, e);
  if (!module || registeredAttributesIn(module).has(e.name)) return undefined;
  const writes = module.attributes.get(e.name) ?? [];
  let index = lowerBoundIndex(writes, e.range.start, (w) => w.range.start) - 1;
  // `@a @a ++ [1]` reads what was written before.
  while (index >= 0 && (writes[index] as Expr).range.end >= e.range.end) index--;
  const last = writes[index];
  const around = last && index > 0 ? module.body[lowerBoundIndex(module.body, last.range.start, ({ range }) => range.end)] : undefined;
  const isChosen = last && around && isOneOf(around.kind, 'if', 'case', 'cond') && contains(around.range, last.range);
  return isChosen && !contains(around.range, e.range) ? undefined : last;
}

/** The attributes declared with `register_attribute`, which may accumulate their values. */
const registeredAttributesIn = onceFor((module: ModuleDef): ReadonlySet<string> => {
  const names = new Set<string>();
  for (const statement of module.body) {
    const attribute = statement.kind === 'call' && statement.name === 'register_attribute' ? statement.args[1] : undefined;
    if (attribute?.kind === 'atom') names.add(attribute.value);
  }
  return names;
});
