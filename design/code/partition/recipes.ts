/** Files shared by the recipes that include a partition test. */

import type { Piece } from '../recipe';
import peerCluster from './cluster.exs';

export const cluster: Piece = [
  'test/support/peer_cluster.exs',
  peerCluster,
  'Starts real nodes in a test, and cuts the links between them.',
];

export const partitionTest = 'test/my_app/thing_partition_test.exs';
