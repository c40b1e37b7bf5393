/** The recipes of the option `counters-per-node`. */

import { withDrill } from '../drill/recipes';
import { withOutbox } from '../gossip/recipes';
import { type Recipes, supervisedRecipe } from '../recipe';
import counterDrill from './counter.drill.exs';
import counter from './counter.ex';
import limiterDrill from './limiter.drill.exs';
import sharedLimiter from './limiter.ex';

export const recipes: Recipes = {
  'rate-limit': withDrill(withOutbox(supervisedRecipe(sharedLimiter, 'Counts on each node, and broadcasts the counts.')), limiterDrill),
  other: withDrill(withOutbox(supervisedRecipe(counter, 'Counts on each node, and sums the counts.', 'phoenix_pubsub')), counterDrill),
};
