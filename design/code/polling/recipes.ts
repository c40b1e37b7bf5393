/** The recipes of the option `polling`. */

import { mainModulePath, type Recipes } from '../recipe';
import pollingConfig from './config.exs';
import polling from './file.ex';

export const recipes: Recipes = {
  other: {
    pieces: [
      [mainModulePath, polling, 'Polls the file, and serves reads from memory.'],
      ['config/runtime.exs', pollingConfig, 'The URL of the file.'],
    ],
    children: ['MyApp.Thing'],
    needs: ['jason', 'req'],
    notes: ['Set the variable that config/runtime.exs reads for `:thing_url`, and put a copy of the file into priv/thing.json.'],
  },
};
