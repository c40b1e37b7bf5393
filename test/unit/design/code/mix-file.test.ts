/** Tests the edits to mix.exs. */
import { withLineBreaks } from '../../../../design/code/syntax';
import '../../../support/parser';
import assert from 'node:assert/strict';
import test from 'node:test';
import { readMix } from '../../../../core/project/mix';
import { testIgnoreFilter, testIgnoreFiltersOption } from '../../../../core/text/ignore-filter';
import { Draft } from '../../../../design/code/draft';
import { withApplication, withCallbackModule, withTestIgnoreFilter } from '../../../../design/code/mix-file';
import { addPackages } from '../../../../design/code/packages';
import { factsIn } from '../../../../design/code/syntax';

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

function planFor(text: string) {
  const files = new Map([['mix.exs', text]]);
  const draft = new Draft(files);
  const dependencies = readMix(factsIn(text))?.dependencies.map(({ name }) => name) ?? [];
  addPackages(draft, ['ra', 'telemetry'], { dependencies, files }, { ra: '~> 3.1', telemetry: '~> 1.0' });
  return { ...draft.finish(), notes: draft.notes.map(({ text }) => text) };
}

const withDependenciesAdded = (text: string) => planFor(text).files[0]?.text ?? text;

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
    before: '    [\n      {:ra, "3.1.0"},\n      {:plug, "~> 1.0"}\n    ]',
    after: '    [\n      {:ra, "3.1.0"},\n      {:plug, "~> 1.0"},\n      {:telemetry, "~> 1.0"}\n    ]',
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
  const text = mix('    [{:ra, "~> 3.0"}, {:telemetry, "~> 1.2"}]');
  assert.equal(withDependenciesAdded(text), text);
});

const projectWith = (body: string, rest = '') => `defmodule Shop.MixProject do\n  def project do\n    ${body}\n  end\n${rest}end\n`;
const both = '{:ra, "~> 3.1"}, {:telemetry, "~> 1.0"}';

test('packages go into the list that `deps:` has on every path, whatever it is called', () => {
  for (const [options, rest] of [
    ['[deps: [{:plug, "1.0"}§]]', ''],
    ['[deps: libs()]', '  defp deps, do: [{:old, "1.0"}]\n  defp libs, do: [{:plug, "1.0"}§]\n'],
    ['[deps: deps()]', '  defp deps, do: Shared.all() ++ [{:plug, "1.0"}§]\n'],
    ['[deps: deps()]', '  defp deps, do: [{:plug, "1.0"}§] |> Enum.uniq()\n'],
    ['[deps: [@dev, {:a, "1.0"}§] |> Enum.filter(& &1)]', ''],
    ['[deps: [{:a, "1.0"}§] |> Enum.reject(&is_nil/1)]', ''],
    ['[deps: [{:plug, "1.0"}§] |> more(Mix.env())]', '  defp more(all, :dev), do: [{:credo, "1.0"} | all]\n  defp more(all, _), do: all\n'],
    ['[deps: ([@dev] |> only(:dev)) ++ [{:plug, "1.0"}§]]', '  defp only(all, env), do: if(Mix.env() == env, do: all, else: [])\n'],
    ['[docs: [deps: [plug: "url"]], deps: [{:plug, "1.0"}§]]', ''],
  ] as const) {
    const text = projectWith(options, rest);
    assert.equal(withDependenciesAdded(text.replace('§', '')), text.replace('§', `, ${both}`));
  }
  assert.equal(withDependenciesAdded(projectWith('[app: :shop]')), projectWith(`[app: :shop, deps: [${both}]]`));
});

