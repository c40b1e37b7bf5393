import { kindFrom } from '../option-page';
import { durableRedis } from '../variants';
import page from './ids.md';

export const ids = kindFrom(page, {
  detail: 'Keys and references. Names that people choose are ordinary data.',
  keywords: ['UUID', 'sequence', 'Snowflake', 'invoice numbers', 'unique'],
  requires: ['None', 'No id is issued twice.'],
  it: 'the ids',
  normal: { runs: ['postgres'], ordered: false },
  fits: {
    ids: [
      10,
      'Unique without coordination, even while a node is disconnected.',
      { unordered: 'UUIDs are not consecutive, and their order across nodes is approximate.' },
    ],
    postgres: [8, 'For numbers that people read: consecutive, and without gaps if you need that.'],
    redis: [4, 'A failover can issue a number twice.', durableRedis],
    ra: [4, 'A quorum can issue numbers, but that is a lot to operate for a counter.'],
  },
});
