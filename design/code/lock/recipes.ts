/** The modules that the locks of all options share. */

import type { Recipe, RecipeFile } from '../recipe';
import nesting from './nesting.ex';
import watchdog from './watchdog.ex';

const withFile = (recipe: Recipe, file: RecipeFile): Recipe => ({ ...recipe, pieces: [...recipe.pieces, file] });

export function nestableLock(recipe: Recipe): Recipe {
  return withFile(recipe, ['lib/my_app/thing/nesting.ex', nesting, 'Lets calls for one key nest.']);
}

/** For a lock that its holder can lose while it works. */
export function expiringLock(recipe: Recipe): Recipe {
  return withFile(nestableLock(recipe), ['lib/my_app/thing/watchdog.ex', watchdog, 'Kills work that loses its lock.']);
}
