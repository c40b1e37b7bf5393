/** The recipes of the option `hash-ring`. */

import entityDrill from '../drill/entity.drill.exs';
import { withDrill } from '../drill/recipes';
import { main, processes, type Recipe, type Recipes } from '../recipe';
import cache from './cache.ex';
import ringEntity from './entity.ex';
import keeper from './keeper.ex';
import limiter from './limiter.ex';
import lock from './lock.ex';
import owner from './owner.ex';
import ringDrill from './ring.drill.exs';
import ring from './ring.ex';

const onRing: Recipe = {
  pieces: [
    [main, ringEntity, 'One process for each id, on the node that the id hashes to.'],
    ['lib/my_app/thing/ring.ex', ring, 'The nodes that are ready.'],
  ],
  children: [...processes, 'MyApp.Thing.Ring'],
  needs: [],
};

/** Adds a keeper, which starts the recipe's processes even if nobody calls them. */
export function kept({ pieces, children = [], notes = [], ...rest }: Recipe): Recipe {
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
function atOwner(template: string, what: string): Recipe {
  return {
    ...onRing,
    pieces: [[main, template, what], ['lib/my_app/thing/owner.ex', owner, 'The process of each key.'], ...onRing.pieces.slice(1)],
  };
}

export const recipes: Recipes = {
  cache: withDrill(atOwner(cache, 'One copy of each key, on the node that owns it.'), ringDrill),
  lock: withDrill(atOwner(lock, 'Runs the work for each key in turn, on the node that owns it.'), ringDrill),
  'rate-limit': withDrill(atOwner(limiter, 'Counts each client on the node that owns it.'), ringDrill),
  always: withDrill(kept(onRing), entityDrill),
  other: withDrill(onRing, entityDrill),
};
