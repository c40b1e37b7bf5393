/** The recipe of the option `libcluster`, for a project of which nothing is known. `deployment/plan.ts` fits it to a real one. */

import type { Recipes } from '../recipe';
import { discoveryChild, discoveryPieces } from './discovery';
import libcluster from './dns_poll.exs';

export const recipes: Recipes = {
  other: {
    pieces: [['config/runtime.exs', libcluster, 'How the nodes find each other.'], ...discoveryPieces],
    children: [discoveryChild],
    needs: ['libcluster'],
  },
};
