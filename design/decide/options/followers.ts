import { optionFrom } from '../option-page';
import page from './followers.md';

export const followers = optionFrom(page, {
  decides: 'majority',
  mostVoters: 3,
  connected: 'trusted',
  keeps: 'disk',
  multiRegionDrawback: 'Followers in other regions lag, and their writes wait.',
  most: {
    writesPerSecond: [20_000, 'a few nodes order all writes, and every node receives them'],
    count: [1_000_000, 'every node holds every entry'],
    gigabytes: [16, 'each node holds all of it in memory'],
  },
  least: { nodes: [10, 'so few nodes can all be members'] },
});
