import { optionFrom } from '../option-page';
import page from './counters-per-node.md';

export const countersPerNode = optionFrom(page, {
  decides: 'nobody',
  connected: 'trusted',
  propagationDelay: ['seconds', 'The sum lags by a second or more.'],
  keeps: 'memory',
});
