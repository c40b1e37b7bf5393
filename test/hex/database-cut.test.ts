/** The scenario `database-cut` on the real Postgrex and Oban, and the drill files of the recipes that rely on PostgreSQL. */
import assert from 'node:assert/strict';
import { chmodSync, readFileSync, renameSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { codeForOption } from '../../design/code/code';
import { recipes } from '../../design/code/recipes';
import { writeProject } from '../support/lab';
import { startPostgres } from '../support/postgres';
import { netsplit } from '../support/race';
import { env, isBefore, project } from './run';

const withOban = { skip: isBefore('oban', '2.23.1') && 'Oban before 2.23.1 can keep two leaders' };

const cut = ['--scenario', 'database-cut'];

async function drill(root: string, args: readonly string[], expected: number, more = {}): Promise<string> {
  const { status, stdout, stderr } = await netsplit(root, ['drill', ...args], { env: { ...env, MIX_ENV: 'test', ...more } });
  assert.equal(status, expected, stdout + stderr);
  return stdout;
}

const applicationWith = (...children: readonly string[]) => ({
  'lib/application.ex': `defmodule Shop.Application do
    def start(_, _), do: Supervisor.start_link([Shop.Repo, ${children.join(', ')}], strategy: :one_for_one)
  end`,
});

const oban = `{Oban, repo: Shop.Repo, queues: [default: 5, mail: 5, events: 5, media: 5, reports: 5],
  plugins: [Oban.Plugins.Pruner, Oban.Plugins.Lifeline, {Oban.Plugins.Cron, crontab: []}]}`;

const poller = (pauseMs: number, timeoutMs: number) => ({
  'lib/poller.ex': `defmodule Shop.Poller do
    use GenServer
    def start_link(_), do: GenServer.start_link(__MODULE__, nil)
    def init(nil), do: {:ok, nil, ${pauseMs}}
    def handle_info(:timeout, nil) do
      Task.await(Task.async(fn -> Shop.Repo.query!("SELECT 1") end), ${timeoutMs})
      {:noreply, nil, ${pauseMs}}
    end
  end`,
});

test('a database cut passes with Oban and with a process that crashes and recovers', withOban, async () => {
  const root = writeProject({ ...applicationWith(oban, 'Shop.Poller'), ...poller(2000, 5000) }, project('oban', 'items', 'drill'));
  renameSync(path.join(root, 'priv/repo/migrations/1_oban.exs'), path.join(root, 'priv/repo/migrations/2_oban.exs'));
  const flags = ['--write', 'Shop.Ledger.add(i)', '--observe', 'Shop.Ledger.all()', '--history', 'history.json'];
  assert.match(await drill(root, [...cut, '--repeat', '3', ...flags], 0), /passed +database-cut/);
  assert.match(
    readFileSync(path.join(root, 'history.json'), 'utf8'),
    /"kind": ?"crash",\s*"module": ?"Shop.Poller"|"Shop.Poller",[^}]*"crash"/,
  );
});

test("a database cut targets the lock holder, works over a Unix socket, and reports the application's exit", async (t) => {
  const directory = writeProject({});
  // When the tests run as root, PostgreSQL runs as another user and needs write access.
  chmodSync(directory, 0o1777);
  const postgres = await startPostgres({ unix_socket_directories: directory });
  t.after(() => postgres.stop());
  const lock = `{Agent, fn ->
    {:ok, connection} = Postgrex.start_link(Keyword.put(Shop.Repo.config(), :pool_size, 1))
    if System.get_env("NETSPLIT_NODE") == "b", do: Postgrex.query!(connection, "SELECT pg_advisory_lock(1)", [])
  end}`;
  const config = { 'config/more.exs': `import Config\nconfig :shop, Shop.Repo, socket_dir: "${directory}"` };
  const root = writeProject({ ...config, ...applicationWith(lock, 'Shop.Poller'), ...poller(50, 1000) }, project());
  assert.match(await drill(root, cut, 1, postgres.env), /drill-application-exits.*node b is cut from the database/);
});

for (const [option, kind] of [
  ['postgres-lock', 'other'],
  ['postgres-lock', 'lock'],
  ['postgres-lock', 'long'],
  ['postgres-lock', 'job'],
  ['claim', 'other'],
  ['claim', 'concurrency'],
  ['local-process', 'other'],
  ['oban', 'leader'],
] as const)
  test(`the recipe ${option} (${kind}) passes its drill file`, option === 'oban' ? withOban : {}, async () => {
    const recipe = recipes[option][kind];
    assert.ok(typeof recipe === 'object');
    const { files } = codeForOption(option, kind, 'Thing', { app: 'shop', dependencies: [], files: new Map() });
    const own = files.filter((file) => /^(?:lib|priv|test)\//.test(file.path) && !file.path.includes('oban'));
    const children = (recipe.children ?? []).map((child) => (child.startsWith('{Oban') ? oban : child.replaceAll('MyApp', 'Shop')));
    const root = option === 'oban' ? project('oban') : project();
    writeProject({ ...Object.fromEntries(own.map((file) => [file.path, file.text])), ...applicationWith(...children) }, root);
    assert.match(await drill(root, option === 'oban' ? ['--repeat', '3'] : [], 0), /passed +database-cut/);
  });
