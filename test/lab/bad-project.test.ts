/** Tests that with an unusable project or database, `netsplit race` explains the problem, exits with 2 and cleans up. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import test, { after, describe, type TestContext } from 'node:test';
import { mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { startRace } from '../support/lab-cli';
import { ectoDependency, ectoFiles, psql, scratchDatabases } from '../support/lab-database';
import { startPostgres } from '../support/postgres';

async function assertRaceRejects(root: string, env: Record<string, string>, message: RegExp, flags: readonly string[] = []): Promise<void> {
  const [before, TMPDIR] = [readdirSync(root, { recursive: true }), temporaryDirectory()];
  const { status, stdout, stderr } = await startRace(root, ['--call', 'Shop.count()', ...flags], { ...env, TMPDIR }).ended;
  assert.match(stderr, message);
  assert.doesNotMatch(stderr, /internal error/);
  assert.deepEqual({ status, stdout }, { status: 2, stdout: '' });
  assert.deepEqual(readdirSync(TMPDIR), []);
  assert.deepEqual(readdirSync(root, { recursive: true }), before);
}

/** Starts a loopback server that counts its connections. */
async function listen(t: TestContext) {
  const seen = { port: '', connections: 0 };
  const server = createServer((socket) => {
    seen.connections++;
    socket.destroy();
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  seen.port = String((server.address() as AddressInfo).port);
  return seen;
}

const projectWithoutDatabase = writeProject({
  'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
  'config/runtime.exs': 'import Config\nif System.get_env("FAULT") == "variable", do: System.fetch_env!("SHOP_TOKEN")',
  'lib/shop.ex': `defmodule Shop do
    def start(_, _) do
      case System.get_env("FAULT") do
        "port" -> {:ok, _} = :gen_tcp.listen(String.to_integer(System.fetch_env!("SHOP_PORT")), ip: {127, 0, 0, 1})
        "names" -> for name <- [:"one@127.0.0.1", :"two@127.0.0.1"], do: Node.connect(name)
        "crash" -> raise "no stock"
      end

      Agent.start_link(fn -> 0 end, name: Shop)
    end

    def count, do: Agent.get(Shop, & &1)
  end`,
});

describe('race rejects a project that cannot be built', { concurrency: 2 }, () => {
  test('dependencies are not fetched', () => {
    const root = writeProject({ 'mix.exs': mixExs('shop', { project: `deps: [{:money, git: "${temporaryDirectory()}"}]` }) });
    return assertRaceRejects(root, {}, /the dependencies are not fetched\. Run `mix deps\.get`/);
  });

  test('the project does not compile', () => {
    const root = writeProject({ 'mix.exs': mixExs('shop'), 'lib/shop.ex': 'defmodule Shop do\n  def count, do: missing()\nend\n' });
    return assertRaceRejects(root, {}, /the project does not compile\. Fix it[\s\S]*lib\/shop\.ex:2/);
  });
});

describe('race rejects an application that cannot boot', { concurrency: 2 }, () => {
  test('a required environment variable is missing', () =>
    assertRaceRejects(projectWithoutDatabase, { FAULT: 'variable' }, /needs the environment variable SHOP_TOKEN\. Set it/));

  test('the application listens on a fixed port', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const SHOP_PORT = String((server.address() as AddressInfo).port);
    await once(server.close(), 'close');
    await assertRaceRejects(
      projectWithoutDatabase,
      { FAULT: 'port', SHOP_PORT },
      /listens on a fixed port, which two nodes cannot share\. .* use port 0/,
    );
  });

  test('hard-coded node names are rejected unless passed with --node-name', async () => {
    const flags = '--node-name one@127.0.0.1 --node-name two@127.0.0.1';
    await assertRaceRejects(
      projectWithoutDatabase,
      { FAULT: 'names' },
      new RegExp(`contacts one@127.0.0.1, two@127.0.0.1 by name.* ${flags}`),
    );
    const { status, stderr } = await startRace(projectWithoutDatabase, ['--call', 'Shop.count()', ...flags.split(' ')], { FAULT: 'names' })
      .ended;
    assert.doesNotMatch(stderr, /by name/);
    assert.equal(status, 0, stderr);
  });

  test('the application crashes at startup on a single node', () =>
    assertRaceRejects(
      projectWithoutDatabase,
      { FAULT: 'crash' },
      /does not start on one node\. Fix it[\s\S]*no stock[\s\S]*lib\/shop\.ex:6/,
    ));
});

describe('race rejects an unusable database', async () => {
  const postgres = await startPostgres();
  after(() => postgres.stop());
  const env = { ...postgres.env, PGDATABASE: 'shop' };
  const root = writeProject({
    ...ectoFiles,
    'mix.exs': mixExs('shop', { project: ectoDependency }),
    'config/runtime.exs': 'import Config\nconfig :shop, Shop.Files, database: System.get_env("MYSQL")',
    'lib/shop.ex': `defmodule Shop.Repo do use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres end
      defmodule Shop.Files do use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.MyXQL end`,
    'priv/repo/migrations/1_any.exs': 'defmodule Migration do def up, do: Shop.Repo.query!(System.fetch_env!("MIGRATION")) end',
  });

  // The lab treats 0.0.0.0 as a remote host, but a connection to it would reach the test's own server.
  test('a remote server is rejected without connecting, unless --database-host allows it', async (t) => {
    const server = await listen(t);
    const remote = { ...env, PGHOST: '0.0.0.0', PGPORT: server.port };
    await assertRaceRejects(
      root,
      remote,
      /Shop\.Repo uses the server 0\.0\.0\.0, which is not on this machine\. .* --database-host 0\.0\.0\.0/,
    );
    assert.equal(server.connections, 0);
    const named = { ...env, PGHOST: '0.0.0.0', MIGRATION: 'SELECT 1 / 0' };
    await assertRaceRejects(root, named, /the migrations of Shop\.Repo fail[\s\S]*division by zero/, ['--database-host', '0.0.0.0']);
    assert.deepEqual(scratchDatabases(postgres), []);
  });

  test('the Ecto adapter is unsupported', () =>
    assertRaceRejects(
      root,
      { ...env, MYSQL: 'shop' },
      /Shop\.Files uses Ecto\.Adapters\.MyXQL, and the lab can isolate only \S+Postgres and \S+SQLite3/,
    ));

  test('the database user lacks CREATEDB or BYPASSRLS', async () => {
    const guest = { ...env, PGUSER: 'guest', PGPASSWORD: 'secret' };
    psql(postgres, 'postgres', "CREATE ROLE guest LOGIN PASSWORD 'secret'");
    await assertRaceRejects(root, guest, /the user guest of Shop\.Repo may not create the scratch database .* `ALTER ROLE guest CREATEDB`/);
    psql(postgres, 'postgres', 'ALTER ROLE guest CREATEDB');
    const MIGRATION = 'DO $$ BEGIN CREATE TABLE t (); ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; END $$';
    await assertRaceRejects(root, { ...guest, MIGRATION }, /row-level security hides rows of t .* BYPASSRLS/);
    assert.deepEqual(scratchDatabases(postgres), []);
  });

  test('the DBConnection version is unsupported', async () => {
    const file = 'deps/ecto_sql/lib/postgrex.ex';
    const changed = ectoFiles[file]!.replaceAll(':handle_execute', ':handle_statement');
    const application = 'defmodule Shop do def count, do: 0 end';
    writeProject({ [file]: changed, 'lib/count.ex': application }, root);
    await assertRaceRejects(root, { ...env, MIGRATION: 'SELECT 1' }, /DBConnection .*is not supported: it does not pass handle_execute/);
    assert.deepEqual(scratchDatabases(postgres), []);
  });

  test('the server is down', async () => {
    await postgres.stop();
    await assertRaceRejects(root, env, /cannot connect to PostgreSQL at 127\.0\.0\.1:\d+ .* Start the server[\s\S]*econnrefused/);
  });
});
