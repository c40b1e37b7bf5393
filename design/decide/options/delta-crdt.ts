import { deltaCrdt as library } from '../../../core/libraries/delta-crdt';
import { optionFrom } from '../option-page';
import page from './delta-crdt.md';

export const deltaCrdt = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'copies',
  propagationDelay: ['seconds', 'Other nodes see a change a few hundred milliseconds later.'],
  multiRegionDrawback: 'Every write is replicated to every region, over the least reliable links.',
  most: {
    nodes: [20, 'every write is sent to every node'],
    count: [20_000, 'writes wait while a joining node syncs all of them'],
    writesPerSecond: [1_000, 'one process on each node merges every node’s changes'],
    gigabytes: [1, 'each node holds all of it in memory'],
  },
  mostAbove: [5, { count: [4_000, 'with more than 5 nodes, writes wait while a joining node merges all of them from each other node'] }],
  partition: library.partition,
  references: library.references,
});
