import { optionFrom } from '../option-page';
import page from './hash-ring.md';

export const hashRing = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  multiRegionDrawback: 'Most callers are in another region than the owner: use one ring per region.',
  least: { count: [1_000, 'a registry is simpler for so few'], nodes: [2, 'on one node every process is local'] },
});
