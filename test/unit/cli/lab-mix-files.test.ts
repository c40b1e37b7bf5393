/** What the lab's commands read from `mix.exs` before Mix runs. */
import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { openMixFiles } from '../../../cli/src/lab/mix-files';
import { directory } from '../../cli/netsplit';

const mixExs = (options: string) =>
  `defmodule P do\n  use Mix.Project\n  @apps "services"\n  def project, do: [\n${options}\napp: :p]\nend`;

test('an umbrella is found by the value of `apps_path`, and not by a comment', async (t) => {
  const mix = await openMixFiles();
  const read = (options: string) => {
    const root = directory(t, { 'mix.exs': mixExs(options), 'services/shop/mix.exs': mixExs(''), 'services/shop/test/a_test.exs': '' });
    const relative = (folder: string) => path.relative(root, folder).split(path.sep).join('/');
    return [relative(mix.rootOf(path.join(root, 'services/shop'))), mix.childrenOf(root).map(relative), mix.hasTests(root)];
  };
  assert.deepEqual(read('apps_path: @apps,'), ['', ['services/shop'], true]);
  assert.deepEqual(read('# apps_path: "services",'), ['services/shop', [], false]);
});

test('a project has tests if there is a test file, or if `mix.exs` says where they are', async (t) => {
  const mix = await openMixFiles();
  const hasTests = (options: string, file = 'test/test_helper.exs') =>
    mix.hasTests(directory(t, { 'mix.exs': mixExs(options), [file]: '' }));
  assert.deepEqual(
    [hasTests('', 'test/shop/a_test.exs'), hasTests('test_paths: paths(),'), hasTests('"test_pattern": "*.exs",')],
    [true, true, true],
  );
  assert.deepEqual([hasTests(''), hasTests('# test_paths: ["spec"],'), hasTests('description: "test_paths: no",')], [false, false, false]);
});
