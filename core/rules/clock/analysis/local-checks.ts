/** A check of a wall-clock time that the module itself recorded, and is not seen to send to another node or persist. */

import { ancestorsOf, callsTo, type FileFacts, functionClauseOf, type ModuleDef, moduleOf, onceFor, textOf } from '../../../elixir/facts';
import type { RelatedPlace } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { differencesIn, isClockReading, isWallElapsed } from './clocks';
import { escapesModule, isSentOrStored, packedReadings, readingsReturnedBy } from './escapes';
import { decidesLease, isCredential } from './lease-words';
import { decidesLiveness } from './liveness';
import { isInMemoryOnly } from './persisted-fields';
import { purposeOf } from './purposes';
import { type TimeCheck, timeChecksIn } from './time-checks';
import { hasReadingIn, isOwnWallReading, readingsIn, type TimeTrace, traceOf } from './time-flow';

export interface LocalCheck extends TimeCheck {
  readonly isLiveness: boolean;
  /** Whether other modules receive the time too. They may need it as a date. */
  readonly isEscaping: boolean;
  /** Whether a reading of the time is also packed into bits, where it has to stay wall-clock time. */
  readonly isPacked: boolean;
  /** Whether the time is named after a credential, whose validity needs real dates. */
  readonly mayBeDate: boolean;
}

/**
 * Returns the checks of node-local times, most important first, because only the first check of each time is reported. Excludes leases and
 * differences of two readings within one call, which other rules cover.
 */
export function localChecksIn(file: FileFacts, project: ProjectFacts | undefined): readonly LocalCheck[] {
  const elapsed = new Set<unknown>(differencesIn(file).flatMap((difference) => (isWallElapsed(file, difference) ? difference.expr : [])));
  const checks = timeChecksIn(file).flatMap((found): readonly LocalCheck[] => {
    if (!isOwnWallReading(found.trace) || elapsed.has(found.expr) || decidesLease(file, found)) return [];
    const check = escapesModule(file, found.expr, found.trace, project) ? narrowToCheckedRecord(file, found) : found;
    const { expr, time, trace } = check;
    const module = moduleOf(file, expr);
    if (isSentOrStored(file, trace) || (module && isHybridClock(module, file)) || isHistoryQuery(file, check)) return [];
    if (keepsIdsInOrder(file, check)) return [];
    if (!trace.isStored && ((trace.shifts.size === 0 && check.isDifference) || hasOneReading(file, check))) return [];
    if (![...trace.fields.keys()].every((name) => isInMemoryOnly(file, time, name, project))) return [];
    const isEscaping = escapesModule(file, expr, trace, project);
    const mayBeDate = isCredential(file, time);
    const isPacked = hasReadingIn(trace, packedReadings(file));
    return [{ ...check, isEscaping, isPacked, mayBeDate, isLiveness: !isEscaping && !mayBeDate && decidesLiveness(file, check) }];
  });
  const rank = ({ expr, isLiveness, mayBeDate }: LocalCheck): number =>
    isLiveness ? 0 : mayBeDate || purposeOf(file, expr) === 'shown' ? 2 : 1;
  return checks.sort((a, b) => rank(a) - rank(b) || a.expr.range.start - b.expr.range.start);
}

/**
 * Narrows the trace to the readings that the checked record holds. The tracer matches fields by name, so it also picks up the `timestamp`
 * of unrelated records.
 */
function narrowToCheckedRecord(file: FileFacts, check: TimeCheck): TimeCheck {
  const { time, trace } = check;
  if (time.kind !== 'field' || traceOf(file, time.subject).isExternal) return check;
  const readings = new Set([...readingsIn(file, [time.subject])].filter((reading) => trace.readings.has(reading)));
  return readings.size > 0 ? { ...check, trace: { ...trace, readings } } : check;
}

/**
 * Whether both operands come from a single reading, as in `now > now - 100 + ttl`. Such a check is assumed to be unaffected by a clock
 * step.
 */
const hasOneReading = (file: FileFacts, { now, trace }: TimeCheck): boolean =>
  new Set([...trace.readings, ...traceOf(file, now).readings]).size === 1;

/**
 * Whether the check compares two readings without a duration, and either asks if the clock went back or has its time packed into an id.
 * Such a time is no deadline, and ids from monotonic time would repeat after a restart.
 */
function keepsIdsInOrder(file: FileFacts, { expr, left, now, trace, isDifference }: TimeCheck): boolean {
  const shiftsOf = ({ shifts }: TimeTrace): string => [...new Set([...shifts].map(({ range }) => textOf(file, range)))].sort().join();
  // A shift that both sides share is an epoch.
  if (shiftsOf(trace) !== shiftsOf(traceOf(file, now))) return false;
  // `last - now` is how long a generator of ids waits for the clock to catch up.
  if (isDifference) return now !== left && hasReadingIn(trace, packedReadings(file));
  const asksIfEarlier = expr.kind === 'binary' && (now === left ? ['<', '>='] : ['>', '<=']).includes(expr.operator);
  // A time in a table may be advanced by `:ets.update_counter`, which the trace does not show.
  return (asksIfEarlier && trace.fields.size > 0) || hasReadingIn(trace, packedReadings(file));
}

/** Whether the check selects rows by their date, and its function returns them with that date. */
function isHistoryQuery(file: FileFacts, { expr, trace }: TimeCheck): boolean {
  const own = functionClauseOf(file, expr);
  const selects =
    expr.kind === 'tuple' ||
    [...ancestorsOf(file, expr)].some(
      (e) => e.kind === 'for' || (e.kind === 'call' && /^(?:filter|reject|(?:take|drop)_while)$/.test(e.name)),
    );
  if (own?.def.kind !== 'def' || !selects || trace.shifts.size > 0) return false;
  return hasReadingIn(trace, readingsReturnedBy(own, file));
}

/**
 * Whether the module takes the `max` of the wall clock and another value. That indicates a hybrid logical clock, which needs wall time and
 * tolerates clock steps.
 */
const isHybridClock = onceFor((module: ModuleDef, file: FileFacts): boolean =>
  callsTo(file, ['Kernel.max', 'Enum.max'], module).some(({ args }) =>
    args.flatMap((arg) => (arg.kind === 'list' ? arg.items : [arg])).some((e) => isClockReading(file, e, 'wall')),
  ),
);

export const clockAdviceFor = ({ isEscaping, isPacked }: LocalCheck): string =>
  isEscaping || isPacked ? 'Keep this date, and add a monotonic reading.' : 'Use `System.monotonic_time/1`.';

export const recordingLocations = ({ trace }: TimeCheck): readonly RelatedPlace[] =>
  [...trace.readings]
    .sort((a, b) => a.range.start - b.range.start)
    .slice(0, 3)
    .map(({ range }) => ({ message: 'The time is recorded here.', range }));
