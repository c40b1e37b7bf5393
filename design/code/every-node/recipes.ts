/** The recipes of the option `every-node`. */

import { moduleRecipe, type Recipes, registryAndSupervisor, supervisedRecipe } from '../recipe';
import entity from './entity.ex';
import everyNode from './worker.ex';

export const recipes: Recipes = {
  entity: { ...moduleRecipe(entity, 'One process for each id, on each node that asks for it.'), children: registryAndSupervisor },
  other: supervisedRecipe(everyNode, 'Does the work every minute, on each node.'),
};
