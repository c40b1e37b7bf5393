/** `netsplit race --from-tests` on an umbrella with a real PostgreSQL: from `mix test` to a race, its race file, and a pass. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test, { after, describe } from 'node:test';
import { labEnv, mixExs, temporaryDirectory, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration, psql, scratchDatabases } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { netsplit } from '../support/race';
import { recentPath, skipRecent } from '../support/recent-elixir';

const postgres = await startPostgres();
after(() => postgres.stop());
psql(postgres, 'postgres', 'CREATE DATABASE shop_test');

async function race(cwd: string, ...args: readonly string[]) {
  const { status, stdout, stderr } = await netsplit(cwd, ['race', '--format', 'json', ...args], { env: postgres.env });
  return { status, stderr, report: stdout === '' ? undefined : JSON.parse(stdout) };
}

const shop = (sell: string) => `defmodule Shop do
  alias Shop.{Item, Repo}

  def add(name), do: Repo.get_by(Item, id: one("INSERT INTO items (name, stock) VALUES ($1, 2) RETURNING id", [name]))

  def sell(%Item{} = item) do
    if Application.get_env(:shop, :open), do: {:ok, ${sell}}, else: {:error, :closed}
  end

  def order(item), do: {:ok, one("INSERT INTO orders (item) VALUES ($1) RETURNING id", [item.id])}

  def retire(item) do
    if one("SELECT count(*)::int FROM orders WHERE item = $1", [item.id]) == 0,
      do: {:ok, one("UPDATE items SET name = 'retired' WHERE id = $1 RETURNING id", [item.id])},
      else: {:error, :ordered}
  end

  def restock(item, _listener), do: one("UPDATE items SET stock = stock + 1 WHERE id = $1 RETURNING id", [item.id])
  def rename(item, name), do: one("UPDATE items SET name = $2 WHERE id = $1 RETURNING id", [item.id, name.()])
  def discard(item), do: Repo.delete(item)
  def order_once(item), do: if(:ets.insert_new(:ordered, {item.id}), do: order(item), else: {:error, :duplicate})

  defp one(sql, values), do: hd(hd(Repo.query!(sql, values).rows))
end
`;

const child = 'build_path: "../../_build", config_path: "../../config/config.exs", deps_path: "../../deps"';
const root = writeProject({
  ...ectoFiles,
  'mix.exs': 'defmodule Umbrella.MixProject do\nuse Mix.Project\ndef project, do: [apps_path: "apps"]\nend',
  'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3',
  // As in a library, only the test helper starts the Repo.
  'apps/shop/mix.exs': mixExs('shop', { project: `${child}, deps: [{:ecto_sql, path: "../../deps/ecto_sql"}]` }),
  'apps/shop/test/test_helper.exs': 'Shop.Repo.start_link()\nShop.add("seed")\n:ets.new(:ordered, [:named_table, :public])\nExUnit.start()',
  'apps/shop/lib/shop.ex': shop('one("UPDATE items SET stock = $2 WHERE id = $1 RETURNING stock", [item.id, item.stock - 1])'),
  'apps/shop/lib/club.ex': `defmodule Club do
      def leave(id) do
        if rows("SELECT count(*)::int FROM admins", []) == [[1]], do: {:error, :last}, else: {:ok, rows("DELETE FROM admins WHERE id = $1", [id])}
      end
      def accept(id), do: decide(id, "accepted")
      def reject(id), do: decide(id, "rejected")
      defp decide(id, state) do
        if rows("SELECT state FROM offers WHERE id = $1", [id]) == [["open"]],
          do: {:ok, rows("UPDATE offers SET state = $2 WHERE id = $1", [id, state])},
          else: {:error, :decided}
      end
      defp rows(sql, values), do: Shop.Repo.query!(sql, values).rows
    end`,
  'apps/shop/test/club_test.exs': `defmodule ClubTest do
      use ExUnit.Case
      defp insert(rows), do: hd(hd(Shop.Repo.query!("INSERT INTO #{rows} RETURNING id", []).rows))
      test "leave", do: Club.leave(insert("admins (name) VALUES ('ann'), ('bob')"))
      test "accept", do: Club.accept(insert("offers (state) VALUES ('open')"))
      test "reject", do: Club.reject(insert("offers (state) VALUES ('open')"))
    end`,
  'apps/shop/lib/repo.ex': `defmodule Shop.Item do
      defstruct [:id, :name, :stock, :note, __meta__: %{state: :loaded, prefix: nil}]
      def __schema__(:primary_key), do: [:id]
      def __schema__(:query_fields), do: [:id, :name, :stock]
    end
    defmodule Shop.Repo do
      use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres
      def get_by(Shop.Item, [id: id], _options \\\\ []) do
        List.first(for [name, stock] <- query!("SELECT name, stock FROM items WHERE id = $1", [id]).rows, do: %Shop.Item{id: id, name: name, stock: stock})
      end
      def get_by!(schema, key), do: get_by(schema, key)
      def delete(item), do: query!("DELETE FROM items WHERE id = $1", [item.id])
    end`,
  'apps/shop/priv/repo/migrations/1_tables.exs': migration(
    'Tables',
    'CREATE TABLE items (id serial PRIMARY KEY, name text, stock int, twice int GENERATED ALWAYS AS (stock * 2) STORED)',
    'CREATE TABLE orders (id serial PRIMARY KEY, item int REFERENCES items)',
    'CREATE TABLE admins (id serial PRIMARY KEY, name text)',
    'CREATE TABLE offers (id serial PRIMARY KEY, state text)',
  ),
  'apps/shop/test/shop_test.exs': `defmodule ShopTest do
      use ExUnit.Case
      test "an ordered item stays" do
        item = Shop.add(~s(it's "green"\\n\\\\ """))
        assert {:ok, _} = Shop.order(item)
        assert {:error, :ordered} = Shop.retire(item)
      end
      test "once", do: Shop.order_once(Shop.add("tea"))
      test "a pid", do: Shop.restock(Shop.add("tea"), self())
      test "a closure", do: Shop.rename(Shop.add("tea"), fn -> "mate" end)
      test "fails", do: flunk()
    end`,
  'apps/web/mix.exs': mixExs('web', { project: `${child}, deps: [{:shop, in_umbrella: true}]` }),
  'apps/web/test/test_helper.exs': 'Shop.Repo.start_link()\nExUnit.start()',
  'apps/web/lib/live.ex': 'defmodule Web.Live do\ndef __live__, do: %{}\ndef mount(item, _, _), do: Shop.sell(item)\nend',
  // Phoenix.LiveViewTest starts a LiveView with this initial call, and the test as its caller.
  'apps/web/test/live_test.exs': `defmodule LiveTest do
      use ExUnit.Case
      test "sells" do
        Application.put_env(:shop, :open, true)
        stale = %{Shop.add("tea") | note: "gift", stock: 9}
        assert {:ok, _} = Task.await(Task.async(Web.Live, :mount, [stale, nil, nil]))
      end
    end`,
});

test("a race found from an umbrella's tests is reported and saved, and passes after the fix", async () => {
  const found = await race(root, '--from-tests', '--save');
  assert.equal(found.status, 1, found.stderr);
  const { findings, scenarios, unexercised, coverage } = found.report;
  assert.deepEqual(Object.fromEntries(scenarios.map(({ name, status }: Record<string, string>) => [name, status])), {
    'Shop.order/1 with Shop.retire/1': 'passed',
    'Shop.sell/1 with itself': 'failed',
    'Shop.order_once/1 with itself': 'failed',
    'Shop.add/1 with itself': 'passed',
    'Shop.order/1 with itself': 'passed',
    'Shop.rename/2 with itself': 'passed',
    'Club.leave/1 with itself': 'passed',
    'Club.accept/1 with itself': 'passed',
    'Club.reject/1 with itself': 'passed',
    'Club.leave/1 with itself on a similar row': 'failed',
    'Club.accept/1 with Club.reject/1': 'failed',
  });
  assert.deepEqual(
    findings.map(({ rule, path: file }: Record<string, string>) => [rule, file]).sort(),
    [
      ['race-not-serializable', 'apps/shop/lib/shop.ex'],
      ['race-nodes-differ', 'apps/shop/lib/shop.ex'],
      ['race-not-serializable', 'apps/shop/lib/club.ex'],
      ['race-not-serializable', 'apps/shop/lib/club.ex'],
    ].sort(),
  );
  assert.match(JSON.stringify(findings), /Club\.leave\/1 races with itself on a similar row: /);
  assert.match(JSON.stringify(findings), /Shop\.order_once\/1 behaves differently[^"]* Both calls use `:ordered`/);
  assert.deepEqual(unexercised, [{ name: 'Shop.discard/1', path: 'apps/shop/lib/shop.ex', line: 20 }]);
  assert.match(
    coverage.join('\n'),
    /Left out \(1\), because an argument holds a pid.*Shop\.restock\/2.*13 writing calls in 9 tests, of which 1 failed\./s,
  );

  assert.deepEqual(readdirSync(path.join(root, 'test/netsplit')), [
    'club_accept_club_reject.race.exs',
    'club_leave.race.exs',
    'shop_order_once.race.exs',
    'shop_sell.race.exs',
  ]);
  const file = 'test/netsplit/shop_sell.race.exs';
  const saved = readFileSync(path.join(root, file), 'utf8');
  assert.match(saved, /Shop\.sell\(%\{Shop\.Repo\.get_by!\(Shop\.Item, id: [\d_]+\) \| note: "gift"\}\)/);
  execFileSync('mix', ['format', '--check-formatted', 'test/netsplit/*.race.exs'], { cwd: root, env: labEnv });

  writeProject({ 'apps/web/test/netsplit/web.race.exs': 'race "in a child" do\na Shop.add("tea")\nend' }, root);
  const everywhere = await race(root);
  assert.deepEqual(everywhere.report?.scenarios.map(({ path: at }: Record<string, string>) => at).sort(), [
    'apps/web/test/netsplit/web.race.exs',
    'test/netsplit/club_accept_club_reject.race.exs',
    'test/netsplit/club_leave.race.exs',
    'test/netsplit/shop_order_once.race.exs',
    file,
  ]);
  const sell = everywhere.report.scenarios.find(({ path: at }: Record<string, string>) => at === file);
  assert.deepEqual([everywhere.status, sell.status, sell.failures[0]?.rule], [1, 'failed', 'race-not-serializable'], everywhere.stderr);

  writeProject(
    {
      'apps/shop/priv/repo/migrations/2_sold.exs': migration('Sold', 'ALTER TABLE items ADD sold int NOT NULL DEFAULT 0'),
      'apps/shop/lib/shop.ex': shop('one("UPDATE items SET stock = stock - 1, sold = sold + 1 WHERE id = $1 RETURNING stock", [item.id])'),
    },
    root,
  );
  const fixed = await race(root, file);
  assert.deepEqual([fixed.status, fixed.report?.summary.scenarios.passed], [0, 1], fixed.stderr);
  const again = await race(path.join(root, 'apps/web'), '--from-tests', 'test/live_test.exs');
  assert.equal(again.status, 0, again.stderr);
  assert.match(again.report.coverage.join('\n'), /Recorded 2 writing calls in 1 test\./);

  const calls = ['--setup', 'item = Shop.add("tea")', '--call', 'Shop.order_once(item)'];
  const called = await race(path.join(root, 'apps/shop'), ...calls);
  assert.deepEqual([called.status, called.report?.findings[0]?.path], [1, 'lib/shop.ex'], called.stderr);

  assert.equal(psql(postgres, 'shop_test', "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"), '0');
  assert.deepEqual(scratchDatabases(postgres), []);
});

const carts = {
  ...ectoFiles,
  'mix.exs': mixExs('shop', {
    project: `${ectoDependency}, prune_code_paths: false, elixirc_paths: ["lib", "test/support"]`,
    application: 'mod: {Carts, []}',
  }),
  'config/config.exs':
    'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3\nconfig :shop, task: {Carts, :only_configured}',
  'priv/repo/migrations/1_tables.exs': migration('Tables', 'CREATE TABLE carts (id serial PRIMARY KEY, owner text)'),
  'lib/carts.ex': `defmodule Shop.Repo do use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres end
    defmodule Carts do
      def start(_, _), do: Shop.Repo.start_link()
      def get(owner), do: List.first(Shop.Repo.query!("SELECT id FROM carts WHERE owner = $1", [owner]).rows)
      def fetch(owner), do: if(cart = get(owner), do: {:ok, cart}, else: {:error, :not_found})
      def create(owner), do: Shop.Repo.query!("INSERT INTO carts (owner) VALUES ($1)", [owner]).num_rows
      ${['open', 'add', 'import'].map((name) => `def ${name}(owner), do: create(owner)`).join('\n')}
      ${['from_support', 'from_web', 'from_context'].map((name) => `def ${name}(owner), do: create(owner.())`).join('\n')}
      def guest(name), do: fn -> name end
      ${['tested', 'captured', 'inner', 'configured', 'delegated', 'aliased'].map((name) => `def only_${name}(owner), do: get(owner) || create(owner)`).join('\n')}
      def outer(owner), do: only_inner(owner)
    end
    defmodule Facade do
      defdelegate only_delegated(owner), to: Carts
      defdelegate only_captured(owner), to: Carts
      defdelegate ensure(owner), to: Carts, as: :only_aliased
    end`,
  // The nodes rewrite these modules, because they use ETS or an Agent.
  'lib/router.ex': `defmodule Plug.Conn do defstruct [:owner] end
    defmodule Router do
      def __routes__, do: :ets.tab2list(:routes)
      def call(conn, :get_or_create), do: Carts.get(conn.owner) || Carts.create(conn.owner)
      def call(conn, :always), do: {if(Carts.get(conn.owner), do: :again, else: :first), Carts.add(conn.owner)}
      def call(conn, :closure), do: Carts.from_web(fn -> conn.owner end)
    end
    defmodule Endpoint do def __sockets__, do: [&Facade.only_captured/1, &Facade.ensure/1] end
    defmodule CartPlug do
      def call(conn) do
        found = Carts.fetch(conn.owner)
        case found do
          {:ok, cart} -> cart
          {:error, :not_found} -> open(conn)
        end
      end
      defp open(conn), do: Carts.open(conn.owner)
    end`,
  'test/support/fixtures.ex': `defmodule Fixtures do
      def count(agent), do: Agent.get(agent, & &1)
      def owner(name), do: fn -> name end
    end`,
  'test/test_helper.exs': 'ExUnit.start()',
  'test/carts_test.exs': `defmodule CartsTest do
      use ExUnit.Case
      test "a router", do: Router.call(%Plug.Conn{owner: "ann"}, :get_or_create)
      test "a plug", do: CartPlug.call(%Plug.Conn{owner: "bob"})
      test "a write that does not depend on the read", do: Router.call(%Plug.Conn{owner: "cy"}, :always)
      test "the test's own check", do: Carts.get("di") || Carts.import("di")
      test "a closure of a fixture", do: Carts.from_support(Fixtures.owner("ed"))
      test "a closure of the web layer", do: Router.call(%Plug.Conn{owner: "flo"}, :closure)
      test "a closure of a context", do: Carts.from_context(Carts.guest("gil"))
    end`,
  'test/callers_test.exs': `defmodule CallersTest do
      use ExUnit.Case
      for name <- ~w(only_tested only_captured only_inner only_configured only_delegated only_aliased)a, do: test("#{name}", do: Carts.unquote(name)("#{unquote(name)}"))
    end`,
};

/** Returns an `ERL_LIBS` directory with Debian's PostgreSQL driver, for an Erlang installation that lacks it. */
function driverPath(): string {
  const ebin = execFileSync('elixir', ['-e', 'IO.write(Path.dirname(:code.which(:pgsql)))'], { env: labEnv, encoding: 'utf8' });
  const libraries = temporaryDirectory();
  symlinkSync(path.dirname(ebin), path.join(libraries, 'p1_pgsql'));
  return libraries;
}

