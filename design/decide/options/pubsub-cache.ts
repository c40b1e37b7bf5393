import { optionFrom } from '../option-page';
import page from './pubsub-cache.md';

const limits = {
  writesPerSecond: [1_000, 'every change is broadcast to every node'],
  gigabytes: [4, 'each node may hold all of it'],
} as const;

export const pubsubCache = optionFrom(page, {
  on: ['postgres', 'store'],
  decides: 'outside',
  sends: 'Invalidations travel between the nodes: one that is cut off serves its old copies.',
  local: 'reads',
  keeps: 'disk',
  propagationDelay: ['seconds', 'A node may briefly return a stale copy.'],
  most: limits,
  without: {
    'no-cluster': {
      why: 'Each node reads its own copy, and loads it again when it expires.',
      most: { ...limits, writesPerSecond: [1_000, 'the copies would nearly always be stale'] },
      propagationDelay: ['seconds', 'A change arrives when the copy expires.'],
    },
  },
});
