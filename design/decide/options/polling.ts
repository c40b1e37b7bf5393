import { optionFrom } from '../option-page';
import page from './polling.md';

export const polling = optionFrom(page, {
  decides: 'nobody',
  cutOff: 'refuse',
  keeps: 'disk',
  propagationDelay: ['minutes', 'A change arrives with the next fetch, up to about a minute later.'],
  most: { writesPerSecond: [1, 'each change is a new version of the whole file'], gigabytes: [1, 'each node fetches all of it'] },
});
