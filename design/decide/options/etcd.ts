import { etcd as library } from '../../../core/libraries/etcd';
import { optionFrom } from '../option-page';
import page from './etcd.md';

export const etcd = optionFrom(page, {
  on: ['etcd'],
  decides: 'outside',
  keeps: 'disk',
  multiRegionDrawback: 'Each write waits for a majority of its members.',
  most: {
    writesPerSecond: [10_000, 'one Raft group orders everything'],
    gigabytes: [8, 'that is its recommended storage limit'],
  },
  references: library.references,
  partition: library.partition,
});
