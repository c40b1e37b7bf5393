import { fullMeshLimit } from '../../../core/libraries/erlang';
import { syn as library } from '../../../core/libraries/syn';
import { optionFrom } from '../option-page';
import page from './syn.md';

export const syn = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  propagationDelay: ['seconds', 'Names replicate asynchronously: another node may not find a process that has just started.'],
  multiRegionDrawback: 'Every name is replicated to every region.',
  most: {
    nodes: [fullMeshLimit, 'every name is sent to every node'],
    count: [1_000_000, 'every node holds every name'],
    writesPerSecond: [10_000, 'every start and stop is sent to every node'],
  },
  least: { nodes: [2, 'on one node a local `Registry` is enough'] },
  references: library.references,
  partition: library.partition,
});
