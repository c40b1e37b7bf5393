import { khepri as library } from '../../../core/libraries/khepri';
import { optionFrom } from '../option-page';
import page from './khepri.md';

export const khepri = optionFrom(page, {
  decides: 'majority',
  connected: 'trusted',
  keeps: 'disk',
  multiRegionDrawback: 'Each write waits for a majority, which spans regions.',
  most: {
    nodes: [20, 'the leader sends each write to every member'],
    writesPerSecond: [5_000, 'one leader orders all writes'],
    count: [500_000, 'each member holds all of them in memory'],
    gigabytes: [4, 'each member holds all of it in memory'],
  },
  least: { nodes: [3, 'one or two members tolerate no failure'] },
  partition: library.partition,
  references: library.references,
});
