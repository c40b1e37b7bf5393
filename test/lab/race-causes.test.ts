/** How `netsplit race --from-tests` judges and explains failures, on real nodes and a real PostgreSQL. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { createFingerprints } from '../../cli/src/format/fingerprint';
import { documentOf, lineRange } from '../../cli/src/output/report';
import type { LintFinding } from '../../core/lint/linter';
import { mixExs, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { fixture, netsplit } from '../support/race';

const source = fixture('causes.ex');
const lineOf = (name: string) => source.split('\n').findIndex((line) => line.endsWith(` # ${name}`)) + 1;
const secret = 'k7Qx9-single-use';

const root = writeProject({
  ...ectoFiles,
  'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' }),
  'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3',
  'priv/repo/migrations/1_tables.exs': migration(
    'Tables',
    'CREATE TABLE jobs (id serial PRIMARY KEY, name text, state text)',
    'CREATE TABLE counts (parts int, flag boolean)',
    'INSERT INTO counts VALUES (5, false)',
    'CREATE TABLE invoices (id serial PRIMARY KEY, number int)',
    'CREATE TABLE steps (id serial PRIMARY KEY, position int)',
    'CREATE TABLE logins_tokens (id int PRIMARY KEY, token text)',
    "CREATE FUNCTION set_parts(n int) RETURNS int LANGUAGE sql AS 'UPDATE counts SET parts = n RETURNING parts'",
  ),
  'lib/shop.ex': source,
  'test/test_helper.exs': 'ExUnit.start()',
  'test/shop_test.exs': `defmodule ShopTest do
    use ExUnit.Case
    setup do
      [[id]] = Shop.Repo.query!("INSERT INTO jobs (name, state) VALUES ('nobody', 'open') RETURNING id").rows
      %{job: Shop.Repo.get_by(Shop.Job, id: id)}
    end
    test "finish", %{job: job}, do: Shop.finish(job)
    test "bill", %{job: job}, do: Shop.bill(%{job: job})
    test "cancel", %{job: job}, do: Shop.cancel(job)
    test "assign", %{job: job}, do: {Shop.assign(job.id, "ann"), Shop.assign(job.id, "bob")}
    defp reload(job), do: Shop.Repo.get_by(Shop.Job, id: job.id)
    test "adopt", %{job: job}, do: {Shop.adopt(job, "ann"), Shop.adopt(reload(job), "bob")}
    test "award", %{job: job}, do: {Shop.award(job, "ann"), Shop.award(reload(job), "bob")}
    test "rent", %{job: job}, do: {Shop.rent(job, "ann"), assert_raise(RuntimeError, fn -> Shop.rent(reload(job), "bob") end)}
    test "collect", %{job: job}, do: Shop.collect(job)
    test "log in" do
      Shop.Repo.query!("INSERT INTO logins_tokens VALUES (1, '${secret}')")
      Shop.log_in(1)
    end
    ${['add_step', 'add_counted_step', 'invoice', 'toggle_and_count'].map((name) => `test "${name}", do: Shop.${name}()`).join('\n')}
  end`,
});

interface Finding {
  readonly severity: string;
  readonly message: string;
  readonly related: readonly { readonly range: { readonly start: { readonly line: number } } }[];
  readonly race: { line: number; steps: readonly { label: string }[]; raceFile?: object; raceFileWithheld?: true };
}

interface Result {
  readonly name: string;
  readonly status: string;
  readonly failures: readonly { readonly severity: string; readonly steps: readonly { label: string }[] }[];
}

test('race failures get the right severity, location and message', async (t) => {
  const postgres = await startPostgres();
  t.after(() => postgres.stop());
  const race = (...args: string[]) => netsplit(root, ['race', '--format', 'events', ...args], { env: postgres.env });
  const reportOf = (stdout: string) => JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
  const { status, stdout, stderr } = await race(
    '--from-tests',
    '--no-crashes',
    '--save',
    '--output-file',
    'pretty:out.txt',
    '--output-file',
    'sarif:out.sarif',
  );
  assert.equal(status, 1, stderr);
  const { findings, scenarios }: { findings: readonly Finding[]; scenarios: readonly Result[] } = reportOf(stdout);
  const at = (name: string) =>
    findings.find(({ race: { line } }) => line === lineOf(name)) ??
    assert.fail(`nothing at ${name}: ${findings.map(({ race: { line } }) => line)}`);
  const withItself = (name: string) => scenarios.find((scenario) => scenario.name === `Shop.${name} with itself`);
  const statusOf = (name: string) => withItself(name)?.status;

  await t.test('a stale argument is reported where it is checked, with the write as a related location', () => {
    assert.match(at('finish').message, /`counts\.parts` goes from \d+ to \d+ .* uses `state` of an argument .* Netsplit loads it/);
    assert.ok(at('finish').related.some(({ range }) => range.start.line === lineOf('the write of finish')));
    assert.match(at('bill').message, /`invoices` rows? where (?:a|any) serial order creates \w+\. This line uses `state` of an argument/);
  });

  await t.test('two successful calls are an error if the calls differ or consume a resource', () => {
    for (const name of ['assign', 'adopt', 'award', 'rent', 'log_in'])
      assert.match(`${at(name).severity} ${at(name).message}`, /^error .* both calls succeed/);
    assert.deepEqual([statusOf('cancel/1'), statusOf('assign/2')], ['passed', 'passed']);
    assert.deepEqual([withItself('collect/1')?.failures, statusOf('collect/1')], [[], 'passed']);
    assert.match(`${at('collect').severity} ${at('collect').message}`, /^error Shop\.collect\/1 races with Shop\.finish\/1: both/);
  });

  await t.test('a tie is only `info`, and a harmless difference does not mask a lost update', () => {
    assert.deepEqual([at('add_step').severity, at('add_counted_step, the tie').severity, statusOf('add_step/0')], ['info', 'info', 'info']);
    for (const name of ['add_counted_step', 'toggle_and_count'])
      assert.match(at(name).message, /one of two updates of `counts\.parts` is lost/);
    assert.match(`${at('invoice').severity} ${at('invoice').message}`, /^error .* two `invoices` rows get `number` \d/);
    assert.equal(findings.length, 14);
  });

  await t.test('SQL statements are labelled correctly despite comments, strings, CTEs and functions', () => {
    const labelsOf = (name: string) => [...new Set(withItself(`${name}/0`)?.failures[0]?.steps.map(({ label }) => label))];
    assert.deepEqual(labelsOf('invoice'), ['SELECT invoices', 'INSERT invoices']);
    assert.deepEqual(labelsOf('add_counted_step').slice(2), ['SELECT counts', 'SELECT (writes counts)']);
    assert.deepEqual(labelsOf('toggle_and_count'), ['SELECT counts', 'UPDATE counts']);
  });

  const read = (file: string) => readFileSync(path.join(root, file), 'utf8');
  const saved = (name: string) => `test/netsplit/shop_${name}.race.exs`;

  await t.test('secrets are masked in reports, but kept in the saved race file', () => {
    for (const text of [stdout, stderr, read('out.txt'), read('out.sarif')]) assert.ok(!text.includes(secret));
    assert.match(read('out.txt'), /call b: \{:ok, "\*\*\*"\}; in a serial order: nil/);
    assert.deepEqual([at('log_in').race.raceFile, at('log_in').race.raceFileWithheld], [undefined, true]);
    assert.ok(read(saved('log_in')).includes(secret));
  });

  await t.test('saved races fail at the same lines, and a comment or a baseline at the write applies', async () => {
    const rule = 'race-not-serializable';
    const commented = source.replace('# the write of finish', `# netsplit:disable-for-this-line ${rule} -- one worker`);
    const document = documentOf(commented);
    const finding = { rule: { id: rule }, range: lineRange(document, lineOf('the write of bill')) } as LintFinding;
    const fingerprint = createFingerprints({ documents: new Map([['lib/shop.ex', document]]) })('lib/shop.ex', finding);
    const baseline = JSON.stringify({ version: 1, findings: [{ rule, path: 'lib/shop.ex', fingerprint }] });
    writeProject({ 'lib/shop.ex': commented, 'baseline.json': baseline }, root);
    const again = await race(...['finish', 'bill', 'log_in'].map(saved), '--baseline', 'baseline.json', '--reveal-race-files');
    const report = reportOf(again.stdout);
    assert.deepEqual(
      report.scenarios.map(({ failures }: { failures: { line: number }[] }) => failures[0]?.line),
      ['finish', 'bill', 'log_in'].map(lineOf),
    );
    assert.deepEqual([report.findings.length, report.summary.suppressed, report.summary.inBaseline], [1, 1, 1]);
    assert.ok(report.findings[0].race.raceFile.text.includes(secret));
  });
});
