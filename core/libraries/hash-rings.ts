/** Consistent hashing libraries: libring and ex_hash_ring. */
import type { LibraryFunctionTable, Packages } from './library';

export const functions: LibraryFunctionTable = ['HashRing', 'HashRing.Managed', 'ExHashRing.Ring'].map((ring) => [
  ring,
  'spreads work over nodes',
  'add_nodes',
]);

export const packages: Packages = { libring: { version: '1.7.0', exportsSince: '1.3.0' } };
