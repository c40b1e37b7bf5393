/**
 * Tests how the lab proves fix candidates, on an umbrella with a real PostgreSQL. For each check there is a candidate that only that check
 * rejects.
 */
import assert from 'node:assert/strict';
import path from 'node:path';
import test, { after } from 'node:test';
import { mergeEditedFiles } from '../../cli/src/race/fix/write';
import { planFromTests, race } from '../../lab/index';
import type { Edit } from '../../lab/race/proof/edit';
import type { RaceReport } from '../../lab/race/result';
import { planFiles } from '../../lab/race/written';
import { cacheHome, directorySnapshot, labEnv, mixExs, writeProject } from '../support/lab';
import { ectoDependency, ectoFiles, migration, scratchDatabases } from '../support/lab-database';
import { startPostgres } from '../support/postgres';

const postgres = await startPostgres();
after(() => postgres.stop());

const parts = {
  take: 'one("UPDATE items SET stock = $2 WHERE id = $1 RETURNING stock", [id, stock - 1])',
  restock: 'one("UPDATE items SET stock = stock + 1 WHERE id = $1 RETURNING stock", [id])',
  label: '"item #{id}"',
  create: 'rows("INSERT INTO carts (owner) VALUES ($1)", [owner])',
};
const shop = (changed: Partial<typeof parts> = {}, { take, restock, label, create } = { ...parts, ...changed }) => `defmodule Shop do
  def start(_, _), do: Supervisor.start_link([Shop.Repo], strategy: :one_for_one)
  def sell(id), do: {:ok, take(id, one("SELECT stock FROM items WHERE id = $1", [id]))}
  def give(id), do: {:ok, take(id, one("SELECT stock + 0 FROM items WHERE id = $1", [id]))}
  def cart(owner), do: {if(rows("SELECT id FROM carts WHERE owner = $1", [owner]) == [], do: create(owner)), :rand.uniform(999_999)} |> elem(1)
  def note(id), do: one("UPDATE notes SET n = $2 WHERE id = $1 RETURNING n", [id, one("SELECT n FROM notes WHERE id = $1", [id]) + 1])
  def restock(id), do: ${restock}
  def label(id), do: ${label}
  defp take(id, stock), do: ${take}
  defp create(owner), do: ${create}
  defp one(sql, values), do: hd(hd(rows(sql, values)))
  defp rows(sql, values), do: Shop.Repo.query!(sql, values).rows
end
`;

const file = 'apps/shop/lib/shop.ex';
const child = 'build_path: "../../_build", config_path: "../../config/config.exs", deps_path: "../../deps"';
const root = writeProject({
  ...ectoFiles,
  'mix.exs': 'defmodule Umbrella.MixProject do\nuse Mix.Project\ndef project, do: [apps_path: "apps"]\nend',
  'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3',
  'apps/shop/mix.exs': mixExs('shop', {
    project: `${child}, ${ectoDependency.replace('deps/', '../../deps/')}`,
    application: 'mod: {Shop, []}',
  }),
  [file]: shop(),
  'apps/shop/lib/repo.ex': 'defmodule Shop.Repo, do: use(Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres)',
  'apps/shop/priv/repo/migrations/1_tables.exs': migration(
    'Tables',
    'CREATE TABLE items (id serial PRIMARY KEY, stock int)',
    'CREATE TABLE notes (id serial PRIMARY KEY, n int)',
    'CREATE TABLE carts (id serial PRIMARY KEY, owner text)',
  ),
  'apps/shop/test/test_helper.exs': 'ExUnit.start()',
  'apps/shop/test/shop_test.exs': `defmodule ShopTest do
      use ExUnit.Case
      test "label", do: assert(Shop.label(1) == "item 1")
      test "fails", do: flunk()
      defp insert(rows), do: hd(hd(Shop.Repo.query!("INSERT INTO #{rows} VALUES (5) RETURNING id", []).rows))
      for name <- [:sell, :give, :restock], do: test("#{name}", do: Shop.unquote(name)(insert("items (stock)")))
      test "cart", do: Shop.cart("ann")
    end`,
  'apps/shop/test/note_test.exs': `defmodule NoteTest do
      use ExUnit.Case
      test "note", do: Shop.note(hd(hd(Shop.Repo.query!("INSERT INTO notes (n) VALUES (5) RETURNING id", []).rows)))
    end`,
});

