/** ConCache: a node-local cache built on ETS. */
import type { LibraryFunctionTable } from './library';

const ownTtl = { ttl: 'ttl', takesInfinity: true } as const;
const atomic = '`ConCache.update/3` or `ConCache.isolated/3`';

export const functions: LibraryFunctionTable = [
  ['ConCache', 'starts cache', 'start_link', { store: 0 }],
  ['ConCache', 'reads cache', 'get', { store: 0, key: 1 }],
  ['ConCache', 'clears cache', 'delete dirty_delete', { store: 0 }],
  ['ConCache', 'fills cache', 'put dirty_put', { store: 0, key: 1, value: 2, atomic, ...ownTtl }],
  ['ConCache', 'fills cache', 'insert_new update update_existing', { store: 0, value: 2, ...ownTtl }],
  ['ConCache', 'fills cache', 'get_or_store fetch_or_store dirty_get_or_store', { store: 0, value: 2, onMiss: true, ...ownTtl }],
  ['ConCache', 'isolates', 'isolated try_isolated'],
  ['ConCache.Item', 'sets expiry', '__struct__'],
];
