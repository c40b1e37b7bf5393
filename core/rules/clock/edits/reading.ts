/** Suggestions that change the unit or the clock of a reading, together with the readings that it is compared with. */

import { isOnlyUse } from '../../../analysis/values/bindings';
import { definitionOf, ingredientsOf } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { wordsOf } from '../../../analysis/values/name-words';
import { callsTo, type FileFacts, type ModuleDef, moduleOf, onceFor, textOf } from '../../../elixir/facts';
import { bothOrders, type Call, type Expr } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { suggest } from '../../../lint/edits/code';
import type { Suggestion } from '../../../lint/rule';
import type { TextEdit } from '../../../text/positions';
import { connectedTo, operationsIn, readingsOf } from '../analysis/time-checks';
import { isDuration, traceOf, wallReadingIn } from '../analysis/time-flow';
import { parenthesised, unitCodeAt } from './monotonic-rewrite';

export const toSystemTime = (file: FileFacts, { callee }: Call): TextEdit =>
  replace(callee, textOf(file, callee).replace('monotonic_time', 'system_time'));

const usedAsNative = onceFor(
  (file: FileFacts): ReadonlySet<Expr> =>
    new Set(
      callsTo(file, ['System.convert_time_unit', ':erlang.convert_time_unit', ':telemetry.execute']).flatMap((call) =>
        ingredientsOf(file, call),
      ),
    ),
);

/** The readings of a module that are compared with a time which it receives or loads. */
const readersIn = onceFor((module: ModuleDef, file: FileFacts): readonly Call[] =>
  operationsIn(file)
    .filter(({ expr }) => moduleOf(file, expr) === module)
    .flatMap(bothOrders)
    .flatMap(([now, other]) => {
      const { monotonic, isExternal } = traceOf(file, other);
      return isExternal || (monotonic.size === 0 && !isDuration(file, other)) ? [...traceOf(file, now).monotonic] : [];
    }),
);

/** The likelier unit first. Withheld where a reading is also used in native units. */
export function unitSuggestions(file: FileFacts, mixed: Expr, clock: Call, duration: number): readonly Suggestion[] {
  const sides = [...ingredientsOf(file, mixed)].filter((e): e is Call => e.kind === 'call' && wallReadingIn(file, e) === clock);
  const connected = connectedTo(file, [], [clock, ...sides]);
  if (!connected) return [];
  const readings = [...new Set(connected.readings.map((reading) => wallReadingIn(file, reading) ?? reading))];
  if (readings.some((reading) => reading.args.length > 0 || usedAsNative(file).has(reading))) return [];
  const words = wordsOf(...ingredientsOf(file, mixed));
  const isMilliseconds = words.has('timer') || words.has('ms');
  const isSeconds = words.has('seconds') || duration % 1000 !== 0;
  const units = isMilliseconds ? ['millisecond'] : isSeconds ? ['second', 'millisecond'] : ['millisecond', 'second'];
  const caveat = connected.traces.some((trace) => readingsOf(trace).length === 0) ? 'Record the other time in that unit too.' : undefined;
  return units.map((unit) => ({
    title: `Read the clock in ${unit}s`,
    caveat,
    edits: readings.map(({ callee, range }) => replace({ start: callee.end, end: range.end }, `(:${unit})`)),
  }));
}

/** The system time for a value that leaves the VM, and where the module compares what it receives. Withheld where that spoils a local measurement. */
export function systemTimeSuggestions(file: FileFacts, value: Expr): readonly Suggestion[] {
  const module = moduleOf(file, value);
  const sent = [...traceOf(file, value).monotonic];
  const group = module && sent.length > 0 ? connectedTo(file, [], [...sent, ...readersIn(module, file)]) : undefined;
  const isLocal = (e: Expr): boolean => traceOf(file, e).monotonic.size > 0 && !traceOf(file, e).isStored;
  if (!group || group.operations.some(({ left, right }) => isLocal(left) && isLocal(right))) return [];
  const readings = group.readings.filter((reading) => clockOf(reading) === 'monotonic');
  const label = { title: 'Use system time', caveat: 'All readers must also use it, and allow for clock skew.' };
  return [{ ...label, edits: readings.map((reading) => toSystemTime(file, reading)) }];
}

/** A reading that is also used for measuring stays monotonic, and is converted where the date is needed. */
export function dateSuggestions(file: FileFacts, e: Expr, reading: Call): readonly Suggestion[] {
  if (isOnlyUse(file, e) && definitionOf(file, e, 1) === reading) {
    return suggest('Use the system time', toSystemTime(file, reading));
  }
  const conversion = ingredientsOf(file, e).find((part) => part.kind === 'call' && part.name === 'convert_time_unit');
  const unit = conversion?.kind === 'call' ? conversion.args[2] : reading.args[0];
  const unitCode = unit ? unitCodeAt(file, unit, e) : '';
  if (unitCode === undefined) return [];
  const sum = `${textOf(file, e.range)} + System.time_offset(${unitCode})`;
  const isPiped = e.kind === 'call' && e.piped;
  const code = isPiped
    ? `${textOf(file, e.range)} |> Kernel.+(${sum.slice(sum.lastIndexOf('System.time_offset'))})`
    : parenthesised(file, e, sum);
  return suggest('Convert it to system time', replace(e.range, code));
}
