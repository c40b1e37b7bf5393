/**
 * Tests each kind of operation at which a race can pause: the bug is reported at the stale read, and both the fix and unusual but correct
 * code pass.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { mixExs, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration, scratchDatabases } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { fixture, netsplit, verdicts } from '../support/race';
import { startRedis } from '../support/redis';

test('races on in-memory and Redis state are found, and correct variants pass', async (t) => {
  const redis = await startRedis();
  t.after(redis.stop);
  const root = writeProject({
    'mix.exs': mixExs('memory', {
      project: 'deps: [{:libraries, path: "deps/libraries"}]',
      application: 'mod: {Memory, []}',
    }).replace(':logger', ':mnesia, :crypto'),
    'deps/libraries/mix.exs': mixExs('libraries'),
    'deps/libraries/lib/cachex.ex': readFileSync('test/elixir/code/stubs/cachex.ex', 'utf8'),
    'deps/libraries/lib/redix.ex': readFileSync('test/elixir/code/stubs/redix.ex', 'utf8'),
    'deps/libraries/lib/pubsub.ex': readFileSync('test/elixir/stubs/phoenix_pubsub.ex', 'utf8'),
    'lib/memory.ex': fixture('memory.ex'),
    'test/netsplit/memory.race.exs': fixture('memory.race.exs'),
  });
  const { status, stdout, stderr } = await netsplit(root, ['race', '--format', 'json'], { env: { REDIS_PORT: `${redis.port}` } });
  assert.equal(status, 1, stderr);
  const { scenarios } = JSON.parse(stdout);
  const { actual, expected } = verdicts(scenarios, 'lib/memory.ex', fixture('memory.ex'), ['two nodes', 'PubSub']);
  assert.equal(actual.length, 36);
  assert.deepEqual(actual, expected);
});

/** An Oban stub that skips the unique-job lock in testing mode, as Oban does. `lock` is the name of its locking function. */
const oban = (lock: string) => `defmodule Oban do
  def insert(repo, key), do: repo.transaction(fn -> Oban.Engines.Basic.insert_unique(%{repo: repo, testing: :manual}, key) end)
end
defmodule Oban.Engines.Basic do
  def insert_unique(conf, key) do
    with true <- ${lock}(conf, 1), [] <- conf.repo.query!("SELECT id FROM orders WHERE token = $1", [key]).rows,
      do: conf.repo.query!("INSERT INTO orders (token) VALUES ($1)", [key])
    :ok
  end
  defp ${lock}(%{testing: :disabled} = conf, key), do: conf.repo.query!("SELECT 1 WHERE pg_try_advisory_xact_lock(#{key})", []).rows != []
  defp ${lock}(_conf, _key), do: true
end`;

test('races on SQL state are found, and correct variants pass', async (t) => {
  const postgres = await startPostgres();
  t.after(() => postgres.stop());
  const root = writeProject({
    ...ectoFiles,
    'mix.exs': mixExs('shop', { project: `${ectoDependency}, elixirc_paths: ["lib", "test/support"]`, application: 'mod: {Shop, []}' }),
    'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop", pool_size: 2',
    'priv/repo/migrations/1_tables.exs': migration(
      'Tables',
      'CREATE TABLE items (id bigserial PRIMARY KEY, stock int, name text)',
      'CREATE TABLE orders (id bigserial PRIMARY KEY, item_id bigint REFERENCES items, buyer text, token text, at timestamptz DEFAULT now())',
      'CREATE TABLE events (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), key text UNIQUE)',
    ),
    'lib/shop.ex': fixture('shop.ex'),
    'test/support/fixtures.ex': `defmodule Shop.Fixtures do
      def item(stock), do: hd(hd(Shop.Repo.query!("INSERT INTO items (stock) VALUES ($1) RETURNING id", [stock]).rows))
    end`,
    'test/netsplit/shop.race.exs': fixture('shop.race.exs'),
    'deps/ecto_sql/lib/oban.ex': oban('acquire_lock'),
    'lib/jobs.ex': 'defmodule Jobs do def add(key), do: Oban.insert(Shop.Repo, key) end',
    'test/netsplit/unique_job.race.exs': 'version 2\nrace "a unique job" do\n  a Jobs.add("k")\nend\n',
  });
  const { env } = postgres;
  const { status, stdout, stderr } = await netsplit(root, ['race', '--format', 'json'], { env });
  assert.equal(status, 1, stderr);
  const { scenarios, findings } = JSON.parse(stdout);
  const { actual, expected } = verdicts(scenarios, 'lib/shop.ex', fixture('shop.ex'));
  assert.equal(actual.length, 11);
  assert.deepEqual(actual, expected);
  const [, lastItem, webhook] = findings;
  assert.match(
    lastItem.message,
    /^Shop\.buy\/2 races with itself: both calls succeed, but in any serial order one is refused; `items\.stock` goes from 1 to -1 /,
  );
  assert.deepEqual(
    lastItem.race.steps.map(({ side, label }: { side: string; label: string }) => `${side} ${label}`),
    ['a SELECT items', 'b SELECT items', 'b UPDATE items', 'b INSERT orders', 'a UPDATE items', 'a INSERT orders'],
  );
  assert.deepEqual(lastItem.race.differences.slice(0, 2), [
    'items.stock: -1; in a serial order: 0',
    'orders: 2 rows; in a serial order: 1',
  ]);
  assert.deepEqual([webhook.rule, webhook.severity], ['race-call-fails', 'warning']);
  assert.deepEqual(scratchDatabases(postgres), []);

  await t.test('the lab makes Oban take the unique-job lock even in testing mode', () => {
    assert.ok(actual.includes('a unique job passed'));
    assert.doesNotMatch(stdout + stderr, /Oban is not recognised/);
  });

  await t.test('a database with more rows than --max-rows is rejected', async () => {
    const { status: refused, stderr: why } = await netsplit(root, ['race', '--call', 'Shop.order_new("ann")', '--max-rows', '3'], { env });
    assert.equal(refused, 2);
    assert.match(why, /the database has more than 3 rows\. .*--max-rows/);
  });

  await t.test('an unknown version of Oban runs without the lock, with a note', async () => {
    writeProject({ 'deps/ecto_sql/lib/oban.ex': oban('take_lock') }, root);
    const unlocked = await netsplit(root, ['race', '--call', 'Jobs.add("k")'], { env });
    assert.equal(unlocked.status, 1, unlocked.stderr);
    assert.match(unlocked.stdout, /orders: 2 rows; in a serial order: 1/);
    assert.match(unlocked.stdout + unlocked.stderr, /This version of Oban is not recognised/);
  });
});
