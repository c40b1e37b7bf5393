/** The recipes of the option `etcd`. */

import { expiringLock } from '../lock/recipes';
import { moduleRecipe, noRenewableLockMessage, type Recipe, type Recipes } from '../recipe';
import etcdLock from './lock.ex';
import etcdValues from './values.ex';

function etcdRecipe(template: string, what: string): Recipe {
  return {
    ...moduleRecipe(template, what, 'eetcd'),
    notes: ['Open the connection when the application starts: `:eetcd.open(:thing, [~c"127.0.0.1:2379"])`.'],
  };
}

export const recipes: Recipes = {
  renewed: noRenewableLockMessage,
  leader: expiringLock(etcdRecipe(etcdLock, 'Runs the work under a lock.')),
  lock: expiringLock(etcdRecipe(etcdLock, 'A per-key lock.')),
  other: etcdRecipe(etcdValues, 'Rejects writes based on a stale revision.'),
};