const atomic = { take: 'one("UPDATE items SET stock = stock - 1 WHERE id = $1 RETURNING stock", [id]) + 0 * stock' };
const edit = (title: string, changed: Partial<typeof parts>, before = shop(), ...more: Edit['files']): Edit => ({
  title,
  caveats: [],
  files: [{ path: file, before, after: shop(changed) }, ...more],
  // Only a test runs `label`. The test of `note` does not reach the edit.
  callers: ['Shop.take/2', 'Shop.label/1', 'Shop.note/1'].map((name) => ({ name, path: file, line: 1, through: undefined })),
});
const index = (column: string) => ({
  path: 'apps/shop/priv/repo/migrations/2_index.exs',
  before: undefined,
  after: `defmodule Index do\nuse Ecto.Migration\ndef change, do: create(unique_index(:carts, [:${column}]))\nend`,
});
const withOnConflict = { ...atomic, create: 'rows("INSERT INTO carts (owner) VALUES ($1) ON CONFLICT DO NOTHING", [owner])' };
const controller = new AbortController();

const edits: Record<string, (text: string) => readonly Edit[]> = {
  sell: () => [
    edit('stale', atomic, `# Saved since.\n${shop()}`),
    edit('broken', { take: 'missing(id, stock)' }),
    edit('idle', { take: 'stock - 1 + 0 * id' }),
    edit('other answer', { take: `${atomic.take} + 1` }),
    edit('no lock', { take: `elem(Shop.Repo.transaction(fn -> ${parts.take} end), 1)` }),
    edit('label', { ...atomic, label: '"thing #{id}"' }),
    edit('restock', {
      ...atomic,
      restock:
        'one("UPDATE items SET stock = $2 WHERE id = $1 RETURNING stock", [id, one("SELECT stock FROM items WHERE id = $1", [id]) + 1])',
    }),
    edit('atomic', atomic),
    edit('too late', atomic),
  ],
  give: () => assert.fail('It is cured.'),
  cart: (text) => [
    edit('no column', withOnConflict, text, index('missing')),
    edit('unhandled', atomic, text, index('owner')),
    edit('no index', withOnConflict, text),
    // The leading newline moves the random return value of `cart` to another line.
    { title: 'index', caveats: [], files: [{ path: file, before: text, after: `\n${shop(withOnConflict)}` }, index('owner')] },
  ],
  note(text) {
    controller.abort(new Error('Ctrl-C'));
    return [edit('interrupted', withOnConflict, text)];
  },
};

async function targetsOf({ results }: RaceReport) {
  return Object.entries(edits).map(([name, editsOn]) => ({
    name,
    occurrences: results
      .filter(({ scenario }) => scenario.name === `Shop.${name}/1 with itself`)
      .flatMap((source) => source.failures.map((failure) => ({ failure, source }))),
    // The first set has only the edit `label`, which fails a test. Each candidate is then checked by itself.
    editsFor: async (_: unknown, texts: ReadonlyMap<string, string>) =>
      texts.get(file)?.includes('"thing') ? [] : editsOn(texts.get(file) ?? shop()),
  }));
}

