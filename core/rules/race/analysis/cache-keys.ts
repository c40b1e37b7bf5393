/** Determines which of a function's arguments a cached query and its cache key depend on. */

import { definitionOf, dependenciesOf } from '../../../analysis/values/data-flow';
import type { FileFacts, FunctionClause } from '../../../elixir/facts';
import { descendants, type Expr } from '../../../elixir/ir';

/** Returns the values that a query filters by at `e`: a pinned `^value`, or the keyword values of a `get_by` call. */
export function queryFilterValues(e: Expr): readonly Expr[] {
  if (e.kind === 'unary' && e.operator === '^') return [e.operand];
  if (e.kind !== 'call' || !/^get_by!?$/.test(e.name)) return [];
  const wanted = e.args.at(-1);
  return wanted?.kind === 'list' ? wanted.items.flatMap((item) => (item.kind === 'pair' ? [item.value] : [])) : [];
}

export const variableNamesIn = (e: Expr): ReadonlySet<string> =>
  new Set([...descendants(e)].flatMap((each) => (each.kind === 'variable' ? [each.name] : [])));

/** Returns the names of the parameters that `e` depends on. For a destructured parameter, returns all variables of its pattern. */
export function parameterNamesBehind(file: FileFacts, { clause }: FunctionClause, e: Expr): ReadonlySet<string> {
  const inner = new Set([...dependenciesOf(file, e)].flatMap((each) => [...variableNamesIn(definitionOf(file, each, 0))]));
  return new Set(clause.patterns.map(variableNamesIn).flatMap((names) => ([...names].some((name) => inner.has(name)) ? [...names] : [])));
}
