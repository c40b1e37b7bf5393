/** The recipes of the option `mnesia`. */

import { drillNodesExpression, withDrill } from '../drill/recipes';
import { mainModulePath, type Recipe, type Recipes } from '../recipe';
import mnesiaConfig from './config.exs';
import mnesiaHeal from './heal.ex';
import drill from './table.drill.exs';
import mnesia from './table.ex';

const drillSettings = `config :mnesia, dir: ~c"drill-mnesia"
members = ${drillNodesExpression}
config :my_app, mnesia_nodes: members`;

const recipe: Recipe = {
  pieces: [
    [mainModulePath, mnesia, 'Values that only a majority may change.'],
    ['lib/my_app/thing/heal.ex', mnesiaHeal, 'Reloads stale copies from a current one after a partition.'],
    ['config/runtime.exs', mnesiaConfig, 'The nodes and their disks.'],
  ],
  children: ['MyApp.Thing', 'MyApp.Thing.Heal'],
  includedApplications: ['mnesia'],
  notes: [
    { kind: 'running', text: 'With several members, call `MyApp.Thing.form()` once when all of them run.' },
    '`:mnesia` belongs under `included_applications` in mix.exs, so that it never starts by itself on a node that lost its disk. If a dependency starts Mnesia, `mix release` needs it under `extra_applications`: then start such a node last.',
  ],
  needs: [],
};

export const recipes: Recipes = { other: withDrill(recipe, drill, drillSettings) };