test('computed dependencies get an edit with a conflict, and a project without a place gets a step', () => {
  const { files, proposals, conflicts } = planFor(projectWith('[deps: Shared.deps()]'));
  assert.deepEqual([files, proposals?.[0]?.text], [[], projectWith(`[deps: Enum.concat(Shared.deps(), [${both}])]`)]);
  assert.deepEqual(
    conflicts?.map(({ path, line }) => `${path}:${line}`),
    ['mix.exs:2'],
  );
  for (const deps of [
    '[:a, :b] |> Enum.map(&{&1, in_umbrella: true})',
    '[{:plug, "1.0"}] |> Shared.pin()',
    '[{:plug, "1.0"}] |> Enum.filter(&(&1 in @wanted))',
    '[{:plug, "1.0"}] |> Enum.filter(&(&1 in wanted))',
    '[{:plug, "1.0"}] |> Enum.filter(&(&1 in [{:plug, "1.0"}]))',
  ])
    assert.equal(planFor(projectWith(`[deps: ${deps}]`)).conflicts?.length, 1, deps);
  const none = planFor(projectWith('Shared.project()'));
  assert.deepEqual([none.files, none.proposals], [[], undefined]);
  assert.match(none.notes.join(), /^Add `\{:ra, .* to `deps` in mix\.exs/);
});

test('an edit that would break the file is not made, and its lines are left to the user', () => {
  const text = projectWith('[app: :shop]');
  for (const [added, reason] of [
    ['[app: :shop, deps: [}]', /syntax error/],
    ['[app: :shop, deps: missing]', /unbound variable/],
  ] as const) {
    const draft = new Draft(new Map([['mix.exs', text]]));
    draft.edit('mix.exs', projectWith(added), 'Adds it.');
    assert.deepEqual(draft.files, []);
    assert.match(draft.manual[0]?.what ?? '', reason);
  }
});

test('the filter for drill files is added to project/0, after the filters that it has', () => {
  const options = (last: string) => projectWith(`[\n      app: :shop,\n      ${last}\n    ]`);
  assert.equal(withTestIgnoreFilter(projectWith('[app: :shop]')), projectWith(`[app: :shop, ${testIgnoreFiltersOption}]`));
  assert.equal(
    withTestIgnoreFilter(options('test_ignore_filters: [~r/a|b/]')),
    options(`test_ignore_filters: [~r/a|b/, ${testIgnoreFilter}]`),
  );
  assert.equal(
    withLineBreaks(withTestIgnoreFilter('defmodule A do\n  def project, do: [app: :shop, version: "1.0.0"]\nend\n') ?? ''),
    `defmodule A do\n  def project,\n    do: [\n      app: :shop,\n      version: "1.0.0",\n      ${testIgnoreFiltersOption}\n    ]\nend\n`,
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
  const application = (list: string) => `defmodule A do\n  def application, do: ${list}\nend`;
  const added = (list: string) => withApplication(application(`[extra_applications: ${list}]`), 'extra_applications', 'mnesia');
  assert.equal(added('[:logger | more()]'), application('[extra_applications: [:logger, :mnesia | more()]]'));
  assert.equal(added('[:logger, wx: :optional]'), application('[extra_applications: [:logger, :mnesia, wx: :optional]]'));
  assert.equal(withCallbackModule(application('[{:env, []} | more()]'), 'Shop.Application'), undefined);
});

test('an application is listed only if `application/0` or a release names it', () => {
  const added = (options: string, started: string) =>
    withApplication(
      projectWith(
        options,
        `  @apps [:mnesia]\n  def application, do: [extra_applications: ${started}]\n  defp apps(:prod), do: [:mnesia]\n  defp apps(_), do: []\n`,
      ),
      'included_applications',
      'mnesia',
    ) ?? '';
  for (const options of ['[dialyzer: [plt_add_apps: [:mnesia]]]', '[xref: [exclude: @apps]]'])
    assert.match(added(options, '[:logger]'), /included_applications: \[:mnesia\]/, options);
  for (const [options, started] of [
    ['[]', '@apps'],
    ['[]', '[:logger | apps(Mix.env())]'],
    ['[]', '[mnesia: :optional]'],
    ['[]', '~w(logger mnesia)a'],
    ['[releases: [shop: [applications: [mnesia: :permanent]]]]', '[:logger]'],
  ] as const)
    assert.doesNotMatch(added(options, started) || 'included_applications', /included_applications/, `${options} ${started}`);
});
