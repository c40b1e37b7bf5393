/** The recipes of the option `syn`. */

import entityDrill from '../drill/entity.drill.exs';
import { withDrill } from '../drill/recipes';
import { moduleRecipe, type Recipe, type Recipes, registryAndSupervisor } from '../recipe';
import connectionsDrill from './connections.drill.exs';
import connections from './connections.ex';
import syn from './entity.ex';
import entriesDrill from './entries.drill.exs';
import entries from './entries.ex';
import onlineDrill from './online.drill.exs';
import online from './online.ex';

function synRecipe(template: string, drill: string, what: string, ...children: readonly string[]): Recipe {
  const setup = '%{id: MyApp.Thing, start: {MyApp.Thing, :setup, []}}';
  return withDrill({ ...moduleRecipe(template, what, 'syn'), children: [setup, ...children] }, drill);
}

/** A scope can have an event handler of its own from this version. */
const requirements = { syn: '~> 3.6' };

export const recipes: Recipes = {
  presence: synRecipe(online, onlineDrill, 'Lists who is online, with each of their connections.'),
  metadata: { ...synRecipe(entries, entriesDrill, 'Names with metadata, which every node looks up locally.'), requirements },
  pinned: synRecipe(connections, connectionsDrill, 'Finds the newest connection of each id.'),
  other: {
    ...synRecipe(syn, entityDrill, 'One process for each id, which every node finds.', ...registryAndSupervisor.slice(1)),
    requirements,
  },
};