for (const [name, PATH, skip] of [
  ['', process.env.PATH, false],
  [', on a recent Elixir', recentPath, skipRecent],
] as const)
  test(`a get-or-create in a plug is raced as a whole, and closures are replayed${name}`, { skip }, async () => {
    const cwd = writeProject(carts);
    const env = { ...postgres.env, PATH, ERL_LIBS: driverPath() };
    const run = async (...args: string[]) => {
      const { stdout, stderr } = await netsplit(cwd, ['race', '--format', 'json', ...args], { env });
      assert.notEqual(stdout, '', stderr);
      const { scenarios, coverage, findings } = JSON.parse(stdout);
      return {
        remarks: findings.flatMap(({ severity, message }: { severity: string; message: string }) =>
          severity === 'info' ? [message.split('. ').at(-1)] : [],
        ),
        coverage,
        messages: findings.map(({ message }: { message: string }) => message).join('\n'),
        verdicts: scenarios.map(({ name, status, reason }: Record<string, string>) => `${name}: ${reason ?? status}`).sort(),
      };
    };
    const { verdicts, coverage, messages, remarks } = await run('--from-tests', '--save');
    assert.deepEqual(verdicts, [
      'Carts.add/1 with itself: passed',
      'Carts.create/1 after Carts.get/1 with itself: failed',
      'Carts.from_support/1 with itself: passed',
      'Carts.from_web/1 with itself: passed',
      'Carts.import/1 with itself: passed',
      'Carts.only_aliased/1 with itself: failed',
      'Carts.only_captured/1 with itself: failed',
      'Carts.only_configured/1 with itself: failed',
      'Carts.only_delegated/1 with itself: info',
      'Carts.only_inner/1 with itself: failed',
      'Carts.only_tested/1 with itself: info',
      'Carts.open/1 after Carts.fetch/1 with itself: failed',
    ]);
    assert.match(messages, /^Carts\.open\/1 after Carts\.fetch\/1 races with itself/m);
    assert.deepEqual(remarks, ['Only tests call Carts.only_tested/1.', 'Only tests call Carts.only_delegated/1.']);
    assert.match(coverage.join('\n'), /Left out \(1\), because an argument is an anonymous function .*: Carts\.from_context\/1 /);
    if (name !== '') return;

    const limited = await run('--from-tests', '--max-steps', '2', 'test/carts_test.exs');
    assert.match(limited.coverage.join('\n'), /Skipped \(6\): the calls take more than 2 steps/);

    // The index covers only the router's cart. It does not fix the race: the second insert raises.
    const unique = migration('Unique', "CREATE UNIQUE INDEX ON carts (owner) WHERE owner = 'ann'");
    writeProject({ 'priv/repo/migrations/2_unique.exs': unique }, cwd);
    const saved = await run(...['create', 'open'].map((name) => `test/netsplit/carts_${name}.race.exs`));
    assert.deepEqual(saved.verdicts, ['Carts.create/1 with itself: failed', 'Carts.open/1 with itself: failed']);
    assert.match(saved.messages, /^Carts\.create\/1 races with itself: a call raises /m);
    assert.match(saved.messages, /^Carts\.open\/1 races with itself: (?!a call raises)/m);
  });

