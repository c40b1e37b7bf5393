/** The recipes of the option `syn`. */

import entityDrill from '../drill/entity.drill.exs';
import { withDrill } from '../drill/recipes';
import { one, processes, type Recipes } from '../recipe';
import connectionsDrill from './connections.drill.exs';
import connections from './connections.ex';
import syn from './entity.ex';
import entriesDrill from './entries.drill.exs';
import entries from './entries.ex';
import onlineDrill from './online.drill.exs';
import online from './online.ex';

const setup = '%{id: MyApp.Thing, start: {MyApp.Thing, :setup, []}}';

export const recipes: Recipes = {
  presence: withDrill({ ...one(online, 'Lists who is online, with each of their connections.', 'syn'), children: [setup] }, onlineDrill),
  metadata: withDrill(
    { ...one(entries, 'Names with metadata, which every node looks up locally.', 'syn'), children: [setup] },
    entriesDrill,
  ),
  pinned: withDrill(
    {
      ...one(connections, 'Finds the newest connection of each id.', 'syn'),
      children: [setup],
    },
    connectionsDrill,
  ),
  other: withDrill(
    {
      ...one(syn, 'One process for each id, which every node finds.', 'syn'),
      children: [setup, ...processes.slice(1)],
    },
    entityDrill,
  ),
};