test('a candidate is proven only if it passes every check on top of earlier fixes, and the project is not modified', async () => {
  const before = directorySnapshot(root);
  const options = { cwd: root, env: { ...labEnv, ...postgres.env }, cache: path.join(cacheHome, 'netsplit'), signal: controller.signal };
  const { fixes = [], stopped } = await race(planFromTests([], root), { ...options, toFix: targetsOf });
  const expected = [
    /^stale: apps\/shop\/lib\/shop\.ex has changed since the run began/,
    /^broken: .* does not compile: .*missing\/2/,
    /^idle: call a alone behaves differently: items\.stock.*: 5; before: 4\.$/,
    /^other answer: call a alone behaves differently: .*\{:ok, 5\}; before: \{:ok, 4\}/,
    /^no lock: it still fails: Shop\.sell\/1 races with itself/,
    /^label: the test at apps\/shop\/test\/shop_test\.exs:3 starts to fail\.$/,
    /^restock: in another scenario, Shop\.restock\/1 with itself, a failure begins/,
    /^proven atomic: The edit passes this race and your tests that passed before: its scenario passes in all \d+ orders; .*; 5 tests pass, and 1 fails as before; the 3 other scenarios through it are no worse\.$/,
    /^cured by 0$/,
    /^no column: its migration fails: .*missing/,
    /^unhandled: a call raises .*, which did not happen before\.$/,
    /^no index: it still fails: Shop\.cart\/1 races with itself/,
    /^proven index: .*; 6 tests pass, and 1 fails as before; no other scenario of this run reaches it\.$/,
    /^unproven: the run was interrupted\.$/,
  ];
  const actual = fixes.flatMap((fix) => [
    ...fix.tried.map(({ title, reason }) => `${title}: ${reason}`),
    fix.status === 'proven'
      ? `proven ${fix.edit.title}: ${fix.proof}`
      : fix.status === 'cured'
        ? `cured by ${fix.by}`
        : `unproven: ${fix.stopped}`,
  ]);
  assert.deepEqual(
    actual.map((line, at) => (expected[at]?.test(line) ? expected[at] : line)),
    expected,
  );
  assert.deepEqual(fixes[0]?.status === 'proven' && fixes[0].edit.callersNotRun, [{ name: 'Shop.note/1', path: file, line: 1 }]);
  assert.equal(stopped, 'interrupted');
  assert.deepEqual(directorySnapshot(root), before);
  assert.deepEqual(scratchDatabases(postgres), []);
});