describe('races that the tests do not contain', () => {
  const project = writeProject({
    ...ectoFiles,
    'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' }),
    'config/config.exs': `import Config
      config :shop, ecto_repos: [Shop.Repo]
      config :shop, Shop.Repo, database: "shop_test", pool_size: 3
      if config_env() == :test, do: config(:shop, Shop.Repo, meter: Shop.Meter)`,
    'lib/meter.ex': 'defmodule Shop.Meter, do: def(add, do: Process.put(:queries, 1))',
    'priv/repo/migrations/1_tables.exs': migration(
      'Tables',
      'CREATE TABLE items (stock int, priced_at timestamp)',
      'INSERT INTO items VALUES (5)',
      'CREATE TABLE halls (seats int, sold int)',
      'INSERT INTO halls VALUES (6, 0)',
      'CREATE TABLE tanks (id int PRIMARY KEY, litres int)',
      'INSERT INTO tanks VALUES (1, 40), (2, 40)',
    ),
    'lib/shop.ex': `defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)
      defmodule Shop do
        def start(_type, _arguments), do: Shop.Repo.start_link()

        def sell(at) do
          Application.fetch_env!(:shop, Shop.Repo)[:meter].add()
          {bank, options} = Application.fetch_env!(:shop, :bank)
          with ^at <- Application.fetch_env!(:shop, :priced_at),
               [[stock]] when stock > 0 <- Shop.Repo.query!("SELECT stock FROM items WHERE priced_at = '#{at}'").rows,
               {:ok, ^at} <- bank.charge(options),
               do: Shop.Repo.query!("UPDATE items SET stock = stock - 1").num_rows
        end
      end`,
    'lib/venue.ex': `defmodule Venue do
        def sell, do: if(count("UPDATE halls SET sold = sold + 1 WHERE sold < seats") == 1, do: :ok, else: {:error, :full})

        def shrink do
          if count("SELECT 1 FROM halls WHERE sold < seats") == 1,
            do: {:ok, count("UPDATE halls SET seats = seats - 1")},
            else: {:error, :full}
        end

        def trim(left), do: Enum.each([[1, left], [2, 80 - left]], &count("UPDATE tanks SET litres = $2 WHERE id = $1", &1))
        defp count(sql, values \\\\ []), do: Shop.Repo.query!(sql, values).num_rows
      end`,
    'test/test_helper.exs': 'ExUnit.start()',
    'test/shop_test.exs': `defmodule ShopTest do
        use ExUnit.Case
        defmodule Bank, do: def(charge(test: test), do: {send(test, :ok), Process.get(:at)})
        test "sells" do
          Application.put_env(:shop, :bank, {Bank, test: self()})
          at = NaiveDateTime.utc_now()
          Process.put(:at, at)
          Application.put_env(:shop, :priced_at, at)
          Shop.Repo.query!("UPDATE items SET priced_at = '#{at}'")
          Shop.sell(at)
          assert_received :ok
        end
      end`,
    // In a suite of over 100 tests, one failure causes no rerun.
    'test/venue_test.exs': `defmodule VenueTest do
        use ExUnit.Case
        test "fails", do: flunk()
        test "sells", do: Venue.sell()
        test "shrinks", do: Venue.shrink()
        test "left", do: Venue.trim(60)
        test "right", do: Venue.trim(10)
        for n <- 1..100, do: test("passes #{n}", do: :ok)
      end`,
  });
  let recording: ReturnType<typeof race> | undefined;
  const recorded = () => (recording ??= race(project, '--from-tests', '--no-crashes', '--save'));

  // The call finds its row only while the times in the row, the argument, the setting and the fake's reply have all moved alike.
  test("a stock limit that no test reaches is raced with a fake's recorded replies and times, also from the saved file", async () => {
    for (const { stderr, report } of [await recorded(), await race(project, 'test/netsplit/shop_sell.race.exs')]) {
      const differences = report?.findings.flatMap(({ race: failure }: { race: { differences: string[] } }) => failure.differences) ?? [];
      for (const expected of ['items.stock: -1; in a serial order: 0', 'calls of ShopTest.Bank.charge/1: 2; in a serial order: 1'])
        assert.ok(differences.includes(expected), `${differences.join('\n')}${stderr}`);
      assert.doesNotMatch(differences.join(), /Meter/, "a module in a Repo's settings is no fake");
    }
  });

  test('rivals race for the last unit, edits race over several rows, and a failed test is named', async () => {
    const { stderr, report } = await recorded();
    assert.deepEqual(
      report?.scenarios.flatMap(({ name, status }: Record<string, string>) => (status === 'failed' ? name : [])).sort(),
      [
        'Shop.sell/1 with itself, one below a limit',
        'Venue.sell/0 with Venue.shrink/0, one below a limit',
        'Venue.shrink/0 with itself, one below a limit',
        'Venue.trim/1 with itself with other arguments',
      ],
      stderr,
    );
    assert.match(stderr, /1 test failed while recording: test\/venue_test\.exs:3 \(test fails\)\./);
  });
});

