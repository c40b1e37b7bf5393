/** The `mutex` package: locks between processes. */
import type { LibraryFunctionTable } from './library';

export const functions: LibraryFunctionTable = [
  ['Mutex', 'takes lock', 'await lock'],
  ['Mutex', 'isolates', 'under under_all with_lock with_lock_all'],
];
