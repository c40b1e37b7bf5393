import { optionFrom } from '../option-page';
import page from './key-value.md';

export const keyValue = optionFrom(page, {
  on: ['store'],
  decides: 'outside',
  keeps: 'disk',
  multiRegionDrawback: 'A conditional write waits for the region that owns the key, or for most of the regions.',
});
