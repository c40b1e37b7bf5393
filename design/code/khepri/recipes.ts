/** The recipes of the option `khepri`. */

import { withDrill } from '../drill/recipes';
import { type Recipe, type Recipes, supervisedRecipe, withSettings } from '../recipe';
import config from './config.exs';
import drill from './settings.drill.exs';
import settings from './settings.ex';

const recipe: Recipe = {
  ...withSettings(
    supervisedRecipe(settings, 'Values that a majority writes and each member reads from memory.', 'khepri'),
    config,
    'The disk of the store.',
  ),
  notes: [
    {
      kind: 'running',
      text: 'With several members, call `MyApp.Thing.form()` once on the first member, and `MyApp.Thing.join/1` once on each further member. A store of one member accepts writes only with `khepri_alone: true`.',
    },
    'If `mix release` reports "Unknown application :erts", as on Elixir 1.19, add this to the release in mix.exs: `steps: [&put_in(&1.applications[:erts], vsn: &1.erts_version, path: :code.lib_dir(:erts), otp_app?: true), :assemble]`.',
  ],
};

export const recipes: Recipes = { other: withDrill(recipe, drill, 'config :my_app, khepri_dir: "drill-khepri", khepri_alone: false') };
