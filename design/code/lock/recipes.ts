/** The modules that the locks of all options share. */

import { type Recipe, withFiles } from '../recipe';
import nesting from './nesting.ex';
import watchdog from './watchdog.ex';

export function nestableLock(recipe: Recipe): Recipe {
  return withFiles(recipe, ['lib/my_app/thing/nesting.ex', nesting, 'Lets calls for one key nest.']);
}

/** For a lock that its holder can lose while it works. */
export function expiringLock(recipe: Recipe): Recipe {
  return withFiles(nestableLock(recipe), ['lib/my_app/thing/watchdog.ex', watchdog, 'Kills work that loses its lock.']);
}
