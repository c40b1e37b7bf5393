/** Files shared by the recipes that include a partition test. */

import type { RecipeFile } from '../recipe';
import peerCluster from './cluster.exs';

export const peerClusterFile: RecipeFile = [
  'test/support/peer_cluster.exs',
  peerCluster,
  'Starts real nodes in a test, and cuts the links between them.',
];

export const partitionTestPath = 'test/my_app/thing_partition_test.exs';
