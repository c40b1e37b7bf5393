/** The recipes of the option `global`. */

import entityDrill from '../drill/entity.drill.exs';
import { withDrill } from '../drill/recipes';
import { one, processes, type Recipes, started } from '../recipe';
import entity from './entity.ex';
import lockDrill from './lock.drill.exs';
import globalLock from './lock.ex';
import singletonDrill from './singleton.drill.exs';
import singleton from './singleton.ex';

export const recipes: Recipes = {
  entity: withDrill({ ...one(entity, 'One process for each id, which every node finds.'), children: processes.slice(1) }, entityDrill),
  lock: withDrill(one(globalLock, 'A per-key lock that each side of a partition can acquire.'), lockDrill),
  other: withDrill(started(singleton, 'Runs once in the cluster.'), singletonDrill),
};
