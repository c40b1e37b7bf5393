/** The recipes of the option `counters-per-node`. */

import { withDrill } from '../drill/recipes';
import { type Recipes, started } from '../recipe';
import counterDrill from './counter.drill.exs';
import counter from './counter.ex';
import sharedLimiter from './limiter.ex';

export const recipes: Recipes = {
  'rate-limit': started(sharedLimiter, 'Counts on each node, and broadcasts the counts.'),
  other: withDrill(started(counter, 'Counts on each node, and sums the counts.', 'phoenix_pubsub'), counterDrill),
};