test('edits are checked as a set, a needless one is dropped, and a stop keeps the drafts and the proven sets', async (t) => {
  const saved = (name: string, rows: string) =>
    `race "${name}" do\nsetup [[id]] = Shop.Repo.query!("INSERT INTO ${rows} VALUES (5) RETURNING id", []).rows\na Shop.${name}(id)\nend\n`;
  writeProject({ 'set.race.exs': saved('give', 'items (stock)') + saved('note', 'notes (n)') + saved('sell', 'items (stock)') }, root);
  const changes: Record<string, (text: string) => string> = {
    give: (text) => text.replace(/(?<=def give\(id\), do: ).*/, () => `{:ok, ${parts.restock.replace('+', '-')}}`),
    note: (text) => text.replace(/(?<=def note\(id\), do: ).*/, () => 'one("UPDATE notes SET n = n + 1 WHERE id = $1 RETURNING n", [id])'),
    sell: (text) => text.replace(parts.take, () => atomic.take),
  };
  const toFix = async ({ results }: RaceReport) =>
    results.map((source) => ({
      name: source.scenario.name,
      occurrences: source.failures.map((failure) => ({ failure, source })),
      async editsFor(_: unknown, texts: ReadonlyMap<string, string>) {
        const [title, before] = [source.scenario.name, texts.get(file) ?? shop()];
        return [{ title, caveats: [], files: [{ path: file, before, after: changes[title]?.(before) ?? before }] }];
      },
    }));
  const options = { cwd: root, env: { ...labEnv, ...postgres.env }, cache: path.join(cacheHome, 'netsplit'), toFix };
  const plan = planFiles([{ file: path.join(root, 'set.race.exs') }]);
  const messages: string[] = [];
  const { fixes = [] } = await race(plan, { ...options, progress: (message) => messages.push(message) });
  assert.deepEqual(
    fixes.map(({ status }) => status),
    ['cured', 'proven', 'proven'],
  );
  assert.deepEqual(mergeEditedFiles(fixes), [{ path: file, before: shop(), after: changes.note?.(shop(atomic)) }]);
  assert.match(JSON.stringify(fixes[1]), /and your tests: .*together with 1 other edit; 1 test passes;/);
  // The tests call `sell` by a computed name, so none is selected for it. The test of `note` must not count for its edit.
  assert.match(JSON.stringify(fixes[2]), /but no test checks it/);
  assert.ok(messages.includes('Trying a fix for finding 2 of 3, note: note'));
  assert.deepEqual(
    messages.filter((message) => /^Checking|^Racing the other|with the edit$/.test(message)),
    ['Checking 2 edits with all scenarios and tests', 'Running 1 test file with the edit'],
  );

  const interrupt = new AbortController();
  const progress = (message: string) => message.includes('finding 2 of 3') && interrupt.abort(new Error('Ctrl-C'));
  const { fixes: kept = [] } = await race(plan, { ...options, signal: interrupt.signal, progress });
  assert.deepEqual(mergeEditedFiles(kept), []);
  assert.equal(mergeEditedFiles(kept, true)[0]?.after, changes.give?.(shop()));

  // Each candidate moves the clock by 60% of the budget, so the first closes its set, and the second ends the run.
  const [budgetMs, now] = [3_600_000, performance.now.bind(performance)];
  let spentMs = 0;
  t.mock.method(performance, 'now', () => now() + spentMs);
  const spend = (message: string) => {
    if (message.startsWith('Trying a fix')) spentMs += 0.6 * budgetMs;
  };
  const late = await race(plan, { ...options, budgetMs, progress: spend });
  assert.equal(late.stopped, 'time-budget');
  assert.deepEqual(mergeEditedFiles(late.fixes ?? []), [{ path: file, before: shop(), after: changes.give?.(shop()) }]);
});

test('a race of two faulty calls does not reject the fix of the first, and must pass with that of the second', async () => {
  const restock =
    'one("UPDATE items SET stock = $2 WHERE id = $1 RETURNING stock", [id, one("SELECT stock FROM items WHERE id = $1", [id]) + 1])';
  const setup = 'setup [[id]] = Shop.Repo.query!("INSERT INTO items (stock) VALUES (5) RETURNING id", []).rows';
  const pair = (a: string, b: string) => `race "${a} ${b}" do\n${setup}\na Shop.${a}(id)\nb Shop.${b}(id)\nswitches 1\nnodes 1\nend\n`;
  writeProject(
    { [file]: shop({ restock }), 'a.race.exs': pair('sell', 'sell') + pair('sell', 'restock') + pair('restock', 'restock') },
    root,
  );
  const candidates = {
    sell: edit('sell', { ...atomic, restock }, shop({ restock })),
    // It only locks out other restocks.
    restock: edit('restock', { ...atomic, restock: `:global.trans({id, self()}, fn -> ${restock} end)` }, shop({ ...atomic, restock })),
  };
  const toFix = async ({ results }: RaceReport) =>
    Object.entries(candidates).map(([name, candidate]) => ({
      name,
      occurrences: results.flatMap((source) =>
        source.scenario.name.startsWith(name) ? source.failures.map((failure) => ({ failure, source })) : [],
      ),
      editsFor: async () => [candidate],
    }));
  const options = { cwd: root, env: { ...labEnv, ...postgres.env }, cache: path.join(cacheHome, 'netsplit'), toFix };
  const { fixes: [first, second] = [] } = await race(planFiles([{ file: path.join(root, 'a.race.exs') }]), options);
  assert.match(JSON.stringify(first), /"proven".*another finding still fails 1 more scenario/);
  assert.match(second?.tried[0]?.reason ?? '', /^it still fails: .*Shop\.sell/);
});
