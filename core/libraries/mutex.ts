/** Locks between processes. */
import type { Functions } from './library';

export const functions: Functions = [['Mutex', 'takes lock', 'await lock']];
