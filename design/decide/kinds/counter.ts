import { kindFrom } from '../option-page';
import { batches } from '../options/batches';
import { deltaCrdt } from '../options/delta-crdt';
import { durableRedis } from '../variants';
import page from './counter.md';

export const counter = kindFrom(page, {
  detail: 'Counters that may be a few seconds stale.',
  keywords: ['counter', 'likes', 'views', 'votes', 'metrics', 'G-Counter', 'PN-Counter', 'CRDT'],
  requires: ['Eventual', 'The total converges on the sum of all increments.'],
  subject: 'the totals',
  normal: { runs: ['postgres'], survives: false, late: 'seconds', writesPerSecond: 100, nodes: 3 },
  // Totals are saved where there is a database, unless the nodes must count without reaching it.
  implied: ({ runs = [], offline, partition, twice, regions }) => ({
    survives: runs.includes('postgres') && !offline && partition !== 'continue' && twice !== 'merges' && !regions,
  }),
  fits: {
    'counters-per-node': [9, 'No count waits for another node, and a sum is cheap.'],
    batches: [
      8,
      'Counted in memory and added to a row every few seconds, so the total survives a deploy. A crash loses the last seconds.',
      {
        without: {},
        partition: { ...batches.partition, heal: 'Each node adds what it has counted meanwhile.' },
      },
    ],
    'delta-crdt': [
      8,
      'In a PN-Counter, with a key for each node, concurrent increments all count.',
      {
        steps: [deltaCrdt.steps[0], 'Count with {the generated|your} `add/2`, and read with `total/1`.', deltaCrdt.steps[2]],
        watch: deltaCrdt.watch.slice(1),
      },
    ],
    postgres: [7, 'Exact, but writes to one counter row wait for each other.'],
    redis: [7, '`INCR` is atomic; a failover loses the last counts.', durableRedis],
    ra: [2, 'Each increment would wait for a quorum.'],
  },
});
