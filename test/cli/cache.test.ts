/** End-to-end tests that the cache never changes a report. `test/unit/host/cache/cache.test.ts` covers many more kinds of change. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import * as fc from 'fast-check';
import {
  cacheClearingSource,
  clusteredApplication,
  files,
  inTransaction,
  stockWithDirectRpc,
  wrapperWithoutTimeout,
} from '../support/cross-file';
import {
  asProcess,
  bundle,
  cleanSource,
  directory,
  elapsedSource,
  mix,
  netsplit,
  type Outcome,
  otpDependentSource,
  write,
} from './netsplit';

/** Creates an empty cache, with helpers to run `check` on it and to inspect its files. */
function cache(t: TestContext) {
  const home = directory(t, {});
  const folder = path.join(home, 'netsplit/check');
  return {
    folder,
    run: (cwd: string, ...args: readonly string[]) => asProcess(['check', ...args], { cwd, env: { XDG_CACHE_HOME: home } }),
    /** Returns the cache files with their modification times, which change after any cache miss. */
    state: () => readdirSync(folder).map((name) => [name, statSync(path.join(folder, name), { bigint: true }).mtimeNs]),
  };
}

const withoutDuration = ({ stdout, ...rest }: Outcome) => ({ ...rest, stdout: stdout.replace(/"durationMs": \d+/, '') });

test('after file and configuration changes, the cached report equals the uncached one', async (t) => {
  const { run, state } = cache(t);
  const contents: Readonly<Record<string, readonly (string | undefined)[]>> = {
    ...Object.fromEntries(Object.entries(files).map(([file, text]) => [file, [undefined, text]])),
    'lib/shop/application.ex': [files['lib/shop/application.ex'], clusteredApplication],
    'lib/shop/stock.ex': [stockWithDirectRpc, undefined],
    'lib/shop/remote.ex': [wrapperWithoutTimeout, undefined, cleanSource],
    'lib/late.ex': [otpDependentSource, elapsedSource, undefined],
    'lib/new/elapsed.ex': [elapsedSource, undefined],
    '.netsplit.json': ['{ "rules": { "clock-wall-elapsed": "error" } }', '{ "exclude": ["lib/new"] }', '{', undefined],
    'lib/.netsplit.json': ['{ "profile": "strict" }', undefined],
    '.gitignore': ['late.ex\n', undefined],
    'lib/mix.exs': [mix, undefined],
    '.tool-versions': ['erlang 27.1\n', undefined],
    'known.json': ['{ "version": 1, "findings": [] }', undefined],
  };
  const edits = Object.entries(contents).flatMap(([file, texts]) => texts.map((text) => ({ file, text })));
  const [order = []] = await fc.sample(fc.shuffledSubarray(edits, { minLength: edits.length }), { seed: 1, numRuns: 1 });
  const cwd = directory(t, { ...files, 'known.json': '{ "version": 1, "findings": [] }' });
  const args = ['--format', 'json', '--baseline', 'known.json'];
  for (let at = 0; at < order.length; at += 3) {
    for (const { file, text } of order.slice(at, at + 3)) {
      if (text === undefined) rmSync(path.join(cwd, file), { force: true });
      else write(cwd, { [file]: text });
    }
    const [remembered, linted] = await Promise.all([run(cwd, ...args), netsplit(['check', ...args, '--no-cache'], { cwd })]);
    const done = JSON.stringify(order.slice(0, at + 3).map((edit) => edit.file));
    assert.deepEqual(withoutDuration(remembered), withoutDuration(linted), done);
    if (linted.status === 2) continue;
    const before = state();
    assert.deepEqual(withoutDuration(await run(cwd, ...args)), withoutDuration(remembered), done);
    assert.deepEqual(state(), before, `not remembered: ${done}`);
  }
});

