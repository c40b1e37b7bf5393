import { optionFrom } from '../option-page';
import page from './no-cluster.md';

export const noCluster = optionFrom(page, {
  decides: 'nobody',
  keeps: 'disk',
  unconnectedDrawback: 'The nodes must coordinate, and would have to exchange messages through a service or over HTTP.',
});
