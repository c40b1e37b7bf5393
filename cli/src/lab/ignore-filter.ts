/** Advice on the ignore filter in `mix.exs`, which keeps `mix test` from warning about the files in `test/netsplit`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { createExtractor } from '../../../core/elixir/extract';
import { needsIgnoreFilter } from '../../../core/project/mix';
import { ignoreFilterAdvice } from '../../../core/text/ignore-filter';

/** Returns advice on adding the ignore filter to `mix.exs` after a file is saved, or undefined if none is needed. */
export async function ignoreFilterAdviceIn(root: string, kind: 'race' | 'drill'): Promise<string | undefined> {
  const extract = await createExtractor();
  return needsIgnoreFilter(extract('mix.exs', readFileSync(path.join(root, 'mix.exs'), 'utf8')), kind) ? ignoreFilterAdvice : undefined;
}
