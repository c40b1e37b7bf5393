/** The recipes of the option `log`. */

import { mainModulePath, type Recipes } from '../recipe';
import logConfig from './config.exs';
import log from './events.ex';

export const recipes: Recipes = {
  other: {
    pieces: [
      [mainModulePath, log, 'Produces and consumes events.'],
      ['config/runtime.exs', logConfig, 'The brokers.'],
    ],
    children: ['MyApp.Thing'],
    needs: ['broadway_kafka'],
    notes: ['Put your brokers into config/runtime.exs, and create the topics `thing` and `thing_failed`.'],
  },
};
