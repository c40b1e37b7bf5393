import { optionFrom } from '../option-page';
import page from './read-replicas.md';

export const readReplicas = optionFrom(page, {
  on: ['postgres'],
  decides: 'outside',
  local: 'requests',
  keeps: 'disk',
  propagationDelay: ['seconds', 'A replica lags behind the primary.'],
  singleRegionDrawback: 'With users in one region, a replica is no closer than the primary.',
  most: {
    writesPerSecond: [20_000, 'one primary orders all writes'],
    gigabytes: [20_000, 'each replica holds all of it'],
  },
});
