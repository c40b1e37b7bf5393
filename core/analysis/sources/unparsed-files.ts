/** Finds files that cannot be fully analysed. This parses the whole project once, so ask only when the answer matters. */

import { elixirProblemOf } from '../../elixir/problem';
import { defineSearch } from './file-queries';
import type { Sources } from './source-file';

const unparsedFilesSearch = defineSearch('files that do not parse', () => (source) => {
  const problem = elixirProblemOf(source.facts());
  return problem !== undefined && problem.kind !== 'template';
});

export const hasUnparsedFile = (sources: Sources): boolean => sources.where(unparsedFilesSearch).length > 0;
