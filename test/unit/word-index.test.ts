import assert from 'node:assert/strict';
import test from 'node:test';
import { noSources } from '../../core/analysis/sources/project-sources';
import { filesHolding } from '../../core/analysis/sources/text-searches';
import { indexWords } from '../../core/analysis/sources/word-index';
import { createExtractor } from '../../core/elixir/extract';

const files = Array.from({ length: 70 }, (_, at) => ({ path: `lib/${at}.ex`, text: `größe_${at}_of(x)` }));

test('the index narrows a search to the files that have the word', () => {
  const find = indexWords(files);
  for (const { path, text } of files) assert.deepEqual(find([text, 'x']), [path]);
  assert.equal(find(['x']).length, files.length);
});

test('searches see files that were edited, added or deleted after the index was built', async () => {
  let sources = noSources(await createExtractor()).with(new Map(files.map(({ path, text }) => [path, text])));
  const holding = (word: string): readonly string[] => filesHolding(sources, [word]).map(({ path }) => path);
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
