/** From Elixir 1.19, `mix test` warns about each `.exs` file in `test` that it does not load, unless `mix.exs` ignores it. */
import { readFileSync } from 'node:fs';
import path from 'node:path';

export const ignoreFilter = 'test_ignore_filters: [&String.ends_with?(&1, [".race.exs", ".drill.exs"])]';

/** What to tell the user after a file is saved in `root`, if anything. `mix test` does not read the `test` directory of an umbrella's root. */
export function ignoreFilterAdvice(root: string): string | undefined {
  if (/\bapps_path:|\.race\\?\./.test(readFileSync(path.join(root, 'mix.exs'), 'utf8'))) return undefined;
  return `on Elixir 1.19 and later, \`mix test\` warns about files in test/netsplit unless project/0 in mix.exs has:\n  ${ignoreFilter}`;
}
