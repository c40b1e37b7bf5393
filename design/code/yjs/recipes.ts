/** The recipes of the option `yjs`. */

import { postgresRecipe, type Recipes } from '../recipe';
import yjs from './documents.ex';
import yjsMigration from './migration.exs';

export const recipes: Recipes = { other: postgresRecipe(yjs, yjsMigration, 'Merges the edits of a document, and saves them.', 'y_ex') };
