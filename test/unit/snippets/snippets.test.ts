import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { createExtractor } from '../../../core/elixir/extract';
import { strategies } from '../../../core/libraries/libcluster';
import { emptyConfiguration } from '../../../core/lint/configuration';
import { lint } from '../../../core/lint/linter';
import { levelOf } from '../../../core/lint/severity';
import { isProjectFile } from '../../../core/project/manifests';
import { rules } from '../../../core/rules';
import { withSampleNames } from '../../../design/code/snippet-names';
import { parsedProject } from '../../support/project';
import { expand, filesOf, snippet, snippets } from '../../support/snippets';

const extract = await createExtractor();

/** The findings of files that form one project. */
function findingsIn(files: readonly { path: string; text: string }[]): readonly string[] {
  const manifest = 'defmodule MyApp.MixProject do\n  use Mix.Project\n  def project, do: [app: :my_app, version: "1.0.0"]\nend\n';
  const facts = files.map(({ path, text }) => extract(path, text));
  const texts = new Map(files.filter(({ path }) => isProjectFile(path)).map(({ path, text }) => [path, text]));
  const context = { rpcWrappers: [], project: parsedProject({ texts, facts: [...facts, extract('mix.exs', manifest)] }) };
  return facts.flatMap((file) => {
    assert.ok(!file.broken, `${file.path} cannot be parsed`);
    const { findings, failures } = lint(file, { rules, context, levelOf: (rule) => levelOf(emptyConfiguration, rule, file.path) });
    assert.deepEqual(failures, []);
    return findings.map(({ rule, message }) => `${rule.id}: ${message}`);
  });
}

test('no two snippets have the same body', () => {
  assert.equal(new Set(snippets.map(({ body }) => body.join('\n'))).size, snippets.length);
});

test('a snippet expands to its template verbatim, unless snippets/source overrides it', () => {
  const replaced = ['hash-ring/keeper.ex', 'horde/worker.ex', 'ra/config.exs', 'ra/machine.ex'];
  const prefixes: Record<string, string> = {
    'clocks/hybrid.ex': 'crdt-hybrid-clock',
    'clocks/vector.ex': 'crdt-vector-clock',
    'delta-crdt/neighbours.ex': 'crdt-neighbours',
    'mnesia/heal.ex': 'mnesia-partition',
  };
  const withoutSnippet = [...replaced, 'startup-probe/probe.ex'];
  const files = readdirSync('design/code', { recursive: true, encoding: 'utf8' }).map((file) => file.replaceAll('\\', '/'));
  // Skip test and drill templates: test snippets inline their helper, and test/elixir compiles them.
  for (const file of files.filter((one) => /\.exs?$/.test(one) && !/(?:test|drill)\.exs$/.test(one) && !withoutSnippet.includes(one))) {
    const text = readFileSync(`design/code/${file}`, 'utf8').replace(/^import Config\n\n/, '');
    const [, module = 'Thing'] = /^defmodule (\S+) do$/m.exec(text) ?? [];
    const path = `lib/${module
      .replace(/([a-z])([A-Z])/g, '$1_$2')
      .replaceAll('.', '/')
      .toLowerCase()}.ex${file.endsWith('s') ? 's' : ''}`;
    const name = file.replace(/\.exs?$/, '').replace(/[/_]/g, '-');
    const one = snippet(prefixes[file] ?? name.replace(/(^|-)(\w+)-\2$/, '$1$2'));
    assert.ok(
      [path, 'lib/my_app/thing.ex'].some((where) => `${expand(one, where)}\n`.startsWith(text)),
      file,
    );
  }
});

test('every snippet has a short informative title and a valid description', () => {
  const words = (text: string): readonly string[] => text.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  for (const { prefix, title, description } of snippets) {
    assert.match(title, /^[A-Z].{10,42}[^.]$/, `${prefix} needs a short title`);
    assert.ok(words(title).filter((word) => !words(prefix).includes(word)).length >= 2, `the title of ${prefix} repeats its prefix`);
    assert.match(description, /^\S.{10,238}\.$/, prefix);
    assert.doesNotMatch(description, /MyApp\.Thing|undefined/, prefix);
    for (const [, others = ''] of description.matchAll(/Use with (.*?)\./g))
      for (const [, other = ''] of others.matchAll(/`(.*?)`/g)) snippet(other);
  }
});

test('every sample name is a tab stop, and every snippet has one final cursor position', () => {
  for (const { prefix, body } of snippets) {
    const source = withSampleNames(body.join('\n'));
    assert.doesNotMatch(source.replace(/\$\{\d+:[^$}]+\}/g, ''), /MyApp|my_app|my_cluster|my_table/, prefix);
    assert.equal(source.match(/(?<!\\)\$0/g)?.length, 1, prefix);
  }
});

test('a name typed into a tab stop is replaced throughout the snippet', () => {
  const text = expand(snippet('ra-cluster'), 'lib/shop/orders.ex', { my_app: 'shop', my_cluster: 'orders', get: 'lookup' });
  assert.doesNotMatch(text, /my_|MyApp|def get|:get/);
  assert.match(text, /^defmodule Shop\.Orders\.Machine do$/m);
  assert.match(text, /\{Machine, :query, \[:lookup, \[key\]\]\}[\s\S]*def lookup\(key, state\)/);
});

test('Netsplit finds nothing in any snippet', () => {
  const found = snippets.flatMap((one) => filesOf(one).flatMap((file) => findingsIn([file]).map((finding) => `${one.prefix}: ${finding}`)));
  assert.deepEqual(found, []);
});

