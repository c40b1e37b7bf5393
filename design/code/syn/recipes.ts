/** The recipes of the option `syn`. */

import entityDrill from '../drill/entity.drill.exs';
import { withDrill } from '../drill/recipes';
import { moduleRecipe, type Recipes, registryAndSupervisor } from '../recipe';
import connectionsDrill from './connections.drill.exs';
import connections from './connections.ex';
import syn from './entity.ex';
import entriesDrill from './entries.drill.exs';
import entries from './entries.ex';
import onlineDrill from './online.drill.exs';
import online from './online.ex';

const setupChildSpec = '%{id: MyApp.Thing, start: {MyApp.Thing, :setup, []}}';

export const recipes: Recipes = {
  presence: withDrill(
    { ...moduleRecipe(online, 'Lists who is online, with each of their connections.', 'syn'), children: [setupChildSpec] },
    onlineDrill,
  ),
  metadata: withDrill(
    { ...moduleRecipe(entries, 'Names with metadata, which every node looks up locally.', 'syn'), children: [setupChildSpec] },
    entriesDrill,
  ),
  pinned: withDrill(
    {
      ...moduleRecipe(connections, 'Finds the newest connection of each id.', 'syn'),
      children: [setupChildSpec],
    },
    connectionsDrill,
  ),
  other: withDrill(
    {
      ...moduleRecipe(syn, 'One process for each id, which every node finds.', 'syn'),
      children: [setupChildSpec, ...registryAndSupervisor.slice(1)],
    },
    entityDrill,
  ),
};
