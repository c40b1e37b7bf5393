/**
 * Tests the coverage report of `netsplit race` on a real PostgreSQL: every write of the tests is accounted for, and a saved race does not
 * expire.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test, { after } from 'node:test';
import { copyAgentsTo } from '../support/agent-cache';
import { mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { ectoFiles, migration, psql } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { quickCompiling } from '../support/quick-compiling';
import { netsplit } from '../support/race';

const postgres = await startPostgres();
after(() => postgres.stop());
psql(postgres, 'postgres', 'CREATE DATABASE shop_test');

// Use a private cache: the run with its clock a year ahead would expire other tests' builds in the shared one.
const XDG_CACHE_HOME = copyAgentsTo(temporaryDirectory());

const source = `defmodule Shop do
  alias Shop.Repo
  def start(_, _), do: tap(Repo.start_link(), fn _ -> Repo.query!("INSERT INTO log VALUES ('start')") end)

  def commented, do: restock("-- restock\\nUPDATE items SET stock = $1")
  def cte, do: restock("WITH changed AS (UPDATE items\\nSET stock = $1 RETURNING 1) SELECT count(*)::int FROM changed")
  def function, do: restock("SELECT set_stock($1)")
  def procedure, do: restock("CALL put_stock($1)")
  def view, do: restock("UPDATE shelf SET stock = $1")
  defp restock(sql), do: Repo.query!(sql, [stock() + 1]).messages

  def stock, do: hd(hd(Repo.query!("SELECT stock FROM items").rows))
  def nothing, do: Repo.query!("UPDATE items SET stock = 0 WHERE false")
  def untested(n \\\\ 1), do: Repo.query!("SELECT set_stock($1)", [n])
  def crash, do: Repo.transaction(fn -> {Repo.query!("INSERT INTO log VALUES ('crash')"), Repo.query!("SELECT 1 / 0")} end)
  def attempt, do: Repo.transaction(fn -> Repo.rollback(Repo.query!("INSERT INTO log VALUES ('attempt')").num_rows) end)
  def mocked, do: {:persistent_term.get(:mock).(), Repo.query!("INSERT INTO log VALUES ('mocked')")}
  def job, do: Repo.query!("INSERT INTO log VALUES ('job')")

  def accept(%NaiveDateTime{microsecond: {_, 6}} = expires, %DateTime{microsecond: {_, 0}} = sent, %Date{} = day) do
    sql = "SELECT uses FROM invitations WHERE expires = $1 AND sent = $2::timestamp AT TIME ZONE 'UTC' AND day::text = $3 AND note = '2020-02-02'"
    [[uses]] = Repo.query!(sql, [expires, DateTime.to_naive(sent), to_string(day)]).rows
    true = NaiveDateTime.diff(expires, NaiveDateTime.utc_now()) in 0..3600 and Date.diff(day, Date.utc_today()) in 1..2
    Repo.query!("UPDATE invitations SET uses = $1", [uses + 1]).num_rows
  end
end

defmodule Shop.Controller do
  def action(_, _), do: {:sent, Shop.Repo.query!("INSERT INTO log VALUES ('web')")}
end

defmodule Shop.Item do
  def __schema__(:source), do: "items"
  def sell, do: Actions.run(Shop.Repo, "UPDATE items SET stock = stock - 1")
end

defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)
`;

const testFile = (name: string, body: string) => `defmodule ${name} do
  use ExUnit.Case
  setup do: Fixtures.item()
  ${body}
end`;

const root = writeProject({
  ...ectoFiles,
  'deps/actions/mix.exs': mixExs('actions'),
  'deps/actions/lib/actions.ex': 'defmodule Actions, do: def(run(repo, sql), do: {:ok, repo.query!(sql).num_rows})',
  'mix.exs': mixExs('shop', {
    project: 'deps: [{:ecto_sql, path: "deps/ecto_sql"}, {:actions, path: "deps/actions"}], elixirc_paths: ["lib", "test/support"]',
    application: 'mod: {Shop, []}',
  }),
  'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3',
  'priv/repo/migrations/1_tables.exs': migration(
    'Tables',
    'CREATE TABLE items (stock int)',
    'INSERT INTO items VALUES (0)',
    'CREATE TABLE log (text text)',
    'CREATE TABLE invitations (expires timestamp, sent timestamptz(0), day date, note text, uses int)',
    "CREATE FUNCTION set_stock(int) RETURNS void LANGUAGE sql AS 'UPDATE items SET stock = $1'",
    "CREATE PROCEDURE put_stock(int) LANGUAGE sql AS 'UPDATE items SET stock = $1'",
    'CREATE VIEW shelf AS SELECT stock FROM items',
    "CREATE FUNCTION shelve() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM set_stock(NEW.stock); RETURN NULL; END'",
    'CREATE TRIGGER shelve INSTEAD OF UPDATE ON shelf FOR EACH ROW EXECUTE FUNCTION shelve()',
  ),
  'lib/shop.ex': source,
  'test/support/fixtures.ex':
    'defmodule Fixtures, do: def(item, do: [count: Shop.Repo.query!("UPDATE items SET stock = stock + 1").num_rows])',
  'test/test_helper.exs': 'ExUnit.start()',
  'test/shop_test.exs': testFile(
    'ShopTest',
    `test "raw SQL", do: for(name <- ~w(commented cte function procedure view)a, do: assert(apply(Shop, name, []) == []))
     test "no change", do: {Shop.stock(), Shop.nothing()}
     test "an aborted transaction", do: assert_raise(Postgrex.Error, ~r/division/, &Shop.crash/0)
     test "a refusal", do: Shop.attempt()
     test "a mock", do: {:persistent_term.put(:mock, fn -> :ok end), Shop.mocked()}
     test "a task", do: Task.await(Task.async(&Shop.job/0))
     test "a controller", do: Shop.Controller.action(nil, nil)`,
  ),
  'test/actions_test.exs': testFile('ActionsTest', 'test "a library", do: {Shop.Item.sell(), Shop.Item.sell()}'),
  'test/invitation_test.exs': testFile(
    'InvitationTest',
    `test "an invitation" do
       expires = %{NaiveDateTime.add(NaiveDateTime.utc_now(), 3000) | microsecond: {120_000, 6}}
       {sent, day} = {DateTime.truncate(DateTime.utc_now(), :second), Date.add(Date.utc_today(), 2)}
       Shop.Repo.query!("INSERT INTO invitations VALUES ('#{expires}', '#{sent}', '#{day}', '2020-02-02', 0)")
       assert Shop.accept(expires, sent, day) == 1
     end`,
  ),
});

async function race(args: readonly string[], env = {}) {
  const { status, stdout, stderr } = await netsplit(root, ['race', '--verbose', '--output-file', 'json:report.json', ...args], {
    env: { ...postgres.env, XDG_CACHE_HOME, ...quickCompiling, ...env },
  });
  assert.notEqual(stdout, '', stderr);
  return { status, stdout, stderr, report: JSON.parse(readFileSync(path.join(root, 'report.json'), 'utf8')) };
}

const lineOf = (text: string) => source.split('\n').findIndex((line) => line.includes(text)) + 1;

test('each statement that changed rows is raced or left out with its reason, and a saved race works a year later', async () => {
  const { status, stdout, stderr, report } = await race(['--from-tests', '--save']);
  assert.equal(status, 1, stderr);
  assert.match(stdout, /Recorded 7 writing calls in 9 tests\./);
  const failed = report.scenarios.flatMap(({ name, status }: Record<string, string>) => (status === 'failed' ? [name] : []));
  for (const name of ['commented/0', 'cte/0', 'function/0', 'procedure/0', 'view/0', 'accept/3'])
    assert.ok(failed.includes(`Shop.${name} with itself`), name);

  const { total, raced, leftOut, fixtures } = report.writes;
  const rows = (groups: readonly Record<string, unknown>[]) =>
    groups.map(({ reason, library, statements, name, path: file, line, tables }) =>
      [reason, library, statements, name, `${file}:${line}`, tables].filter(Boolean).join(' '),
    );
  assert.deepEqual(rows(leftOut), [
    'library Actions 2 test/actions_test.exs:4 items',
    `process 1 Shop.job/0 lib/shop.ex:${lineOf('def job')} log`,
    `raised 1 Shop.crash/0 lib/shop.ex:${lineOf('def crash')} log`,
    `refused 1 Shop.attempt/0 lib/shop.ex:${lineOf('def attempt')} log`,
    `skipped 1 Shop.mocked/0 lib/shop.ex:${lineOf('def mocked')} log`,
    `startup 1 Shop.start/2 lib/shop.ex:${lineOf('def start')} log`,
    `web 1 Shop.Controller.action/2 lib/shop.ex:${lineOf('def action')} log`,
  ]);
  assert.deepEqual(rows(fixtures), ['fixture 9 test/support/fixtures.ex:1 items', 'fixture 1 test/invitation_test.exs:7 invitations']);
  assert.deepEqual([total, raced], [24, 6]);
  assert.match(stdout, /; 8 of 14 writes were not raced\.\nRaced 6 of the application's 14 functions that write\./);
  assert.deepEqual(
    report.unexercised.map(({ name }: Record<string, string>) => name),
    ['nothing/0', 'untested/1'].map((name) => `Shop.${name}`),
  );

  const file = 'test/netsplit/shop_accept.race.exs';
  assert.deepEqual(readFileSync(path.join(root, file), 'utf8').match(/\d{4}-\d\d-\d\d/g), ['2020-02-02']);
  const LD_PRELOAD = execFileSync('faketime', ['now', 'printenv', 'LD_PRELOAD'], { encoding: 'utf8' }).trim();
  const later = await race([file], { LD_PRELOAD, FAKETIME: '+400d', FAKETIME_DONT_FAKE_MONOTONIC: '1' });
  assert.deepEqual([later.status, later.report.findings[0]?.rule], [1, 'race-not-serializable'], later.stderr);
});

test("a run that has raced none of the application's code is not a pass", async () => {
  const library = await race(['--from-tests', 'test/actions_test.exs']);
  assert.equal(library.status, 2);
  assert.match(library.stdout, /^Inconclusive: .*\nRaced 0 of .*\n.*\nLeft out \(2\), because they go through Actions: test/);
  assert.match(library.stderr, /writes mostly through Actions, whose calls are not raced.*--call/);

  const fixture = await race(['--call', 'Fixtures.item()', '--nodes', '2']);
  assert.deepEqual([fixture.status, fixture.report.checked.functions], [2, []]);
  assert.match(fixture.report.checked.nothing, /none of the application's own code/);
  assert.match(fixture.stdout, /: 1 inconclusive\.\nRaced 0 of the application's/);

  writeProject({ 'own.race.exs': 'alias Shop.Item\nrace "through a library" do\na Item.sell()\nend' }, root);
  const own = await race(['own.race.exs', '--nodes', '2']);
  assert.deepEqual(
    [own.status, own.report.checked.functions, own.report.checked.nothing],
    [0, ['Shop.Item.sell/0'], undefined],
    own.stderr,
  );
});
