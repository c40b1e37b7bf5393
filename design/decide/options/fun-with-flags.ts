import { optionFrom } from '../option-page';
import page from './fun-with-flags.md';

export const funWithFlags = optionFrom(page, {
  on: ['postgres', 'redis'],
  decides: 'outside',
  sends: 'Changes are announced between the nodes: one that misses that serves its cached flag until it expires.',
  local: 'reads',
  keeps: 'disk',
  most: { writesPerSecond: [100, 'every change is broadcast to every node'] },
  without: {
    'no-cluster': {
      most: { writesPerSecond: [100, 'the copies would nearly always be stale'] },
    },
  },
});
