/** `netsplit race --diff` and `--fix` on the real Ecto. test/lab/race-fix.test.ts has the edits that must be rejected. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { mergeEditedFiles } from '../../cli/src/race/fix/write';
import { planFromTests, race as raceInLab } from '../../lab/index';
import type { RaceReport } from '../../lab/race/result';
import { labEnv } from '../support/lab';
import { netsplit } from '../support/race';
import { changesOf, snapshotTree } from './project';
import { env, fromTests, project } from './run';

const race = (root: string, ...args: string[]) => netsplit(root, ['race', '--from-tests', ...args], { env });

test('--diff prints a patch with a lock and an index, after which the races pass', async () => {
  const root = project('items', 'lost-update', 'carts');
  const before = snapshotTree(root);
  const { status, stdout, stderr } = await race(root, '--diff', '--output-file', 'json:_build/report.json');
  assert.equal(status, 1, stderr);
  assert.deepEqual(changesOf(before, snapshotTree(root)), ['_build/report.json']);
  assert.match(stdout, /FOR NO KEY UPDATE/, stderr);
  assert.match(stdout, /^--- \/dev\/null\n\+\+\+ b\/priv\/repo\/migrations\/\d+_\w+\.exs\n[\s\S]*unique_index\(:carts/m, stderr);
  assert.match(stderr, /duplicates/);

  execFileSync('git', ['apply'], { cwd: root, input: stdout });
  await fromTests(root, 0);
});

test('--fix leaves a suppressed finding alone, and writes nothing if a file changes meanwhile', async () => {
  const root = project('items', 'lost-update', 'carts');
  const [carts, stock] = [path.join(root, 'lib/carts.ex'), path.join(root, 'lib/stock.ex')];
  writeFileSync(
    carts,
    readFileSync(carts, 'utf8').replace('    case', '    # netsplit:disable-for-next-line race-not-serializable -- one client\n$&'),
  );
  const text = readFileSync(stock, 'utf8');
  let isSaved = false;
  const onOutput = (events: string) => {
    if (!isSaved && events.includes('Trying a fix')) appendFileSync(stock, '# saved\n');
    isSaved ||= events.includes('Trying a fix');
  };
  const refused = await netsplit(root, ['race', '--from-tests', '--fix', '--format', 'events'], { env, onOutput });
  assert.equal(refused.status, 2, refused.stderr);
  assert.match(refused.stderr, /lib\/stock\.ex: has changed since the run began, so no file was changed/);
  assert.equal(readFileSync(stock, 'utf8'), `${text}# saved\n`);

  const before = snapshotTree(root);
  const fixed = await race(root, '--fix');
  assert.equal(fixed.status, 0, fixed.stderr);
  assert.match(fixed.stdout, /^Fixed lib\/stock\.ex:5: [\s\S]*^Fixed 1 finding in 1 file\. No other failure \(1 suppressed\)[.;]/m);
  assert.deepEqual(changesOf(before, snapshotTree(root)), ['lib/stock.ex']);
});

test('a unique index fix passes on SQLite', async () => {
  const { text } = await fromTests(project('sqlite', 'carts'), 1, 'test/carts_test.exs', '--diff');
  assert.match(text, /unique_index\(:carts[\s\S]*passes this race and your tests: /);
});

test('an edit does not abort the transaction of a caller that ignores its error', async () => {
  const { text } = await fromTests(project('items', 'outer-transaction'), 1, 'test/gifts_test.exs', '--no-crashes', '--diff');
  assert.match(text, /^\+ {4}within_transaction\(fn ->[\s\S]*passes this race and your tests: .*2 tests pass/m);
  assert.match(text, /1 caller never ran with the edit: `Shop.Gifts.welcome_all\/1` \(lib\/gifts.ex:21\)\./);
});

test('a transaction edit around a branch that no race ran is shown but not applied', async () => {
  const root = project('items', 'untested-branch');
  const before = snapshotTree(root);
  const { status, stdout, stderr } = await race(
    root,
    'test/orders_test.exs',
    '--no-crashes',
    '--fix',
    '--output-file',
    'json:_build/report.json',
  );
  assert.equal(status, 1, stderr);
  assert.deepEqual(changesOf(before, snapshotTree(root)), ['_build/report.json']);
  assert.match(stdout, /Not applied: [\s\S]*\+.*FOR NO KEY UPDATE[\s\S]*Not fully run: .*`Task.await` at lib\/audit.ex:4/);
});

test('an edit is dropped if a later one also fixes its race', async () => {
  const root = project('items', 'shared-cause');
  const file = 'lib/stock.ex';
  const original = readFileSync(path.join(root, file), 'utf8');
  const codes = { restock: 'add(id, 1)', sell: 'write(Repo.get!(Item, id), amount)' };
  const locked = (text: string, code: string) => text.replace(code, 'locked(id, fn -> $& end)');
  const toFix = async ({ results }: RaceReport) =>
    Object.entries(codes).map(([name, code]) => ({
      name,
      occurrences: results
        .filter(({ scenario }) => scenario.name === `Shop.Stock.${name}/1 with itself`)
        .flatMap((source) => source.failures.map((failure) => ({ failure, source }))),
      async editsFor(_: unknown, texts: ReadonlyMap<string, string>) {
        const before = texts.get(file) ?? original;
        return [{ title: name, caveats: [], files: [{ path: file, before, after: locked(before, code) }] }];
      },
    }));
  const options = { cwd: root, env: { ...labEnv, ...env }, cache: path.join(env.XDG_CACHE_HOME, 'netsplit'), toFix };
  const { fixes = [] } = await raceInLab(planFromTests([], root), options);
  assert.deepEqual(
    fixes.map(({ status, tried }) => [status, tried]),
    [
      ['cured', []],
      ['proven', []],
    ],
  );
  assert.deepEqual(mergeEditedFiles(fixes), [{ path: file, before: original, after: locked(original, codes.sell) }]);
});

test("the editor's locks do not deadlock a checkout, undo a write or reload other columns", async () => {
  const root = project('items', 'lock-edits');
  for (const at of [0, 1, 2]) {
    const lines = readFileSync(path.join(root, 'lib/bins.ex'), 'utf8').split('\n');
    const line = lines.flatMap((text, index) => (text.includes('stock: bin.stock') ? index + 1 : []))[at];
    const { stdout, stderr } = await netsplit(root, ['check', '--apply-suggestion', `lib/bins.ex:${line}`], { env });
    assert.match(stdout, /^\+.*FOR NO KEY UPDATE/m, stderr);
  }
  const mix = (...args: string[]) => spawnSync('mix', args, { cwd: root, env: { ...labEnv, ...env, MIX_ENV: 'test' }, encoding: 'utf8' });
  const { stdout, stderr } = mix('do', 'ecto.create', '+', 'ecto.migrate', '+', 'test', 'test/bins_test.exs');
  mix('ecto.drop');
  assert.match(stdout, /4 tests, 0 failures/, stdout + stderr);
});
