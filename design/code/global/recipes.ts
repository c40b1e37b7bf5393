/** The recipes of the option `global`. */

import entityDrill from '../drill/entity.drill.exs';
import { withDrill } from '../drill/recipes';
import { nestableLock } from '../lock/recipes';
import { moduleRecipe, type Recipes, registryAndSupervisor, supervisedRecipe } from '../recipe';
import entity from './entity.ex';
import lockDrill from './lock.drill.exs';
import globalLock from './lock.ex';
import singletonDrill from './singleton.drill.exs';
import singleton from './singleton.ex';

export const recipes: Recipes = {
  entity: withDrill(
    { ...moduleRecipe(entity, 'One process for each id, which every node finds.'), children: registryAndSupervisor.slice(1) },
    entityDrill,
  ),
  lock: withDrill(nestableLock(moduleRecipe(globalLock, 'A per-key lock that each side of a partition can acquire.')), lockDrill),
  other: withDrill(supervisedRecipe(singleton, 'Runs once in the cluster.'), singletonDrill),
};
