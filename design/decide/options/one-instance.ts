import { optionFrom } from '../option-page';
import page from './one-instance.md';

export const oneInstance = optionFrom(page, {
  decides: 'each-side',
  keeps: 'memory',
});
