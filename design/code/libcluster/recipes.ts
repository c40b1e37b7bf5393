/** The recipes of the option `libcluster`. */

import type { InstallTarget, Recipe, Recipes } from '../recipe';
import libcluster from './dns_poll.exs';

/** Skips the setup if the project already starts `Cluster.Supervisor` with its own topologies, as it would ignore configured ones. */
function skipSetupIfClustered(recipe: Recipe, { starts, settings, draft }: InstallTarget): Recipe {
  if (starts('DNSCluster'))
    draft.notes.push('The project also starts `DNSCluster`. Use one of the two: leave the query of the other unset.');
  if (!starts('Cluster.Supervisor') || settings.find('libcluster', 'topologies').length > 0) return recipe;
  return {
    pieces: [],
    needs: recipe.needs,
    notes: ['The project starts `Cluster.Supervisor` with its own topologies, which were not changed.'],
  };
}

export const recipes: Recipes = {
  other: {
    pieces: [['config/runtime.exs', libcluster, 'How the nodes find each other.']],
    children: ['{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies, []), [name: MyApp.Cluster]]}'],
    needs: ['libcluster'],
    connectsNodes: true,
    notes: ['In production, set `CLUSTER_DNS`, `RELEASE_DISTRIBUTION=name` and `RELEASE_NODE=my_app@ADDRESS`.'],
    adapt: skipSetupIfClustered,
  },
};
