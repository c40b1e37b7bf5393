import { optionFrom } from '../option-page';
import page from './shards.md';

export const shards = optionFrom(page, {
  on: ['postgres'],
  decides: 'outside',
  keeps: 'disk',
  least: { writesPerSecond: [5_000, 'one database handles that, and is simpler'] },
});
