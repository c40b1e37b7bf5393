import { bindingOf, boundTo, usesOfPattern } from '../../analysis/values/bindings';
import { dependenciesOf, resultsOfFunction, sameValue } from '../../analysis/values/data-flow';
import { clockReads } from '../../analysis/values/known-functions';
import { isLogged } from '../../analysis/values/logging';
import { comesOnlyFrom, originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, fullNameOf, functionsIn, parentOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import { offering } from '../../lint/edits/attempt';
import type { Context, Finding, Rule } from '../../lint/rule';
import {
  comparisonsIn,
  differencesIn,
  isClockReading,
  isWallElapsed,
  readingOf,
  type TimeOperation,
  timeDifferencePatterns,
} from './analysis/clocks';
import { decidesLease } from './analysis/lease-words';
import { decidesLiveness } from './analysis/liveness';
import { purposeOf } from './analysis/purposes';
import { timeCheckAt } from './analysis/time-checks';
import { elapsedSuggestions, useMonotonicTime } from './edits/elapsed';

/** Text prefilter for a public zero-arity function that starts by reading a clock. Another file may subtract its results. */
const clockHelperPattern = /\bdef \w+(?:\(\))?,? do:?\s+[\w.:]*(?:time|timestamp|now)\b/;

export default {
  id: 'clock-wall-elapsed',
  summary: 'Elapsed time is computed from two wall-clock readings.',
  category: 'time',
  severity: 'info',
  hasSuggestions: true,
  fixable: 'unsafe',
  reportsAtOrigin: true,
  whyNoEdit: 'The edit must rewrite both readings and their difference as monotonic time, and here it cannot.',
  triggers: {
    calls: clockReads.wall,
    pattern: timeDifferencePatterns.map(({ source }) => new RegExp(`${source}|${clockHelperPattern.source}`)),
  },

  *check(file, context) {
    const jumps = (context.project?.otp?.major ?? 0) >= 26;
    for (const difference of differencesIn(file)) {
      if (!isWallElapsed(file, difference) || isMidpoint(file, difference) || isZoneOffset(file, difference)) continue;
      const fix = useMonotonicTime(file, difference);
      const purpose = purposeOf(file, difference.expr);
      const check = purpose === 'decides' ? timeCheckAt(file, difference.expr) : undefined;
      const isCritical = check !== undefined && (decidesLease(file, check) || decidesLiveness(file, check));
      const started = readingOf(file, difference.right);
      const isEarlier = started && started.range.start < difference.expr.range.start;
      yield {
        range: difference.expr.range,
        message: messageFor(file, difference),
        ...((isCritical || isTimeOfDay(difference) || (purpose === 'decides' && jumps && readsClocks(file, difference))) && {
          severity: 'warning',
        }),
        ...(isEarlier && { related: [{ message: 'The first reading is taken here.', range: started.range }] }),
        ...(fix ? { fix } : offering(() => elapsedSuggestions(file, difference, context.project))),
      };
    }
    yield* clockHelperFindings(file, context);
  },
} satisfies Rule;

const message =
  'Elapsed time measured with the wall clock: a clock step between the readings makes it wrong. Use `System.monotonic_time/1`.';

const usedAsDateMessage =
  'Elapsed time measured with the wall clock: a clock step makes it wrong. Keep the date, and measure with `System.monotonic_time/1`.';

const timeOfDayMessage =
  'Elapsed time measured with `Time`: it has no date, so the difference is negative across midnight. Use `System.monotonic_time/1`.';

/** Whether the difference is part of `first + div(second - first, 2)`, which yields a timestamp, not an elapsed time. */
function isMidpoint(file: FileFacts, { expr, right: first }: TimeOperation): boolean {
  const part = parentOf(file, expr);
  const sum = part && parentOf(file, part);
  return sum?.kind === 'binary' && sum.operator === '+' && [sum.left, sum.right].some((side) => sameValue(file, side, first));
}

/** Local time minus UTC is the offset of the time zone, not an elapsed time. */
function isZoneOffset(file: FileFacts, { left, right }: TimeOperation): boolean {
  const isLocal = (side: Expr): boolean =>
    [side, ...dependenciesOf(file, side)].some(
      (e) => e.kind === 'call' && hasAnyEffect(e, 'reads wall clock') && e.name.startsWith('local'),
    );
  return isLocal(left) !== isLocal(right);
}

/** Whether both operands always come from a clock call. Excludes a stored date that only defaults to the current time. */
function readsClocks(file: FileFacts, { left, right }: TimeOperation): boolean {
  return [left, right].every((end) => comesOnlyFrom(file, end, 'clock'));
}

/** Whether the difference uses `Time`, which goes wrong every midnight and not only on a clock step. */
const isTimeOfDay = ({ expr }: TimeOperation): boolean => expr.kind === 'call' && expr.module === 'Time';

function messageFor(file: FileFacts, difference: TimeOperation): string {
  if (isTimeOfDay(difference)) return timeOfDayMessage;
  return [difference.left, difference.right].some((side) => isUsedAsDate(file, side)) ? usedAsDateMessage : message;
}

/** Whether the reading is also used as a date, that is, for anything other than time arithmetic or logging. */
function isUsedAsDate(file: FileFacts, side: Expr): boolean {
  const isMeasuring = (by: Expr) =>
    by.kind === 'binary' || comparisonsIn(file, by).length > 0 || (by.kind === 'call' && hasAnyEffect(by, 'subtracts time', 'shifts time'));
  const uses = boundTo(file, side) ? usesOfPattern(file, bindingOf(file, side)?.at) : [];
  return uses.some((use) => !isMeasuring(parentOf(file, use) ?? use) && !isLogged(file, use));
}

const clockHelperMessage =
  'Elapsed time measured with the wall clock: callers subtract these readings, so a clock step makes the result wrong. Use `System.monotonic_time/1`.';

/** Reports public functions that only read the wall clock, if another file measures elapsed time with them. */
function* clockHelperFindings(file: FileFacts, context: Context): Iterable<Finding> {
  if (!context.project) return;
  for (const def of functionsIn(file)) {
    const result = def.kind === 'def' && def.arity === 0 && def.clauses.length === 1 ? resultsOfFunction(def) : [];
    const reading = result.length === 1 ? result[0] : undefined;
    if (!reading || !isClockReading(file, reading, 'wall')) continue;
    const name = fullNameOf(def);
    const related = context.project.code
      .gatherCalling(name, measurementsIn)
      .filter(({ clock, path }) => clock === name && path !== file.path)
      .map(({ path, range }) => ({ message: 'The elapsed time is computed here.', range, path }));
    if (related.length === 0) continue;
    yield { range: reading.range, message: clockHelperMessage, related };
  }
}

/** Finds subtractions whose operands both come from the same zero-arity function, such as `Clock.now()`. */
function measurementsIn(file: FileFacts) {
  return differencesIn(file).flatMap(({ expr, left, right }) => {
    const origins = [...originsOf(file, left), ...originsOf(file, right)];
    const [clock, ...others] = new Set(origins.map((o) => (o.kind === 'call' && o.path.length === 0 ? `${o.at.module}.${o.at.name}` : '')));
    return clock && others.length === 0 && callsTo(file, [`${clock}/0`]).length > 1 ? { clock, path: file.path, range: expr.range } : [];
  });
}
