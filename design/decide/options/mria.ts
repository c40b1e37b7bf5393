import { optionFrom } from '../option-page';
import page from './mria.md';

export const mria = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'shared',
  propagationDelay: ['seconds', 'Replicants lag slightly behind the core nodes.'],
  multiRegionDrawback: 'Each write waits for the core nodes, which belong in one region.',
  most: {
    writesPerSecond: [100_000, 'every node applies every change'],
    count: [100_000_000, 'every node holds every entry'],
    gigabytes: [64, 'each node holds all of it in memory'],
  },
  least: { count: [100_000, 'a small table needs no core nodes'] },
});
