import { fullMeshEnd } from '../../../core/libraries/erlang';
import { optionFrom } from '../option-page';
import page from './ring-copies.md';

export const ringCopies = optionFrom(page, {
  decides: 'each-side',
  connected: 'trusted',
  keeps: 'copies',
  most: { nodes: [fullMeshEnd, 'each node holds a connection to every other'] },
  least: { nodes: [4, 'so few nodes can each hold everything'] },
});
