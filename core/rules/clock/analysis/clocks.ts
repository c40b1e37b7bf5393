/** Clock arithmetic in a file: where times are subtracted and compared, and of which clock they are. */

import { definitionOf, sameValue } from '../../../analysis/values/data-flow';
import type { Clock } from '../../../analysis/values/known-functions';
import { allOrigins, type Origin, originsOf } from '../../../analysis/values/origins';
import { collect, type FileFacts, onceFor } from '../../../elixir/facts';
import { type Binary, type Call, calledName, descendants, type Expr } from '../../../elixir/ir';
import { doesAny, modulesThat } from '../../../libraries/functions';

/** Two times that are subtracted or compared: `left - right`, `DateTime.diff(left, right)`, `left < right`, `DateTime.after?(left, right)`. */
export interface Operation {
  readonly expr: Expr;
  readonly left: Expr;
  readonly right: Expr;
  readonly isDifference: boolean;
}

const dates = modulesThat('shifts time').join('|');
const comparisonCalls = new RegExp(String.raw`^(?:${dates})\.(?:compare|after\?|before\?)$`);
const comparisons: ReadonlySet<string> = new Set(['<', '>', '<=', '>=']);

/** Both stand in a file that subtracts times: only those that are numbers do without `diff`. */
export const differenceText = [/diff\b|-\s|\)-|now-/, /diff\b|_time\b|to_unix|:(?:os|erlang|calendar)\./];

export const differencesIn = onceFor((file: FileFacts): readonly Operation[] =>
  collect(file.exprs, (expr): readonly Operation[] => {
    if (expr.kind === 'binary' && expr.operator === '-')
      return addends(expr.left).map((left) => ({ expr, left, right: expr.right, isDifference: true }));
    return expr.kind === 'call' && doesAny(expr, 'subtracts time') ? operandsOf(expr) : [];
  }),
);

function operandsOf(expr: Binary | Call): readonly Operation[] {
  const [left, right] = expr.kind === 'call' ? expr.args : [expr.left, expr.right];
  return left && right ? [{ expr, left, right, isDifference: !isComparison(expr) }] : [];
}

const isComparison = (e: Expr): e is Binary | Call =>
  e.kind === 'binary' ? comparisons.has(e.operator) : comparisonCalls.test(calledName(e));

/** `total + now - started` is also the difference of `now` and `started`. */
function addends(e: Expr): readonly Expr[] {
  return e.kind === 'binary' && e.operator === '+' ? [...addends(e.left), ...addends(e.right)] : [e];
}

export const comparisonsIn = (file: FileFacts, within?: Expr): readonly Operation[] =>
  (within ? [...descendants(within)] : file.exprs).filter(isComparison).flatMap(operandsOf);

/** Whether the value is certainly a reading of the clock: as it was read, or `shifted` to a deadline or the start of a window. */
export function isReading(file: FileFacts, e: Expr, clock: Clock, { shifted = false } = {}): boolean {
  return allOrigins(originsOf(file, e), (o) => o.kind === 'clock' && o.clock === clock && o.shifted === shifted);
}

/** Whether the value is certainly of the monotonic clock, as it was read or moved. */
export const isMonotonic = (file: FileFacts, e: Expr): boolean =>
  allOrigins(originsOf(file, e), (o) => o.kind === 'clock' && o.clock === 'monotonic');

/** The first reading of a clock from which the value comes. */
export function readingOf(file: FileFacts, e: Expr): Call | undefined {
  return originsOf(file, e).find((o) => o.kind === 'clock')?.at;
}

/** Both are readings of the wall clock, at two moments of one run. */
export function isWallElapsed(file: FileFacts, { left, right }: Operation): boolean {
  if (sameValue(file, left, right)) return false;
  return (isReading(file, left, 'wall') && isPassedReading(file, right)) || (isReading(file, right, 'wall') && isPassedReading(file, left));
}

/** A reading of the wall clock, at least in one call of the function: what other callers pass is not known. */
function isPassedReading(file: FileFacts, e: Expr): boolean {
  const value = definitionOf(file, e);
  // Of `stored || now` only what was stored makes a difference.
  if (value.kind === 'binary' && value.operator === '||') return isPassedReading(file, value.left);
  const origins = originsOf(file, e);
  const isWall = (o: Origin): boolean => o.kind === 'clock' && o.clock === 'wall' && !o.shifted;
  // A time in the state of a process has a rule of its own.
  const isGiven = (o: Origin): boolean => o.kind === 'parameter' && !(o.clause.def.callback && o.index === o.clause.def.arity - 1);
  return origins.some(isWall) && origins.every((o) => isWall(o) || isGiven(o) || o.kind === 'message');
}
