/** The recipes of the option `horde`. */

import { withDrill } from '../drill/recipes';
import { type Recipe, type RecipeFile, type Recipes, supervisedRecipe, withFiles } from '../recipe';
import horde from './cluster.ex';
import keeperDrill from './keeper.drill.exs';
import keeper from './keeper.ex';
import workerDrill from './worker.drill.exs';
import hordeWorker from './worker.ex';

const clusterRecipe = supervisedRecipe(horde, 'The cluster-wide registry and supervisor.', 'horde');
const workerFile: RecipeFile = ['lib/my_app/thing/worker.ex', hordeWorker, 'A process that runs once.'];

const singletonRecipe: Recipe = {
  pieces: [workerFile, ...clusterRecipe.pieces, ['lib/my_app/thing/keeper.ex', keeper, 'Starts the worker when no node runs it.']],
  children: ['MyApp.Thing', 'MyApp.Thing.Keeper'],
  needs: ['horde'],
  notes: ['Start the work, or its timer, in the worker’s `init/1`.'],
};

export const recipes: Recipes = {
  job: withDrill(singletonRecipe, keeperDrill),
  leader: withDrill(singletonRecipe, keeperDrill),
  other: withDrill(withFiles(clusterRecipe, workerFile), workerDrill),
};
