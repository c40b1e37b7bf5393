/** The recipes of the option `presence`. */

import { withDrill } from '../drill/recipes';
import { type Recipes, supervisedRecipe } from '../recipe';
import places from './places.ex';
import presenceDrill from './presence.drill.exs';
import presence from './presence.ex';

export const recipes: Recipes = {
  place: supervisedRecipe(places, 'Gives out places that end with their process.', 'phoenix'),
  other: withDrill(supervisedRecipe(presence, 'Lists who is online.', 'phoenix'), presenceDrill),
};
