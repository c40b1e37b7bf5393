/** The recipes of the option `relay`. */

import { withOutbox } from '../gossip/recipes';
import { type Recipes, supervisedRecipe, withFiles } from '../recipe';
import relayConfig from './config.exs';
import relay from './relay.ex';

export const recipes: Recipes = {
  other: withOutbox(
    withFiles(supervisedRecipe(relay, 'Sends each message once to each region.', 'phoenix_pubsub'), [
      'config/runtime.exs',
      relayConfig,
      'The region of this node.',
    ]),
  ),
};
