/** The recipes of the option `polling`. */

import { type Recipes, supervisedRecipe, withSettings } from '../recipe';
import pollingConfig from './config.exs';
import polling from './file.ex';

export const recipes: Recipes = {
  other: {
    ...withSettings(
      supervisedRecipe(polling, 'Polls the file every minute, and serves reads from memory.', 'jason', 'req'),
      pollingConfig,
      'The URL of the file.',
    ),
    notes: ['Set the variable that config/runtime.exs reads for `:thing_url`, and put a copy of the file into priv/thing.json.'],
  },
};
