/** The recipes of the option `raft-groups`. */

import { raftRecipe } from '../ra/recipes';
import storeDrill from '../ra/store.drill.exs';
import type { Recipes } from '../recipe';
import groups from './raft.ex';
import groupsStore from './store.ex';

export const recipes: Recipes = {
  other: {
    ...raftRecipe(groupsStore, storeDrill, 'Values with versions, each on three of the nodes.', groups),
    members: (nodes) => nodes,
  },
};
