/** Tests incremental analysis: caching between edits must not change findings, and files are parsed only on demand. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { emptySources, type Sources } from '../../../../core/analysis/sources/project-sources';
import { codeOf } from '../../../../core/analysis/summaries/project-code';
import { createExtractor } from '../../../../core/elixir/extract';
import { loadParser } from '../../../../core/elixir/parser';
import { lint } from '../../../../core/lint/linter';
import { applicableRulesIn, createPrefilter } from '../../../../core/lint/prefilter';
import { buildProject } from '../../../../core/project/build';
import { rules } from '../../../../core/rules/index';
import replicaNeverRepaired from '../../../../core/rules/partition/replica-never-repaired';
import { isLinear } from '../../../support/linear';
import { randomFrom } from '../../../support/random-changes';

const extract = await createExtractor();
const prefilter = createPrefilter(rules);

type Texts = Readonly<Record<string, string | undefined>>;

const edited = (sources: Sources, texts: Texts): Sources => sources.with(new Map(Object.entries(texts)));
const freshSources = (texts: Texts): Sources => edited(emptySources(extract), texts);

function findingsIn(sources: Sources, paths: readonly string[], isFiltered = true) {
  const project = buildProject({ root: '', texts: new Map(), sources });
  return paths.flatMap((path) => {
    const source = sources.at(path);
    if (!source) return [];
    const candidates = isFiltered ? applicableRulesIn(project, source, prefilter(source.text)) : rules;
    const { findings, failures } = lint(source.facts(), {
      rules,
      candidates,
      context: { project, rpcWrappers: [] },
      levelOf: (rule) => rule.severity,
    });
    assert.deepEqual(failures, []);
    return findings.map((finding) => ({ ...finding, path, rule: finding.rule.id }));
  });
}

const shop = {
  'lib/context.ex': `defmodule Shop.Context do
  defmacro __using__(_) do
    quote do
      alias Shop.Repo
      alias Shop.Prices, as: Known
      import Shop.Prices
      def expire(id), do: Cachex.del(__MODULE__, id)
      defoverridable expire: 1
    end
  end
end`,
  'lib/prices.ex': `defmodule Shop.Prices do
  def round(price) do
    price
  end

  def forget(id), do: Cachex.del(:prices, id)
end`,
};

const shopCallingInTransaction = (call: string, more = ''): Texts => ({
  ...shop,
  'lib/items.ex': `defmodule Shop.Items do
  use Shop.Context
  ${more}
  def change(item, changeset) do
    Repo.transaction(fn ->
      Repo.update!(changeset)
      ${call}
    end)
  end
end`,
});

/** Returns the path and source text of each call that `told-before-commit` blames for clearing a cache. */
function clearedAt(sources: Sources): readonly string[] {
  return findingsIn(sources, ['lib/items.ex'])
    .flatMap(({ rule, related = [] }) => (rule === 'told-before-commit' ? related.slice(-1) : []))
    .map(({ path = '', range }) => `${path} ${sources.at(path)?.text.slice(range.start, range.end)}`);
}

test('calls are followed through aliases, imports and functions injected by `use`', () => {
  assert.deepEqual(clearedAt(freshSources(shopCallingInTransaction('Known.forget(item.id)'))), ['lib/prices.ex Cachex.del']);
  assert.deepEqual(clearedAt(freshSources(shopCallingInTransaction('forget(item.id)'))), ['lib/prices.ex Cachex.del']);
  assert.deepEqual(clearedAt(freshSources(shopCallingInTransaction('expire(item.id)'))), ['lib/context.ex Cachex.del']);
  assert.deepEqual(clearedAt(freshSources(shopCallingInTransaction('expire(item.id)', 'def expire(_), do: :ok'))), []);
});

