/** Tests the edits to mix.exs. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { testIgnoreFilter, testIgnoreFiltersOption } from '../../../../core/text/ignore-filter';
import { withApplication, withCallbackModule, withDependencies, withTestIgnoreFilter } from '../../../../design/code/mix-file';

const ra = { name: 'ra', requirement: '~> 3.1' };
const telemetry = { name: 'telemetry', requirement: '~> 1.0' };

function mix(deps: string): string {
  return `defmodule Shop.MixProject do
  use Mix.Project

  # deps do [ in a comment
  def project do
    [app: :shop, version: "0.1.0", deps: deps()]
  end

  defp deps do
${deps}
  end
end
`;
}

const withDependenciesAdded = (text: string) => withDependencies(text, [ra, telemetry]);

const cases: readonly { readonly title: string; readonly before: string; readonly after: string }[] = [
  { title: 'an empty list', before: '    []', after: '    [\n      {:ra, "~> 3.1"},\n      {:telemetry, "~> 1.0"}\n    ]' },
  {
    title: 'a list with a tail',
    before: '    [{:plug, "~> 1.0"} | more()]',
    after: '    [{:plug, "~> 1.0"}, {:ra, "~> 3.1"}, {:telemetry, "~> 1.0"} | more()]',
  },
  {
    title: 'a list that ends in keywords',
    before: '    [{:plug, "~> 1.0"}, jason: "~> 1.4"]',
    after: '    [{:plug, "~> 1.0"}, {:ra, "~> 3.1"}, {:telemetry, "~> 1.0"}, jason: "~> 1.4"]',
  },
  {
    title: 'a list on one line',
    before: '    [{:plug, "~> 1.0"}]',
    after: '    [{:plug, "~> 1.0"}, {:ra, "~> 3.1"}, {:telemetry, "~> 1.0"}]',
  },
  {
    title: 'a list on several lines, with brackets in strings and comments',
    before:
      '    [\n      {:plug, "~> 1.0 ]"}, # not ] here\n      # {:ra, "~> 2.0"},\n      {:jason, "~> 1.4", only: [:dev, :test]} # last\n      # {:later, "1"}\n    ]',
    after:
      '    [\n      {:plug, "~> 1.0 ]"}, # not ] here\n      # {:ra, "~> 2.0"},\n      {:jason, "~> 1.4", only: [:dev, :test]}, # last\n      {:ra, "~> 3.1"},\n      {:telemetry, "~> 1.0"}\n      # {:later, "1"}\n    ]',
  },
  {
    title: 'one of them is there',
    before: '    [\n      {:ra, "2.7.0"},\n      {:plug, "~> 1.0"}\n    ]',
    after: '    [\n      {:ra, "2.7.0"},\n      {:plug, "~> 1.0"},\n      {:telemetry, "~> 1.0"}\n    ]',
  },
  {
    title: 'the bracket closes behind the last entry',
    before: '    [\n      {:plug, "~> 1.0"}]',
    after: '    [\n      {:plug, "~> 1.0"},\n      {:ra, "~> 3.1"},\n      {:telemetry, "~> 1.0"}]',
  },
];

for (const { title, before, after } of cases) {
  test(`packages are added to mix.exs: ${title}`, () => {
    assert.equal(withDependenciesAdded(mix(before)), mix(after));
  });
}

test('dependencies already in mix.exs are left unchanged', () => {
  const text = mix('    [{:ra, "~> 2.0"}, {:telemetry, "~> 1.2"}]');
  assert.equal(withDependenciesAdded(text), text);
});

test('an inline `deps:` list is edited, but a missing, computed or unclosed list is not', () => {
  assert.equal(
    withDependenciesAdded('[app: :shop, deps: [{:plug, "1.0"}]]'),
    '[app: :shop, deps: [{:plug, "1.0"}, {:ra, "~> 3.1"}, {:telemetry, "~> 1.0"}]]',
  );
  for (const text of ['', 'defp deps do\n  base() ++ []\nend', 'defp deps do\n  [{:plug, "1.0"}', 'defp deps_of(x) do\n []\nend']) {
    assert.equal(withDependencies(text, [ra]), undefined, text);
  }
});

const projectWith = (body: string) => `defmodule Shop.MixProject do\n  def project do\n    ${body}\n  end\nend\n`;

test('the filter for drill files is added to project/0, after the filters that it has', () => {
  const options = (last: string) => projectWith(`[\n      app: :shop,\n      ${last}\n    ]`);
  assert.equal(withTestIgnoreFilter(projectWith('[app: :shop]')), projectWith(`[app: :shop, ${testIgnoreFiltersOption}]`));
  assert.equal(
    withTestIgnoreFilter(options('test_ignore_filters: [~r/a|b/]')),
    options(`test_ignore_filters: [~r/a|b/, ${testIgnoreFilter}]`),
  );
  assert.equal(
    withTestIgnoreFilter('  def project, do: [app: :shop, version: "1.0.0"]\nend\n'),
    `  def project,\n    do: [\n      app: :shop,\n      version: "1.0.0",\n      ${testIgnoreFiltersOption}\n    ]\nend\n`,
  );
});

test('computed options and filters are not edited', () => {
  for (const body of [
    '[app: :shop] ++ shared()',
    '[app: :shop]\n    |> Keyword.merge(shared())',
    '[{:app, :shop} | shared()]',
    'shared()',
    '[test_ignore_filters: filters()]',
    '[test_ignore_filters: ["a.exs"] ++ filters()]',
    '[test_ignore_filters: ["a.exs" | filters()]]',
    '[{:test_ignore_filters, []}]',
  ])
    assert.equal(withTestIgnoreFilter(projectWith(body)), undefined, body);
});

test('an application goes before a tail or keywords, and a key is left to the user if a tail may have it', () => {
  const application = (list: string) => `def application, do: ${list}`;
  const added = (list: string) => withApplication(application(`[extra_applications: ${list}]`), 'extra_applications', 'mnesia');
  assert.equal(added('[:logger | more()]'), application('[extra_applications: [:logger, :mnesia | more()]]'));
  assert.equal(added('[:logger, wx: :optional]'), application('[extra_applications: [:logger, :mnesia, wx: :optional]]'));
  assert.equal(withCallbackModule(application('[{:env, []} | more()]'), 'Shop.Application'), undefined);
});
