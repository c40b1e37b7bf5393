import { optionFrom } from '../option-page';
import page from './partisan.md';

export const partisan = optionFrom(page, {
  decides: 'nobody',
  connected: 'any',
  keeps: 'disk',
});