test('an injected `import` with `only:` covers just the listed functions', () => {
  const importing = (only: string) =>
    freshSources({
      ...shopCallingInTransaction('forget(item.id)'),
      'lib/context.ex': shop['lib/context.ex'].replace('import Shop.Prices', `$&, only: [${only}: 1]`),
    });
  assert.equal(clearedAt(importing('forget')).length, 1);
  assert.deepEqual(clearedAt(importing('round')), []);
});

test('callbacks are recognised through nested `use` macros and `use App, :server` dispatch', () => {
  const sources = freshSources({
    'lib/base.ex': 'defmodule Base do\n defmacro __using__(_) do\n quote do\n use GenServer\n use Base\n end\n end\nend',
    'lib/app.ex':
      'defmodule App do\n def server do\n quote do\n use Base\n end\n end\n defmacro __using__(which), do: apply(__MODULE__, which, [])\nend',
  });
  const callbackWith = (use: string) =>
    sources.of('lib/a.ex', `defmodule A do\n ${use}\n def init(x), do: x\nend`).facts().modules[0]?.functions[0]?.callback;
  assert.equal(callbackWith('use App, :server'), 'GenServer.init/1');
  assert.equal(callbackWith('use App, :other'), undefined);
});

test('editing a macro invalidates its users only if the injected code changes', () => {
  const before = freshSources(shopCallingInTransaction('forget(item.id)'));
  assert.equal(clearedAt(before).length, 1);
  const same = edited(before, { 'lib/context.ex': `# A comment.\n${shop['lib/context.ex']}` });
  assert.equal(same.at('lib/items.ex'), before.at('lib/items.ex'));
  assert.deepEqual(clearedAt(edited(same, { 'lib/context.ex': shop['lib/context.ex'].replace('import Shop.Prices', '') })), []);
});

test('findings that depend on a file persist while it has a syntax error', () => {
  const texts = shopCallingInTransaction('Shop.Prices.forget(item.id)');
  let sources = freshSources(texts);
  for (const typed of ['"', '"a', '"ab']) {
    const broken = { 'lib/prices.ex': shop['lib/prices.ex'].replace('    price\n', `    price <> ${typed}\n`) };
    sources = edited(sources, broken);
    assert.deepEqual(clearedAt(freshSources({ ...texts, ...broken })), []);
    assert.deepEqual(clearedAt(sources), ['lib/prices.ex Cachex.del']);
  }
});

test('files are parsed only on demand, and an edit reparses only the edited file', () => {
  const parsed = new Set<string>();
  const texts = {
    ...shopCallingInTransaction('forget(Shop.Names.of(item))'),
    'lib/names.ex': 'defmodule Shop.Names do\n  def of(item), do: item.id\nend',
  };
  const sources = edited(
    emptySources((path, ...rest) => parsed.add(path) && extract(path, ...rest)),
    texts,
  );
  clearedAt(sources);
  assert.ok(parsed.has('lib/prices.ex') && !parsed.has('lib/names.ex'));
  parsed.clear();
  clearedAt(edited(sources, { 'lib/items.ex': shopCallingInTransaction('forget(item.id)')['lib/items.ex'] }));
  assert.deepEqual([...parsed], ['lib/items.ex']);
});

for (const [directive, call] of [
  ['defdelegate drop(id), to: __MODULE__.Kept', 'drop'],
  ['import __MODULE__.Kept', 'drop'],
  ['import(Shop.Items.Kept)', 'drop'],
  ['require Shop.Items.Kept, as: Other', 'Other.drop'],
  ['alias(Shop.Items.Kept, as: Other)', 'Other.drop'],
  ['alias Shop.Items.Kept, warn: false, as: Other', 'Other.drop'],
  ['@implementation Shop.Items.Kept', '@implementation.drop'],
  ['# @doc """', 'Shop.Items.Kept.drop'],
]) {
  test(`callees and callers are resolved after ${directive}`, () => {
    const kept = 'defmodule Shop.Items.Kept do\n  def drop(id), do: Cachex.del(:items, id)\nend';
    const sources = freshSources({ ...shopCallingInTransaction(`${call}(item.id)`, directive), 'lib/kept.ex': kept });
    assert.deepEqual(clearedAt(sources), ['lib/kept.ex Cachex.del']);
    assert.equal(codeOf(sources).filesCalling({ module: 'Shop.Items.Kept', name: 'drop', isPrivate: false }).length, 2);
  });
}

