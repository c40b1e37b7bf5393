import { fullMeshLimit } from '../../../core/libraries/erlang';
import { tracker as library } from '../../../core/libraries/phoenix-pubsub';
import { optionFrom } from '../option-page';
import page from './presence.md';

export const presence = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  multiRegionDrawback: 'Every entry is replicated to every region.',
  most: {
    nodes: [fullMeshLimit, 'every node exchanges heartbeats with every other'],
    count: [50_000, 'every node holds every entry, and teams saw it fail at 80,000'],
    writesPerSecond: [2_000, 'every join and leave is sent to every node'],
    gigabytes: [1, 'every node holds every entry'],
  },
  partition: library.partition,
  references: library.references,
});
