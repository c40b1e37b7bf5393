/** `netsplit race` on the real ecto_sqlite3. */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { temporaryDirectory } from '../support/lab';
import { netsplit } from '../support/race';
import { changesOf, copyLayers, snapshotTree } from './project';
import { env, findingSummaries, fromTests, project, run, statuses } from './run';

/** Writes a stand-in for the user's database. Any use is noticed: SQLite cannot open it, and `run` checks that it is unchanged. */
const writeDecoyDatabase = (directory: string, name: string) => writeFileSync(path.join(directory, name), 'the rows of the user');

test('races and crashes are found from the tests, and a saved lost update passes after its fix', async () => {
  const root = project('sqlite');
  writeDecoyDatabase(root, 'shop_test.db');
  const found = await fromTests(root, 1, '--save');
  assert.deepEqual(
    findingSummaries(found),
    [
      'error race-not-serializable lib/faulty.ex',
      'error race-not-serializable lib/faulty.ex',
      'error race-not-serializable lib/stock.ex',
      'warning race-half-done lib/faulty.ex',
    ],
    found.text,
  );
  assert.deepEqual(new Set(statuses(found)), new Set(['passed', 'failed']), found.text);
  assert.match(found.text, /Raced 10 of the application's 10 functions/);
  assert.doesNotMatch(found.text, /two nodes|node b/);

  const saved = (pattern: RegExp) => found.saved.filter((name) => pattern.test(name));
  const again = await run(root, ['race', ...saved(/\/shop_stock_take|_crash/)], 1);
  assert.deepEqual(findingSummaries(again), findingSummaries(found).slice(2), again.text);
  copyLayers(['sqlite-fixed'], root);
  assert.deepEqual(new Set(statuses(await run(root, ['race', ...saved(/\/shop_stock_take/)], 0))), new Set(['passed']));
});

test("the user's SQLite files are never changed", async (t) => {
  const root = project('sqlite', 'sqlite-files');
  const data = temporaryDirectory();
  writeDecoyDatabase(root, 'relative.db');
  for (const name of ['absolute.db', 'absolute.db-wal', 'url.db', 'other.db']) writeDecoyDatabase(data, name);

  /** Runs the CLI, and asserts that it changes no user file and leaves no scratch file. Sends `signal` when the first scenario starts. */
  async function lab(args: readonly string[], signal?: NodeJS.Signals) {
    const before = [root, data].map((directory) => [directory, snapshotTree(directory)] as const);
    const result = await netsplit(root, args, {
      env: { ...env, DATA: data, MIX_ENV: 'test' },
      onOutput: (stdout, child) => signal && !child.killed && stdout.includes('"started"') && child.kill(signal),
    });
    const text = result.stdout + result.stderr;
    const scratches = [...text.matchAll(/scratch file (\S+\.db)/g)].map(([, file = '']) => file);
    const left = () => scratches.flatMap((file) => [file, `${file}-wal`, `${file}-shm`]).filter(existsSync);
    // After SIGKILL, an Erlang VM deletes the scratch files. There is no event for that, so poll.
    for (let tries = 0; signal === 'SIGKILL' && left().length > 0 && tries < 600; tries++) await delay(50);
    assert.deepEqual(left(), []);
    for (const [directory, tree] of before) assert.deepEqual(changesOf(tree, snapshotTree(directory)), []);
    return { ...result, text, scratches };
  }

  await t.test('every form of database path is redirected to a scratch file, and every kind of lock wait is handled', async () => {
    const { stdout, text } = await lab(['race', '--format', 'json']);
    const scenarios: { name: string; status: string }[] = JSON.parse(stdout).scenarios;
    assert.equal(scenarios.length, 8, text);
    for (const { name, status } of scenarios) assert.equal(status, name.split(':')[0], `${name}\n${text}`);
  });

  await t.test('opening another SQLite file aborts the run', async () => {
    const { status, text } = await lab(['race', '--call', `Shop.Counters.reset("${data}/other.db")`]);
    assert.match(text, /tried to open the SQLite database \S+other\.db, and the lab refused/);
    assert.equal(status, 2);
  });

  for (const signal of ['SIGINT', 'SIGKILL'] as const)
    await t.test(`${signal} leaves no scratch file`, async () => {
      assert.equal(new Set((await lab(['race', '--format', 'events'], signal)).scratches).size, 7);
    });

  await t.test('a drill is refused', async () => {
    const { status, text } = await lab(['drill']);
    assert.match(text, /uses SQLite, whose file belongs to one node/);
    assert.equal(status, 2);
  });
});
