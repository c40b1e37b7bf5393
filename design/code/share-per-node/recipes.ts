/** The recipes of the option `share-per-node`. */

import { type Recipes, supervisedRecipe } from '../recipe';
import limiter from './limiter.ex';
import localSlots from './slots.ex';

export const recipes: Recipes = {
  concurrency: supervisedRecipe(localSlots, 'Slots that are freed when their process exits.'),
  other: supervisedRecipe(limiter, 'Each node enforces its share.'),
};
