import { postgres as library } from '../../../core/libraries/postgres';
import { optionFrom } from '../option-page';
import page from './postgres.md';

export const postgres = optionFrom(page, {
  on: ['postgres'],
  decides: 'outside',
  keeps: 'disk',
  multiRegionDrawback: 'Each query from another region waits for the primary: 50 to 200 ms.',
  most: {
    writesPerSecond: [20_000, 'one primary orders all writes'],
    gigabytes: [20_000, 'one primary holds all of it'],
  },
  references: library.references,
  partition: library.partition,
});
