/** From Elixir 1.19, `mix test` warns about each `.exs` file in `test` that it does not load, unless `mix.exs` ignores it. */

export const testIgnoreFilter = '&String.ends_with?(&1, [".race.exs", ".drill.exs"])';
export const testIgnoreFiltersOption = `test_ignore_filters: [${testIgnoreFilter}]`;

/** Shown after saving a race or drill file, if `needsIgnoreFilter`. */
export const ignoreFilterAdvice = `on Elixir 1.19 and later, \`mix test\` warns about files in test/netsplit unless project/0 in mix.exs has:\n  ${testIgnoreFiltersOption}`;
