/** The recipes of the option `pubsub`. */

import localCache from '../local-cache/cache.ex';
import { asSubmodule, moduleRecipe, type Recipes, supervisedRecipe, withFiles } from '../recipe';
import sharedCopies from './copies.ex';
import pubsub from './messages.ex';
import numbered from './numbered.ex';

export const recipes: Recipes = {
  events: moduleRecipe(numbered, 'Numbers the events of each topic, so that subscribers notice gaps.', 'phoenix_pubsub'),
  cache: withFiles(
    supervisedRecipe(sharedCopies, 'A cache that shares loaded values with connected nodes.', 'cachex', 'phoenix_pubsub'),
    asSubmodule('Cache', localCache, 'The copies on this node.'),
  ),
  other: moduleRecipe(pubsub, 'Broadcasts to the current subscribers.', 'phoenix_pubsub'),
};
