/** The recipes of the option `ring-copies`. */

import { withDrill } from '../drill/recipes';
import { type Recipes, supervisedRecipe } from '../recipe';
import valuesDrill from './values.drill.exs';
import ringCopies from './values.ex';

export const recipes: Recipes = {
  files: 'There is code for values in memory only: the placement is the same for files.',
  other: withDrill(supervisedRecipe(ringCopies, 'Values with copies on three nodes.'), valuesDrill),
};
