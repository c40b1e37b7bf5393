/** Timex: date and time functions. */
import type { Functions } from './library';

export const functions: Functions = [
  ['Timex', 'reads wall clock', 'now local'],
  ['Timex', 'converts time', 'to_unix'],
  ['Timex', 'shifts time', 'shift add subtract'],
  ['Timex', 'subtracts time', 'diff', { unit: 'microsecond' }],
];
