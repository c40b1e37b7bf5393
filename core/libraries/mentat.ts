/** Mentat: a node-local cache built on ETS. */
import type { LibraryFunctionTable } from './library';

export const functions: LibraryFunctionTable = [
  ['Mentat', 'starts cache', 'start_link', { store: 0 }],
  ['Mentat', 'reads cache', 'get', { store: 0 }],
  ['Mentat', 'clears cache', 'delete purge', { store: 0 }],
  ['Mentat', 'fills cache', 'put', { store: 0, value: 2, ttl: 'ttl', takesInfinity: true }],
  ['Mentat', 'fills cache', 'fetch', { store: 0, value: 2, onMiss: true, ttl: 'ttl', takesInfinity: true }],
];
