/** The recipes of the option `read-replicas`. */

import type { Recipes } from '../recipe';
import replicaConfig from './config.exs';
import replica from './replica.ex';

const testConfig = `import Config

# A test must see its own writes, which only the sandbox of the primary has.
config :my_app, replica: MyApp.Repo
`;

export const recipes: Recipes = {
  other: {
    pieces: [
      ['lib/my_app/repo/replica.ex', replica, 'Reads from the replica of this region.'],
      ['config/runtime.exs', replicaConfig, 'The address of the replica.'],
      ['config/test.exs', testConfig, 'Tests read from the primary.'],
    ],
    children: ['MyApp.Repo.Replica'],
    needs: ['ecto_sql', 'postgrex'],
    notes: [{ kind: 'deploy', text: 'Set `REPLICA_DATABASE_URL` in each region.' }],
  },
};
