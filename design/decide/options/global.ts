import { fullMeshLimit } from '../../../core/libraries/erlang';
import { global as library } from '../../../core/libraries/global';
import { highlander } from '../../../core/libraries/highlander';
import { optionFrom } from '../option-page';
import page from './global.md';

export const global = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  multiRegionDrawback: 'Each registration locks the nodes of every region.',
  most: {
    nodes: [fullMeshLimit, 'each registration locks every node'],
    count: [1_000, 'each registration locks every node'],
    writesPerSecond: [100, 'each registration locks every node'],
  },
  least: { nodes: [2, 'on one node a local `Registry` is enough'] },
  partition: highlander.partition,
  references: [...library.references, ...highlander.references],
});
