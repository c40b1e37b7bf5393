/** Suggestions that change the unit or the clock of a reading, together with the readings that it is compared with. */

import { lastPart } from '../../../analysis/sources/project-sources';
import { isOnlyUse } from '../../../analysis/values/bindings';
import { definitionOf, dependenciesInFileOf } from '../../../analysis/values/data-flow';
import { clockOf, isOwnNodeCall } from '../../../analysis/values/known-functions';
import { wordsOfExprs } from '../../../analysis/values/name-words';
import { callsTo, type FileFacts, type ModuleDef, moduleOf, onceFor, textOf } from '../../../elixir/facts';
import { bothOrders, type Call, callsBelow, type Expr } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import { suggestFix } from '../../../lint/edits/code';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';
import { hasLivenessName } from '../analysis/liveness';
import { connectedOperations, timeOperationsIn, wallAndMonotonicReadingsOf } from '../analysis/time-checks';
import { isDuration, traceOf, wallReadingIn } from '../analysis/time-flow';
import { parenthesiseIfNeeded, unitCodeAt } from './monotonic-rewrite';

export const toSystemTime = (file: FileFacts, { callee }: Call): TextEdit =>
  replace(callee, textOf(file, callee).replace('monotonic_time', 'system_time'));

const nativeUnitExprs = onceFor(
  (file: FileFacts): ReadonlySet<Expr> =>
    new Set(
      callsTo(file, ['System.convert_time_unit', ':erlang.convert_time_unit', ':telemetry.execute']).flatMap((call) =>
        dependenciesInFileOf(file, call),
      ),
    ),
);

/** Returns the monotonic readings that the module compares with a received or loaded time. */
const readingsComparedWithLoadedTime = onceFor((module: ModuleDef, file: FileFacts): readonly Call[] =>
  timeOperationsIn(file)
    .filter(({ expr }) => moduleOf(file, expr) === module)
    .flatMap(bothOrders)
    .flatMap(([now, other]) => {
      const { monotonic, isExternal } = traceOf(file, other);
      return isExternal || (monotonic.size === 0 && !isDuration(file, other)) ? [...traceOf(file, now).monotonic] : [];
    }),
);

/**
 * Suggests a unit for the clock calls, the likelier unit first. Empty if a reading is also used in native units, or is compared with a time
 * recorded elsewhere.
 */
export function unitSuggestions(file: FileFacts, mixed: Expr, clock: Call, duration: number): readonly Suggestion[] {
  const sides = [...dependenciesInFileOf(file, mixed)].filter((e): e is Call => e.kind === 'call' && wallReadingIn(file, e) === clock);
  const connected = connectedOperations(file, [], [clock, ...sides]);
  if (!connected || connected.traces.some((trace) => wallAndMonotonicReadingsOf(trace).length === 0)) return [];
  const readings = [...new Set(connected.readings.map((reading) => wallReadingIn(file, reading) ?? reading))];
  if (readings.some((reading) => reading.args.length > 0 || nativeUnitExprs(file).has(reading))) return [];
  const words = wordsOfExprs(...dependenciesInFileOf(file, mixed));
  const isMilliseconds = words.has('timer') || words.has('ms');
  const isSeconds = words.has('seconds') || duration % 1000 !== 0;
  const units = isMilliseconds ? ['millisecond'] : isSeconds ? ['second', 'millisecond'] : ['millisecond', 'second'];
  return units.map((unit) => ({
    title: `Read the clock in ${unit}s`,
    class: 'fix',
    edits: readings.map(({ callee, range }) => replace({ start: callee.end, end: range.end }, `(:${unit})`)),
  }));
}

/**
 * Suggests system time for a stored timestamp and the clock calls compared with it.
 */
export function systemTimeSuggestions(file: FileFacts, value: Expr, write: Call, project: ProjectFacts | undefined): Attempt {
  const module = moduleOf(file, value);
  const sent = [...traceOf(file, value).monotonic];
  const group =
    module && sent.length > 0 ? connectedOperations(file, [], [...sent, ...readingsComparedWithLoadedTime(module, file)]) : undefined;
  const isLocal = (e: Expr): boolean => traceOf(file, e).monotonic.size > 0 && !traceOf(file, e).isStored;
  if (!module || !group) return [];
  const duration = group.operations.find(({ left, right }) => isLocal(left) && isLocal(right));
  if (duration) return noEdit('This measures a duration with the same reading, which must stay monotonic.', duration.expr);
  const isStamp = traceOf(file, value).shifts.size === 0;
  if (hasLivenessName(file, write) || (isStamp && (group.operations.length > 0 || callsBelow(write).some(isOwnNodeCall))))
    return noEdit('This may be a heartbeat, and a failure detector must not compare the wall clocks of two nodes.', write);
  const readers = [module.name, write.module ?? module.name].flatMap(
    (name) => project?.code.filesWith([lastPart(name), 'monotonic_time']) ?? [],
  );
  const reader = readers.find(({ path }) => path !== file.path);
  if (reader) return { message: `\`${reader.path}\` may compare the stored time with its own monotonic clock.` };
  const readings = group.readings.filter((reading) => clockOf(reading) === 'monotonic');
  const label = { title: 'Use system time', caveat: 'Times that are already stored stay monotonic. Readers must allow for clock skew.' };
  return [{ ...label, class: 'fix', edits: readings.map((reading) => toSystemTime(file, reading)) }];
}

/**
 * Suggests system time for a monotonic value that is used as a date. Switches the clock call if `e` is its only use; otherwise adds
 * `System.time_offset` to `e`, so that other uses stay monotonic.
 */
export function dateSuggestions(file: FileFacts, e: Expr, reading: Call): readonly Suggestion[] {
  if (isOnlyUse(file, e) && definitionOf(file, e, 1) === reading) {
    return suggestFix('Use the system time', toSystemTime(file, reading));
  }
  const conversion = dependenciesInFileOf(file, e).find((part) => part.kind === 'call' && part.name === 'convert_time_unit');
  const unit = conversion?.kind === 'call' ? conversion.args[2] : reading.args[0];
  const unitCode = unit ? unitCodeAt(file, unit, e) : '';
  if (unitCode === undefined) return [];
  const sum = `${textOf(file, e.range)} + System.time_offset(${unitCode})`;
  const isPiped = e.kind === 'call' && e.piped;
  const code = isPiped
    ? `${textOf(file, e.range)} |> Kernel.+(${sum.slice(sum.lastIndexOf('System.time_offset'))})`
    : parenthesiseIfNeeded(file, e, sum);
  return suggestFix('Convert it to system time', replace(e.range, code));
}
