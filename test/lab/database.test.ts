/**
 * Tests the scratch databases on a real PostgreSQL, as a user with only CREATEDB. The databases in the project's configuration are
 * sentinels: the lab must never touch them.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import test, { after } from 'node:test';
import { idRange } from '../../lab/history/ids';
import { labEnv, mixExs, openTestLab, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration, psql, scratchDatabases } from '../support/lab-database';
import { startPostgres } from '../support/postgres';

const postgres = await startPostgres({ log_connections: 'on' });
after(() => postgres.stop());

const sentinels = ['plain', 'by_url', 'by_init', 'by_variable', 'by_default', 'unlisted', 'by_options'];
psql(postgres, 'postgres', "CREATE ROLE app LOGIN CREATEDB PASSWORD 'secret'");
psql(postgres, 'postgres', "CREATE ROLE reader LOGIN PASSWORD 'secret'");
for (const name of sentinels) {
  psql(postgres, 'postgres', `CREATE DATABASE ${name} OWNER app`);
  psql(postgres, name, 'SET ROLE app; CREATE TABLE notes (text text)');
}

const url = (database: string) => `ecto://app:secret@127.0.0.1:${postgres.env.PGPORT}/${database}`;
const env = { ...postgres.env, PGUSER: 'app', PGPASSWORD: 'secret', PGDATABASE: 'by_default', DATABASE_URL: url('by_variable') };

const writers = ['Repo', 'Url', 'Init', 'Variable', 'Default', 'Unlisted'];
const repo = (name: string, body = '', options = '') =>
  `defmodule Shop.${name} do\nuse Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres${options}\n${body}\nend\n`;
const notes = ['CREATE TABLE IF NOT EXISTS notes (text text)', "INSERT INTO notes VALUES ('migration')"];

const root = writeProject({
  ...ectoFiles,
  'mix.exs': mixExs('shop', {
    project: `${ectoDependency}, aliases: [test: [fn _ -> raise "the alias ran" end, "test"], restore: ["ecto.load"]]`,
    application: 'mod: {Shop, []}',
  }),
  'config/config.exs': `import Config
    config :shop, ecto_repos: [Shop.Repo, Shop.Url, Shop.Init, Shop.Variable]
    config :shop, Shop.Repo, database: "plain", pool_size: 3
    config :shop, Shop.Url, database: "plain", url: "${url('by_url')}"
    config :shop, Shop.Unlisted, database: "unlisted"
    config :shop, Shop.Replica, database: "plain", username: "reader"
    config :shop, Shop.Standby, database: "plain"`,
  'config/runtime.exs': `import Config
    config :shop, Shop.Variable, url: System.fetch_env!("DATABASE_URL")
    # Hides psql.
    System.put_env("PATH", System.fetch_env!("BINDIR"))`,
  'priv/repo/structure.sql': 'SELECT 1;',
  'lib/repos.ex': [
    ...writers.map((name) => repo(name, name === 'Init' ? `def init(_, config), do: {:ok, [url: "${url('by_init')}"] ++ config}` : '')),
    repo('Replica', '', ', read_only: true'),
    repo('Standby', '', ', read_only: true, default_dynamic_repo: Shop.Repo'),
  ].join(''),
  'lib/shop.ex': `defmodule Shop do
    @writers [${writers.map((name) => `Shop.${name}`).join(', ')}]
    def start(_, _), do: tap(Supervisor.start_link([Shop.Replica | @writers], strategy: :one_for_one), fn _ -> write("boot") end)
    def write(text), do: Enum.each(@writers, & &1.query!("INSERT INTO notes VALUES ($1)", [text]))
  end`,
  ...Object.fromEntries(writers.map((name) => [`priv/${name.toLowerCase()}/migrations/1_notes.exs`, migration(`${name}Notes`, ...notes)])),
  'priv/repo/migrations/2_shop.exs': migration(
    'Tables',
    `CREATE TABLE items (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, gone int, price int, t text, done jsonb, tags text[], data bytea,
       "Twice" int GENERATED ALWAYS AS (price * 2) STORED, best bigint)`,
    'ALTER TABLE items DROP COLUMN gone',
    'CREATE SCHEMA sales',
    'CREATE TABLE sales."order" (id bigserial PRIMARY KEY, item int NOT NULL REFERENCES items ON DELETE RESTRICT)',
    'ALTER TABLE items ADD FOREIGN KEY (best) REFERENCES sales."order" DEFERRABLE INITIALLY DEFERRED',
    'CREATE TABLE events (day int) PARTITION BY RANGE (day)',
    'CREATE TABLE early PARTITION OF events FOR VALUES FROM (0) TO (10)',
    'CREATE TABLE late PARTITION OF events DEFAULT',
    'CREATE SEQUENCE invoices',
    'ALTER SEQUENCE invoices RESTART WITH 500',
    'CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO events VALUES (1), (20); RETURN NULL; END $$',
    'CREATE TRIGGER audit AFTER INSERT OR DELETE ON items FOR EACH ROW EXECUTE FUNCTION audit()',
    'CREATE RULE keep AS ON DELETE TO notes DO INSTEAD NOTHING',
    String.raw`INSERT INTO items (price, t, done, tags, data) VALUES (2, E'it''s "é" \\ $$\n', 'null', '{a,NULL,"b c"}', '\x00ff')`,
  ),
  'test/test_helper.exs': `Ecto.Adapters.Postgres.storage_down(Shop.Init.config())
    Ecto.Adapters.Postgres.storage_down(database: "by_url")
    ExUnit.start()`,
  'test/shop_test.exs': `defmodule ShopTest do
    use ExUnit.Case
    test "writes", do: Shop.write("test")
    test "another database", do: assert {:error, _} = Postgrex.connect(database: "by_options")
  end`,
});

test('scratch databases', async (t) => {
  const progress: string[] = [];
  const lab = await openTestLab(root, { env, progress: (line) => progress.push(line) });
  t.after(() => lab.close());
  const database = lab.database!;
  const nodes = await lab.boot(2);
  const [a, b] = [nodes[0]!, nodes[1]!];
  const main = database.scratches.find(({ id }) => id === 'Shop.Repo')!;
  const sql = (text: string) => psql(postgres, main.name, text);
  const notesOf = async (name: string) => (await database.rows())[`Shop.${name}:notes`]?.map(({ text }) => text).sort();

  await t.test('each way to configure a Repo leads to a migrated scratch database', async () => {
    await lab.start(nodes);
    assert.deepEqual(database.scratches.map(({ name }) => name).sort(), scratchDatabases(postgres));
    for (const name of writers) assert.deepEqual(await notesOf(name), ['boot', 'boot', 'migration'], name);
  });

  await t.test('without psql, the dump is left out with a notice', () => {
    assert.match(progress.join('\n'), /`psql` is not on the PATH, so the structure dump of Shop\.Repo is not loaded/);
  });

  await t.test('a replica and a connection without a Repo share the scratch database of their primary', async () => {
    assert.deepEqual(main.repos, ['Shop.Repo', 'Shop.Replica', 'Shop.Standby']);
    assert.equal(await b.eval('Shop.Replica.query!("SELECT count(*) FROM notes").rows'), '[[3]]');
    const direct = '{:ok, pool} = Postgrex.start_link(database: "plain"); Postgrex.query!(pool, "SELECT current_database()", []).rows';
    assert.equal(await b.eval(direct), `[["${main.name}"]]`);
    assert.equal(await b.eval(direct.replace('database:', 'hostname: "LocalHost", database:')), `[["${main.name}"]]`);
  });

  await t.test('rows and keys are read correctly, and each table gets its own id range', async () => {
    await database.moveIds();
    const rows = await database.rows();
    assert.deepEqual(rows['Shop.Repo:items'], [
      { id: '1', price: '2', t: 'it\'s "é" \\ $$\n', done: null, tags: '["a", null, "b c"]', data: '\\x00ff', Twice: '4', best: null },
    ]);
    assert.deepEqual(rows['Shop.Repo:events'], [{ day: '1' }, { day: '20' }]);
    assert.deepEqual(
      database.tables.find(({ name }) => name === 'Shop.Repo:sales.order'),
      { name: 'Shop.Repo:sales.order', primaryKey: ['id'], foreignKeys: [{ columns: ['item'], table: 'Shop.Repo:items' }] },
    );
    assert.equal(
      sql("SELECT nextval('items_id_seq'), nextval('sales.order_id_seq')"),
      `${idRange.first + 1}|${idRange.first + idRange.size + 1}`,
    );
  });

  await t.test('restore resets rows and sequences exactly, despite foreign key cycles, triggers and rules', async () => {
    sql('INSERT INTO sales."order" (item) VALUES (1); UPDATE items SET best = (SELECT id FROM sales."order")');
    const snapshot = await database.snapshot();
    await database.restore(database.initial);
    assert.deepEqual(await database.snapshot(), database.initial);
    for (const name of writers) assert.deepEqual(await notesOf(name), ['migration'], name);
    assert.equal(sql(`SELECT nextval('invoices'), done = 'null', "Twice" FROM items`), '500|t|4');
    await database.restore(snapshot);
    assert.deepEqual(await database.snapshot(), snapshot);
    assert.equal(sql(main.snapshotQuery), snapshot['Shop.Repo']);
    assert.equal(
      sql('INSERT INTO items DEFAULT VALUES; DELETE FROM notes; SELECT count(*), (SELECT count(*) FROM notes) FROM events'),
      '4|3',
    );
  });

  await t.test('lock waits are counted in the scratch databases only', async () => {
    const lock = (pool: string) => `spawn(fn -> Postgrex.query!(${pool}, "SELECT pg_advisory_lock(1)", [], timeout: :infinity) end)`;
    const waitFor = async (count: number) => {
      while (psql(postgres, 'postgres', 'SELECT count(*) FROM pg_locks WHERE NOT granted') !== String(count)) await a.eval('nil');
    };
    const elsewhere = 'elem(GenServer.start(Postgrex.Pool, database: "postgres", netsplit_admin: true), 1)';
    for (const node of nodes) await node.eval(lock(elsewhere));
    await waitFor(1);
    assert.equal(await database.lockWaits(), 0);
    for (const node of nodes) await node.eval(lock('Shop.Repo'));
    await waitFor(2);
    assert.equal(await database.lockWaits(), 1);
  });

  await t.test('mix test runs on the scratch databases without its alias, and cannot drop or connect to others', async () => {
    await database.restore(database.initial);
    const { status, output } = await lab.mixTest({ args: [] });
    assert.equal(status, 0, output);
    for (const name of writers) assert.deepEqual(await notesOf(name), ['boot', 'migration', 'test'], name);
    assert.match(progress.join('\n'), /In mix test, the application tried to connect to the database by_options/);
  });

  await t.test('a connection that names no database fails, and the run goes on', async () => {
    assert.match(await a.eval('System.delete_env("PGDATABASE"); Postgrex.connect([])'), /missing the :database key/);
    assert.equal(lab.signal.aborted, false);
  });

  await t.test('a Repo that is started on an unknown database ends the run', async () => {
    await assert.rejects(
      a.eval(`Shop.Repo.start_link(name: :other, url: "${url('by_options')}")`),
      /Shop\.Repo tried to connect to the database by_options/,
    );
  });

  await lab.close();
  assert.deepEqual(scratchDatabases(postgres), []);
});

test('a migration that connects to another database is refused', async () => {
  const file = 'priv/repo/migrations/3_copy.exs';
  writeProject({ [file]: 'defmodule Copy do def up, do: {:ok, _} = Postgrex.connect(database: "by_options") end' }, root);
  await assert.rejects(openTestLab(root, { env }), /tried to connect to the database by_options/);
  rmSync(path.join(root, file));
  assert.deepEqual(scratchDatabases(postgres), []);
});

test('a Repo gets a scratch database when Ecto comes from ERL_LIBS, and not from Mix', async (t) => {
  const ecto = path.join(writeProject(ectoFiles), 'deps/ecto_sql');
  execFileSync('mix', ['compile'], { cwd: ecto, env: { ...labEnv, MIX_ENV: 'prod' }, stdio: 'pipe' });
  const project = writeProject({
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }).replace(':logger', ':logger, :ecto_sql'),
    'config/runtime.exs': `import Config\nconfig :shop, Shop.Repo, url: "${url('by_url')}"`,
    'lib/shop.ex': `${repo('Repo')}defmodule Shop, do: def(start(_, _), do: Shop.Repo.start_link())`,
  });
  const lab = await openTestLab(project, { env: { ...env, ERL_LIBS: path.join(ecto, '_build/prod/lib') } });
  t.after(() => lab.close());
  const nodes = await lab.boot(1);
  await lab.start(nodes);
  assert.match(JSON.stringify(await nodes[0]!.eval('Shop.Repo.query!("SELECT current_database()::text").rows')), /netsplit_/);
});

test("a test's peer node uses the scratch database, and is refused any other", async (t) => {
  const project = writeProject({
    ...ectoFiles,
    'mix.exs': mixExs('shop', { project: ectoDependency }),
    'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "plain"',
    'lib/repo.ex': repo('Repo'),
    'lib/shop.ex': `defmodule Shop do
      def database(name) do
        Application.put_env(:shop, Shop.Repo, database: name, pool_size: 1)
        {:ok, %{rows: [[found]]}, _} = Ecto.Migrator.with_repo(Shop.Repo, & &1.query!("SELECT current_database()::text"), [])
        found
      end
    end`,
    'test/test_helper.exs': 'ExUnit.start()',
    'test/peer_test.exs': `defmodule PeerTest do
      use ExUnit.Case
      @tag timeout: :infinity
      test "peer" do
        {:ok, peer, _} = :peer.start_link(%{connection: :standard_io, wait_boot: 60_000})
        :peer.call(peer, :code, :add_pathsa, [Enum.reverse(:code.get_path())], 60_000)
        {:ok, _} = :peer.call(peer, :application, :ensure_all_started, [:shop], 60_000)
        assert "netsplit_" <> _ = :peer.call(peer, Shop, :database, ["plain"], 60_000)
        assert {:error, %{message: "Netsplit refused" <> _}} = :peer.call(peer, Postgrex.Protocol, :connect, [[database: "by_url"]], 60_000)
      end
    end`,
  });
  const lab = await openTestLab(project, { env });
  t.after(() => lab.close());
  const { status, output } = await lab.mixTest({ args: [] });
  assert.equal(status, 0, output);
});

test('a migration reaches its scratch database, but no other service and no outside file', async (t) => {
  const outside = path.join(writeProject({ upload: 'mine' }), 'upload');
  let connections = 0;
  const search = createServer(() => connections++).listen(0, '127.0.0.1');
  await once(search, 'listening');
  t.after(() => search.close());
  const { port } = search.address() as AddressInfo;
  const effects = `def up do\n{:error, :eacces} = File.rm("${outside}")\n{:error, :eacces} = :gen_tcp.connect({127, 0, 0, 1}, ${port}, [])`;
  const project = writeProject({
    ...ectoFiles,
    'mix.exs': mixExs('shop', { project: ectoDependency }),
    'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "plain"',
    'lib/repo.ex': repo('Repo'),
    'priv/repo/migrations/1_notes.exs': migration('Notes', ...notes).replace('def up do', effects),
  });
  const lab = await openTestLab(project, { env: { ...env, MIX_ENV: 'dev' } });
  t.after(() => lab.close());
  assert.deepEqual([(await lab.database!.rows()).notes, connections, readFileSync(outside, 'utf8')], [[{ text: 'migration' }], 0, 'mine']);
  assert.match(lab.notices.join(), new RegExp(`from priv/repo/migrations/1_notes.exs:5, .* --allow-host 127.0.0.1:${port}`));
});

test("the project's own databases were never written to, dropped or connected to", async () => {
  for (const name of sentinels)
    assert.equal(psql(postgres, name, 'SELECT count(*), (SELECT count(*) FROM pg_stat_user_tables) FROM notes'), '0|1', name);
  const connections = [...(await postgres.stop()).matchAll(/connection authorized: user=(?:app|reader) database=(\w+)/g)].map(
    ([, name]) => name!,
  );
  assert.ok(connections.some((name) => name.startsWith('netsplit_')));
  assert.deepEqual(
    connections.filter((name) => sentinels.includes(name)),
    [],
  );
});
