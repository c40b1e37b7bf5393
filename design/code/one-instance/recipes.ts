/** The recipes of the option `one-instance`. */

import { mainModulePath, type Recipes } from '../recipe';
import instanceConfig from './config.exs';
import instance from './instance.ex';

export const recipes: Recipes = {
  job: 'The work stays as it is: the platform calls it with `bin/my_app eval`.',
  other: {
    pieces: [
      [mainModulePath, instance, 'Runs its child on the designated instance.'],
      ['config/runtime.exs', instanceConfig, 'Marks the designated instance.'],
    ],
    children: ['{MyApp.Thing, {Agent, fn -> :the_work end}}'],
    needs: [],
  },
};
