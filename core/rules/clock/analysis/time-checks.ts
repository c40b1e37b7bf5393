/** Finds where a module checks a time against the wall clock, and which checks share a clock reading. */

import { addToGroup, collect, type FileFacts, moduleOf, onceFor } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { comparisonsIn, differencesIn, isClockReading, type TimeOperation } from './clocks';
import { isOrderingGuard } from './match-specs';
import { isDuration, isOwnWallReading, type TimeTrace, traceOf } from './time-flow';

/** An operation with the current wall-clock time, possibly plus or minus a duration, as one operand. */
export interface TimeCheck extends TimeOperation {
  readonly now: Expr;
  readonly time: Expr;
  /** The origins of `time`. */
  readonly trace: TimeTrace;
}

/** Returns the file's differences, then its comparisons, including ETS match specification guards such as `{:<, :"$1", cutoff}`. */
export const timeOperationsIn = onceFor((file: FileFacts): readonly TimeOperation[] => [
  ...differencesIn(file),
  ...comparisonsIn(file),
  ...collect(file.exprs, (expr) => {
    if (expr.kind !== 'tuple' || !isOrderingGuard(expr)) return [];
    const [, left, right] = expr.items;
    return left && right ? [{ expr, left, right, isDifference: false }] : [];
  }),
]);

export const timeChecksIn = onceFor((file: FileFacts): readonly TimeCheck[] => {
  const checks = new Map<Expr, TimeCheck>();
  for (const operation of timeOperationsIn(file)) {
    const { expr, left, right, isDifference } = operation;
    if (checks.has(expr) || moduleOf(file, expr)?.schema) continue;
    const [ofLeft, ofRight] = [currentTimeScore(file, left), currentTimeScore(file, right)];
    const [now, time] = ofLeft >= ofRight ? [left, right] : [right, left];
    if (Math.max(ofLeft, ofRight) === 0 || (ofLeft === ofRight && !isDifference)) continue;
    // A value compared directly with the current time is a timestamp, even if it is named like a duration.
    const isCompared = !isDifference && Math.max(ofLeft, ofRight) === 2;
    if (isDuration(file, time, !isCompared)) continue;
    checks.set(expr, { ...operation, now, time, trace: traceOf(file, time) });
  }
  return [...checks.values()];
});

/**
 * Ranks how likely an operand is "now": 2 for a wall-clock reading that was never stored, 1 for such a reading plus or minus a duration,
 * else 0.
 */
function currentTimeScore(file: FileFacts, e: Expr): number {
  if (isClockReading(file, e, 'wall')) return 2;
  if (isClockReading(file, e, 'wall', { shifted: true })) return 1;
  if (e.kind !== 'variable' && e.kind !== 'binary') return 0;
  const trace = traceOf(file, e);
  return !isOwnWallReading(trace) || trace.isStored ? 0 : trace.shifts.size > 0 ? 1 : 2;
}

/** Returns both the wall-clock and the monotonic readings of a trace. */
export const wallAndMonotonicReadingsOf = ({ readings, monotonic }: TimeTrace): readonly Call[] => [...readings, ...monotonic];

const operandTracesOf = (file: FileFacts, { left, right }: TimeOperation): readonly TimeTrace[] => [
  traceOf(file, left),
  traceOf(file, right),
];

/** Maps each clock reading to the operations that use it. Subtracting a duration does not count. */
const operationsByReading = onceFor((file: FileFacts): ReadonlyMap<Call, readonly TimeOperation[]> => {
  const found = new Map<Call, TimeOperation[]>();
  for (const operation of timeOperationsIn(file)) {
    if (operation.expr.kind === 'binary' && operation.expr.operator === '-' && isDuration(file, operation.right)) continue;
    for (const reading of operandTracesOf(file, operation).flatMap(wallAndMonotonicReadingsOf)) addToGroup(found, reading, operation);
  }
  return found;
});

/** No edit is offered if it would have to change more operations than this. */
const maxConnectedOperations = 40;

/**
 * Collects the operations that transitively share a clock reading with `start` or `readings`, and the traces of their operands. Undefined
 * if there are too many.
 */
export function connectedOperations(file: FileFacts, start: readonly TimeOperation[], readings: readonly Call[] = []) {
  const operations = new Map(start.map((operation) => [operation.expr, operation]));
  const own = (operation: TimeOperation) => operandTracesOf(file, operation).flatMap(wallAndMonotonicReadingsOf);
  const reached = new Set([...readings, ...start.flatMap(own)]);
  for (const reading of reached) {
    for (const other of operationsByReading(file).get(reading) ?? []) {
      if (operations.has(other.expr)) continue;
      if (operations.set(other.expr, other).size > maxConnectedOperations) return undefined;
      for (const next of own(other)) reached.add(next);
    }
  }
  const all = [...operations.values()];
  return { operations: all, traces: all.flatMap((operation) => operandTracesOf(file, operation)), readings: [...reached] };
}

/** Returns a key for `Finding.about` that identifies the checked time by its field and the readings that set it. */
export function recordedTimeKey(file: FileFacts, { expr, trace }: TimeCheck): string {
  const [field = ''] = trace.fields.keys();
  const readings = [...trace.readings].map(({ id }) => id).sort();
  return field === '' && readings.length === 0 ? `${expr.id}` : `${moduleOf(file, expr)?.name} ${field} ${readings.join()}`;
}

const checksByExpr = onceFor((file: FileFacts) => new Map(timeChecksIn(file).map((check) => [check.expr, check])));

export const timeCheckAt = (file: FileFacts, e: Expr): TimeCheck | undefined => checksByExpr(file).get(e);
