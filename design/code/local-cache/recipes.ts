/** The recipes of the option `local-cache`. */

import { type Recipes, supervisedRecipe } from '../recipe';
import localCache from './cache.ex';

export const recipes: Recipes = { other: supervisedRecipe(localCache, 'A per-node cache with a TTL.', 'cachex') };
