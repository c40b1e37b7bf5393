/** Consistent hashing libraries: libring and ex_hash_ring. */
import type { LibraryFunctionTable, Packages } from './library';

export const functions: LibraryFunctionTable = ['HashRing', 'HashRing.Managed', 'ExHashRing.Ring'].flatMap((ring) => [
  [ring, 'spreads work over nodes', 'add_nodes'],
  [ring, 'finds owner', ring === 'ExHashRing.Ring' ? 'find_node find_nodes' : 'key_to_node key_to_nodes'],
]);

export const packages: Packages = { libring: { version: '1.7.0', exportsSince: '1.3.0' } };
