/** The recipes of the option `fun-with-flags`. */

import { findLibraryUsage } from '../in-use';
import type { InstallTarget, Recipe, RecipeFile, Recipes } from '../recipe';
import flags from './config.exs';
import expiringFlags from './expiring.exs';
import flagsMigration from './migration.exs';

const redisConfig = `import Config

# Feature flags in Redis, which also tells every node of a change.
config :fun_with_flags, :redis, System.get_env("REDIS_URL", "redis://localhost:6379")
`;

const redisCacheConfig = `import Config

# A message that gets lost is repaired when the copy expires.
# FunWithFlags reads this when it compiles: in runtime.exs, it would stop a release from booting.
config :fun_with_flags, :cache, enabled: true, ttl: 300
`;

const testConfig: RecipeFile = [
  'config/test.exs',
  `import Config

# A cached flag would outlive the transaction of the test that set it.
config :fun_with_flags, :cache, enabled: false
`,
  'No cache in tests.',
];

/** Skips the setup if the project already uses FunWithFlags. The library works without configuration, so merely depending on it counts. */
function skipSetupIfInUse(recipe: Recipe, target: InstallTarget): Recipe {
  const { listed, configured, migrations, hasOwnMigration } = findLibraryUsage('fun_with_flags', flagsMigration, target);
  // Ignore config that this recipe wrote: an earlier run may have created a config file without editing the existing files.
  const isOwn = (path: string) =>
    recipe.pieces.some(([, template]) => target.draft.read(path)?.includes(target.write(template.replace('import Config', '')).trim()));
  const [sign] = [...listed, ...configured.filter((path) => !isOwn(path)), ...migrations];
  if (sign === undefined) return recipe;
  const lacksTable = recipe.pieces.some(([path]) => path.includes('/migrations/')) && migrations.length === 0 && !hasOwnMigration;
  const notes = [
    `${sign} names FunWithFlags already, so its setup was not changed. Check that \`ttl\` of its cache is as short as this design needs.`,
    ...(configured.length === 0 ? ['No `config :fun_with_flags` was found. Without `:persistence`, it keeps the flags in Redis.'] : []),
    ...(lacksTable ? ['No migration for FunWithFlags was found or written. With Ecto, it needs the table `fun_with_flags_toggles`.'] : []),
  ];
  return { pieces: [], needs: ['fun_with_flags'], notes };
}

function databaseFlagsRecipe(config: string): Recipe {
  return {
    pieces: [
      ['config/config.exs', config, 'The flags in the database, with a copy on each node.'],
      ['priv/repo/migrations/create_feature_flags.exs', flagsMigration, 'The table of FunWithFlags.'],
      testConfig,
    ],
    needs: ['fun_with_flags'],
    databases: ['PostgreSQL', 'MySQL', 'SQLite'],
    adapt: skipSetupIfInUse,
  };
}

export const recipes: Recipes = {
  'no-database': {
    pieces: [
      ['config/runtime.exs', redisConfig, 'The flags in Redis.'],
      ['config/config.exs', redisCacheConfig, 'A copy on each node.'],
    ],
    needs: ['fun_with_flags', 'redix'],
    adapt: skipSetupIfInUse,
  },
  'no-cluster': databaseFlagsRecipe(expiringFlags),
  other: databaseFlagsRecipe(flags),
};