test('a corrupt or truncated cache file, or one from another project, is replaced', async (t) => {
  const { run, folder, state } = cache(t);
  const cwd = directory(t, { 'a.ex': elapsedSource });
  const right = await run(cwd);
  const [name = ''] = readdirSync(folder);
  const file = path.join(folder, name);
  const good = readFileSync(file, 'latin1');
  const wrong = [
    '',
    '\n',
    '{}',
    good.slice(0, -1),
    good.replace('warning', 'nothing'),
    good.replace(/^./, (digit) => (digit === '0' ? '1' : '0')),
  ];
  for (const content of wrong) {
    assert.notEqual(content, good);
    writeFileSync(file, content, 'latin1');
    assert.deepEqual(await run(cwd), right);
    assert.equal(readFileSync(file, 'latin1'), good);
  }
  // A cache file copied from another project must not be used.
  const other = directory(t, { 'a.ex': cleanSource });
  await run(other);
  const [added = ''] = readdirSync(folder).filter((each) => each !== name);
  writeFileSync(path.join(folder, added), good, 'latin1');
  assert.match((await run(other)).stderr, /No findings/);
  assert.equal(state().length, 2);
});

test("another build's cache is ignored", async (t) => {
  const home = directory(t, {});
  const other = directory(t, {});
  cpSync(path.dirname(bundle), path.join(other, 'dist'), { recursive: true });
  cpSync('package.json', path.join(other, 'package.json'));
  writeFileSync(
    path.join(other, 'dist/commands.js'),
    readFileSync('dist/commands.js', 'utf8').replaceAll('across midnight', 'across noon'),
  );
  const run = { cwd: directory(t, { 'a.ex': elapsedSource }), env: { XDG_CACHE_HOME: home } };
  assert.match((await asProcess(['check'], { ...run, bundle: path.join(other, 'dist/cli.js') })).stdout, /across noon/);
  assert.match((await asProcess(['check'], run)).stdout, /across midnight/);
});

test('concurrent runs with different flags and inputs leave a valid cache', async (t) => {
  const { run, folder } = cache(t);
  const cwd = directory(t, { 'mix.exs': mix, 'lib/prices.ex': cacheClearingSource, 'lib/updates.ex': inTransaction });
  const env = { XDG_CACHE_HOME: path.join(folder, '../..') };
  const [right, ...others] = await Promise.all([
    netsplit(['check', '--strict', '--no-cache'], { cwd }),
    run(cwd, '--strict'),
    run(cwd, '--strict'),
    run(cwd),
    asProcess(['check', '--strict', '--stdin-filename', 'lib/prices.ex', '-'], {
      cwd,
      env,
      input: cacheClearingSource.replace('del', 'get'),
    }),
  ]);
  assert.match(right.stdout, /told-before-commit/);
  assert.deepEqual([others[0], others[1], await run(cwd, '--strict')], [right, right, right]);
  assert.equal(readdirSync(folder).length, 1);
});

test('the cache keeps at most 32 projects, and does not delete unrelated files', async (t) => {
  const { run, folder } = cache(t);
  const cwd = directory(t, { 'a.ex': cleanSource });
  mkdirSync(folder, { recursive: true });
  for (let at = 0; at < 100; at++) writeFileSync(path.join(folder, String(at).padStart(32, '0')), '');
  writeFileSync(path.join(folder, 'foreign'), '');
  await run(cwd);
  const kept = readdirSync(folder);
  assert.deepEqual([kept.length, kept.includes('foreign')], [33, true]);
  await run(cwd, '--strict');
  assert.equal(readdirSync(folder).length, 33);
});

test('--no-cache writes no cache, and no cache file is written into the project', async (t) => {
  const { run, folder } = cache(t);
  const cwd = directory(t, { 'a.ex': elapsedSource });
  assert.notEqual((await run(cwd, '--no-cache')).status, 2);
  assert.equal(existsSync(folder), false);
  await run(cwd);
  assert.equal(readdirSync(folder).length, 1);
  assert.deepEqual(readdirSync(cwd).sort(), ['.git', 'a.ex']);
});

test('an unwritable cache does not affect the run', async (t) => {
  const cwd = directory(t, { 'a.ex': elapsedSource, file: '' });
  const env = { XDG_CACHE_HOME: path.join(cwd, 'file') };
  const first = await asProcess(['check'], { cwd, env });
  assert.deepEqual([first.status, first.stderr], [1, 'netsplit: 1 warning in 1 file.\n']);
  assert.deepEqual(await asProcess(['check'], { cwd, env }), first);
});
