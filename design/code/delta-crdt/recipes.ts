/** The recipes of the option `delta-crdt`. */

import { withDrill } from '../drill/recipes';
import { cluster, partitionTest } from '../partition/recipes';
import { main, type Recipe, type Recipes, started } from '../recipe';
import counterDrill from './counter.drill.exs';
import counter from './counter.ex';
import mapDrill from './map.drill.exs';
import map from './map.ex';
import mapTest from './map_test.exs';

const merged: Recipe = {
  pieces: [
    [main, map, 'Items that every node may change.'],
    [partitionTest, mapTest, 'Partitions three real nodes, and writes on both sides.'],
    cluster,
  ],
  children: ['MyApp.Thing'],
  needs: ['delta_crdt'],
  members: (nodes) => nodes,
};

export const recipes: Recipes = {
  counter: withDrill(started(counter, 'A PN-Counter for each key.', 'delta_crdt'), counterDrill),
  cart: withDrill({ ...merged, children: ['{MyApp.Thing, max_age: :timer.hours(7 * 24)}'] }, mapDrill),
  other: withDrill(merged, mapDrill),
};
