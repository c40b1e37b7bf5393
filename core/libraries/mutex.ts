/** The `mutex` package: locks between processes. */
import type { Functions } from './library';

export const functions: Functions = [
  ['Mutex', 'takes lock', 'await lock'],
  ['Mutex', 'isolates', 'under under_all with_lock with_lock_all'],
];
