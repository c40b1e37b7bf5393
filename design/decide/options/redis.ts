import { redis as library } from '../../../core/libraries/redis';
import { optionFrom } from '../option-page';
import page from './redis.md';

export const redis = optionFrom(page, {
  on: ['redis'],
  decides: 'outside',
  keeps: 'shared',
  multiRegionDrawback: 'Each command from another region waits for the primary: 50 to 200 ms.',
  most: {
    writesPerSecond: [100_000, 'one thread executes all commands'],
    gigabytes: [500, 'all of it is in memory'],
  },
  references: library.references,
  partition: library.partition,
});
