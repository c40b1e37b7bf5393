/** The recipes of the option `presence`. */

import { withDrill } from '../drill/recipes';
import { type Recipes, started } from '../recipe';
import presenceDrill from './presence.drill.exs';
import presence from './presence.ex';

export const recipes: Recipes = { other: withDrill(started(presence, 'Lists who is online.', 'phoenix'), presenceDrill) };
