/**
 * Tests `netsplit race --from-tests --changed-since` on an umbrella in a subfolder of a repository. One commit contains every kind of
 * change.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import path from 'node:path';
import test, { after } from 'node:test';
import { type Files, mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { ectoFiles, migration, psql, scratchDatabases } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { netsplit } from '../support/race';

const postgres = await startPostgres();
after(() => postgres.stop());
psql(postgres, 'postgres', 'CREATE DATABASE shop_test');

const repository = temporaryDirectory();
const root = path.join(repository, 'backend');
const git = (...args: readonly string[]) =>
  execFileSync('git', ['-c', 'user.name=Ann', '-c', 'user.email=ann@example.com', ...args], { cwd: repository, stdio: 'pipe' });
const race = (...args: readonly string[]) => netsplit(root, ['race', '--verbose', ...args], { env: postgres.env });

const log = (value: string) => `Shop.Repo.query!("INSERT INTO log VALUES ($1)", [to_string(${value})]).num_rows`;

/** Maps the name of a test file to the body of its only test. Tests whose name starts with `same` cannot reach the change. */
const tests = {
  private: 'Shop.Stock.sell(); Shop.Stock.note()',
  attribute: 'alias Shop.Stock, as: S; S.limit()',
  macro: 'Shop.Orders.expanded()',
  struct: 'Shop.Orders.built()',
  behaviour: 'Shop.Orders.pay()',
  job: 'Shop.Orders.ship()',
  message: 'Shop.Teller.pay()',
  resource: 'Shop.Report.write()',
  fixture: 'import Fixtures; ticket()',
  same_function: 'Shop.Stock.note()',
  same_moved: 'Shop.Moved.write()',
  same_fixture: 'import Fixtures; other()',
};

/** Returns the project's files before (1) or after (2) the change. */
const version = (n: 1 | 2): Files => ({
  'apps/shop/lib/stock.ex': `defmodule Shop.Stock do
      require Logger
      @limit ${n}
      def sell, do: take()
      defp take do
        [[stock]] = Shop.Repo.query!("SELECT stock FROM items").rows
        Shop.Repo.query!("UPDATE items SET stock = ${n === 1 ? 'stock - 1 + 0 * $1' : '$1 - 1'}", [stock]).num_rows
      end
      def limit, do: ${log('@limit')}
      @doc "Version ${n}"
      def note, do: (Logger.debug("note"); ${log(':note')}) # ${n}
      ${n === 2 ? 'def untested, do: note()' : ''}
    end`,
  'apps/shop/lib/parts.ex': `defmodule Shop.Macros, do: defmacro(number, do: ${n})
    defmodule Shop.Order, do: defstruct(count: ${n})
    defmodule Shop.Card, do: def(charge, do: ${n})
    defmodule Shop.Teller do
      def pay, do: GenServer.call(elem(:gen_server.start(Module.concat([:Shop, :Teller]), nil, []), 1), :pay)
      def init(state), do: {:ok, state}
      def handle_call(:pay, _, state), do: {:stop, :normal, ${n}, state}
    end
    defmodule Shop.Worker, do: def(perform(_), do: ${n})`,
  'apps/shop/lib/orders.ex': `defmodule Shop.Orders do
      require Shop.Macros
      def expanded, do: ${log('Shop.Macros.number()')}
      def built, do: ${log('%Shop.Order{}.count')}
      def pay, do: ${log('Application.fetch_env!(:shop, :gateway).charge()')}
      def ship, do: ${log('"Shop.Worker"')}
    end
    defmodule Shop.Tickets do
      def open(n), do: ${log('n')}
      def close, do: ${log(':close')}
      def reopen, do: ${log(':reopen')}
      def rate(n), do: ${log('n')}
      def view, do: ${log(':view')}
    end
    defmodule Shop.Report do
      @external_resource Path.join(__DIR__, "report.eex")
      def write, do: ${log(':report')}
    end`,
  'apps/shop/lib/report.eex': `${n}`,
  [`apps/shop/lib/moved_${n}.ex`]: `defmodule Shop.Moved, do: def(write, do: ${log(':moved')})`,
  'apps/shop/test/support/fixtures.ex': `defmodule Fixtures do
      def ticket, do: Shop.Tickets.open(${n}) + 1
      def other, do: Shop.Tickets.view()
    end`,
  'apps/shop/test/edited_test.exs': `defmodule EditedTest do
      use ExUnit.Case
      test "edited", do: assert(Shop.Tickets.close() <= ${n})
      test "same", do: assert(Shop.Tickets.view())
    end`,
  'apps/web/lib/web.ex': `defmodule Web.Rating do
      def action(_, _), do: {:ok, Shop.Tickets.rate(${n})}
    end
    defmodule Web.Page, do: def(action(_, _), do: {:ok, Shop.Tickets.view()})
    defmodule Web.Router do
      def __routes__, do: [%{path: "/tickets/:id/rating", plug: Web.Rating}, %{path: "/tickets/:id", plug: Web.Page}]
      def __match__(["tickets", _, "rating"]), do: Web.Rating
      def __match__(["tickets", _]), do: Web.Page
    end`,
});

const testFile = (name: string, body: string) => `defmodule Test_${name} do\nuse ExUnit.Case\ntest "it" do\n${body}\nassert true\nend\nend`;
const child = 'build_path: "../../_build", config_path: "../../config/config.exs", deps_path: "../../deps", lockfile: "../../mix.lock"';

