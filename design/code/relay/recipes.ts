/** The recipes of the option `relay`. */

import { withOutbox } from '../gossip/recipes';
import { mainModulePath, type Recipes } from '../recipe';
import relayConfig from './config.exs';
import relay from './relay.ex';

export const recipes: Recipes = {
  other: withOutbox({
    pieces: [
      [mainModulePath, relay, 'Sends each message once to each region.'],
      ['config/runtime.exs', relayConfig, 'The region of this node.'],
    ],
    children: ['MyApp.Thing'],
    needs: ['phoenix_pubsub'],
  }),
};
