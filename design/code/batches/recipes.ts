/** The recipes of the option `batches`. */

import { postgresRecipe, type Recipe, type Recipes, withFiles } from '../recipe';
import latest from './latest.ex';
import latestMigration from './migration.exs';
import online from './online.ex';
import onlineMigration from './online_migration.exs';
import quota from './quota.ex';
import quotaMigration from './quota_migration.exs';
import rows from './rows.ex';
import rowsMigration from './rows_migration.exs';
import sums from './sums.ex';
import sumsMigration from './sums_migration.exs';
import writer from './writer.ex';

/** Builds a recipe for an in-memory buffer, plus the module that flushes it to Postgres. */
function bufferRecipe(template: string, migration: string, what: string): Recipe {
  const recipe = { ...postgresRecipe(template, migration, what), children: ['MyApp.Thing'] };
  return withFiles(recipe, ['lib/my_app/thing/writer.ex', writer, 'Retries failed writes, and sets a bad row aside.']);
}

export const recipes: Recipes = {
  presence: { ...postgresRecipe(online, onlineMigration, 'Writes joins and leaves every second.'), children: ['MyApp.Thing'] },
  counter: bufferRecipe(sums, sumsMigration, 'Counts in memory, and flushes every five seconds.'),
  'rate-limit': bufferRecipe(quota, quotaMigration, 'Checks a quota in memory, and flushes every five seconds.'),
  measurements: bufferRecipe(rows, rowsMigration, 'Collects rows, and inserts them every five seconds.'),
  other: bufferRecipe(latest, latestMigration, 'Keeps the newest values, and writes them every five seconds.'),
};
