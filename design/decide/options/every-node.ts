import { optionFrom } from '../option-page';
import page from './every-node.md';

export const everyNode = optionFrom(page, {
  decides: 'each-node',
  keeps: 'memory',
});
