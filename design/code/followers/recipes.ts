/** The recipes of the option `followers`. */

import { raftRecipe } from '../ra/recipes';
import type { Recipes } from '../recipe';
import drill from './store.drill.exs';
import followed from './store.ex';

export const recipes: Recipes = {
  other: {
    ...raftRecipe(followed, drill, 'Three nodes write, all read.'),
    members: (nodes) => Math.min(3, nodes),
    children: ['MyApp.Thing.Raft', 'MyApp.Thing'],
  },
};
