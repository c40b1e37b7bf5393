/** `netsplit race` on schemas that are hard to restore, migrations in unusual places, and tables that appear after the migrations. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { mixExs, openTestLab, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration, psql } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { netsplit, verdicts } from '../support/race';

const postgres = await startPostgres({ wal_level: 'logical' });
after(() => postgres.stop());
psql(postgres, 'postgres', "CREATE ROLE app LOGIN CREATEDB PASSWORD 'secret'");
const env = { ...postgres.env, PGUSER: 'app', PGPASSWORD: 'secret' };

const shop = `defmodule Shop do
  def start(_, _) do
    {:ok, _} = started = Supervisor.start_link([Shop.Repo], strategy: :one_for_one)
    if one("SELECT to_regclass('boot')::text") == nil, do: sql("CREATE TABLE boot AS SELECT 0 AS n")
    started
  end

  def tenant(name) do
    sql("CREATE SCHEMA #{name}")
    sql("CREATE TYPE #{name}.state AS ENUM ('new')")
    sql("CREATE TABLE #{name}.items (id serial PRIMARY KEY, shop int REFERENCES shops, n int, state #{name}.state DEFAULT 'new')")
    sql("INSERT INTO #{name}.items (shop, n) VALUES ($1, 0)", [one("INSERT INTO shops (prefix) VALUES ($1) RETURNING id", [name])])
    "#{name}.items"
  end

  def random, do: "t_#{System.unique_integer([:positive])}"

  def bump(table) do
    n = one("SELECT n FROM #{table}")
    Shop.Repo.query!("UPDATE #{table} SET n = $1", [n + 1]) # lost update
    :ok
  end

  def increment(table), do: sql("UPDATE #{table} SET n = n + 1")

  def log(who) do
    sql("DO $$ BEGIN IF to_regclass('log') IS NULL THEN CREATE TABLE log (id serial PRIMARY KEY, who text, n int); END IF; END $$")
    id = one("INSERT INTO log (who) VALUES ($1) RETURNING id", [who])
    sql("UPDATE log SET n = $2 WHERE id = $1", [id, one("UPDATE boot SET n = n + 1 RETURNING n")])
  end

  def sql(text, values \\\\ []), do: Shop.Repo.query!(text, values) && :ok
  def one(text, values \\\\ []), do: hd(hd(Shop.Repo.query!(text, values).rows))
end
`;

const races = {
  'a fixed name': 'setup table = Shop.tenant("acme")\na Shop.bump(table)',
  'a random name': 'setup table = Shop.tenant(Shop.random())\na Shop.bump(table)',
  'a table of the start': 'a Shop.bump("boot")',
  'an atomic update under a random name': 'setup table = Shop.tenant(Shop.random())\na Shop.increment(table)',
  'a table that the calls create': 'a Shop.log("ann")\nb Shop.log("bob")',
  'a padded number': 'a Shop.sql("INSERT INTO invoices DEFAULT VALUES")',
  'a view without data': 'a Shop.sql("SELECT count(*) FROM totals") && Shop.increment("boot")',
  'an ignored view': 'a Shop.increment("boot") && Shop.sql("REFRESH MATERIALIZED VIEW totals")\nignore ["totals"]',
  'a materialized view': 'a Shop.increment("boot") && Shop.sql("REFRESH MATERIALIZED VIEW totals")',
};

const paths = `--migrations-path db/repo/migrations --migrations-path='db/by hand'`;
const root = writeProject({
  ...ectoFiles,
  'mix.exs': mixExs('shop', {
    project: `${ectoDependency}, aliases: [test: ["db", "test"], db: "ecto.migrate ${paths}", data: "ecto.migrate --migrations-path db/repo/data_migrations"]`,
    application: 'mod: {Shop, []}',
  }),
  'config/config.exs': `import Config
    config :shop, ecto_repos: [Shop.Repo]
    config :shop, Shop.Repo, database: "shop", priv: "db/repo", pool_size: 2`,
  'lib/repo.ex': 'defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)',
  'lib/shop.ex': shop,
  'db/repo/migrations/1_shops.exs': migration('Shops', 'CREATE TABLE shops (id serial PRIMARY KEY, prefix text)'),
  'db/repo/data_migrations/1_never.exs': migration('Never', 'SELECT 1 / 0'),
  'db/by hand/2_rare.exs': migration(
    'Rare',
    'CREATE TABLE schema_migrations (version bigint PRIMARY KEY)',
    'INSERT INTO schema_migrations VALUES (1)',
    'CREATE TABLE pairs (shop int REFERENCES shops)',
    'CREATE PUBLICATION changes FOR TABLE pairs',
    'CREATE TABLE invoices (id serial PRIMARY KEY, number text UNIQUE)',
    'CREATE SEQUENCE numbers OWNED BY invoices.number',
    "ALTER TABLE invoices ALTER number SET DEFAULT lpad(nextval('numbers')::text, 6, '0')",
    "CREATE TABLE tickets (id serial PRIMARY KEY, code text GENERATED ALWAYS AS (lpad(id::text, 4, '0')) STORED UNIQUE)",
    'CREATE TABLE ledger (amount int, note text, shop int, payload json, path text)',
    String.raw`INSERT INTO ledger VALUES (-1, NULL, 7, '{"a": "\u0000\ud800"}', '\u0000')`,
    'ALTER TABLE ledger ADD CHECK (amount > 0) NOT VALID, ADD FOREIGN KEY (shop) REFERENCES shops NOT VALID',
    'ALTER TABLE ledger ADD CONSTRAINT small CHECK (amount < 9) NOT VALID',
    'CREATE TABLE oban_jobs (priority int)',
    'ALTER TABLE oban_jobs ADD CONSTRAINT small CHECK (priority < 9) NOT VALID',
    'REVOKE UPDATE, DELETE ON ledger FROM CURRENT_USER',
    'GRANT UPDATE (note) ON ledger TO CURRENT_USER',
    'CREATE MATERIALIZED VIEW totals AS SELECT count(*) FROM shops WITH NO DATA',
  ),
  'test/netsplit/shop.race.exs': Object.entries(races)
    .map(([name, body], index) => `race "${index < 3 ? 'bug: ' : ''}${name}" do\n${body}\nend\n`)
    .join('\n'),
  'test/test_helper.exs': 'Shop.tenant("helper")\nExUnit.start()',
  'test/shop_test.exs': `defmodule ShopTest do
    use ExUnit.Case
    test "a tenant of the test" do
      prefix = Shop.random()
      Shop.bump(Shop.tenant(prefix))
      Shop.Repo.query!("DO $$ BEGIN SET LOCAL client_min_messages = error; DROP SCHEMA #{prefix} CASCADE; END $$")
    end
  end`,
});
const write = shop.split('\n').findIndex((line) => line.endsWith('# lost update')) + 1;
const lostUpdate = `lib/shop.ex:${write - 1},${write}`;

async function race(...args: readonly string[]) {
  const { stdout, stderr } = await netsplit(root, ['race', '--format', 'json', ...args], { env });
  assert.notEqual(stdout, '', stderr);
  return { stderr, actual: verdicts(JSON.parse(stdout).scenarios, 'lib/shop.ex', shop).actual };
}

test('tables created at runtime or by a recorded test are compared, and a write to a materialized view is inconclusive', async () => {
  const bump = `Shop.bump/1 with itself failed at ${lostUpdate}`;
  const recorded = await race('--from-tests', '--no-crashes', '--save');
  assert.ok(recorded.actual.includes(bump), recorded.actual.join('\n'));

  const { stderr, actual } = await race('test/netsplit/shop.race.exs', 'test/netsplit/shop_bump.race.exs');
  const names = Object.keys(races);
  const [view = ''] = actual.splice(names.length - 1, 1);
  assert.deepEqual(actual, [
    ...names.slice(0, 3).map((name) => `bug: ${name} failed at ${lostUpdate}`),
    ...names.slice(3, -1).map((name) => `${name} passed`),
    bump,
  ]);
  assert.match(view, /inconclusive.*the calls write to totals, a materialized view/);
  assert.match(stderr, /The migrations in db\/repo\/data_migrations were not run/);
});

test('restoring a database snapshot', async (t) => {
  const progress: string[] = [];
  const config = 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop", priv: "db/repo"';
  writeProject(
    {
      'config/config.exs': `${config}\nconfig :shop, Shop.Bare, database: "bare"`,
      'lib/bare.ex': 'defmodule Shop.Bare, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)',
    },
    root,
  );
  const lab = await openTestLab(root, { env, progress: (line) => progress.push(line) });
  t.after(() => lab.close());
  const database = lab.database!;
  const sql = (text: string) => psql(postgres, database.scratches[0]!.name, `SET ROLE app; ${text}`);

  await t.test('a Repo without migrations gets a note', () => {
    assert.ok(
      progress.includes('Shop.Bare has no migrations in priv/bare/migrations, so the lab created no tables for it.'),
      progress.join('\n'),
    );
  });

  await t.test('restore preserves privileges, NOT VALID constraints, small sequence values and unusual JSON', async () => {
    await database.restore(database.initial);
    await database.restore(database.initial);
    assert.deepEqual(await database.snapshot(), database.initial);
    assert.throws(() => sql('DELETE FROM ledger'), /permission denied/);
    assert.throws(() => sql('INSERT INTO ledger (amount) VALUES (-2)'), /check constraint/);
    assert.equal(sql("SELECT conrelid::regclass FROM pg_constraint WHERE conname = 'small' AND convalidated"), 'oban_jobs');
    assert.equal(sql("SELECT has_column_privilege('ledger', 'note', 'UPDATE'), has_table_privilege('ledger', 'UPDATE')"), 't|f');
    assert.equal(sql('INSERT INTO tickets VALUES (DEFAULT), (DEFAULT) RETURNING code'), '0001\n0002');
    const [{ payload, path: text } = {}] = (await database.rows())['Shop.Repo:ledger']!;
    assert.deepEqual([payload, text], [String.raw`{"a": "\\u0000\\ud800"}`, String.raw`\u0000`]);
  });

  await t.test('restore drops objects added since the snapshot, and recreates them from a later snapshot', async () => {
    sql(`
      CREATE SCHEMA "a $create$ b"; CREATE EXTENSION citext;
      SET search_path = "a $create$ b", public;
      CREATE TYPE mood AS ENUM ('it''s', 'b'); CREATE TYPE pair AS (x int, y mood); CREATE DOMAIN positive int NOT NULL DEFAULT 1 CHECK (VALUE > 0);
      CREATE TABLE "Users" (id int GENERATED ALWAYS AS IDENTITY (START 5) PRIMARY KEY, email citext UNIQUE, name text COLLATE "C", mood mood, p pair,
        n positive, twice int GENERATED ALWAYS AS (n * 2) STORED, shop int REFERENCES shops ON DELETE CASCADE, CHECK (n < 9));
      CREATE TABLE events (id bigserial, day int, who int REFERENCES "Users", PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
      CREATE TABLE early PARTITION OF events FOR VALUES FROM (0) TO (10);
      CREATE TABLE admins (level int) INHERITS (pairs);
      CREATE INDEX ON events (who); CREATE UNIQUE INDEX ON "Users" (lower(name)) WHERE n > 1; CREATE INDEX ON shops (prefix);
      CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO events (day, who) VALUES (1, NEW.id); RETURN NULL; END $$;
      CREATE TRIGGER audit AFTER INSERT ON "Users" FOR EACH ROW EXECUTE FUNCTION audit();
      CREATE VIEW names AS SELECT name FROM "Users"; CREATE RULE keep AS ON DELETE TO admins DO INSTEAD NOTHING;
      ALTER TABLE "Users" ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON "Users" FOR UPDATE TO app USING (n = 1);
      CREATE PUBLICATION more FOR TABLE admins;
      INSERT INTO "Users" (email, mood, p) VALUES ('A@b', 'it''s', '(1,b)'); INSERT INTO schema_migrations VALUES (2)`);
    const [snapshot, rows] = [await database.snapshot(), await database.rows()];
    assert.deepEqual(await database.restore(snapshot), { droppedTypes: false });
    assert.deepEqual(await database.restore(database.initial), { droppedTypes: true });
    assert.deepEqual(await database.snapshot(), database.initial);
    assert.equal(sql('SELECT count(*), to_regtype($$citext$$) FROM schema_migrations'), '1|');
    await database.restore(snapshot);
    assert.deepEqual(await database.rows(), rows);
    const definitions = (text = '') => JSON.parse(text).additions.filter(({ kind }: { kind: string }) => kind !== 'publication');
    assert.deepEqual(definitions((await database.snapshot())['Shop.Repo']), definitions(snapshot['Shop.Repo']));
  });

  await t.test("restore fails with the table's name if a migrated table was dropped", async () => {
    sql('DROP TABLE tickets');
    await assert.rejects(database.restore(database.initial), /only a migration may alter or drop[\s\S]*tickets/);
  });
});
