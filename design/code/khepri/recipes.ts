/** The recipes of the option `khepri`. */

import { withDrill } from '../drill/recipes';
import { main, type Recipe, type Recipes } from '../recipe';
import drill from './settings.drill.exs';
import settings from './settings.ex';

const testing = `import Config

# Each test run starts with an empty store.
config :my_app, khepri_dir: Path.join(System.tmp_dir!(), "khepri-#{System.os_time()}")
`;

const recipe: Recipe = {
  pieces: [
    [main, settings, 'Values that a majority writes and each member reads from memory.'],
    ['config/test.exs', testing, 'A new directory for each test run.'],
  ],
  children: ['MyApp.Thing'],
  needs: ['khepri'],
  connectsNodes: true,
  notes: ['In production, set `KHEPRI_DATA_DIR` to a persistent disk, and call `MyApp.Thing.join/1` once on each further member.'],
};

export const recipes: Recipes = { other: withDrill(recipe, drill, 'config :my_app, khepri_dir: "drill-khepri"') };
