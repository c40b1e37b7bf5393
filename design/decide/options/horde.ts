import { horde as library } from '../../../core/libraries/horde';
import { optionFrom } from '../option-page';
import page from './horde.md';

export const horde = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'copies',
  propagationDelay: ['seconds', 'Names replicate asynchronously: another node may not find a process that has just started.'],
  multiRegionDrawback: 'Every change is sent to every member, in every region.',
  most: {
    nodes: [30, 'every process is replicated to every member'],
    count: [20_000, 'every member tracks every process'],
    writesPerSecond: [500, 'every start and stop is sent to every member'],
  },
  least: { nodes: [2, 'on one node a local `Registry` is enough'] },
  partition: library.partition,
  references: library.references,
});
