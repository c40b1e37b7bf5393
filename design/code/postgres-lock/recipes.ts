/** The recipes of the option `postgres-lock`. */

import { withDrill } from '../drill/recipes';
import { withCandidate } from '../leader/recipes';
import { expiringLock } from '../lock/recipes';
import { moduleRecipe, postgresRecipe, type Recipes } from '../recipe';
import jobDrill from './job.drill.exs';
import lockedJob from './job.ex';
import jobMigration from './job_migration.exs';
import leaderDrill from './leader.drill.exs';
import lockedLeader from './leader.ex';
import lockDrill from './lock.drill.exs';
import lockedKey from './lock.ex';
import longDrill from './long.drill.exs';
import lockedLong from './long.ex';

export const recipes: Recipes = {
  long: withDrill(expiringLock(moduleRecipe(lockedLong, 'Runs one job for each key at a time.', 'ecto_sql', 'postgrex')), longDrill),
  lock: withDrill(moduleRecipe(lockedKey, 'A per-key lock.', 'ecto_sql', 'postgrex'), lockDrill),
  job: withDrill(
    {
      ...postgresRecipe(lockedJob, jobMigration, 'Runs once per period, on the node that gets the lock.'),
      children: ['{MyApp.Thing, every: :timer.hours(1)}'],
      schedules: [['every: :timer.hours(1)', 'The supervision tree runs `MyApp.Thing` every hour (`every:`), on one node.']],
    },
    jobDrill,
  ),
  other: withDrill(
    {
      ...withCandidate(moduleRecipe(lockedLeader, 'Runs a child on the node that holds the lock.', 'ecto_sql', 'postgrex')),
      children: ['{MyApp.Thing, {Agent, fn -> :the_work end}}'],
    },
    leaderDrill,
  ),
};
