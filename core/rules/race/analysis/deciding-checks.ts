/**
 * Finds checks of stored data that decide whether an update runs. Two requests that pass such a check write the same value. With an
 * increment or a lock that leaves the check outside, they would apply the change twice.
 */

import { callSiteOf, defineCallSearch, libraryEntryOf, maxCallDepth } from '../../../analysis/calls/call-graph';
import { referencesTo } from '../../../analysis/calls/references';
import type { Code } from '../../../analysis/summaries/project-code';
import {
  conditionsOf,
  statementsBefore,
  stepsMatchedBefore,
  testedValuesIn,
  testOutcomesAt,
} from '../../../analysis/values/control-dependence';
import { definitionOf, dependenciesOf } from '../../../analysis/values/data-flow';
import { nameInPattern } from '../../../analysis/values/pattern-matching';
import { directPatternsMatching } from '../../../analysis/values/result-branches';
import { ancestorPairsOf, type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { calledName, callsBelow, type Expr, isAtom, tagOf, tupleItems } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { readsOneRow } from './commits';
import { filtersByState, isSpentByItsFunction } from './lookup-filters';
import { readsField } from './row-checks';

const querySearch = defineCallSearch(
  /./,
  (code, step) => libraryEntryOf(code, step)?.does === 'reads rows' || /[Rr]epo\.(?:aggregate|exists\?|query!?)$/.test(step.calls),
);

/** Whether `e` runs only after a check of stored data in its function. The edit repeats checks of the field `rechecked`, so those pass. */
export function followsStoredCheck(code: Code, file: FileFacts, e: Expr, rechecked?: string): boolean {
  const readsRows = (part: Expr): boolean => {
    const site = part.kind === 'call' ? callSiteOf(file, part) : undefined;
    return site !== undefined && querySearch(code, site) !== undefined;
  };
  const tests = [...conditionsOf(file, e), ...testOutcomesAt(file, e)];
  const decides = (test: Expr): boolean =>
    [...dependenciesOf(file, test)].some(readsRows) &&
    !(rechecked && readsField(file, test, rechecked)) &&
    (!isLookup(code, file, test) || mayRunIfMissing(file, e, test));
  // A lookup that raises, such as `get_by!`, checks without a branch.
  const earlier = statementsBefore(file, e).flatMap(callsBelow);
  return tests.some(([test]) => decides(test)) || earlier.some((call) => readsRows(call) && isSpentByItsFunction(code, file, call));
}

/** Whether some caller runs the function of `e` only after a check of stored data. */
export function isDecidedByCaller(code: Code, file: FileFacts, e: Expr, rechecked?: string, hops = maxCallDepth): boolean {
  countSteps();
  const def = functionClauseOf(file, e)?.def;
  if (!def || hops === 0) return false;
  return referencesTo(code, file, def).some(
    ([use, home]) => followsStoredCheck(code, home, use, rechecked) || isDecidedByCaller(code, home, use, rechecked, hops - 1),
  );
}

const isMiss = (pattern: Expr | undefined): boolean => isAtom(pattern, 'nil') || isAtom(pattern, 'error') || tagOf(pattern) === 'error';

/** Whether `e` may run because the lookup found nothing, as after a search for an earlier payment. */
function mayRunIfMissing(file: FileFacts, e: Expr, test: Expr): boolean {
  if (testOutcomesAt(file, e).some(([each, holds]) => each === test && holds === (calledName(test) === 'Kernel.is_nil'))) return true;
  if (stepsMatchedBefore(file, e).some(({ pattern, value }) => value === test && isMiss(pattern))) return true;
  return [...ancestorPairsOf(file, e)].some(([above, own]) => {
    if (above.kind !== 'case' || above.subject !== test || own.kind !== 'clause') return false;
    const isMissTaken = above.clauses.slice(0, above.clauses.indexOf(own)).some(({ patterns }) => isMiss(patterns[0]));
    return isMiss(own.patterns[0]) || (own !== above.clauses[0] && !isMissTaken);
  });
}

/** Whether the test only asks if a row was found, and a second request would find it too. */
function isLookup(code: Code, file: FileFacts, test: Expr): boolean {
  if (test.kind === 'unary') return isLookup(code, file, test.operand);
  if (test.kind === 'match') return isLookup(code, file, test.value);
  if (test.kind === 'call' && calledName(test) === 'Kernel.is_nil') return test.args.every((arg) => isLookup(code, file, arg));
  const value = definitionOf(file, test);
  if (value.kind !== 'call' || value.name.endsWith('?')) return false;
  const found = directPatternsMatching(file, test)
    .filter((pattern) => !isMiss(pattern))
    .map((pattern) => (tagOf(pattern) === 'ok' && tupleItems(pattern)[1]) || pattern);
  const asksIfFound = found.every((pattern) => testedValuesIn(pattern).length === 0) && (readsOneRow(value) || found.some(nameInPattern));
  return asksIfFound && !filtersByState(code, file, value) && !isSpentByItsFunction(code, file, value);
}
