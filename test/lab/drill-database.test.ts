/** Tests cutting a node off from a real PostgreSQL. test/hex/database-cut.test.ts covers Oban, Unix sockets and the recipes. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { chainsOf } from '../../lab/drill/planning/outline';
import { mixExs, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, scratchDatabases } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { netsplit } from '../support/race';

test('only a project with a Repo has database-cut among its default scenarios', () => {
  assert.deepEqual(
    [true, false].map((hasDatabase) => chainsOf({}, hasDatabase).flat().includes('database-cut')),
    [true, false],
  );
});

test('database-cut finds two leaders under an advisory lock, and ignores crashes from the lost connection', async (t) => {
  const postgres = await startPostgres();
  t.after(() => postgres.stop());
  const root = writeProject({
    ...ectoFiles,
    'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' }),
    'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop"',
    'lib/shop.ex': `defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)
      defmodule Shop do
        def start(_, _), do: Supervisor.start_link([Shop.Repo, Shop.Leader, {Task, &poll/0}], strategy: :one_for_one)
        defp poll, do: Enum.each(Stream.interval(200), fn _ -> Shop.Repo.query!("SELECT 1", [], timeout: 5000) end)
      end`,
    'lib/leader.ex': `defmodule Shop.Leader do
      use GenServer
      def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
      def leader?, do: GenServer.call(__MODULE__, :leader?)
      def init(nil) do
        :timer.send_interval(200, :try)
        {:ok, connection} = Postgrex.start_link([backoff_type: :stop] ++ Shop.Repo.config())
        {:ok, {connection, false}}
      end
      def handle_call(:leader?, _, state), do: {:reply, elem(state, 1), state}
      def handle_info(:try, {connection, leads}),
        do: {:noreply, {connection, leads or Postgrex.query!(connection, "SELECT pg_try_advisory_lock(1)", []).rows == [[true]]}}
    end`,
  });
  // With `--offline`, the fence must still let the node reconnect to the database.
  const args = ['drill', '--offline', '--nodes', '2', '--scenario', 'database-cut', '--at-most-one', 'Shop.Leader.leader?()'];
  const { status, stdout, stderr } = await netsplit(root, args, { env: postgres.env });
  assert.equal(status, 1, stdout + stderr);
  assert.deepEqual(stdout.match(/(?<=^\w+\[)drill-[\w-]+/gm), ['drill-invariant-broken'], stdout);
  assert.match(stdout, /while node \w is cut from the database/);
  assert.deepEqual(scratchDatabases(postgres), []);
});
