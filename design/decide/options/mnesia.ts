import { mnesiaMajority } from '../../../core/libraries/mnesia';
import { optionFrom } from '../option-page';
import page from './mnesia.md';

export const mnesia = optionFrom(page, {
  decides: 'majority',
  quorumSetting: 'majority: true',
  connected: 'trusted',
  keeps: 'disk',
  multiRegionDrawback: 'Each transaction locks rows on replicas in every region.',
  most: {
    nodes: [10, 'each transaction locks rows on every replica'],
    writesPerSecond: [5_000, 'each transaction locks rows on every replica'],
    gigabytes: [16, 'each node holds its tables in memory'],
  },
  references: mnesiaMajority.references,
  partition: mnesiaMajority.partition,
});