const macro = (name: string, quoted: string): string =>
  `defmodule ${name} do\n defmacro __using__(_) do\n quote do\n${quoted}\n end\n end\nend`;

test('a macro is not reparsed for each `use` in other macros', () => {
  let read = 0;
  const counting = emptySources((...given) => {
    read++;
    return extract(...given);
  });
  const texts = { 'a.ex': macro('A', 'use B\n'.repeat(20)), 'b.ex': macro('B', 'use C\n'.repeat(20)), 'c.ex': macro('C', 'import D') };
  const sources = edited(counting, texts);
  assert.deepEqual(sources.macros.broughtBy('A', undefined)?.imports, [{ module: 'D' }]);
  assert.ok(read <= 6, `${read} times`);
  assert.deepEqual(edited(sources, { 'c.ex': macro('C', 'import E') }).macros.broughtBy('A', undefined)?.imports, [{ module: 'E' }]);
});

test('a macro is found even if a comment in another file contains its `defmodule` line', () => {
  const base = `# defmodule Shop.Context do\n${macro('Shop.Base', '')}`;
  assert.deepEqual(clearedAt(freshSources({ ...shopCallingInTransaction('forget(item.id)'), 'lib/base.ex': base })), [
    'lib/prices.ex Cachex.del',
  ]);
});

test('the search for a module name uses linear-time patterns and accepts regex metacharacters', (t) => {
  const text = `${'\n'.repeat(1000)}# Stock`;
  const code = codeOf(freshSources({ 'lib/a.ex': text }));
  // Not `RegExp.prototype.exec`: once that has been replaced, V8 runs every pattern of the process on a slow path.
  const { mock } = t.mock.method(globalThis, 'RegExp');
  const isNamed = code.isNamedElsewhere('Stock');
  const searches = mock.calls.map(({ result }) => result as RegExp);
  mock.restore();
  assert.equal(isNamed, false);
  // These patterns are built at run time, so regular-expressions.test.ts does not see them.
  assert.ok(searches.some(({ source }) => source.includes('Stock')));
  assert.deepEqual(
    searches.filter((pattern) => !isLinear(pattern)),
    [],
  );
  assert.equal(code.isNamedElsewhere(':a(b'), false);
});

test('a module lookup returns a file once, even if several of its modules share the last name segment', () => {
  const sources = freshSources({ 'lib/a.ex': ['A', 'B'].map((name) => `defmodule ${name} do\n defmodule State do\n end\nend\n`).join('') });
  assert.equal(sources.homesOf('A.State').length, 1);
  assert.equal(sources.homesEndingIn('State', () => true).length, 1);
});

test('an unused text search is evicted from the cache after many edits', () => {
  let sources = freshSources(shop);
  sources.where({ name: 'half a name', testFor: () => () => true });
  for (let edit = 0; edit < 200; edit++) sources = edited(sources, { 'lib/typed.ex': `${edit}` });
  assert.equal(sources.where({ name: 'half a name', testFor: () => () => false }).length, 0);
});

test('the attributes of a file are searched once, not for each function', (t) => {
  const code = codeOf(freshSources({ 'lib/a.ex': 'defmodule A do\n @limit 1\n def f, do: g()\n def g, do: 1\nend' }));
  const word = /Repo/;
  const { mock } = t.mock.method(word, 'test');
  assert.equal(code.mayReach('A.f', word, 1), false);
  assert.equal(mock.calls.filter(({ arguments: [text] }) => text.includes('@limit')).length, 1);
});

