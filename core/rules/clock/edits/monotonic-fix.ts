/** Turning a wall-clock measurement into a monotonic one: every reading and every difference that belong together, at once. */

import { bindingOf } from '../../../analysis/values/bindings';
import { type FileFacts, functionClauseOf, onceFor, parentOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { replace } from '../../../lint/edits/basic';
import type { Fix } from '../../../lint/rule';
import type { TextEdit } from '../../../text/positions';
import { type Difference, differencesIn, directReading, isWallElapsed, readersOf } from '../analysis/clocks';

/** Readings that take a unit, or none for the native one, exactly as `System.monotonic_time` does. */
const plainReadings: ReadonlySet<string> = new Set([
  'System.system_time',
  'System.os_time',
  ':os.system_time',
  ':erlang.system_time',
  'System.monotonic_time',
]);
const units: ReadonlySet<string> = new Set(['second', 'millisecond', 'microsecond', 'nanosecond']);

/**
 * Replaces the readings of one measurement, and the differences of them, with `System.monotonic_time`; undefined when a reading is also used for
 * something else (then it may have to stay a wall-clock time), or is written in a way that is not known.
 */
export function useMonotonicTime(file: FileFacts, difference: Difference): Fix | undefined {
  const group = measurement(file, difference);
  if (!group) return undefined;
  const edits: TextEdit[] = [];
  const [unit, ...others] = new Set(group.differences.map(unitOf));
  if (unit === undefined || others.length > 0) return undefined;
  const inline = new Set<Call>();
  for (const d of group.differences) {
    const [left, right] = [d.left, d.right].map((side) => sideText(file, side, unit, inline));
    if (left === undefined || right === undefined) return undefined;
    if (d.expr.kind === 'call') edits.push(replace(d.expr.range, parenthesised(file, d.expr, `${left} - ${right}`)));
    else
      for (const side of [d.left, d.right])
        if (side.kind === 'call') edits.push(replace(side.range, sideText(file, side, unit, inline) ?? ''));
  }
  for (const reading of group.readings) {
    if (inline.has(reading)) continue;
    const text = monotonic(file, reading, unit);
    if (text === undefined) return undefined;
    edits.push(replace(reading.range, text));
  }
  return { title: 'Measure with System.monotonic_time', edits };
}

/** The differences of two readings of the wall clock, by either side. */
const elapsedBySide = onceFor((file: FileFacts) => {
  const elapsed = differencesIn(file).filter((difference) => isWallElapsed(file, difference));
  return new Map(elapsed.flatMap((d) => [[d.left, d] as const, [d.right, d] as const]).reverse());
});

/** The difference with all others that share a reading with it, and their readings. */
function measurement(file: FileFacts, start: Difference) {
  const clause = functionClauseOf(file, start.expr);
  const differences = new Set<Difference>();
  const readings = new Set<Call>();
  const pending: Difference[] = [start];
  for (let next = pending.pop(); next; next = pending.pop()) {
    if (differences.has(next)) continue;
    differences.add(next);
    for (const side of [next.left, next.right]) {
      const reading = directReading(file, side);
      if (!reading) return undefined;
      if (readings.has(reading)) continue;
      readings.add(reading);
      const readers = side === reading ? [] : readersOf(file, reading);
      if (!readers) return undefined;
      for (const reader of readers) {
        const use = elapsedBySide(file).get(reader);
        if (!use || functionClauseOf(file, use.expr) !== clause) return undefined;
        pending.push(use);
      }
    }
  }
  return { differences: [...differences], readings };
}

/** `native` for differences of plain readings; the unit of the result for the others; undefined where it is not written. */
function unitOf({ expr }: Difference): string | undefined {
  if (expr.kind === 'binary') return 'native';
  const name = `${expr.module}.${expr.name}`;
  if (name === ':timer.now_diff') return 'microsecond';
  const unit = expr.args[2];
  if (!unit) return libraryFunctionOf(expr)?.unit ?? 'second';
  const singular = unit.kind === 'atom' ? unit.value.replace(/s$/, '') : '';
  return units.has(singular) ? singular : undefined;
}

function sideText(file: FileFacts, side: Expr, unit: string, inline: Set<Call>): string | undefined {
  if (side.kind === 'variable') return bindingOf(file, side) ? side.name : undefined;
  if (side.kind !== 'call') return undefined;
  inline.add(side);
  return monotonic(file, side, unit);
}

function monotonic(file: FileFacts, reading: Call, unit: string): string | undefined {
  if (unit !== 'native') return `System.monotonic_time(:${unit})`;
  if (reading.piped || reading.applied || !plainReadings.has(`${reading.module}.${reading.name}`)) return undefined;
  // Erlang takes `:milli_seconds` and the like, of which Elixir warns.
  const written = file.text.slice(reading.callee.end, reading.range.end).replace(/:(milli|micro|nano|)_?seconds\b/, ':$1second');
  return `System.monotonic_time${written}`;
}

/** A difference may stand where a call stood, in parentheses where an operator or a pipe would take it apart. */
export function parenthesised(file: FileFacts, e: Expr, text: string): string {
  const parent = parentOf(file, e);
  const tight =
    parent?.kind === 'binary'
      ? !/^(?:[<>]=?|[=!]==?|=~|and|or|&&|\|\||in|not in)$/.test(parent.operator)
      : /^(?:unary|field|access)$/.test(parent?.kind ?? '');
  const piped = parent?.kind === 'call' && parent.piped && parent.args[0] === e;
  return tight || piped ? `(${text})` : text;
}
