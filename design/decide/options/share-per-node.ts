import { optionFrom } from '../option-page';
import page from './share-per-node.md';

export const sharePerNode = optionFrom(page, {
  decides: 'nobody',
  keeps: 'memory',
  propagationDelay: ['seconds', 'A client that reaches several nodes gets more than one share.'],
});
