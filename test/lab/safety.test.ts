/** `netsplit race` is interrupted or killed at each stage: no process survives, and the user's database is never touched. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import test, { after } from 'node:test';
import { mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { descendantsOf, startRace, untilEnded } from '../support/lab-cli';
import { ectoDependency, ectoFiles, psql, scratchDatabases } from '../support/lab-database';
import { startPostgres } from '../support/postgres';

const postgres = await startPostgres({ log_connections: 'on' });
after(() => postgres.stop());
psql(postgres, 'postgres', 'CREATE DATABASE sentinel');
psql(postgres, 'sentinel', 'CREATE TABLE notes (text text)');

/** Returns Elixir code that, if STAGE equals `stage`, spawns an OS process, notifies the test and blocks forever. */
const stopAt = (stage: string) => `if System.get_env("STAGE") == "${stage}" do
  Port.open({:spawn, "sleep 1000"}, [])
  {:ok, _} = :gen_tcp.connect({127, 0, 0, 1}, String.to_integer(System.fetch_env!("STAGE_PORT")), [])
  Process.sleep(:infinity)
end`;

const root = writeProject({
  ...ectoFiles,
  'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' }),
  'config/config.exs': `import Config\nconfig :shop, ecto_repos: [Shop.Repo]\n${stopAt('compile')}`,
  'config/runtime.exs': `import Config\nconfig :shop, Shop.Repo, url: System.fetch_env!("DATABASE_URL")\n${stopAt('configure')}`,
  'priv/repo/migrations/1_notes.exs': `defmodule Notes do
    def up do
      Shop.Repo.query!("CREATE TABLE notes (text text)")
      ${stopAt('migrate')}
    end
  end`,
  'lib/shop.ex': `defmodule Shop.Repo do
    use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres
  end

  defmodule Shop do
    def start(_, _) do
      started = Shop.Repo.start_link()
      Shop.Repo.query!("INSERT INTO notes VALUES ('start')")
      ${stopAt('start')}
      started
    end

    def note do
      Shop.Repo.transaction(fn ->
        Shop.Repo.query!("INSERT INTO notes VALUES ('call')")
        ${stopAt('call')}
      end)
    end
  end`,
  'test/test_helper.exs': 'ExUnit.start()',
  'test/shop_test.exs': `defmodule ShopTest do
    use ExUnit.Case
    test "note" do
      Shop.note()
      ${stopAt('record')}
    end
  end`,
});

const { PGPASSWORD, PGPORT } = postgres.env;
const env = { DATABASE_URL: `ecto://postgres:${PGPASSWORD}@127.0.0.1:${PGPORT}/sentinel`, TMPDIR: temporaryDirectory() };
const runDirectories = () => readdirSync(env.TMPDIR).filter((name) => name.startsWith('netsplit'));

/** Resolves when the run has reached the stage. */
async function runUntil(stage: string) {
  const server = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const STAGE_PORT = String((server.address() as AddressInfo).port);
  const run = startRace(root, ['--allow-program=sleep', ...(stage === 'record' ? ['--from-tests'] : ['--call', 'Shop.note()'])], {
    ...env,
    STAGE: stage,
    STAGE_PORT,
  });
  const early = await Promise.race([once(server, 'connection').then(() => undefined), run.ended]);
  server.close();
  assert.equal(early, undefined, early?.stderr);
  const processes = descendantsOf(run.child.pid!);
  assert.ok(processes.length >= 3);
  return { ...run, processes };
}

for (const stage of ['compile', 'configure', 'migrate', 'record', 'start', 'call']) {
  test(`kill -9 at the stage ${stage} leaves no process and no database`, async () => {
    const { child, processes } = await runUntil(stage);
    assert.equal(scratchDatabases(postgres).length, ['compile', 'configure'].includes(stage) ? 0 : 1);
    child.kill('SIGKILL');
    await untilEnded(processes);
    assert.deepEqual(scratchDatabases(postgres), []);
    assert.equal(runDirectories().length, 1, 'only the directory of this run is left');
  });
}

test('a run cleans up after dead runs but not live ones, and Ctrl-C leaves nothing behind', async () => {
  const live = await runUntil('start');
  const [inUse, directories] = [scratchDatabases(postgres), runDirectories()];

  // Simulate a power failure: no process of this run gets to clean up.
  const dead = await runUntil('migrate');
  for (const signal of ['SIGSTOP', 'SIGKILL']) for (const pid of [dead.child.pid!, ...dead.processes]) process.kill(pid, signal);
  await dead.ended;
  await untilEnded(dead.processes);
  assert.equal(scratchDatabases(postgres).length, 2);
  assert.equal(runDirectories().length, 2);
  const lookalike = 'netsplit_0123456789abcde_01234567';
  psql(postgres, 'postgres', `CREATE DATABASE ${lookalike}`);

  const next = await runUntil('migrate');
  next.child.kill('SIGINT');
  assert.equal((await next.ended).status, 2);
  assert.deepEqual(scratchDatabases(postgres), [...inUse, lookalike].sort());
  assert.deepEqual(runDirectories(), directories);

  live.child.kill('SIGINT');
  const { status, stderr } = await live.ended;
  assert.equal(status, 2);
  assert.match(stderr, /This runs the application in .* with MIX_ENV=test.* blocks other machines, .* This machine's services are real/);
  assert.deepEqual(scratchDatabases(postgres), [lookalike]);
  assert.deepEqual(runDirectories(), []);
  await untilEnded([...live.processes, ...next.processes]);
});

test("no race connected to the project's own database", async () => {
  assert.equal(psql(postgres, 'sentinel', 'SELECT count(*) FROM notes'), '0');
  const connections = (await postgres.stop()).split('\n').filter((line) => /connection authorized.* database=sentinel/.test(line));
  assert.deepEqual(
    connections.map((line) => line.endsWith('application_name=psql')),
    [true, true],
  );
});