test('Netsplit finds nothing in snippets that are used together', () => {
  for (const prefixes of [
    ['ra-cluster', 'ra-config', 'ra-add-member', 'ra-remove-member', 'ra-query-stale'],
    ['ra-machine', 'ra-config', 'ra-start-cluster', 'ra-restart', 'ra-command', 'ra-query'],
    ['libcluster-topology', 'libcluster-supervisor', 'horde-supervisor', 'horde-worker', 'crdt-map', 'crdt-counter'],
    ['quorum-config', 'quorum-health', 'quorum-node-monitor', 'lease-machine', 'lease-holder', 'lease-fence'],
    ['mnesia-config', 'mnesia-table', 'mnesia-transaction', 'mnesia-partition'],
  ])
    assert.deepEqual(findingsIn(prefixes.flatMap((prefix) => filesOf(snippet(prefix)).slice(0, 1))), [], prefixes.join(', '));
});

test('prefixes are unique, and no snippet is offered in every file', () => {
  assert.equal(new Set(snippets.map(({ prefix }) => prefix)).size, snippets.length);
  for (const { prefix, include = [], exclude = [] } of snippets) {
    assert.ok(include.length + exclude.length > 0, prefix);
    for (const glob of [...include, ...exclude])
      assert.match(glob, /^\*\*\/|^[^/]*$/, 'VS Code compares the whole path, or the name alone');
  }
});

test('there is a snippet for every strategy of libcluster, with the keys that it needs', () => {
  const texts = snippets.filter(({ prefix }) => prefix.startsWith('libcluster')).map((one) => expand(one, 'config/runtime.exs'));
  for (const [strategy, { required }] of strategies) {
    const text = texts.find((one) => new RegExp(`strategy: ${strategy.replaceAll('.', '\\.')}(?:,|$)`, 'm').test(one));
    assert.ok(text, `${strategy} has no snippet`);
    for (const key of required) assert.match(text, new RegExp(`\\b${key}: `), `${strategy} lacks ${key}`);
  }
});

test("a snippet's module is named after its file", () => {
  const nameIn = (file: string) => /^defmodule (.*) do$/m.exec(expand(snippet('ra-store'), file))?.[1];
  assert.equal(nameIn('lib/my_app/inventory/machine.ex'), 'MyApp.Inventory.Machine');
  assert.equal(nameIn('lib\\my_app\\stock_level.ex'), 'MyApp.StockLevel');
  assert.equal(nameIn('apps/shop/lib/shop/lib/cart.ex'), 'Shop.Lib.Cart');
  assert.equal(nameIn('test/my_app/cart_test.exs'), 'MyApp.CartTest');
  assert.equal(nameIn('test/support/my_app/peers.ex'), 'MyApp.Peers');
  assert.equal(nameIn('/home/ann/notes/cart.ex'), 'Cart');
  assert.equal(nameIn('cart.ex'), 'Cart');
  assert.equal(nameIn('Untitled-1'), 'Untitled1');
});

test('a migration is named after its file, without the timestamp', () => {
  const nameIn = (file: string) => /^defmodule (.*) do$/m.exec(expand(snippet('oban-migration'), file, { 'MyApp.Repo': 'Shop.Repo' }))?.[1];
  assert.equal(nameIn('priv/repo/migrations/20300101120000_add_oban.exs'), 'Shop.Repo.Migrations.AddOban');
  assert.equal(nameIn('apps\\shop\\priv\\repo\\migrations\\20300101120000_add_v2_jobs.exs'), 'Shop.Repo.Migrations.AddV2Jobs');
});

test("a snippet's application name is derived from the file path", () => {
  for (const [path, app, module] of [
    ['/src/backend/lib/book_shop/orders/raft.ex', 'book_shop', 'BookShop'],
    ['/src/backend/lib/shop_web/live/raft.ex', 'shop', 'Shop'],
    ['/src/backend/lib/shop/orders/config/raft.ex', 'shop', 'Shop'],
    ['/var/lib/ci/book-shop/config/runtime.exs', 'book_shop', 'BookShop'],
    ['C:\\src\\Shop\\priv\\repo\\migrations\\1_a.exs', 'shop', 'Shop'],
    ['/src/shop_umbrella/config/runtime.exs', 'shop', 'Shop'],
    ['/src/all/apps/s3_sync/lib/raft.ex', 's3_sync', 'S3Sync'],
    ['/src/shop/test/netsplit/a.drill.exs', 'shop', 'Shop'],
    ['/src/shop/lib/mix/tasks/a.ex', 'shop', 'Shop'],
    ['/src/2030/config/runtime.exs', 'my_app', 'MyApp'],
    ['Untitled-1', 'my_app', 'MyApp'],
  ] as const) {
    assert.match(
      expand(snippet('ra-config'), path, {}, ''),
      new RegExp(`"${app}-ra-[^]*^ {2}config :${app}, ${module}\\.Raft, nodes:`, 'm'),
      path,
    );
  }
});

test('no snippet blocks on a session advisory lock, or overrides the timeout of a transaction lock', () => {
  for (const { prefix, body } of snippets) {
    const source = body.join('\n');
    assert.doesNotMatch(source, /pg_advisory_lock(?:_shared)?\(/, prefix);
    if (/pg_advisory_xact_lock/.test(source)) assert.doesNotMatch(source, /(?<!\.start\(.*)\btimeout:/, prefix);
  }
});
