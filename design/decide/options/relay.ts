import { optionFrom } from '../option-page';
import page from './relay.md';

export const relay = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'memory',
  least: { nodes: [30, 'so few nodes can send to each other directly'] },
});
