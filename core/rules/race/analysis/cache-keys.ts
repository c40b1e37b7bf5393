/** Which arguments of a function a cached query, and its key, depend on. */

import { definitionOf, dependenciesOf } from '../../../analysis/values/data-flow';
import type { FileFacts, FunctionClause } from '../../../elixir/facts';
import { descendants, type Expr } from '../../../elixir/ir';

/** What a query compares, and what `get_by` is given. */
export function askedFor(e: Expr): readonly Expr[] {
  if (e.kind === 'unary' && e.operator === '^') return [e.operand];
  if (e.kind !== 'call' || !/^get_by!?$/.test(e.name)) return [];
  const wanted = e.args.at(-1);
  return wanted?.kind === 'list' ? wanted.items.flatMap((item) => (item.kind === 'pair' ? [item.value] : [])) : [];
}

export const namesIn = (e: Expr): ReadonlySet<string> =>
  new Set([...descendants(e)].flatMap((each) => (each.kind === 'variable' ? [each.name] : [])));

/** The names of the function's arguments from which a value is computed; of a pattern all names, since they are parts of one argument. */
export function argumentsBehind(file: FileFacts, { clause }: FunctionClause, e: Expr): ReadonlySet<string> {
  const inner = new Set([...dependenciesOf(file, e)].flatMap((each) => [...namesIn(definitionOf(file, each, 0))]));
  return new Set(clause.patterns.map(namesIn).flatMap((names) => ([...names].some((name) => inner.has(name)) ? [...names] : [])));
}
