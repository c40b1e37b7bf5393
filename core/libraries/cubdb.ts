/** CubDB: a key-value store on a node's local disk. */
import type { LibraryFunctionTable } from './library';

const writtenToDisk = 'is written to disk';

export const functions: LibraryFunctionTable = [
  ['CubDB', 'reads store', 'get fetch', { store: 0, key: 1 }],
  [
    'CubDB',
    'writes store',
    'put',
    { store: 0, key: 1, value: 2, leaves: writtenToDisk, atomic: '`CubDB.update/4` or `CubDB.transaction/2`' },
  ],
  ['CubDB', 'writes store', 'put_new put_multi put_and_delete_multi', { value: 1, leaves: writtenToDisk }],
];
