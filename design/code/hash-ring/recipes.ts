/** The recipes of the option `hash-ring`. */

import entityDrill from '../drill/entity.drill.exs';
import { withDrill } from '../drill/recipes';
import { mainModulePath, type Recipe, type Recipes, registryAndSupervisor } from '../recipe';
import cache from './cache.ex';
import ringEntity from './entity.ex';
import keeper from './keeper.ex';
import limiter from './limiter.ex';
import lock from './lock.ex';
import owner from './owner.ex';
import ringDrill from './ring.drill.exs';
import ring from './ring.ex';

const ringRecipe: Recipe = {
  pieces: [
    [mainModulePath, ringEntity, 'One process for each id, on the node that the id hashes to.'],
    ['lib/my_app/thing/ring.ex', ring, 'The nodes that are ready.'],
  ],
  children: [...registryAndSupervisor, 'MyApp.Thing.Ring'],
  needs: [],
};

/** Adds a keeper, which starts the recipe's processes even if nobody calls them. */
export function withKeeper({ pieces, children = [], notes = [], ...rest }: Recipe): Recipe {
  return {
    pieces: [...pieces, ['lib/my_app/thing/keeper.ex', keeper, 'Starts missing processes.']],
    children: [...children, '{MyApp.Thing.Keeper, fn -> [] end}'],
    notes: [
      ...notes,
      'The keeper starts nothing yet: in the supervision tree, replace `fn -> [] end` with a function that lists the ids that must always run.',
    ],
    ...rest,
  };
}

/** A module whose functions run in a short-lived process for each key. */
function keyOwnerRecipe(template: string, what: string): Recipe {
  return {
    ...ringRecipe,
    pieces: [
      [mainModulePath, template, what],
      ['lib/my_app/thing/owner.ex', owner, 'The process of each key.'],
      ...ringRecipe.pieces.slice(1),
    ],
  };
}

export const recipes: Recipes = {
  cache: withDrill(keyOwnerRecipe(cache, 'One copy of each key, on the node that owns it.'), ringDrill),
  lock: withDrill(keyOwnerRecipe(lock, 'Runs the work for each key in turn, on the node that owns it.'), ringDrill),
  'rate-limit': withDrill(keyOwnerRecipe(limiter, 'Counts each client on the node that owns it.'), ringDrill),
  always: withDrill(withKeeper(ringRecipe), entityDrill),
  other: withDrill(ringRecipe, entityDrill),
};