function exampleOf(name: string): Texts {
  const paths = readdirSync(`examples/${name}`, { recursive: true, encoding: 'utf8' }).filter((path) => /\.exs?$/.test(path));
  return Object.fromEntries(paths.sort().map((path) => [path.replaceAll('\\', '/'), readFileSync(`examples/${name}/${path}`, 'utf8')]));
}

for (const name of ['board', 'inventory', 'tickets']) {
  test(`random edits of ${name} give the findings of a fresh run, in another order and without the prefilter`, () => {
    const original = { ...exampleOf(name), ...shopCallingInTransaction('forget(item.id)') };
    const [texts, paths, random] = [{ ...original }, Object.keys(original), randomFrom(name.length)];
    const seen = new Set<string>();
    let sources = freshSources(texts);
    for (let round = 0; round < 8; round++) {
      for (let edit = 0; edit < 6; edit++) {
        const path = paths[random(paths.length)] ?? '';
        const lines = (texts[path] ?? original[path] ?? '').split('\n');
        lines.splice(random(lines.length), 1);
        const text = random(8) === 0 ? undefined : lines.join('\n');
        sources = edited(sources, { [path]: text });
        findingsIn(sources, [path]);
        texts[path] = extract(path, text ?? '').broken ? original[path] : text;
        sources = edited(sources, { [path]: texts[path] });
      }
      const told = (findings: readonly object[]) => findings.map((finding) => JSON.stringify(finding)).sort();
      const kept = told(findingsIn(sources, paths));
      assert.deepEqual(kept, told(findingsIn(freshSources(texts), [...paths].reverse(), false)));
      seen.add(kept.join());
    }
    assert.ok(seen.size > 2, 'The edits change the findings.');
  });
}

test('each snapshot while typing has the findings of a fresh run, even if queried after a later edit', () => {
  const texts: Record<string, string | undefined> = {
    ...shopCallingInTransaction('Shop.Stock.drop(item.id)'),
    'lib/stock.ex': 'defmodule Shop.Stock do\n  def drop(id), do: Shop.Typed.drop(id)\nend',
    'lib/rates.ex': `defmodule Shop.Rates do
  def get(id), do: Cachex.fetch(:rates, id, fn -> Shop.Repo.get(Shop.Rate, id) end)
  def change(rate, changeset) do
    Shop.Repo.update!(Shop.Rate.changeset(rate, changeset))
    Cachex.del(:rates, rate.id)
  end
end
defmodule Shop.Rate do
  use Ecto.Schema
  def nodes, do: :erpc.multicall(Node.list(), Shop.Rate, :nodes, [])
end`,
  };
  const told = (sources: Sources) => findingsIn(sources, Object.keys(texts)).map((finding) => JSON.stringify(finding));
  const typedAs = (body: string, name = 'Shop.Typed'): Texts => ({
    'lib/typed.ex': `defmodule ${name} do\n  def drop(id), do: ${body}\nend`,
  });
  const [idle, clearing, expiring] = [typedAs('id'), typedAs('Cachex.del(:prices, id)'), typedAs('Cachex.put(:rates, id, 1, ttl: 5)')];
  // The edits add and remove a call, add and remove a reference to a cache, and rename the module.
  const typed = [
    idle,
    typedAs('id + 1'),
    clearing,
    idle,
    idle,
    expiring,
    idle,
    clearing,
    typedAs('Cachex.del(:prices, id)', 'Other'),
    clearing,
  ];
  const expected = typed.map((file) => told(freshSources({ ...texts, ...file })));
  assert.equal(new Set(expected.map(String)).size, 3);
  for (const isLate of [false, true]) {
    let before: Sources | undefined;
    for (const [at, file] of typed.entries()) {
      const sources = edited(before ?? freshSources(texts), file);
      if (before && isLate) assert.deepEqual(told(before), expected[at - 1]);
      if (!isLate || at % 2 === 1) assert.deepEqual(told(sources), expected[at]);
      before = sources;
    }
  }
});

