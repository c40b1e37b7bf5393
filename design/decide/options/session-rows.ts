import { optionFrom } from '../option-page';
import { postgres } from './postgres';
import page from './session-rows.md';

export const sessionRows = optionFrom(page, {
  on: ['postgres'],
  decides: 'outside',
  sends: 'A logout closes open sockets by a broadcast, which a node that is cut off misses.',
  keeps: 'disk',
  multiRegionDrawback: 'Each request from another region queries the primary first.',
  most: { writesPerSecond: [10_000, 'each login is a write to one primary'] },
  partition: postgres.partition,
});
