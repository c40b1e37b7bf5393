/** `netsplit race --from-tests` with enough scenarios for a second pair of nodes. */
import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { after } from 'node:test';
import { thisMachine } from '../../lab/nodes/machine';
import { laneCount } from '../../lab/race/lanes';
import { mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration, scratchDatabases } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { netsplit } from '../support/race';

const postgres = await startPostgres();
after(() => postgres.stop());
const skip = laneCount(40, thisMachine()) < 2 && 'this machine has room for one lane';

// The migration generates a random id that the application reads at startup, so a node pair with different initial rows would find no item.
const root = writeProject({
  ...ectoFiles,
  'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop.Application, []}' }),
  'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 2',
  'lib/application.ex': `defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)
    defmodule Shop.Application do
      def start(_, _) do
        started = Supervisor.start_link([Shop.Repo], strategy: :one_for_one)
        :persistent_term.put(:item, hd(Shop.Repo.query!("SELECT id FROM items", []).rows))
        started
      end
    end`,
  'lib/shop.ex': `defmodule Shop do
      def sell_item, do: sell("items")
      def sell_part, do: sell("parts")
      for n <- 1..38, do: def(unquote(:"note_#{n}")(), do: note())
      def uploads, do: System.get_env("UPLOADS")
      defp sell(table), do: one("UPDATE #{table} SET stock = #{one("SELECT stock - 1 FROM #{table} WHERE id = $1")} WHERE id = $1 RETURNING 1")
      defp one(sql), do: hd(hd(Shop.Repo.query!(sql, :persistent_term.get(:item)).rows))
      defp note do
        if System.get_env("NETSPLIT_NODE"), do: await("/" <> System.get_env("GATE"))
        one("INSERT INTO notes VALUES ($1) RETURNING 1")
      end
      defp await(gate), do: File.exists?(gate) or receive(after: (20 -> await(gate)))
    end`,
  'priv/repo/migrations/1_items.exs': migration(
    'Items',
    'CREATE TABLE items AS SELECT md5(random()::text) AS id, 9 AS stock',
    'CREATE TABLE parts AS TABLE items',
    'CREATE TABLE notes (item text)',
  ),
  'test/test_helper.exs': 'ExUnit.start()',
  'test/shop_test.exs': `defmodule ShopTest do
      use ExUnit.Case
      for {name, 0} <- Shop.__info__(:functions), do: test("#{name}", do: Shop.unquote(name)())
    end`,
});

/** Runs the races. The `note_*` calls block on the nodes until the event output matches `awaited`. */
async function race(awaited: RegExp, args = ['--time-budget', '2m'], env = {}) {
  const gate = path.join(temporaryDirectory(), 'gate');
  const { status, stdout } = await netsplit(root, ['race', '--from-tests', '--format', 'events', '--call-timeout', '1m', ...args], {
    env: { ...postgres.env, GATE: gate.slice(1), ...env },
    onOutput: (text) => awaited.test(text) && writeFileSync(gate, ''),
  });
  const events = stdout.split('\n').flatMap((line) => (line ? JSON.parse(line) : []));
  assert.deepEqual(scratchDatabases(postgres), []);
  return { status, stdout, events, report: events.at(-1) };
}

function assertResults({ status, stdout, events, report }: Awaited<ReturnType<typeof race>>) {
  assert.equal(status, 1, stdout);
  const planned: { name: string }[] = events.find(({ type }) => type === 'planned').scenarios;
  assert.equal(planned.length, 40);
  assert.deepEqual(
    report.scenarios.map(({ name, status }: Record<string, string>) => [name, status]),
    planned.map(({ name }) => [name, name.includes('sell') ? 'failed' : 'passed']),
  );
}

test('two scenarios run in parallel from the same initial rows, and are reported in plan order', { skip }, async () => {
  const run = await race(/"type":"started"(?:(?!"type":"finished").)*"type":"started"/s);
  assertResults(run);
  const turns = run.events.flatMap(({ type }) => (type === 'started' || type === 'finished' ? type : []));
  assert.match(turns.join(), /started,started/);
});

test('--serial, --nodes=1 or a shared external store disables parallel scenarios', { skip }, async () => {
  for (const flag of ['--serial', '--nodes=1']) {
    const { report, stdout } = await race(/planned/, [flag, '--time-budget', '1ms']);
    assert.equal(report.scenarios.length, 40);
    assert.doesNotMatch(stdout, /Running up to/);
  }
  const shared = await race(/planned/, ['--time-budget', '1ms'], { UPLOADS: temporaryDirectory() });
  assert.match(shared.stdout, /Running one scenario at a time, because more would share the location in UPLOADS/);
  assert.doesNotMatch(shared.stdout, /Running up to/);
  const allowed = await race(/planned/, ['--time-budget', '1ms', '--allow-host', 'search.invalid']);
  assert.match(allowed.stdout, /Running one scenario at a time, because more would share the allowed host search\.invalid/);
});

test('Ctrl-C while the second node pair starts leaves no database or directory', { skip }, async () => {
  const TMPDIR = temporaryDirectory();
  const { status, stdout } = await netsplit(root, ['race', '--from-tests', '--format', 'events', '--time-budget', '2m'], {
    env: { ...postgres.env, TMPDIR, GATE: path.join(TMPDIR, 'gate').slice(1) },
    onOutput: (text, child) => /Migrating.*Migrating/s.test(text) && !child.killed && child.kill('SIGINT'),
  });
  assert.notEqual(status, 0);
  assert.match(stdout, /"stopped":"interrupted"/);
  assert.deepEqual([scratchDatabases(postgres), readdirSync(TMPDIR).filter((name) => name.startsWith('netsplit'))], [[], []]);
});

test('if migrations can run only once per server, all scenarios run on the first node pair', { skip }, async () => {
  writeProject({ 'priv/repo/migrations/2_role.exs': migration('Role', 'CREATE ROLE reporter') }, root);
  const run = await race(/Running fewer/);
  assertResults(run);
  assert.match(run.stdout, /Running fewer scenarios at a time.*reporter.*already exists/);
});
