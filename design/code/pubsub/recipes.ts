/** The recipes of the option `pubsub`. */

import { moduleRecipe, type Recipes, supervisedRecipe } from '../recipe';
import sharedCopies from './copies.ex';
import pubsub from './messages.ex';
import numbered from './numbered.ex';

export const recipes: Recipes = {
  events: moduleRecipe(numbered, 'Numbers the events of each topic, so that subscribers notice gaps.', 'phoenix_pubsub'),
  cache: supervisedRecipe(sharedCopies, 'A cache that shares loaded values with connected nodes.', 'cachex', 'phoenix_pubsub'),
  other: moduleRecipe(pubsub, 'Broadcasts to the current subscribers.', 'phoenix_pubsub'),
};
