/** The recipes of the option `local-process`. */

import { withDrill } from '../drill/recipes';
import { kept } from '../hash-ring/recipes';
import { main, processes, type Recipe, type Recipes, table } from '../recipe';
import drill from './entity.drill.exs';
import entity from './entity.ex';
import heartbeat from './heartbeat.ex';
import entityMigration from './migration.exs';

const ownedByRow: Recipe = {
  pieces: [
    [main, entity, 'One process for each id, on the node that has claimed its row.'],
    ['lib/my_app/thing/heartbeat.ex', heartbeat, 'Records the heartbeat of this node in the database.'],
    table(entityMigration),
  ],
  children: ['MyApp.Thing.Heartbeat', ...processes],
  needs: ['ecto_sql', 'postgrex'],
};

export const recipes: Recipes = { always: withDrill(kept(ownedByRow), drill), other: withDrill(ownedByRow, drill) };
