/** The recipes of the option `gossip`. */

import { withDrill } from '../drill/recipes';
import { type Recipes, supervisedRecipe } from '../recipe';
import tableDrill from './table.drill.exs';
import gossip from './table.ex';

export const recipes: Recipes = { other: withDrill(supervisedRecipe(gossip, 'Each node broadcasts its own entries.'), tableDrill) };
