/** Advice on the ignore filter in `mix.exs`, which keeps `mix test` from warning about the files in `test/netsplit`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { ignoreFilterAdviceFor } from '../../../core/text/ignore-filter';

export { testIgnoreFiltersOption } from '../../../core/text/ignore-filter';

/** Returns advice on adding the ignore filter to `mix.exs` after a file is saved, or undefined if none is needed. */
export function ignoreFilterAdvice(root: string, kind: 'race' | 'drill' = 'race'): string | undefined {
  return ignoreFilterAdviceFor(readFileSync(path.join(root, 'mix.exs'), 'utf8'), kind);
}
