import { optionFrom } from '../option-page';
import page from './signed-cookie.md';

export const signedCookie = optionFrom(page, {
  decides: 'nobody',
  keeps: 'disk',
});
