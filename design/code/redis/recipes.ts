/** The recipes of the option `redis`. */

import { withDrill } from '../drill/recipes';
import { withKeeper } from '../hash-ring/recipes';
import { withCandidate } from '../leader/recipes';
import { expiringLock } from '../lock/recipes';
import { mainModulePath, noRenewableLockMessage, type Recipe, type Recipes, registryAndSupervisor, withFiles } from '../recipe';
import redisCounter from './counter.ex';
import entityDrill from './entity.drill.exs';
import redisEntity from './entity.ex';
import redisItems from './items.ex';
import key from './key.ex';
import leaderDrill from './leader.drill.exs';
import redisLeader from './leader.ex';
import redisLimiter from './limiter.ex';
import lockDrill from './lock.drill.exs';
import redisLock from './lock.ex';
import once from './once.ex';
import redisOnline from './online.ex';
import revoked from './revoked.ex';
import scores from './scores.ex';
import redisSlots from './slots.ex';
import redisStream from './stream.ex';
import redisValues from './values.ex';

const connectionConfig = `import Config

# The connection to Redis: a local one in development and tests. A migration needs none.
redis_url =
  cond do
    config_env() in [:dev, :test] -> System.get_env("REDIS_URL", "redis://localhost:6379")
    System.get_env("RELEASE_COMMAND") == "eval" -> System.get_env("REDIS_URL")
    true -> System.fetch_env!("REDIS_URL")
  end

redis_socket = [send_timeout: 1_000, send_timeout_close: true]
config :my_app, MyApp.Redix, {redis_url, name: MyApp.Redix, socket_opts: redis_socket}
`;

function redisRecipe(template: string, what: string, ...children: readonly string[]): Recipe {
  return {
    pieces: [
      [mainModulePath, template, what],
      ['config/runtime.exs', connectionConfig, 'The address of Redis.'],
    ],
    needs: ['redix'],
    children: ['{Redix, Application.fetch_env!(:my_app, MyApp.Redix)}', ...children],
    notes: [{ kind: 'boot', text: 'Set `REDIS_URL` in production.', variable: 'REDIS_URL' }],
  };
}

/** For a template whose keys need not be strings. */
function keyedRecipe(template: string, what: string, ...children: readonly string[]): Recipe {
  return withFiles(redisRecipe(template, what, ...children), ['lib/my_app/thing/key.ex', key, 'Encodes keys, or refuses them.']);
}

const entityRecipe = keyedRecipe(redisEntity, 'One process for each id, on the node that has claimed it.', ...registryAndSupervisor);
const counterRecipe = keyedRecipe(redisCounter, 'Counters that never expire.');
const leaderRecipe = redisRecipe(
  redisLeader,
  'Runs a child on the node that holds the key.',
  '{MyApp.Thing, {Agent, fn -> :the_work end}}',
);
const streamRecipe = redisRecipe(redisStream, 'Appends events to a stream, and delivers each to every group.');

export const recipes: Recipes = {
  renewed: noRenewableLockMessage,
  cart: keyedRecipe(redisItems, 'A hash for each owner, with a field for each item.'),
  counter: counterRecipe,
  ids: counterRecipe,
  lock: withDrill(expiringLock(keyedRecipe(redisLock, 'A per-key lock that its holder renews.')), lockDrill),
  leader: withDrill(withCandidate(leaderRecipe), leaderDrill),
  events: {
    ...streamRecipe,
    notes: [
      ...(streamRecipe.notes ?? []),
      'Add a consumer to the supervision tree of each service that reads the events, as the module’s documentation shows.',
    ],
  },
  concurrency: keyedRecipe(redisSlots, 'Slots that expire.'),
  entity: withDrill(entityRecipe, entityDrill),
  always: withDrill(withKeeper(entityRecipe), entityDrill),
  'rate-limit': keyedRecipe(redisLimiter, 'One count for all nodes.'),
  job: 'Exq provides this: a job is a module with `perform`, and `Exq.enqueue/4` adds one.',
  presence: keyedRecipe(redisOnline, 'Lists who was seen in the last minute.'),
  messaging: 'Only the adapter changes: start `Phoenix.PubSub` with `adapter: Phoenix.PubSub.Redis`.',
  idempotency: redisRecipe(once, 'Skips the work for a key that it has seen.'),
  revocation: redisRecipe(revoked, 'Revokes tokens, and checks them.'),
  leaderboard: keyedRecipe(scores, 'Adds points, and ranks the players.'),
  other: keyedRecipe(redisValues, 'Values that expire.'),
};
