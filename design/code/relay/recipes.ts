/** The recipes of the option `relay`. */

import { withOutbox } from '../gossip/recipes';
import { type Recipes, supervisedRecipe, withSettings } from '../recipe';
import relayConfig from './config.exs';
import relay from './relay.ex';

export const recipes: Recipes = {
  other: withOutbox(
    withSettings(
      supervisedRecipe(relay, 'Sends each message once to each region.', 'phoenix_pubsub'),
      relayConfig,
      'The region of this node.',
    ),
  ),
};
