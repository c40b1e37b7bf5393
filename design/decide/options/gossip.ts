import { optionFrom } from '../option-page';
import page from './gossip.md';

export const gossip = optionFrom(page, {
  decides: 'each-side',
  connected: 'any',
  keeps: 'shared',
  propagationDelay: ['seconds', 'Other nodes can see a change seconds later.'],
  most: {
    writesPerSecond: [10_000, 'every change is sent to every node'],
    count: [1_000_000, 'every node holds every entry'],
    gigabytes: [16, 'each node holds all of it in memory'],
  },
});
