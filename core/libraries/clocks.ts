/** Elixir and OTP functions that read a clock or do arithmetic on timestamps. */
import type { LibraryFunctionTable } from './library';

export const functions: LibraryFunctionTable = [
  ['System', 'reads wall clock', 'system_time os_time'],
  [':os', 'reads wall clock', 'system_time timestamp'],
  [':erlang', 'reads wall clock', 'system_time timestamp now localtime universaltime'],
  [':calendar', 'reads wall clock', 'universal_time local_time'],
  ['DateTime', 'reads wall clock', 'utc_now now'],
  ['NaiveDateTime', 'reads wall clock', 'utc_now local_now'],
  ['Time', 'reads wall clock', 'utc_now'],
  ['System', 'reads monotonic clock', 'monotonic_time'],
  [':erlang', 'reads monotonic clock', 'monotonic_time'],
  ['System', 'converts time', 'convert_time_unit'],
  [':erlang', 'converts time', 'convert_time_unit'],
  ['DateTime', 'converts time', 'to_unix truncate to_naive to_iso8601 to_string from_unix from_naive to_gregorian_seconds shift_zone'],
  ['NaiveDateTime', 'converts time', 'truncate to_iso8601 to_gregorian_seconds'],
  ['Time', 'converts time', 'truncate'],
  ['DateTime', 'shifts time', 'add shift'],
  ['NaiveDateTime', 'shifts time', 'add'],
  ['Time', 'shifts time', 'add'],
  ['DateTime', 'subtracts time', 'diff'],
  ['NaiveDateTime', 'subtracts time', 'diff'],
  ['Time', 'subtracts time', 'diff'],
  [':timer', 'subtracts time', 'now_diff'],
];
