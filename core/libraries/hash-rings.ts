/** libring and ex_hash_ring. */
import type { Functions } from './library';

export const functions: Functions = ['HashRing', 'HashRing.Managed', 'ExHashRing.Ring'].map((ring) => [
  ring,
  'spreads work over nodes',
  'add_nodes',
]);
