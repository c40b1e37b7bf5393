import { optionFrom } from '../option-page';
import page from './local-process.md';

export const localProcess = optionFrom(page, {
  on: ['postgres', 'store'],
  decides: 'outside',
  sends: 'Calls travel to the owner’s node, and fail while it is unreachable.',
  keeps: 'disk',
  multiRegionDrawback: 'Each save waits for the primary: 50 to 200 ms.',
  most: { writesPerSecond: [10_000, 'each start and each save is a write to one primary'] },
});
