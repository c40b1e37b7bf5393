/** From Elixir 1.19, `mix test` warns about each `.exs` file in `test` that it does not load, unless `mix.exs` ignores it. */

export const ignoreFilter = 'test_ignore_filters: [&String.ends_with?(&1, [".race.exs", ".drill.exs"])]';

/**
 * What to tell the user after a race file or a drill file is saved in the project with this `mix.exs`, if anything. `mix test` does not
 * read the `test` directory of an umbrella's root.
 */
export function ignoreFilterAdviceFor(mixExs: string, kind: 'race' | 'drill'): string | undefined {
  const isIgnored = (kind === 'race' ? /\.race\\?\./ : /\.drill\\?\./).test(mixExs);
  if (isIgnored || /\bapps_path:/.test(mixExs)) return undefined;
  return `on Elixir 1.19 and later, \`mix test\` warns about files in test/netsplit unless project/0 in mix.exs has:\n  ${ignoreFilter}`;
}
