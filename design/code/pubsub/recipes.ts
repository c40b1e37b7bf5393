/** The recipes of the option `pubsub`. */

import localCache from '../local-cache/cache.ex';
import { asSubmodule, mainModulePath, moduleRecipe, type Recipes } from '../recipe';
import sharedCopies from './copies.ex';
import pubsub from './messages.ex';
import numbered from './numbered.ex';

export const recipes: Recipes = {
  events: moduleRecipe(numbered, 'Numbers the events of each topic, so that subscribers notice gaps.', 'phoenix_pubsub'),
  cache: {
    pieces: [
      [mainModulePath, sharedCopies, 'A cache that shares loaded values with connected nodes.'],
      asSubmodule('Cache', localCache, 'The copies on this node.'),
    ],
    children: ['MyApp.Thing'],
    needs: ['cachex', 'phoenix_pubsub'],
  },
  other: moduleRecipe(pubsub, 'Broadcasts to the current subscribers.', 'phoenix_pubsub'),
};
