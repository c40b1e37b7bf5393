import { ra as library } from '../../../core/libraries/ra';
import { optionFrom } from '../option-page';
import page from './ra.md';

export const ra = optionFrom(page, {
  decides: 'majority',
  connected: 'trusted',
  keeps: 'disk',
  multiRegionDrawback: 'Each write waits for a majority, which spans regions.',
  most: {
    writesPerSecond: [100_000, 'one leader orders every command'],
    gigabytes: [100, 'each voter holds the state in memory'],
  },
  least: { nodes: [3, 'one or two voters tolerate no failure'] },
  partition: library.partition,
  references: library.references,
});
