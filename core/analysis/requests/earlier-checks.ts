/** Lists what a function tests before it reaches an expression: fields of structs, and the results of calls. */

import { ancestorsOf, exprsIn, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import { atomOrTagOf, children, descendants, type Expr, isEnumeration } from '../../elixir/ir';
import { isMulti } from '../../libraries/ecto';
import { hasAnyEffect } from '../../libraries/functions';
import { contains } from '../../text/positions';
import { isRepoCall } from '../stores/store-calls';
import { bindingOf, pathInPatternOf } from '../values/bindings';
import { alwaysAborts, conditionsOf, testedValuesIn } from '../values/control-dependence';
import { branchesOf, clausesOf, dependenciesOf, inputsOf, precedes, reachedFrom } from '../values/data-flow';
import { isStatement } from '../values/result-branches';
import { testsState } from './fields-read';

export interface Check {
  /** The read of a field, the pair of a pattern, or a call. */
  readonly at: Expr;
  /** The expression that gets the checked value: `at` itself, or the value that its pattern is matched against. */
  readonly value: Expr;
  /** Undefined for a call. */
  readonly field?: string;
  /** For a call: whether the function goes on to use its result, so that the test only asks whether there is one. */
  readonly isFetch?: boolean;
  /** For a field: whether it is a condition of the query `value`, whose rows the function goes on to use. */
  readonly isFilter?: true;
}

/** `isOpaque` marks the calls whose arguments decide nothing, such as a write. */
export function checksBefore(file: FileFacts, site: Expr, isOpaque: (e: Expr) => boolean): readonly Check[] {
  const own = functionClauseOf(file, site);
  if (!own) return [];
  const isEarlier = (e: Expr): boolean => e.range.end <= site.range.end && e !== site && precedes(file, e, site);
  const inputs = dependenciesOf(file, site);
  // An earlier branch matters if it chooses an argument, can end the function, or can end the `Ecto.Multi` that it is a step of.
  const deciding = exprsIn(file, own).filter((e) => {
    if (e.kind === 'arrow') return contains(parentOf(file, e)?.range ?? e.range, site.range) || isInMultiStep(file, e);
    const branches = branchesOf(e);
    return branches.length === 0 || contains(e.range, site.range) || inputs.has(e) || branches.some(alwaysAborts) || isInMultiStep(file, e);
  });
  const tests = [...conditionsOf(file, site).map(([test]) => test), ...deciding.flatMap((e) => testsIn(file, e)).filter(isEarlier)];
  // The value of a pair is data to store, as in `case create_sale(%{cashier_id: user.id})`, and decides nothing.
  const isEnd = (e: Expr): boolean => e.kind === 'pair' || e.kind === 'field' || isOpaque(e);
  const values = [...reachedFrom(tests, (e) => (isEnd(e) ? [] : inputsOf(file, e)))].flatMap((at): readonly Check[] => {
    const last = pathInPatternOf(file, at).at(-1);
    const field = at.kind === 'field' ? at.name : last?.step === 'key' ? last.key : undefined;
    return field === undefined ? (at.kind === 'call' ? [{ at, value: at, isFetch: inputs.has(at) }] : []) : [{ at, value: at, field }];
  });
  const heads = clausesOf(own.def)
    .filter(({ range }) => range.start <= own.clause.range.start && (!own.def.callback || range === own.clause.range))
    .flatMap(({ patterns }) => patterns.flatMap((pattern) => checksInPattern(pattern, pattern)));
  const matches = deciding.flatMap((e) => {
    if (e.kind === 'case' && isEarlier(e.subject))
      return e.clauses.flatMap(({ patterns, range }) =>
        range.start < site.range.start ? patterns.flatMap((pattern) => checksInPattern(pattern, e.subject)) : [],
      );
    return (e.kind === 'match' || e.kind === 'arrow') && isEarlier(e.value) ? checksInPattern(e.pattern, e.value) : [];
  });
  return [...values, ...heads, ...matches, ...filtersBehind(file, site)];
}

/** The conditions of the queries whose rows `site` is given, or runs for. */
function filtersBehind(file: FileFacts, site: Expr): readonly Check[] {
  const collections = [...ancestorsOf(file, site)]
    .filter(isEnumeration)
    .flatMap((loop) => (loop.kind === 'for' ? loop.steps : children(loop).slice(0, 1)));
  const inputs = reachedFrom([site, ...collections], (e) => (e.kind === 'arrow' ? [e.value] : inputsOf(file, e)));
  const queries = [...inputs].filter((e) => e.kind === 'call' && e !== site && isRepoCall(e) && hasAnyEffect(e, 'reads rows'));
  return queries.flatMap((value) =>
    [...dependenciesOf(file, value)].flatMap((at): readonly Check[] => {
      const isKeyword = at.kind === 'pair' && parentOf(file, at)?.kind === 'list';
      const field = isKeyword ? atomOrTagOf(at.key) : at.kind === 'field' && !bindingOf(file, at.subject) ? at.name : undefined;
      return field !== undefined && testsState(file, at) ? [{ at, value, field, isFilter: true }] : [];
    }),
  );
}

const isInMultiStep = (file: FileFacts, e: Expr): boolean =>
  [...ancestorsOf(file, e)].some(
    (above) => above.kind === 'call' && isMulti(above) && above.name === 'run' && contains(above.args[2]?.range ?? above.callee, e.range),
  );

/** The values by which `e` branches or raises. */
function testsIn(file: FileFacts, e: Expr): readonly Expr[] {
  switch (e.kind) {
    case 'if':
      return [e.condition];
    case 'case':
      return [e.subject];
    case 'cond':
      return e.clauses.flatMap(({ patterns }) => patterns);
    case 'match':
    case 'arrow':
      return testedValuesIn(e.pattern).length > 0 ? [e.value] : [];
    default:
      return e.kind === 'call' && e.name.endsWith('!') && isStatement(file, e) ? [e] : [];
  }
}

const checksInPattern = (pattern: Expr, value: Expr): readonly Check[] =>
  [...descendants(pattern)].flatMap((at) => {
    const field = at.kind === 'pair' && at.key.kind === 'atom' && testedValuesIn(at).length > 0 ? atomOrTagOf(at.key) : undefined;
    return field === undefined ? [] : { at, value, field };
  });
