/** The recipes of the option `local-process`. */

import { withDrill } from '../drill/recipes';
import { withKeeper } from '../hash-ring/recipes';
import { mainModulePath, type Recipe, type Recipes, registryAndSupervisor, tableMigration } from '../recipe';
import drill from './entity.drill.exs';
import entity from './entity.ex';
import heartbeat from './heartbeat.ex';
import entityMigration from './migration.exs';

const rowOwnershipRecipe: Recipe = {
  pieces: [
    [mainModulePath, entity, 'One process for each id, on the node that has claimed its row.'],
    ['lib/my_app/thing/heartbeat.ex', heartbeat, 'Records the heartbeat of this node in the database.'],
    tableMigration(entityMigration),
  ],
  children: ['MyApp.Thing.Heartbeat', ...registryAndSupervisor],
  needs: ['ecto_sql', 'postgrex'],
};

export const recipes: Recipes = { always: withDrill(withKeeper(rowOwnershipRecipe), drill), other: withDrill(rowOwnershipRecipe, drill) };
