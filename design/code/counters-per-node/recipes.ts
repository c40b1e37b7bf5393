/** The recipes of the option `counters-per-node`. */

import { withDrill } from '../drill/recipes';
import { type Recipes, supervisedRecipe } from '../recipe';
import counterDrill from './counter.drill.exs';
import counter from './counter.ex';
import sharedLimiter from './limiter.ex';

export const recipes: Recipes = {
  'rate-limit': supervisedRecipe(sharedLimiter, 'Counts on each node, and broadcasts the counts.'),
  other: withDrill(supervisedRecipe(counter, 'Counts on each node, and sums the counts.', 'phoenix_pubsub'), counterDrill),
};
