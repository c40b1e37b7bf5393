/**
 * Finds checks of stored data that decide whether an update runs. Two requests that pass such a check write the same value. With an
 * increment or a lock that leaves the check outside, they would apply the change twice.
 */

import { callSiteOf, defineCallSearch, libraryEntryOf, maxCallDepth } from '../../../analysis/calls/call-graph';
import { referencesTo } from '../../../analysis/calls/references';
import type { Code } from '../../../analysis/summaries/project-code';
import { conditionsOf, testedValuesIn, testOutcomesAt } from '../../../analysis/values/control-dependence';
import { definitionOf, dependenciesOf } from '../../../analysis/values/data-flow';
import { nameInPattern } from '../../../analysis/values/pattern-matching';
import { directPatternsMatching } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { calledName, type Expr, hasPart, isAtom, labelOf, tagOf, tupleItems } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { readsOneRow } from './commits';

const querySearch = defineCallSearch(
  /./,
  (code, step) => libraryEntryOf(code, step)?.does === 'reads rows' || /[Rr]epo\.(?:aggregate|exists\?|query!?)$/.test(step.calls),
);

/** Whether `e` runs only after a check of stored data in its function. */
export function followsStoredCheck(code: Code, file: FileFacts, e: Expr): boolean {
  const readsRows = (part: Expr): boolean => {
    const site = part.kind === 'call' ? callSiteOf(file, part) : undefined;
    return site !== undefined && querySearch(code, site) !== undefined;
  };
  const tests = [...conditionsOf(file, e), ...testOutcomesAt(file, e)];
  return tests.some(([test]) => !isLookup(file, test) && [...dependenciesOf(file, test)].some(readsRows));
}

/** Whether some caller runs the function of `e` only after a check of stored data. */
export function isDecidedByCaller(code: Code, file: FileFacts, e: Expr, hops = maxCallDepth): boolean {
  countSteps();
  const def = functionClauseOf(file, e)?.def;
  if (!def || hops === 0) return false;
  return referencesTo(code, file, def).some(
    ([use, home]) => followsStoredCheck(code, home, use) || isDecidedByCaller(code, home, use, hops - 1),
  );
}

/** A lookup such as that of a pending payment also checks that the step is still to do. */
function filtersByStatus(query: Expr): boolean {
  return hasPart(query, (part) => (part.kind === 'field' || part.kind === 'atom') && /^(?:status|state)$/.test(labelOf(part)));
}

/** Whether the test only asks if a row was found. */
function isLookup(file: FileFacts, test: Expr): boolean {
  if (test.kind === 'unary') return isLookup(file, test.operand);
  if (test.kind === 'match') return isLookup(file, test.value);
  if (test.kind === 'call' && calledName(test) === 'Kernel.is_nil') return test.args.every((arg) => isLookup(file, arg));
  const value = definitionOf(file, test);
  if (value.kind !== 'call' || value.name.endsWith('?') || filtersByStatus(value)) return false;
  const found = directPatternsMatching(file, test)
    .filter((pattern) => !isAtom(pattern, 'nil') && !isAtom(pattern, 'error') && tagOf(pattern) !== 'error')
    .map((pattern) => (tagOf(pattern) === 'ok' && tupleItems(pattern)[1]) || pattern);
  return found.every((pattern) => testedValuesIn(pattern).length === 0) && (readsOneRow(value) || found.some(nameInPattern));
}
