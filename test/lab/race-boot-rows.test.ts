/** Rows that each node writes when it boots, on real nodes and a real PostgreSQL. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { mixExs, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { netsplit } from '../support/race';

const postgres = await startPostgres();
after(() => postgres.stop());

const root = writeProject({
  ...ectoFiles,
  'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' }),
  'config/config.exs': `import Config
    config :shop, ecto_repos: [Shop.Repo]
    config :shop, Shop.Repo, database: "shop_test", pool_size: 2`,
  'lib/shop.ex': `defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)
    defmodule Shop do
      def start(_, _) do
        started = Supervisor.start_link([Shop.Repo], strategy: :one_for_one)
        Shop.Repo.query!("INSERT INTO beats (node) VALUES ($1)", ["#{node()}"])
        started
      end
      def sell, do: Shop.Repo.query!("INSERT INTO sales DEFAULT VALUES", []).num_rows
    end`,
  'priv/repo/migrations/1_tables.exs': migration(
    'Tables',
    'CREATE TABLE beats (node text PRIMARY KEY)',
    'CREATE TABLE sales (id serial PRIMARY KEY)',
  ),
});

test('a heartbeat row for each node is no difference between one node and two', async () => {
  const { status, stdout, stderr } = await netsplit(root, ['race', '--call', 'Shop.sell()', '--no-crashes'], { env: postgres.env });
  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /^The race passed/m);
});
