/** The recipes of the option `pubsub-cache`. */

import localCache from '../local-cache/cache.ex';
import revokedRows from '../postgres/revoked.ex';
import revokedMigration from '../postgres/revoked_migration.exs';
import scoreRows from '../postgres/scores.ex';
import scoresMigration from '../postgres/scores_migration.exs';
import { asSubmodule, postgresRecipe, type Recipe, type Recipes, supervisedRecipe } from '../recipe';
import cache from './cache.ex';
import droppedCopies from './copies.ex';
import cacheMigration from './migration.exs';
import revoked from './revoked.ex';
import scores from './scores.ex';

function withStoreAndCache({ pieces, needs }: Recipe, rows: string, copies: string): Recipe {
  return {
    pieces: [...pieces, asSubmodule('Store', rows, 'The rows in Postgres.'), asSubmodule('Cache', copies, 'The copies on this node.')],
    children: ['MyApp.Thing.Cache'],
    needs: [...needs, 'cachex'],
  };
}

export const recipes: Recipes = {
  revocation: withStoreAndCache(
    postgresRecipe(revoked, revokedMigration, 'Revokes tokens, and caches the checks.', 'phoenix_pubsub'),
    revokedRows,
    // A node that cannot reach Postgres must not go on accepting a token.
    droppedCopies.replace('@stale :timer.hours(1)', '@stale @expiry'),
  ),
  scores: withStoreAndCache(postgresRecipe(scores, scoresMigration, 'Adds points, and caches the ranks.'), scoreRows, localCache),
  cache: supervisedRecipe(droppedCopies, 'A cache that is invalidated by broadcast.', 'cachex', 'phoenix_pubsub'),
  stale: supervisedRecipe(droppedCopies, 'A cache that serves its last copies while the source is down.', 'cachex', 'phoenix_pubsub'),
  'no-cluster': supervisedRecipe(localCache, 'A per-node cache with a TTL.', 'cachex'),
  other: {
    ...postgresRecipe(cache, cacheMigration, 'Reads from memory, and subscribes to changes.', 'phoenix_pubsub'),
    children: ['MyApp.Thing'],
  },
};
