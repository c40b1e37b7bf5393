/** The recipes of the option `horde`. */

import { withDrill } from '../drill/recipes';
import { mainModulePath, type Recipe, type Recipes } from '../recipe';
import horde from './cluster.ex';
import keeperDrill from './keeper.drill.exs';
import keeper from './keeper.ex';
import workerDrill from './worker.drill.exs';
import hordeWorker from './worker.ex';

const singletonRecipe: Recipe = {
  pieces: [
    ['lib/my_app/thing/worker.ex', hordeWorker, 'A process that runs once.'],
    [mainModulePath, horde, 'The cluster-wide registry and supervisor.'],
    ['lib/my_app/thing/keeper.ex', keeper, 'Starts the worker when no node runs it.'],
  ],
  children: ['MyApp.Thing', 'MyApp.Thing.Keeper'],
  needs: ['horde'],
  notes: ['Start the work, or its timer, in the worker’s `init/1`.'],
};

export const recipes: Recipes = {
  job: withDrill(singletonRecipe, keeperDrill),
  leader: withDrill(singletonRecipe, keeperDrill),
  other: withDrill(
    {
      pieces: [
        [mainModulePath, horde, 'The cluster-wide registry and supervisor.'],
        ['lib/my_app/thing/worker.ex', hordeWorker, 'A process that runs once.'],
      ],
      children: ['MyApp.Thing'],
      needs: ['horde'],
    },
    workerDrill,
  ),
};
