import { optionFrom } from '../option-page';
import page from './ids.md';

export const ids = optionFrom(page, {
  decides: 'nobody',
  keeps: 'disk',
});
