/** A cached run must report the same findings as an uncached one, and lint only the files that a change can affect. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { directory, elapsedSource, mix, write } from '../../../cli/netsplit';
import { check } from '../../../support/cached-runs';
import { cacheClearingSource, files, inTransaction } from '../../../support/cross-file';
import { changingProject, randomFrom } from '../../../support/random-changes';

function filesOf(folder: string): Record<string, string> {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => statSync(path.join(folder, file)).isFile());
  return Object.fromEntries(paths.sort().map((file) => [file.replaceAll('\\', '/'), readFileSync(path.join(folder, file), 'utf8')]));
}

const macro = (quoted: string): string =>
  `defmodule Shop.Base do\n  defmacro __using__(_) do\n    quote do\n      ${quoted}\n    end\n  end\nend\n`;

const shop = {
  ...files,
  'lib/base.ex': macro('def expire(id), do: Cachex.del(:prices, id)'),
  'lib/prices.ex': cacheClearingSource,
  'lib/updates.ex': inTransaction,
  'lib/items.ex': inTransaction
    .replace(/defmodule \S+ do/, 'defmodule Shop.Items do\n  use Shop.Base')
    .replace(/Shop\.Prices\.\w+/, 'expire'),
};

for (const [name, original, rounds] of [
  ['a small shop', shop, 120],
  ['examples/inventory', filesOf('examples/inventory'), 15],
  ['examples/tickets', filesOf('examples/tickets'), 25],
] as const) {
  test(`random changes to ${name}: cached and uncached runs give the same report`, async (t) => {
    const [cwd, home, random] = [directory(t, {}), directory(t, {}), randomFrom(name.length)];
    const change = changingProject(cwd, original, random);
    const done: string[] = [];
    const reports = new Set<string>();
    let [withCache, without] = [0, 0];
    for (let round = 0; round < rounds; round++) {
      // Sometimes check only lib/: a partial run must not leave stale cache entries for the other files.
      const run = { cwd, paths: random(5) === 0 ? ['lib'] : ['.'], strict: random(10) > 0, suggesting: random(4) === 0 };
      const [cached, cold] = [await check({ ...run, home }), await check(run)];
      assert.deepEqual(cached.report, cold.report, done.join('\n'));
      reports.add(JSON.stringify(cold.report));
      withCache += cached.linted.length;
      without += cold.linted.length;
      for (let count = random(2); count >= 0; count--) done.push(change());
    }
    assert.ok(reports.size > rounds / 3, 'The changes change the findings.');
    assert.ok(withCache < 0.8 * without, 'The cache is used.');
  });
}

/**
 * Warms the cache and returns a function that changes files and checks again.
 * That function returns whether lib/updates.ex was linted again, and whether `told-before-commit` was reported.
 */
async function cachedProjectEditor(t: TestContext, texts: Record<string, string>) {
  const [cwd, home] = [directory(t, { 'mix.exs': mix, ...texts }), directory(t, {})];
  await check({ cwd, home });
  return async (changed: Record<string, string>) => {
    write(cwd, changed);
    const { report, linted } = await check({ cwd, home });
    assert.deepEqual(report, (await check({ cwd })).report);
    return [linted.includes('lib/updates.ex'), JSON.stringify(report).includes('told-before-commit')];
  };
}

test('a cached file is linted again only if code that it depends on has changed', async (t) => {
  // A second clause keeps the function from being a wrapper: a finding at a wrapper depends on the wrapper's whole file.
  const clauses = cacheClearingSource.replace('def changed', 'def changed(nil), do: :ok\n  def changed');
  const after = await cachedProjectEditor(t, { 'lib/prices.ex': clauses, 'lib/updates.ex': inTransaction });
  const more = `${clauses}defmodule Shop.Taxes do\n  def rate, do: 1\nend\n`;
  assert.deepEqual(await after({}), [false, true]);
  assert.deepEqual(await after({ 'lib/other.ex': 'defmodule Shop.Other do\n  def f, do: 1\nend\n' }), [false, true]);
  await after({ 'lib/prices.ex': more });
  assert.deepEqual(await after({ 'lib/prices.ex': more.replace('do: 1', 'do: Enum.sum([])') }), [false, true]);
  // The finding points to a place that has moved.
  assert.deepEqual(await after({ 'lib/prices.ex': `# Prices.\n${more}` }), [true, true]);
  assert.equal((await after({ 'lib/prices.ex': cacheClearingSource.replace('del', 'get') }))[1], false);
});

test('editing a macro invalidates the cache only if the injected code changes', async (t) => {
  const after = await cachedProjectEditor(t, {
    'lib/base.ex': macro('import Enum'),
    'lib/prices.ex': cacheClearingSource,
    'lib/updates.ex': inTransaction,
  });
  assert.deepEqual(await after({ 'lib/base.ex': `# Shared.\n${macro('import Enum')}` }), [false, true]);
  assert.equal((await after({ 'lib/base.ex': macro('alias Shop.Cachex') }))[1], false);
  assert.deepEqual(await after({ 'lib/base.ex': macro('import Enum') }), [true, true]);
});

test('findings do not depend on lint order when two modules import functions with the same name', async (t) => {
  const counterIn = (name: string, stored: string) => ({
    [`lib/${name}_store.ex`]: `defmodule ${name}.Backend do
  def store(key, value), do: ${stored}
end
defmodule ${name}.Store do
  import ${name}.Backend
  import Ecto.Query
  def put(key, value), do: store(key, value)
end`,
    [`lib/${name}.ex`]: `defmodule ${name} do\n  def bump(key), do: ${name}.Store.put(key, ${name}.Store.get(key) + 1)\nend`,
  });
  const texts = { ...counterIn('Local', '{key, value}'), ...counterIn('Shared', 'GenServer.call(Shared.Server, {key, value})') };
  const [cwd, home] = [directory(t, { 'mix.exs': mix, ...texts }), directory(t, {})];
  await check({ cwd, home, paths: ['lib/Shared.ex'] });
  const { report } = await check({ cwd, home });
  assert.deepEqual(report, (await check({ cwd })).report);
  assert.deepEqual(
    report.results.map((result: { path: string }) => result.path),
    ['lib/Shared.ex'],
  );
});

test('a run over more projects than the cache limit evicts none of them', async (t) => {
  const projects = Array.from({ length: 34 }, (_, at) => [
    [`app${at}/mix.exs`, mix],
    [`app${at}/lib/a.ex`, elapsedSource],
  ]);
  const run = { cwd: directory(t, Object.fromEntries(projects.flat())), home: directory(t, {}), suggesting: false };
  assert.ok((await check(run)).linted.includes('lib/a.ex'));
  assert.deepEqual((await check(run)).linted, []);
});

test('the callers of a module are linted again when it becomes a facade of the Repo, or ceases to be one', async (t) => {
  const facade = (target: string) => ({
    'lib/db.ex': `defmodule DB do\n  for name <- [:one, :update, :update!, :transaction], do: def(unquote(name)(x), do: ${target}.unquote(name)(x))\nend\n`,
  });
  const updates = inTransaction.replace(/[\w.]*Repo\./g, 'DB.');
  const after = await cachedProjectEditor(t, { 'lib/prices.ex': cacheClearingSource, 'lib/updates.ex': updates, ...facade('Other') });
  assert.deepEqual(await after(facade('Shop.Repo')), [true, true]);
  assert.deepEqual(await after({}), [false, true]);
  assert.equal((await after(facade('Other')))[1], false);
});
