/** Timex: date and time functions. */
import type { LibraryFunctionTable } from './library';

export const functions: LibraryFunctionTable = [
  ['Timex', 'reads wall clock', 'now local'],
  ['Timex', 'converts time', 'to_unix'],
  ['Timex', 'shifts time', 'shift add subtract'],
  ['Timex', 'subtracts time', 'diff', { unit: 'microsecond' }],
];