test('child crashes do not accumulate across schedules and restart the application', async () => {
  const starts = path.join(writeProject({}), 'starts');
  const project = writeProject({
    ...ectoFiles,
    'mix.exs': mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' }),
    'config/config.exs':
      'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3',
    'priv/repo/migrations/1_tables.exs': migration('Tables', 'CREATE TABLE items (stock int)', 'INSERT INTO items VALUES (5)'),
    'lib/shop.ex': `defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)
      defmodule Shop.Listener do
        use GenServer
        def start_link(name), do: GenServer.start_link(__MODULE__, nil, name: name)
        def init(state), do: {:ok, state}
        def handle_cast(:sold, state), do: {:stop, :crashed, state}
      end
      defmodule Shop do
        def start(_type, _arguments) do
          File.write!(${JSON.stringify(starts)}, System.get_env("NETSPLIT_NODE", ""), [:append])
          limit = [strategy: :one_for_one, max_restarts: 2, max_seconds: 600]
          children = [Shop.Repo, {Shop.Listener, :static}, {DynamicSupervisor, [name: Shop.Pool] ++ limit}]
          started = Supervisor.start_link(children, limit)
          DynamicSupervisor.start_child(Shop.Pool, {Shop.Listener, :dynamic})
          started
        end

        def sell do
          true = is_pid(Process.whereis(:dynamic))
          [[stock]] = Shop.Repo.query!("SELECT stock FROM items").rows
          Shop.Repo.query!("UPDATE items SET stock = $1", [stock - 1])
          for name <- [:static, :dynamic], do: GenServer.cast(name, :sold)
        end
      end`,
    'test/test_helper.exs': 'ExUnit.start()',
    'test/shop_test.exs': 'defmodule ShopTest do\nuse ExUnit.Case\ntest "sells", do: Shop.sell()\nend',
  });
  const { status, stderr, report } = await race(project, '--from-tests', '--allow-write', starts);
  assert.equal(status, 1, stderr);
  assert.deepEqual(
    report.findings.map(({ race: failure }: { race: Record<string, unknown> }) => [failure.line, failure.differences]),
    [[20, ['items.stock: 4; in a serial order: 3']]],
  );
  assert.equal(readFileSync(starts, 'utf8'), 'ab');
});

test('--from-tests rejects a project without a Repo', async () => {
  const { status, stderr } = await race(writeProject({ 'mix.exs': mixExs('plain') }), '--from-tests');
  assert.match(stderr, /has no Ecto Repo.*--call/);
  assert.equal(status, 2);
});
