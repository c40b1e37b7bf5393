/** The recipes of the option `claim`. */

import { withDrill } from '../drill/recipes';
import { postgresRecipe, type Recipes } from '../recipe';
import claimsDrill from './claims.drill.exs';
import claims from './claims.ex';
import claimsMigration from './migration.exs';
import queue from './queue.ex';
import queueMigration from './queue_migration.exs';
import reservations from './reservations.ex';
import reservationsMigration from './reservations_migration.exs';
import slotsDrill from './slots.drill.exs';
import slots from './slots.ex';
import slotsMigration from './slots_migration.exs';

export const recipes: Recipes = {
  concurrency: withDrill(postgresRecipe(slots, slotsMigration, 'Slots that expire.'), slotsDrill),
  queue: postgresRecipe(queue, queueMigration, 'Slots that are granted in order of arrival.'),
  inventory: postgresRecipe(reservations, reservationsMigration, 'Reserves stock during checkout.'),
  other: withDrill(postgresRecipe(claims, claimsMigration, 'Records ownership with an expiry.'), claimsDrill),
};
