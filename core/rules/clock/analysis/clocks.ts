/** Finds where a file subtracts or compares times, and which clock they were read from. */

import { definitionOf, sameValue } from '../../../analysis/values/data-flow';
import type { Clock } from '../../../analysis/values/known-functions';
import { allOrigins, type Origin, originsOf } from '../../../analysis/values/origins';
import { collect, type FileFacts, onceFor } from '../../../elixir/facts';
import { type Binary, type Call, calledName, descendants, type Expr } from '../../../elixir/ir';
import { hasAnyEffect, modulesWithEffect } from '../../../libraries/functions';

/** Two times that are subtracted or compared: `left - right`, `DateTime.diff(left, right)`, `left < right`, `DateTime.after?(left, right)`. */
export interface TimeOperation {
  readonly expr: Expr;
  readonly left: Expr;
  readonly right: Expr;
  readonly isDifference: boolean;
}

const dateModuleAlternatives = modulesWithEffect('shifts time').join('|');
const comparisonCalls = new RegExp(String.raw`^(?:${dateModuleAlternatives})\.(?:compare|after\?|before\?)$`);
const orderingOperators: ReadonlySet<string> = new Set(['<', '>', '<=', '>=']);

/** Text prefilter: a file that subtracts times matches both patterns. Only numeric times can be subtracted without `diff`. */
export const timeDifferencePatterns = [/diff\b|-\s|\)-|now-/, /diff\b|_time\b|to_unix|:(?:os|erlang|calendar)\./];

export const differencesIn = onceFor((file: FileFacts): readonly TimeOperation[] =>
  collect(file.exprs, (expr): readonly TimeOperation[] => {
    if (expr.kind === 'binary' && expr.operator === '-')
      return addends(expr.left).map((left) => ({ expr, left, right: expr.right, isDifference: true }));
    return expr.kind === 'call' && hasAnyEffect(expr, 'subtracts time') ? asTimeOperation(expr) : [];
  }),
);

function asTimeOperation(expr: Binary | Call): readonly TimeOperation[] {
  const [left, right] = expr.kind === 'call' ? expr.args : [expr.left, expr.right];
  return left && right ? [{ expr, left, right, isDifference: !isComparison(expr) }] : [];
}

const isComparison = (e: Expr): e is Binary | Call =>
  e.kind === 'binary' ? orderingOperators.has(e.operator) : comparisonCalls.test(calledName(e));

/** Splits a sum into its terms, so that `total + now - started` counts as a difference of `now` and `started`. */
function addends(e: Expr): readonly Expr[] {
  return e.kind === 'binary' && e.operator === '+' ? [...addends(e.left), ...addends(e.right)] : [e];
}

export const comparisonsIn = (file: FileFacts, within?: Expr): readonly TimeOperation[] =>
  (within ? [...descendants(within)] : file.exprs).filter(isComparison).flatMap(asTimeOperation);

/** Whether the value is always an unmodified reading of `clock`. With `shifted`: always a reading plus or minus a duration. */
export function isClockReading(file: FileFacts, e: Expr, clock: Clock, { shifted = false } = {}): boolean {
  return allOrigins(originsOf(file, e), (o) => o.kind === 'clock' && o.clock === clock && o.shifted === shifted);
}

/** Whether the value is always a monotonic reading, possibly plus or minus a duration. */
export const isMonotonic = (file: FileFacts, e: Expr): boolean =>
  allOrigins(originsOf(file, e), (o) => o.kind === 'clock' && o.clock === 'monotonic');

/** Returns the first clock call among the origins of the value. */
export function readingOf(file: FileFacts, e: Expr): Call | undefined {
  return originsOf(file, e).find((o) => o.kind === 'clock')?.at;
}

/** Whether the operands are two different wall-clock readings. */
export function isWallElapsed(file: FileFacts, { left, right }: TimeOperation): boolean {
  if (sameValue(file, left, right)) return false;
  return (
    (isClockReading(file, left, 'wall') && mayBeWallReading(file, right)) ||
    (isClockReading(file, right, 'wall') && mayBeWallReading(file, left))
  );
}

/** Whether the value is a wall-clock reading in at least one call of its function. Unknown callers may pass something else. */
function mayBeWallReading(file: FileFacts, e: Expr): boolean {
  const value = definitionOf(file, e);
  // In `stored || now`, only `stored` matters: the fallback gives no elapsed time.
  if (value.kind === 'binary' && value.operator === '||') return mayBeWallReading(file, value.left);
  const origins = originsOf(file, e);
  const isWall = (o: Origin): boolean => o.kind === 'clock' && o.clock === 'wall' && !o.shifted;
  // Exclude the state parameter of a callback: another rule covers times kept in process state.
  const isGiven = (o: Origin): boolean => o.kind === 'parameter' && !(o.clause.def.callback && o.index === o.clause.def.arity - 1);
  return origins.some(isWall) && origins.every((o) => isWall(o) || isGiven(o) || o.kind === 'message');
}
