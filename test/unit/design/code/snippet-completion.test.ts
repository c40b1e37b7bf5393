import { factsOf, sourcesOf } from '../../../support/snippet-needs';
import '../../../support/parser';
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { knownNamesIn } from '../../../../design/code/known-names';
import { belongsIn, completionAt, readsBuildEnvironment } from '../../../../design/code/snippet-completion';
import { bodyFor, isConfiguration, isTopology, type SnippetTarget } from '../../../../design/code/snippets';
import { expand, filesOf, snippet, snippets, snippetTexts } from '../../../support/snippets';

const offered = (before: string, path = '/src/shop/lib/a.ex') =>
  completionAt(snippets, before, path)?.snippets.map(({ prefix }) => prefix) ?? [];
const config = '/src/shop/config/runtime.exs';
const inModule = 'defmodule A do\n  def f(x), do: x\n  def g do\n    fn -> "do" end\n  end\n\n  ';
const inFunction = `${inModule}def h(x) do\n    `;

test('the snippet files have no prefixes, so VS Code does not offer the snippets by itself', () => {
  const entries = snippetTexts.flatMap((text) => Object.values<object>(JSON.parse(text)));
  assert.deepEqual(
    entries.filter((entry) => 'prefix' in entry),
    [],
  );
});

test('each prefix is offered exactly once at every keystroke from its first hyphen, and works in an untitled file', () => {
  for (const { prefix } of snippets) {
    const path = `/src/shop/${filesOf(snippet(prefix))[0]?.path}`;
    for (let length = prefix.indexOf('-') + 1 || prefix.length; length <= prefix.length; length++)
      assert.equal(offered(prefix.slice(0, length), path).filter((one) => one === prefix).length, 1, prefix);
    assert.equal(completionAt(snippets, prefix, undefined)?.snippets[0]?.prefix, prefix);
  }
});

test('no snippet is offered at the end of any word or line of the examples and templates', () => {
  const files = ['examples', 'design/code', 'test/fixtures/typing'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).flatMap((file) => (/\.exs?$/.test(file) ? `${folder}/${file}` : [])),
  );
  assert.ok(files.length > 300);
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    for (const { index } of text.matchAll(/(?<=[\w-])(?!\w)|$/gm))
      assert.deepEqual(completionAt(snippets, text.slice(0, index), undefined)?.snippets ?? [], [], `${file}, offset ${index}`);
  }
});

test('typing `ra` or `libcluster` lists its snippets only outside functions', () => {
  for (const before of ['', '\uFEFF', inModule, inModule.replaceAll('\n', '\r\n')])
    assert.ok(offered(`${before}ra`).includes('ra-machine'));
  assert.ok(offered('ra').every((prefix) => prefix.startsWith('ra-')));
  assert.ok(offered('import Config\n\nif config_env() == :prod do\n  libcluster', config).includes('libcluster-topology'));
  for (const before of [
    inFunction,
    `${inFunction}if x do\n`,
    `${inModule}test "a" do\n`,
    `${inModule}def i(x), do:\n`,
    `${inModule}@a [\n`,
    'f = fn ->\n',
  ])
    for (const word of ['ra', 'libcluster']) assert.deepEqual(offered(before + word), [], before);
  for (const word of ['r', 'rat', 'raft', 'lib', 'oban', 'end', ':ra']) assert.deepEqual(offered(word), [], word);
});

test('the first snippet offered fits the context: a module in an empty file, a function in a module', () => {
  assert.equal(offered('ra-')[0], 'ra-cluster');
  assert.deepEqual(offered(`${inModule}ra-c`), ['ra-command', 'ra-cluster']);
});

test('a prefix without a hyphen completes only outside modules', () => {
  for (const word of ['presence', 'relay', 'shards']) {
    assert.deepEqual(offered(`${inModule}end\n${word}`), [word]);
    for (const before of [inModule, inFunction]) assert.deepEqual(offered(before + word), []);
  }
});

test('variables, subtractions, comments and strings get no snippet', () => {
  for (const before of [
    'shards = load()\nshards',
    '{:ok, relay} = start()\nrelay',
    `${inModule}def left(lease) do\n  lease-`,
    `${inFunction}y = hash-`,
    `${inFunction}max(x, local-`,
    '# ra-',
    '@moduledoc """\nread-repair',
    '~H"""\n<p class="\n  ring-',
  ])
    assert.deepEqual(offered(before), [], before);
  assert.deepEqual(offered(`${inFunction}lease = x\n  end\n\n  lease-c`), ['lease-clock-skew']);
});

test('a snippet is offered only in the files where it belongs', () => {
  assert.deepEqual(offered('ra-co'), ['ra-command']);
  assert.deepEqual(offered('ra-co', config), ['ra-config']);
  assert.deepEqual(offered('ra-co', '/c:/.work/shop/config/dev.exs'), ['ra-config']);
  assert.deepEqual(offered('ra-co', '/src/shop/mix.exs'), []);
  assert.deepEqual(offered(`${inFunction}children = [libcluster-`), ['libcluster-supervisor']);
});

const project = { app: 'shop', dependencies: [], files: new Map() };

function inserted(prefix: string, target: SnippetTarget): string {
  return expand({ ...snippet(prefix), body: [bodyFor(snippet(prefix), target)] }, 'lib/a.ex', {}, '/src/backend/');
}

