/** Suggestions that change the unit or the clock of a reading, together with the readings that it is compared with. */

import { ingredientsOf } from '../../../analysis/values';
import { wordsOf } from '../../../analysis/words';
import { callsTo, type FileFacts, moduleOf, textOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { replace } from '../../../lint/fix';
import type { Suggestion } from '../../../lint/rule';
import type { TextEdit } from '../../../text/positions';
import { connectedTo, operationsIn, readingsOf } from './time-checks';
import { isDuration, traceOf, wallReadingIn } from './time-flow';

export const toSystemTime = (file: FileFacts, { callee }: Call): TextEdit =>
  replace(callee, textOf(file, callee).replace('monotonic_time', 'system_time'));

/** The likelier unit first. Withheld where a reading is also used in native units. */
export function unitSuggestions(file: FileFacts, mixed: Expr, clock: Call, duration: number): readonly Suggestion[] {
  const module = moduleOf(file, mixed);
  const sides = [...ingredientsOf(file, mixed)].filter((e): e is Call => e.kind === 'call' && wallReadingIn(file, e) === clock);
  const connected = module ? connectedTo(file, module, [], [clock, ...sides]) : { readings: [clock], traces: [] };
  const readings = [...new Set(connected.readings.map((reading) => wallReadingIn(file, reading) ?? reading))];
  const native = callsTo(file, ['System.convert_time_unit', ':erlang.convert_time_unit', ':telemetry.execute']);
  if (readings.some(({ args }) => args.length > 0)) return [];
  if (native.some((call) => ingredientsOf(file, call).some((e) => e.kind === 'call' && readings.includes(e)))) return [];
  const words = wordsOf(...ingredientsOf(file, mixed));
  const isMilliseconds = words.has('timer') || words.has('ms');
  const isSeconds = words.has('seconds') || duration % 1000 !== 0;
  const units = isMilliseconds ? ['millisecond'] : isSeconds ? ['second', 'millisecond'] : ['millisecond', 'second'];
  const elsewhere = connected.traces.some((trace) => readingsOf(trace).length === 0) ? ' (record the other time in that unit too)' : '';
  return units.map((unit) => ({
    title: `Read the clock in ${unit}s${elsewhere}`,
    edits: readings.map(({ callee, range }) => replace({ start: callee.end, end: range.end }, `(:${unit})`)),
  }));
}

/** The system time for a value that leaves the VM, and where the module compares what it receives. Withheld where that spoils a local measurement. */
export function systemTimeSuggestions(file: FileFacts, value: Expr): readonly Suggestion[] {
  const module = moduleOf(file, value);
  const readings = new Set(traceOf(file, value).monotonic);
  const operations = operationsIn(file).filter(({ expr }) => moduleOf(file, expr) === module);
  const pairs = operations.flatMap(({ left, right }) => [[left, right] as const, [right, left] as const]);
  const sent = new Set(readings);
  for (const [now, other] of pairs) {
    const { monotonic, isExternal, isStored } = traceOf(file, other);
    const isReceived =
      isExternal || (monotonic.size === 0 ? !isDuration(file, other) : isStored && [...monotonic].some((e) => sent.has(e)));
    if (isReceived) for (const reading of traceOf(file, now).monotonic) readings.add(reading);
  }
  const changes = (e: Expr) => [...traceOf(file, e).monotonic].map((reading) => readings.has(reading));
  if (readings.size === 0 || pairs.some(([a, b]) => changes(a).includes(true) && changes(b).includes(false))) return [];
  const title = 'Use the system time (every reader must too, and allow for clock skew)';
  return [{ title, edits: [...readings].map((reading) => toSystemTime(file, reading)) }];
}
