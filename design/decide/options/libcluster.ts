import { fullMeshEnd } from '../../../core/libraries/erlang';
import { optionFrom } from '../option-page';
import page from './libcluster.md';

export const libcluster = optionFrom(page, {
  decides: 'nobody',
  connected: 'trusted',
  keeps: 'disk',
  multiRegionDrawback: 'Every node connects to every node of the other regions, and packet loss there makes healthy nodes look dead.',
  most: { nodes: [fullMeshEnd, 'each node holds a connection to every other'] },
});
