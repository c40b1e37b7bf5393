/** The recipes of the option `oban`. */

import { withDrill } from '../drill/recipes';
import { mainModulePath, type Recipe, type Recipes } from '../recipe';
import obanConfig from './config.exs';
import event from './event.ex';
import eventConfig from './event_config.exs';
import leaderDrill from './leader.drill.exs';
import leader from './leader.ex';
import obanMigration from './migration.exs';
import { adaptToOban, obanChild } from './setup';
import worker from './worker.ex';

const testConfig = `import Config

# Queues and plugins would query outside the SQL sandbox. Tests run jobs with \`Oban.Testing\`.
config :my_app, Oban, testing: :manual
`;

const schedules: NonNullable<Recipe['schedules']> = [
  ['"0 3 * * *"', 'A new cron entry runs `MyApp.Thing` every night at 03:00 UTC (`0 3 * * *`), with the id `"nightly"`.'],
  [
    'rescue_after: :timer.minutes(30)',
    'Lifeline applies to all your Oban jobs: one that runs for more than 30 minutes is started again. Raise `rescue_after` if you have such jobs.',
  ],
  ['max_age: 7 * 86_400', 'Oban’s Pruner is new: it deletes finished and discarded jobs after seven days.'],
];

function obanRecipe(template: string, what: string, config: string): Recipe {
  return {
    pieces: [
      [mainModulePath, template, what],
      ['config/config.exs', config, 'Queues, and the plugin that rescues the jobs of a dead node.'],
      ['priv/repo/migrations/add_oban.exs', obanMigration, 'The tables of Oban.'],
      ['config/test.exs', testConfig, 'No queues and no plugins in tests.'],
    ],
    children: [obanChild],
    needs: ['oban'],
    databases: ['PostgreSQL', 'MySQL', 'SQLite'],
    schedules,
    adapt: adaptToOban,
  };
}

export const recipes: Recipes = {
  leader: withDrill(
    {
      ...obanRecipe(leader, 'Does the work on the node that Oban has elected.', eventConfig),
      children: [obanChild, '{MyApp.Thing, fn -> :the_work end}'],
      // Before 2.23.1, a leader that has lost its lease renews its successor's: oban-bg/oban#1488.
      requirements: { oban: '>= 2.23.1 and < 3.0.0' },
      notes: ['Replace `fn -> :the_work end` in the supervision tree with the function that the leader calls.'],
      schedules: [...schedules, ['fn -> :the_work end', '`MyApp.Thing` runs the work every minute (`@interval`), on the leader.']],
      // Leader election needs no queue and no Lifeline, so an existing Oban configuration is left unchanged.
      adapt: (recipe, target) => adaptToOban(recipe, target, false),
    },
    leaderDrill,
  ),
  events: obanRecipe(event, 'Delivers an event to each receiver.', eventConfig),
  other: obanRecipe(worker, 'The job.', obanConfig),
};
