import assert from 'node:assert/strict';
import test from 'node:test';
import { emptySources } from '../../../../../core/analysis/sources/project-sources';
import { filesContaining, filesThatMayCall, isNamedAsValue, isNamedElsewhere } from '../../../../../core/analysis/sources/text-searches';
import { indexWords } from '../../../../../core/analysis/sources/word-index';
import { createExtractor } from '../../../../../core/elixir/extract';
import { withBudget } from '../../../../../core/elixir/step-budget';

const files = Array.from({ length: 70 }, (_, at) => ({ path: `lib/${at}.ex`, text: `größe_${at}_of(x)` }));

test('the index narrows a search to the files that have the word', () => {
  const find = indexWords(files);
  for (const { path, text } of files) assert.deepEqual(find([text, 'x']), [path]);
  assert.equal(find(['x']).length, files.length);
});

test('searches see files that were edited, added or deleted after the index was built', async () => {
  let sources = emptySources(await createExtractor()).with(new Map(files.map(({ path, text }) => [path, text])));
  const holding = (word: string): readonly string[] => filesContaining(sources, [word]).map(({ path }) => path);
  for (const [at, { path, text }] of files.entries()) {
    sources = sources.with(new Map([[path, `edited_${at}_`]]));
    assert.deepEqual([holding(`edited_${at}_`), holding(text)], [[path], []]);
    sources = sources.with(
      new Map([
        [path, undefined],
        [`${path}s`, `edited_${at}_`],
      ]),
    );
    assert.deepEqual(holding(`dited_${at}_`), [`${path}s`]);
  }
});

test('caller searches stay linear in the file count when many modules share their last name segment', async () => {
  const extract = await createExtractor();
  const using = (code: string): string => `  defmodule Error do\n  end\n  defmacro __using__(_), do: quote(do: ${code})`;
  const modulesOf = (app: string) => [
    [`${app}.Users`, 'def fetch(id), do: id'],
    [`${app}.Helpers`, 'def render(id), do: id'],
    [`Base${app.toLowerCase()}`, using(`(alias ${app}.Users; import ${app}.Helpers)`)],
    [`Web${app.toUpperCase()}`, using(`use Base${app.toLowerCase()}`)],
    [`Page${app.toUpperCase()}`, `use Web${app.toUpperCase()}\ndef show(id), do: render(Users.fetch(id))`],
  ];
  function stepsFor(count: number): number {
    const apps = Array.from({ length: count }, (_, at) => `App${at}x`);
    const texts = apps.flatMap(modulesOf).map(([name, body]) => [`lib/${name}.ex`, `defmodule ${name} do\n${body}\nend`] as const);
    const sources = emptySources(extract).with(new Map(texts));
    return withBudget(Number.POSITIVE_INFINITY, () => {
      for (const app of apps) {
        for (const [module, name] of Object.entries({ [`${app}.Users`]: 'fetch', [`${app}.Helpers`]: 'render' })) {
          const callers = filesThatMayCall(sources, module, name).map(({ path }) => path);
          assert.deepEqual(callers, [`lib/${module}.ex`, `lib/Page${app.toUpperCase()}.ex`]);
          assert.deepEqual([isNamedElsewhere(sources, module), isNamedAsValue(sources, module, name)], [true, false]);
        }
      }
    });
  }
  const [small, large] = [stepsFor(20), stepsFor(200)];
  assert.ok(small > 0 && large <= 10.2 * small, `${small} steps, then ${large}`);
});
