/** The recipe of the option `libcluster`, for a project of which nothing is known. `deployment/plan.ts` fits it to a real one. */

import type { Recipes } from '../recipe';
import { discoveryChild } from './discovery';
import libcluster from './dns_poll.exs';

export const recipes: Recipes = {
  other: {
    pieces: [['config/runtime.exs', libcluster, 'Configures node discovery.']],
    children: [discoveryChild],
    needs: ['libcluster'],
  },
};
