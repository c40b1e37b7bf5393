/** `netsplit race` and `netsplit drill` on the real Ecto and Oban. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { batchesOf } from '../proofs/list';
import { prove } from '../proofs/prove';
import { temporaryDirectory } from '../support/lab';
import { fetchRa, withRa } from '../support/ra';
import { startRedis } from '../support/redis';
import { copyLayers, copyLibraries } from './project';
import { env, findingSummaries, fromTests, libraries, project, run, statuses, statusOf } from './run';

test('a lost update fails, and so does its saved race until the row is locked', async () => {
  const root = project('items', 'lost-update');
  const found = await fromTests(root, 1, '--save');
  assert.deepEqual(findingSummaries(found), ['error race-not-serializable lib/stock.ex'], found.text);
  assert.equal(found.saved.length, 1, found.text);
  assert.deepEqual(findingSummaries(await run(root, ['race', ...found.saved], 1)), findingSummaries(found));

  copyLayers(['lost-update-fixed'], root);
  assert.deepEqual(statuses(await run(root, ['race', ...found.saved], 0)), ['passed']);
  const fixed = await fromTests(root, 0, '--save');
  assert.deepEqual([statuses(fixed), fixed.saved], [['passed'], []], fixed.text);
});

test('two people who both redeem a single-use voucher are an error', async () => {
  const result = await fromTests(project('both-win'), 1);
  assert.deepEqual(findingSummaries(result), ['error race-not-serializable lib/both_win.ex'], result.text);
});

test('a finding points at the stale check, not at the atomic update after it', async () => {
  const root = project('wrong-line');
  const { findings, text } = await fromTests(root, 1, '--no-crashes');
  const lines = findings.map(({ path: file, range }) => readFileSync(path.join(root, file), 'utf8').split('\n')[range.start.line - 1]);
  assert.equal(lines.length, 1, text);
  assert.match(lines[0] ?? '', /def finish|job\.state == "open"/);
});

test('a lost toggle does not hide the duplicated row at the same line', async () => {
  assert.match((await fromTests(project('masked-failure'), 1, '--no-crashes')).text, /chores.*\brows?\b|duplicate/);
});

test('a write in raw SQL is raced, also behind a comment, in a function and in a CTE', async () => {
  const result = await fromTests(project('items', 'writes-in-raw-sql'), 1);
  const verdicts = ['plain', 'commented', 'function', 'cte'].map((name) => statusOf(result, `Shop.Raw.${name}/1`));
  assert.deepEqual(verdicts, ['failed', 'failed', 'failed', 'failed'], result.text);
});

test('a table that the setup creates in the schema of a tenant is compared', async () => {
  const result = await run(project('items', 'schema-for-each-tenant'), ['race'], 1);
  assert.deepEqual(findingSummaries(result), ['error race-not-serializable lib/tenants.ex'], result.text);
});

test('a constraint in the second --migrations-path of an alias prevents the race', async () => {
  const result = await fromTests(project('items', 'second-migrations-path'), 0);
  assert.equal(statusOf(result, 'Shop.buy/1'), 'passed', result.text);
});

test('a Repo whose :priv is outside priv/ is migrated', async () => {
  const root = project('items', 'lost-update', 'priv-elsewhere');
  mkdirSync(path.join(root, 'test/support'));
  renameSync(path.join(root, 'priv/repo'), path.join(root, 'test/support/repo'));
  const result = await fromTests(root, 1);
  assert.deepEqual(findingSummaries(result), ['error race-not-serializable lib/stock.ex'], result.text);
});

test("with Oban's testing: :manual a unique job passes, and a job that is looked up first fails", async () => {
  const result = await fromTests(project('oban'), 1);
  const verdicts = ['unique', 'unless_queued'].map((name) => statusOf(result, `Shop.Reminders.${name}/1`));
  assert.deepEqual(verdicts, ['passed', 'failed'], result.text);
  assert.doesNotMatch(result.text, /Oban is not recognised/);
});

test('a drill keeps the rows that a Repo acknowledged through a kill and a rolling restart', async () => {
  const scenarios = ['--nodes', '2', '--scenario', 'kill', '--scenario', 'rolling'];
  const workload = ['--write', 'Shop.Ledger.add(i)', '--observe', 'Shop.Ledger.all()'];
  const { drills, text } = await run(project('items', 'drill'), ['drill', ...scenarios, ...workload], 0);
  const verdicts = drills.map(({ status, watched: { writes } }) => ({ status, wrote: writes.acknowledged > 0, lost: writes.lost }));
  assert.deepEqual(verdicts, [{ status: 'passed', wrote: true, lost: 0 }], text);
});

/** Also removes SQLite from mix.lock, because some rules skip projects that depend on it. */
function copyWithoutSqlite(root: string): void {
  copyLibraries(libraries, root);
  const lock = path.join(root, 'mix.lock');
  writeFileSync(lock, readFileSync(lock, 'utf8').replace(/^ +"(?:exqlite|ecto_sqlite3)":.*\n/gm, ''));
}

for (const batch of batchesOf('hex')) {
  const needsRa = batch.name === 'ra';
  test(`proofs, ${batch.name}: each fails before its first edit and passes after it`, needsRa ? withRa : {}, async (t) => {
    const root = temporaryDirectory();
    cpSync(batch.directory, root, { recursive: true });
    if (needsRa) fetchRa(root);
    else copyWithoutSqlite(root);
    const redis = await startRedis();
    t.after(redis.stop);
    await prove(t, batch, root, { ...env, MIX_ENV: 'test', REDIS_PORT: `${redis.port}` });
  });
}
