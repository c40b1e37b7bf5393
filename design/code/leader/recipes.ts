/** What the recipes for an elected leader share. */

import { type Recipe, withFiles } from '../recipe';
import candidate from './candidate.ex';

/** Adds the process that renews the claim of the recipe's main module, and starts and stops the leader's child. */
export function withCandidate(recipe: Recipe): Recipe {
  return withFiles(recipe, ['lib/my_app/thing/candidate.ex', candidate, 'Starts the child, and stops it once leadership is unconfirmed.']);
}
