/** The recipes of the option `ids`. */

import { moduleRecipe, type Recipes, supervisedRecipe, withSettings } from '../recipe';
import config from './config.exs';
import schema from './schema.ex';
import snowflake from './snowflake.ex';
import uuid from './uuid.ex';

export const recipes: Recipes = {
  'no-database': { ...moduleRecipe(uuid, 'Generates UUIDs that sort by time.'), applications: ['crypto'] },
  snowflake: {
    ...withSettings(supervisedRecipe(snowflake, 'Generates 64-bit ids that sort by time.'), config, 'The number of this node.'),
    notes: [{ kind: 'boot', text: 'In production, give each running node its own `NODE_NUMBER`, from 0 to 1023.' }],
  },
  other: { pieces: [['lib/my_app/schema.ex', schema, 'Gives schemas ids that sort by time.']], needs: ['ecto'] },
};