test('a completed snippet has the names of the project, whatever its folder is called', () => {
  for (const one of snippets) assert.equal(inserted(one.prefix, { project, path: 'lib/a.ex' }), expand(one, 'lib/a.ex', {}, '/src/shop/'));
  assert.match(inserted('postgres-lock', { project: { ...project, repo: 'DB.Main' } }), /DB\.Main, as: Repo$/m);
  assert.match(
    inserted('ra-machine', { project: { ...project, app: 'my_api', module: 'MyAPI' }, path: 'lib/my_api/kv.ex' }),
    /^defmodule MyAPI\.Kv do/,
  );
  assert.match(inserted('ra-config', {}), /^ {2}config :backend, Backend\.Raft,/m);
});

test('a snippet refers to the module that an earlier snippet defined', () => {
  const sources = sourcesOf({
    'mix.exs': 'defmodule Shop.MixProject do\n  def project, do: [app: :shop]\nend\n',
    'lib/shop/ledger.ex': expand(snippet('ra-cluster'), 'lib/shop/ledger.ex'),
    'lib/shop/ids.ex': expand(snippet('ids-snowflake'), 'lib/shop/ids.ex'),
    'lib/shop/mailer.ex': expand(snippet('one-instance'), 'lib/shop/mailer.ex'),
  });
  const known = knownNamesIn('defmodule Notes do\n  # @behaviour :ra_machine\nend', undefined, sources);
  assert.match(inserted('ra-config', { project, known }), /^ {2}config :shop, Shop\.Ledger, nodes:/m);
  assert.match(inserted('ra-config', { known }), /^ {2}config :shop, Shop\.Ledger, nodes:/m);
  assert.match(inserted('ra-query', { project, known }), /\{Shop\.Ledger\.Machine, :query, \[:get/);
  assert.match(inserted('ids-config', { project, known }), /^ {2}config :shop, Shop\.Ids, number:/m);
  assert.match(inserted('one-instance-config', { project, known }), /^config :shop, Shop\.Mailer, run:/m);
});

test('a snippet takes a module name that is free', () => {
  const head = (...names: string[]) => {
    const known = knownNamesIn(names.map((name) => `defmodule ${name} do\nend\n`).join(''));
    return inserted('ra-cluster', { project, path: 'lib/shop/orders.ex', known }).split('\n')[0];
  };
  assert.equal(head('Shop.Order'), 'defmodule Shop.Orders do');
  assert.equal(head('Shop.Orders'), 'defmodule Shop.Orders.Raft do');
  assert.equal(head('Shop.Orders', 'Shop.Orders.Raft'), 'defmodule Shop.Orders.Raft2 do');
});

test('a snippet takes no module name that another file defines', async () => {
  const mix = 'defmodule Shop.MixProject do\n  def project, do: [app: :shop]\nend\n';
  const facts = await factsOf({ 'mix.exs': mix, 'lib/legacy.ex': 'defmodule Shop do\n  defmodule Orders do\n  end\nend\n' });
  assert.match(inserted('ra-cluster', { project: facts, path: 'lib/shop/orders.ex' }), /^defmodule Shop\.Orders\.Raft do/);
});

test('a second topology takes a free name, and nothing else in it changes', () => {
  const namesIn = (text: string) => [...new Set(knownNamesIn(text).topologies)];
  for (const { prefix } of snippets.filter(isTopology)) {
    const first = inserted(prefix, { project });
    const second = inserted(prefix, { project, known: knownNamesIn(first) });
    const [[name, ...others], third] = [namesIn(second), inserted(prefix, { project, known: knownNamesIn(`${first}\n${second}`) })];
    assert.deepEqual([namesIn(first), others, namesIn(third)], [['shop'], [], [`${name}2`]], prefix);
    assert.equal(second.replaceAll(new RegExp(`(?<=topologies: \\[\\s*)${name}:`, 'g'), 'shop:'), first, prefix);
  }
});

test('a child specification gets a comma only before another child', () => {
  assert.match(inserted('libcluster-supervisor', { after: '\n  # The database.\n  Shop.Repo\n]' }), /\},$/);
  for (const after of ['', '\n]', ', Shop.Repo]']) assert.match(inserted('libcluster-supervisor', { after }), /\}$/);
});

test('the usual snippet comes first, and long ones come last', () => {
  assert.equal(offered('libcluster-', config)[0], 'libcluster-topology');
  const [, ...others] = offered('ra-');
  const isLong = others.map((prefix) => snippet(prefix).body.length > 250);
  assert.equal(isLong.indexOf(true), isLong.lastIndexOf(false) + 1);
});

test('a snippet that reads the environment is listed in every configuration file, and belongs in none that a build evaluates', () => {
  const settings = snippets.filter(isConfiguration);
  const reading = settings.filter(({ body }) => /System\.\w+_env/.test(body.join()));
  assert.ok(reading.includes(snippet('libcluster-dns-poll')) && !reading.includes(snippet('oban-config')));
  for (const name of ['config', 'prod', 'prod.secret', 'staging', 'runtime', 'releases', 'dev', 'dev.secret', 'test', 'test.local']) {
    const path = `/src/shop/config/${name}.exs`;
    const misplaced = ['config', 'prod', 'prod.secret', 'staging'].includes(name) ? reading : [];
    for (const one of settings) {
      assert.ok(offered(one.prefix, path).includes(one.prefix), `${one.prefix} in ${name}`);
      assert.equal(readsBuildEnvironment(one, path), misplaced.includes(one), `${one.prefix} in ${name}`);
      assert.equal(belongsIn(one, path), !misplaced.includes(one), `${one.prefix} in ${name}`);
    }
  }
  assert.equal(readsBuildEnvironment(snippet('ra-config'), '../../config/runtime.exs'), false);
  assert.deepEqual(offered('libcluster-dns-p'), []);
});
