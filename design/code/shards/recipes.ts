/** The recipes of the option `shards`. */

import { mainModulePath, type Recipes } from '../recipe';
import shardsConfig from './config.exs';
import shardsMigration from './migration.exs';
import shards from './shards.ex';

export const recipes: Recipes = {
  other: {
    pieces: [
      [mainModulePath, shards, 'Finds the database of a customer.'],
      ['config/runtime.exs', shardsConfig, 'The databases.'],
      ['priv/repo/migrations/create_thing_customers.exs', shardsMigration, 'Maps customers to databases.'],
    ],
    children: ['MyApp.Thing'],
    needs: ['ecto_sql', 'postgrex'],
    notes: [
      'Put your databases into config/runtime.exs, and migrate each of them. Production needs every URL. In development and tests, a shard without one is the first database.',
    ],
  },
};
