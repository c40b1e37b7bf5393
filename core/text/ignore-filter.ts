/** From Elixir 1.19, `mix test` warns about each `.exs` file in `test` that it does not load, unless `mix.exs` ignores it. */

export const testIgnoreFilter = '&String.ends_with?(&1, [".race.exs", ".drill.exs"])';
export const testIgnoreFiltersOption = `test_ignore_filters: [${testIgnoreFilter}]`;

/**
 * Returns advice to add `testIgnoreFiltersOption` to `mix.exs`, shown after saving a race or drill file. Undefined if `mix.exs` already
 * mentions such files, or at an umbrella's root, whose `test` directory `mix test` does not read.
 */
export function ignoreFilterAdviceFor(mixExs: string, kind: 'race' | 'drill'): string | undefined {
  const isIgnored = (kind === 'race' ? /\.race\\?\./ : /\.drill\\?\./).test(mixExs);
  if (isIgnored || /\bapps_path:/.test(mixExs)) return undefined;
  return `on Elixir 1.19 and later, \`mix test\` warns about files in test/netsplit unless project/0 in mix.exs has:\n  ${testIgnoreFiltersOption}`;
}
