import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { originsOf } from '../../../analysis/values/origins';
import type { FileFacts } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { wallReadingIn } from './time-flow';

/** Returns the unit of an integer clock reading: empty for the native unit, undefined for a date. */
export function unitOfReading(file: FileFacts, reading: Call, textOfUnit: (unit: Expr) => string | undefined): string | undefined {
  const call = wallReadingIn(file, reading);
  if (!call || !/^(?:system_time|os_time|to_unix)$/.test(call.name)) return undefined;
  const unit = call.args[call.name === 'to_unix' ? 1 : 0];
  if (!unit) return call.name === 'to_unix' ? ':second' : '';
  // Normalize names such as `:milli_seconds`, which Erlang accepts but Elixir warns about.
  return textOfUnit(unit)?.replace(/^:(milli|micro|nano|)_?seconds$/, ':$1second');
}

/** Returns the unit's value if it has only one: `:millisecond` rather than `@unit`. */
export function singleValueOf(file: FileFacts, unit: Expr): string | undefined {
  const values = new Set(originsOf(file, unit).map((origin) => (origin.kind === 'constant' ? constantOf(file, origin.at) : undefined)));
  return values.size === 1 ? [...values][0] : undefined;
}
