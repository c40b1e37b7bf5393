import { optionFrom } from '../option-page';
import page from './log.md';

export const log = optionFrom(page, {
  on: ['kafka'],
  decides: 'outside',
  keeps: 'disk',
});
