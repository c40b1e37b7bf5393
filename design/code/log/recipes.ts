/** The recipes of the option `log`. */

import { type Recipes, supervisedRecipe, withSettings } from '../recipe';
import logConfig from './config.exs';
import log from './events.ex';

export const recipes: Recipes = {
  other: {
    ...withSettings(supervisedRecipe(log, 'Produces and consumes events.', 'broadway_kafka'), logConfig, 'The brokers.'),
    notes: [
      'Put your brokers into config/runtime.exs, and create the topics `thing` and `thing_failed`.',
      'Write `handle_message/3`. Until then, every event fails, and is kept in `thing_failed`.',
    ],
  },
};
