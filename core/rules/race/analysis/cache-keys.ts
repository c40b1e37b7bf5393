/** Determines which of a function's arguments a cached query and its cache key depend on. */

import { bindingOf } from '../../../analysis/values/bindings';
import { definitionOf, dependenciesOf, inputsOf, reachedFrom } from '../../../analysis/values/data-flow';
import { patternAround } from '../../../analysis/values/flow/parts';
import type { FileFacts, FunctionClause } from '../../../elixir/facts';
import { descendants, type Expr, isVariable } from '../../../elixir/ir';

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

/** Returns the first argument, or part of one, that `value` uses and `key` lacks. A key with a whole struct has all its fields. */
export function partMissingFromKey(file: FileFacts, clause: FunctionClause, value: Expr, key: Expr): Expr | undefined {
  const partsOf = (root: Expr) =>
    [...reachedFrom([root], (e) => (argumentPathOf(file, clause, e) ? [] : inputsOf(file, e)))].flatMap((e) => {
      const path = argumentPathOf(file, clause, e);
      return path ? { e, path } : [];
    });
  const known = partsOf(key);
  return partsOf(value).find(({ path }) => !known.some((part) => part.path.every((step, at) => step === path[at])))?.e;
}

/** Locates `e` in the arguments: `['1', '.id']` for the second one's `id`, whether read as a field or bound in the head. */
function argumentPathOf(file: FileFacts, owner: FunctionClause, e: Expr): readonly string[] | undefined {
  if (e.kind === 'field') return argumentPathOf(file, owner, e.subject)?.concat(`.${e.name}`);
  // The variables of a decorator have no binding, so the head is searched by name.
  if (e.kind !== 'variable' || (bindingOf(file, e)?.source.from ?? 'parameter') !== 'parameter') return undefined;
  const { patterns } = owner.clause;
  const bound = patterns.flatMap((pattern) => [...descendants(pattern)]).find((each) => isVariable(each, e.name));
  const [pattern, path] = bound ? patternAround(file, bound) : [];
  return pattern && path && [String(patterns.indexOf(pattern)), ...path];
}
