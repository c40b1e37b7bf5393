/** The recipes of the options `postgres` and `stored-messages`. */

import { postgresRecipe, type Recipes } from '../recipe';
import files from './files.ex';
import filesMigration from './files_migration.exs';
import items from './items.ex';
import itemsMigration from './items_migration.exs';
import latest from './latest.ex';
import latestMigration from './latest_migration.exs';
import ledger from './ledger.ex';
import ledgerMigration from './ledger_migration.exs';
import messages from './messages.ex';
import messagesMigration from './messages_migration.exs';
import notified from './notified.ex';
import numbers from './numbers.ex';
import numbersMigration from './numbers_migration.exs';
import once from './once.ex';
import onceMigration from './once_migration.exs';
import online from './online.ex';
import onlineMigration from './online_migration.exs';
import places from './places.ex';
import placesMigration from './places_migration.exs';
import quota from './quota.ex';
import quotaMigration from './quota_migration.exs';
import records from './records.ex';
import recordsMigration from './records_migration.exs';
import results from './results.ex';
import resultsMigration from './results_migration.exs';
import revoked from './revoked.ex';
import revokedMigration from './revoked_migration.exs';
import scores from './scores.ex';
import scoresMigration from './scores_migration.exs';
import series from './series.ex';
import seriesMigration from './series_migration.exs';
import stock from './stock.ex';
import stockMigration from './stock_migration.exs';
import totals from './totals.ex';
import totalsMigration from './totals_migration.exs';

export const recipes: Recipes = {
  counter: postgresRecipe(totals, totalsMigration, 'Adds to a total in one statement.'),
  'last-seen': postgresRecipe(latest, latestMigration, 'Keeps the newest report of each device.'),
  measurements: postgresRecipe(series, seriesMigration, 'Inserts each row once, into the partition of its day.'),
  presence: postgresRecipe(online, onlineMigration, 'Lists users with a heartbeat in the last minute.'),
  files: postgresRecipe(files, filesMigration, 'Stores small files under random keys.'),
  inventory: postgresRecipe(stock, stockMigration, 'Reserves stock without overselling.'),
  'rate-limit': postgresRecipe(quota, quotaMigration, 'One exact count for each client and day.'),
  money: postgresRecipe(ledger, ledgerMigration, 'Moves amounts between accounts, once.'),
  cart: postgresRecipe(items, itemsMigration, 'A row for each item.'),
  cache: postgresRecipe(results, resultsMigration, 'Caches results, and computes them on a miss.'),
  ids: postgresRecipe(numbers, numbersMigration, 'Allocates gapless numbers.'),
  sequence: 'Postgres provides this: `add :number, :bigserial` in a migration.',
  idempotency: postgresRecipe(once, onceMigration, 'Skips the work for a key that it has seen.'),
  revocation: postgresRecipe(revoked, revokedMigration, 'Revokes tokens, and checks them.'),
  leaderboard: postgresRecipe(scores, scoresMigration, 'Adds points, and ranks the players.'),
  place: postgresRecipe(places, placesMigration, 'Gives out a limited number of places.'),
  other: postgresRecipe(records, recordsMigration, 'Optimistic locking: rejects saves based on a stale version.'),
};

export const storedMessages: Recipes = {
  'no-cluster': { ...postgresRecipe(notified, messagesMigration, 'Stores messages and announces them.'), children: ['MyApp.Thing'] },
  other: postgresRecipe(messages, messagesMigration, 'Stores messages and announces them.', 'phoenix_pubsub'),
};
