/** The part of a recipe that starts libcluster, so that a failing strategy does not stop the application. */

import type { RecipeFile } from '../recipe';
import keeper from './keeper.ex';

/** It counts as started wherever `Cluster.Supervisor` is. */
export const discoveryChild =
  '{MyApp.ClusterKeeper, child: {Cluster.Supervisor, [Application.get_env(:libcluster, :topologies, []), [name: MyApp.Cluster]]}}';

/** The files that `discoveryChild` needs. Leave them out if the project already starts libcluster. */
export const discoveryPieces: readonly RecipeFile[] = [['lib/my_app/cluster_keeper.ex', keeper, 'Restarts discovery when it fails.']];