test('results that do not depend on the edited file stay cached across keystrokes', () => {
  const first = edited(freshSources(shop), { 'lib/typed.ex': 'defmodule Typed do\n  def f, do: 1\nend' });
  const before = codeOf(first).functionsOf('Shop.Prices');
  const second = edited(first, { 'lib/typed.ex': 'defmodule Typed do\n  def f, do: 12\nend' });
  assert.equal(codeOf(second).functionsOf('Shop.Prices'), before);
});

test('an incremental parse gives the same syntax tree as a full parse', async () => {
  const { read } = await loadParser();
  const random = randomFrom(1);
  for (const text of Object.values(exampleOf('inventory')) as string[]) {
    for (const typed of ['x', '\n', ' ', '"', '# 🙂', ' end ', '(', '-', '']) {
      const at = random(text.length);
      const changed = text.slice(0, at) + typed + text.slice(at + random(2));
      read('');
      const alone = read(changed);
      // Nodes are reused only from a tree that was itself parsed incrementally.
      read(`${text}\n`);
      read(text);
      assert.deepEqual(read(changed), alone);
    }
  }
});

test('`mentions` stays correct as keystrokes complete and break a word', () => {
  const around = (typed: string): Texts => ({ 'lib/a.ex': `${'# A line.\n'.repeat(200)}Ca${typed}ex${'\n# A line.'.repeat(200)}` });
  let sources = freshSources(around(''));
  for (const typed of ['c', 'ch', 'cxh', 'ch', '']) {
    sources = edited(sources, around(typed));
    assert.equal(codeOf(sources).mentions('Cachex'), typed === 'ch');
  }
});

test('a thousand `use`s do not read their macro a thousand times', () => {
  for (const head of ['_', ':other']) {
    let read = 0;
    const counting = emptySources((...source) => {
      read++;
      return extract(...source);
    });
    const uses = Array.from({ length: 1000 }, (_, at) => `use Shop.Context, :a${at}`).join('\n');
    const sources = edited(counting, { 'lib/context.ex': shop['lib/context.ex'].replace('(_)', `(${head})`) });
    sources.of('lib/a.ex', `defmodule A do\n${uses}\nend`).facts();
    assert.ok(read < 50, `${read} times`);
  }
});

test('other files are searched for the sender of a message only if its handler changes a copy that can be reported', () => {
  const parsesSender = (body: string): boolean => {
    const parsed = new Set<string>();
    const sources = edited(
      emptySources((path, ...rest) => parsed.add(path) && extract(path, ...rest)),
      {
        'lib/prices.ex': 'defmodule Prices do\n  def set(row), do: Phoenix.PubSub.broadcast(Bus, "prices", {:priced, row})\nend',
        'lib/storage.ex': `defmodule Storage do
  use GenServer
  def start_link(state), do: GenServer.start_link(__MODULE__, state, name: __MODULE__)
  def put(table, row), do: GenServer.cast(__MODULE__, {:put, table, row})
  def handle_cast({:put, table, row}, state) do
    :ets.insert(table, row)
    {:noreply, Map.put(state, :last, row)}
  end
end`,
        'lib/cart.ex': `defmodule Cart do
  use GenServer
  def init(state), do: {Phoenix.PubSub.subscribe(Bus, "prices"), state}
  def handle_info({:priced, row}, state) do
    ${body}
    {:noreply, Map.put(state, :last, row)}
  end
end`,
      },
    );
    const project = buildProject({ root: '', texts: new Map(), sources });
    Array.from(replicaNeverRepaired.check(sources.at('lib/cart.ex')?.facts() ?? assert.fail(), { project, rpcWrappers: [] }));
    return parsed.has('lib/prices.ex');
  };
  assert.deepEqual([':ets.insert(:prices, row)', 'IO.inspect(row)', 'Storage.put(state.table, row)'].map(parsesSender), [
    true,
    false,
    false,
  ]);
});
