import { fullMeshEnd } from '../../../core/libraries/erlang';
import { pubsub as library } from '../../../core/libraries/phoenix-pubsub';
import { optionFrom } from '../option-page';
import page from './pubsub.md';

export const pubsub = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  multiRegionDrawback: 'Each message crosses to another region once per node there, and a slow link blocks the senders.',
  most: {
    nodes: [fullMeshEnd, 'every message goes to every node'],
    writesPerSecond: [50_000, 'every message goes to every node'],
  },
  partition: library.partition,
  references: library.references,
});