writeProject(
  {
    ...ectoFiles,
    ...version(1),
    ...Object.fromEntries(Object.entries(tests).map(([name, body]) => [`apps/shop/test/${name}_test.exs`, testFile(name, body)])),
    'README.md': 'Shop',
    'mix.exs': 'defmodule Umbrella.MixProject do\nuse Mix.Project\ndef project, do: [apps_path: "apps"]\nend',
    'config/config.exs':
      'import Config\nconfig :shop, ecto_repos: [Shop.Repo], gateway: Shop.Card\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3',
    'apps/shop/mix.exs': mixExs('shop', {
      project: `${child}, deps: [{:ecto_sql, path: "../../deps/ecto_sql"}], elixirc_paths: ["lib", "test/support"]`,
      application: 'mod: {Shop, []}',
    }),
    'apps/shop/lib/shop.ex': `defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)
      defmodule Shop, do: def(start(_, _), do: Supervisor.start_link([Shop.Repo], strategy: :one_for_one))`,
    'apps/shop/priv/repo/migrations/1_tables.exs': migration(
      'Tables',
      'CREATE TABLE items (stock int)',
      'INSERT INTO items VALUES (9)',
      'CREATE TABLE log (text text)',
    ),
    'apps/shop/test/test_helper.exs': 'ExUnit.start()',
    'apps/web/mix.exs': mixExs('web', { project: `${child}, deps: [{:shop, in_umbrella: true}, {:conn, path: "../../deps/conn"}]` }),
    'deps/conn/mix.exs': mixExs('conn'),
    'deps/conn/lib/conn.ex':
      'defmodule Conn, do: def(get(router, path), do: router.__match__(String.split(path, "/", trim: true)).action(nil, nil))',
    'apps/web/test/test_helper.exs': 'ExUnit.start()',
    'apps/web/test/route_test.exs': testFile('route', 'import Conn; get(Web.Router, "/tickets/1/rating")'),
    'apps/web/test/same_route_test.exs': testFile('same_route', 'import Conn; get(Web.Router, "/tickets/1")'),
  },
  root,
);

test('--changed-since runs only the tests and scenarios that reach the change, and lists the rest', async () => {
  git('init', '--quiet');
  git('add', '.');
  git('commit', '--quiet', '--message', 'First');
  git('tag', 'base');
  rmSync(path.join(root, 'apps/shop/lib/moved_1.ex'));
  writeProject({ ...version(2), 'README.md': 'The shop' }, root);
  git('add', '.');
  git('commit', '--quiet', '--message', 'Second');
  writeProject({ 'apps/shop/test/untracked_test.exs': testFile('untracked', 'Shop.Tickets.reopen()') }, root);

  const { status, stdout, stderr } = await race('--from-tests', '--changed-since', 'base', '--format', 'json');
  assert.equal(status, 1, stderr);
  const { changed, scenarios, findings, unexercised, writes } = JSON.parse(stdout);
  const names = (files: readonly string[]) => files.map((file) => path.basename(file, '_test.exs')).sort();
  const all = [...Object.keys(tests), 'edited', 'route', 'same_route', 'untracked'].sort();
  assert.deepEqual(
    { recorded: names(changed.tests.recorded), leftOut: names(changed.tests.leftOut) },
    { recorded: all.filter((name) => !name.startsWith('same')), leftOut: all.filter((name) => name.startsWith('same')) },
  );
  const withItself = (list: readonly { name: string }[]) =>
    list.flatMap(({ name }) => /^Shop\.(\S+)\/\d with itself$/.exec(name)?.[1] ?? []).sort();
  assert.deepEqual(withItself(scenarios), [
    ...['Orders.built', 'Orders.expanded', 'Orders.pay', 'Orders.ship', 'Report.write', 'Stock.limit', 'Stock.sell'],
    ...['Tickets.close', 'Tickets.open', 'Tickets.rate', 'Tickets.reopen'],
  ]);
  assert.deepEqual(withItself(changed.scenariosLeftOut), ['Stock.note', 'Tickets.view']);
  assert.deepEqual(
    findings.map(({ path: file }: { path: string }) => file),
    ['apps/shop/lib/stock.ex'],
  );
  assert.deepEqual(unexercised, [{ name: 'Shop.Stock.untested/0', path: 'apps/shop/lib/stock.ex', line: 12 }]);
  assert.ok(
    writes.leftOut.some(({ reason, name }: { reason: string; name: string }) => reason === 'unchanged' && name === 'Shop.Stock.note/0'),
  );

  const named = await race('--from-tests', '--changed-since', 'base', 'apps/web/test/same_route_test.exs');
  assert.equal(named.status, 0, named.stderr);
  assert.doesNotMatch(named.stderr, /Recording|Starting two nodes/);
  assert.match(named.stdout, /^No findings\. No scenario ran; no test reaches what has changed since base\.\n/);
  assert.match(named.stdout, /\nNot recorded: 1 of 1 test file, .*\nNever exercised: .*Shop\.Stock\.sell\/0 /s);

  writeProject({ 'apps/shop/lib/steps.ex': 'defmodule Shop.Steps, do: def(up, do: Ecto.Migration.execute("SELECT 1"))' }, root);
  const migrated = await race('--from-tests', '--changed-since', 'base', '--format', 'json', 'apps/web/test/same_route_test.exs');
  assert.notEqual(migrated.stdout, '', migrated.stderr);
  assert.equal(JSON.parse(migrated.stdout).changed.selectsAll, 'Shop.Steps');
  assert.deepEqual(scratchDatabases(postgres), []);
});
