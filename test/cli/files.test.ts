import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { directory, elapsedSource, netsplit, write } from './netsplit';

/** Returns the file path of each finding. */
async function findingPaths(cwd: string, ...args: readonly string[]): Promise<readonly string[]> {
  const { stdout, stderr } = await netsplit(['check', '--format', 'concise', ...args], { cwd });
  assert.doesNotMatch(stderr, /internal error/);
  return stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => line.replace(/:\d+:\d+: .*/, ''));
}

test('every .ex and .exs file below the paths is linted, but no dependency and no build output', async (t) => {
  const skipped = ['deps/d.ex', '_build/dev/b.ex', 'node_modules/n.ex', '.elixir_ls/e.ex', 'apps/a/deps/d.ex', 'lib/a.eex', 'lib/a.erl'];
  const linted = ['.formatter.exs', 'apps/a/lib/a.ex', 'config/runtime.exs', 'lib/a.ex', 'lib/b.exs'];
  const cwd = directory(t, {
    ...Object.fromEntries([...skipped, ...linted].map((file) => [file, elapsedSource])),
    // By default, scripts get only rules of severity `error`.
    '.netsplit.json': '{ "overrides": [{ "files": ["**"], "rules": { "clock-wall-elapsed": "warning" } }] }',
  });
  assert.deepEqual(await findingPaths(cwd), linted);
  assert.deepEqual(await findingPaths(cwd, 'lib', 'config/runtime.exs', './lib/a.ex'), ['config/runtime.exs', 'lib/a.ex', 'lib/b.exs']);
  assert.deepEqual(await findingPaths(path.join(cwd, 'apps'), '../lib', 'a/lib'), ['../lib/a.ex', '../lib/b.exs', 'a/lib/a.ex']);
});

test('explicitly named paths are linted even if ignored or excluded', async (t) => {
  const cwd = directory(t, {
    'deps/d/lib/d.ex': elapsedSource,
    'ignored.ex': elapsedSource,
    'excluded.ex': elapsedSource,
    script: elapsedSource,
    '.gitignore': 'ignored.ex\ndeps/\n',
    '.netsplit.json': '{ "exclude": ["excluded.ex"] }',
  });
  assert.deepEqual(await findingPaths(cwd, 'ignored.ex', 'excluded.ex', 'script'), ['excluded.ex', 'ignored.ex', 'script']);
  assert.deepEqual(await findingPaths(cwd, 'deps/d'), ['deps/d/lib/d.ex']);
  const none = await netsplit(['check'], { cwd });
  assert.equal(none.status, 2);
  assert.match(none.stderr, /nothing to lint in the working directory: the configuration excludes the only file/);
});

test('nested .gitignore files override outer ones, and those above the linted path apply too', async (t) => {
  const cwd = directory(t, {
    '.gitignore': '/top.ex\ngenerated/\n*.gen.ex\n\n# comment\n',
    'top.ex': elapsedSource,
    'lib/top.ex': elapsedSource,
    'lib/generated/g.ex': elapsedSource,
    'lib/a.gen.ex': elapsedSource,
    'lib/keep/.gitignore': '!*.gen.ex\nlocal.ex\n',
    'lib/keep/b.gen.ex': elapsedSource,
    'lib/keep/local.ex': elapsedSource,
    'lib/other/local.ex': elapsedSource,
  });
  const expected = ['lib/keep/b.gen.ex', 'lib/other/local.ex', 'lib/top.ex'];
  assert.deepEqual(await findingPaths(cwd), expected);
  assert.deepEqual(await findingPaths(cwd, 'lib'), expected);
  assert.deepEqual(await findingPaths(path.join(cwd, 'lib/keep'), '.'), ['b.gen.ex']);
});

test('symlinks are followed within the root, each file is linted once, and cycles terminate', async (t) => {
  const outside = directory(t, { 'o.ex': elapsedSource });
  const cwd = directory(t, { 'lib/a.ex': elapsedSource, 'deps/d/d.ex': elapsedSource, 'shared/s.ex': elapsedSource });
  symlinkSync('..', path.join(cwd, 'lib/up'));
  symlinkSync('loop', path.join(cwd, 'loop'));
  symlinkSync('missing.ex', path.join(cwd, 'lib/dangling.ex'));
  symlinkSync(outside, path.join(cwd, 'lib/outside'));
  symlinkSync(path.join(outside, 'o.ex'), path.join(cwd, 'lib/o.ex'));
  symlinkSync('../shared', path.join(cwd, 'lib/shared'));
  symlinkSync('../deps/d', path.join(cwd, 'lib/d'));
  assert.deepEqual(await findingPaths(cwd), ['lib/a.ex', 'shared/s.ex']);
  // With `lib` as the root, the link to `shared` points outside it.
  assert.deepEqual(await findingPaths(cwd, 'lib'), ['lib/a.ex']);
  assert.deepEqual(await findingPaths(cwd, 'lib/o.ex', 'lib/shared'), ['lib/o.ex', 'lib/shared/s.ex']);
  symlinkSync('inner', path.join(cwd, 'shared/link'));
  write(cwd, { 'shared/inner/i.ex': elapsedSource });
  assert.deepEqual(await findingPaths(cwd, 'shared'), ['shared/inner/i.ex', 'shared/s.ex']);
});

test('files with spaces, quotes or non-ASCII characters in their names are linted', async (t) => {
  const names = ['lib/a b.ex', "lib/it's.ex", 'lib/Ünï.ex', 'lib/購.ex', 'lib/%41.ex', 'lib/[x].ex'];
  const cwd = directory(t, Object.fromEntries(names.map((name) => [name, elapsedSource])));
  assert.deepEqual(await findingPaths(cwd), [...names].sort());
});
