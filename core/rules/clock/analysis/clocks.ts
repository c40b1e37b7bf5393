/** Clock arithmetic in a file: where times are subtracted and compared, and of which clock they are. */

import { boundTo, usesOfPattern } from '../../../analysis/values/bindings';
import { definitionOf, sameValue } from '../../../analysis/values/data-flow';
import { type Clock, clockOf } from '../../../analysis/values/known-functions';
import { allOrigins, type Origin, originsOf } from '../../../analysis/values/origins';
import { isStatement } from '../../../analysis/values/result-branches';
import { collect, type FileFacts, functionClauseOf, onceFor, parentOf, stepsUpFrom } from '../../../elixir/facts';
import { type Binary, type Call, calledName, descendants, type Expr } from '../../../elixir/ir';
import { doesAny, modulesThat } from '../../../libraries/functions';

/** `left - right`, `DateTime.diff(left, right)`, `:timer.now_diff(left, right)`. */
export interface Difference {
  readonly expr: Binary | Call;
  readonly left: Expr;
  readonly right: Expr;
}

/** `left < right`, `DateTime.compare(left, right)`, `DateTime.after?(left, right)`. */
export type Comparison = Difference;

const dates = modulesThat('shifts time').join('|');
const comparisonCalls = new RegExp(String.raw`^(?:${dates})\.(?:compare|after\?|before\?)$`);
const comparisons: ReadonlySet<string> = new Set(['<', '>', '<=', '>=']);

/** Both stand in a file that subtracts times: only those that are numbers do without `diff`. */
export const differenceText = [/diff\b|-\s|\)-|now-/, /diff\b|_time\b|to_unix|:(?:os|erlang|calendar)\./];

export const differencesIn = onceFor((file: FileFacts): readonly Difference[] =>
  collect(file.exprs, (expr): readonly Difference[] => {
    if (expr.kind === 'binary' && expr.operator === '-') return addends(expr.left).map((left) => ({ expr, left, right: expr.right }));
    return expr.kind === 'call' && doesAny(expr, 'subtracts time') ? operandsOf(expr) : [];
  }),
);

function operandsOf(expr: Binary | Call): readonly Difference[] {
  const [left, right] = expr.kind === 'call' ? expr.args : [expr.left, expr.right];
  return left && right ? [{ expr, left, right }] : [];
}

const isComparison = (e: Expr): e is Binary | Call =>
  e.kind === 'binary' ? comparisons.has(e.operator) : comparisonCalls.test(calledName(e));

/** `total + now - started` is also the difference of `now` and `started`. */
function addends(e: Expr): readonly Expr[] {
  return e.kind === 'binary' && e.operator === '+' ? [...addends(e.left), ...addends(e.right)] : [e];
}

export const comparisonsIn = (file: FileFacts, within?: Expr): readonly Comparison[] =>
  (within ? [...descendants(within)] : file.exprs).filter(isComparison).flatMap(operandsOf);

/** Whether the value is certainly a reading of the clock, as it was read. */
export function isReading(file: FileFacts, e: Expr, clock: Clock): boolean {
  return allOrigins(originsOf(file, e), (o) => o.kind === 'clock' && o.clock === clock && !o.shifted);
}

/** Whether the value is certainly a reading of the clock moved by something: a deadline, the start of a window. */
export function isShiftedReading(file: FileFacts, e: Expr, clock: Clock): boolean {
  return allOrigins(originsOf(file, e), (o) => o.kind === 'clock' && o.clock === clock && o.shifted);
}

/** Whether the value is certainly of the monotonic clock, as it was read or moved. */
export const isMonotonic = (file: FileFacts, e: Expr): boolean =>
  allOrigins(originsOf(file, e), (o) => o.kind === 'clock' && o.clock === 'monotonic');

/** The first reading of a clock from which the value comes. */
export function readingOf(file: FileFacts, e: Expr): Call | undefined {
  return originsOf(file, e).find((o) => o.kind === 'clock')?.at;
}

/** Both are readings of the wall clock, at two moments of one run. */
export function isWallElapsed(file: FileFacts, { left, right }: Difference): boolean {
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

/** The clock reading that the expression is: written right here, or bound whole to the variable that it is. */
export function directReading(file: FileFacts, e: Expr): Call | undefined {
  if (e.kind === 'call') return clockOf(e) ? e : undefined;
  const value = boundTo(file, e);
  return value?.kind === 'call' && clockOf(value) && functionClauseOf(file, value) === functionClauseOf(file, e) ? value : undefined;
}

/** Everything that reads the variable to which a clock reading is bound; none when it is used where it stands. */
export function readersOf(file: FileFacts, reading: Call): readonly Expr[] | undefined {
  const parent = parentOf(file, reading);
  if (parent?.kind !== 'match' || parent.pattern.kind !== 'variable') return [];
  return isStatement(file, parent) ? usesOfPattern(file, parent.pattern) : undefined;
}

/** Whether something else than arithmetic, comparison or logging is done with the value: it is sent, stored, shown. */
export const leaves = (file: FileFacts, e: Expr): boolean => knownLeaving(e, file);

const knownLeaving = onceFor((e: Expr, file: FileFacts): boolean => {
  for (const [parent, below] of stepsUpFrom(file, e)) {
    if ((parent.kind === 'call' && doesAny(parent, 'subtracts time')) || comparisonCalls.test(calledName(parent))) return false;
    if (parent.kind === 'binary' && (comparisons.has(parent.operator) || /^[-=!]/.test(parent.operator))) return false;
    if (parent.kind === 'call')
      return !new RegExp(`^(?:Logger|Kernel|Process|System|${dates}|:telemetry|:erlang)\\.`).test(calledName(parent));
    if (parent.kind === 'tuple' || parent.kind === 'list' || parent.kind === 'pair') return true;
    if (parent.kind === 'block' || parent.kind === 'clause' || parent.kind === 'fn')
      return parent.kind === 'block' && parent.body.at(-1) === below;
    if (parent.kind === 'if' || parent.kind === 'case' || parent.kind === 'cond') return false;
  }
  return true;
});
