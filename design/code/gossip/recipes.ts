/** The recipes of the option `gossip`. */

import { withDrill } from '../drill/recipes';
import { type Recipe, type Recipes, supervisedRecipe, withFiles } from '../recipe';
import outbox from './outbox.ex';
import tableDrill from './table.drill.exs';
import gossip from './table.ex';

/** Adds `MyApp.Thing.Outbox`, through which the recipe's server sends to other nodes. */
export function withOutbox(recipe: Recipe): Recipe {
  return withFiles(recipe, ['lib/my_app/thing/outbox.ex', outbox, 'Keeps a silent node from blocking the others.']);
}

export const recipes: Recipes = {
  other: withDrill(withOutbox(supervisedRecipe(gossip, 'Each node broadcasts its own entries.')), tableDrill),
};
