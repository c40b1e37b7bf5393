/** The server keeps its results on disk, for the next window. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { FileChangeType } from 'vscode-languageserver/node';
import { lintWorkspace } from '../../core/workspace/protocol';
import { write } from '../cli/netsplit';
import { check } from '../support/cached-runs';
import { cacheClearingSource, files, inTransaction } from '../support/cross-file';
import { watchRules } from '../support/watch-rules';
import { startEditor, temporaryFolder, uriOf } from './editor';
import { inMemoryWithCacheIn } from './in-memory';
import { problemsOf } from './problems';
import { election } from './texts';
import { nodeIpcOf, type Transport } from './transports';

const shop = {
  ...files,
  '.netsplit.json': '{ "profile": "strict", "rules": { "told-before-commit": "warning" } }',
  'lib/prices.ex': cacheClearingSource,
  'lib/updates.ex': inTransaction,
  'lib/election.ex': election,
};

function project(t: TestContext) {
  const [folder, home] = [temporaryFolder(t), temporaryFolder(t)];
  write(folder, shop);
  const cacheFiles = () => readdirSync(path.join(home, 'netsplit/check')).map((name) => path.join(home, 'netsplit/check', name));
  async function start(transport: Transport = inMemoryWithCacheIn(home)) {
    const editor = await startEditor(t, transport, { folders: [uriOf(folder)] });
    const problems = problemsOf(editor);
    await editor.open(uriOf(folder, 'mix.exs'), shop['mix.exs']);
    await problems.pull();
    /** Unlike a save, this does not wait for further changes. */
    const rescan = () => Promise.all([editor.connection.sendRequest(lintWorkspace, {}), problems.pull()]);
    return { editor, rescan, all: problems.all() };
  }
  return { folder, home, cacheFiles, start };
}

test('a second window lints only what has changed since the first, and `check` makes neither cold', async (t) => {
  const { folder, home, cacheFiles, start } = project(t);
  assert.notDeepEqual((await check({ cwd: folder, home })).linted, []);
  const { all } = await start();
  assert.ok(uriOf(folder, 'lib/updates.ex') in all);
  assert.deepEqual([(await check({ cwd: folder, home })).linted, cacheFiles().length], [[], 2]);
  const linted = watchRules(t);
  assert.deepEqual([(await start()).all, linted()], [all, []]);

  write(folder, { 'lib/prices.ex': cacheClearingSource.replace('del', 'get') });
  assert.ok(!(uriOf(folder, 'lib/updates.ex') in (await start()).all));
  assert.ok(!linted().includes('lib/election.ex'));
});

test("the server's files do not evict those of `check`", async (t) => {
  const { home, cacheFiles, start } = project(t);
  const names = Array.from({ length: 40 }, (_, at) => String(at).padStart(32, '0'));
  write(path.join(home, 'netsplit/check'), Object.fromEntries(names.flatMap((name) => [name, `server-${name}`]).map((name) => [name, ''])));
  await start();
  const own = cacheFiles().filter((file) => path.basename(file).startsWith('server-'));
  assert.deepEqual([own.length, cacheFiles().length - own.length], [32, 40]);
});

test('two windows at once, a damaged cache and one that cannot be written change no result', async (t) => {
  const { folder, home, cacheFiles, start } = project(t);
  const built = nodeIpcOf(path.resolve('dist/server.js'), home);
  const [{ all }, other] = await Promise.all([start(built), start(built)]);
  assert.deepEqual([other.all, cacheFiles().length, uriOf(folder, 'lib/updates.ex') in all], [all, 1, true]);
  assert.deepEqual((await start(built)).all, all);

  const [file = ''] = cacheFiles();
  const damaged = readFileSync(file).fill(7, 200, 300);
  writeFileSync(file, damaged);
  assert.deepEqual((await start(built)).all, all);
  assert.notDeepEqual(readFileSync(file), damaged);
  // Unlike a folder's mode, a file in its place also stops the superuser.
  assert.deepEqual((await start(nodeIpcOf(path.resolve('dist/server.js'), file))).all, all);
});

test('unsaved text never reaches the cache, also after it was discarded or a syntax error was saved over it', async (t) => {
  const { folder, cacheFiles, start } = project(t);
  const { editor, rescan } = await start();
  const uri = uriOf(folder, 'lib/prices.ex');
  const secret = cacheClearingSource.replace(':prices', ':confidential').replace(/ do\n/, ' do\n  use Confidential\n');
  const isStored = () => cacheFiles().some((file) => /confidential/i.test(readFileSync(file, 'latin1').replaceAll('\0', '')));
  async function save(text: string) {
    write(folder, { 'lib/prices.ex': text });
    await editor.changeFiles([{ uri, type: FileChangeType.Changed }]);
    await rescan();
  }

  await editor.open(uri, secret);
  await rescan();
  assert.ok(!isStored());
  await editor.close(uri);
  await save(`\n${cacheClearingSource}`);
  assert.ok(!isStored());

  const broken = cacheClearingSource.replace(':prices', '"');
  await editor.open(uri, secret);
  await editor.pull(uri);
  await editor.change(uri, broken);
  await save(broken);
  assert.ok(!isStored());

  await editor.change(uri, secret);
  await save(secret);
  assert.ok(isStored());
});
