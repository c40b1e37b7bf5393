/** Tests how the review treats unused components, and libraries that are used only through another dependency. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { clusterEvidenceOf } from '../../../../core/project/evidence';
import { documentOf } from '../../../../core/review/document';
import { reviewMarkdown } from '../../../../core/review/markdown';
import { reviewProject } from '../../../../core/review/review';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

type Files = Readonly<Record<string, string>>;

const module = (name: string, body: string) => `defmodule ${name} do\n${body}\nend\n`;
const mix = (deps: string, more = '') =>
  module(
    'App.MixProject',
    `use Mix.Project\ndef project, do: [app: :app, deps: [${deps}]${more}]\ndef application, do: [mod: {App.Application, []}]`,
  );

function review(children: string, more: Files = {}) {
  const files: Files = {
    'mix.exs': mix('{:libcluster, "~> 3.3"}'),
    'lib/application.ex': module(
      'App.Application',
      `use Application\ndef start(_, _) do\nchildren = ${children}\nSupervisor.start_link(children, strategy: :one_for_one)\nend`,
    ),
    ...more,
  };
  const texts = new Map(Object.entries(files).filter(([path]) => !/\.exs?$/.test(path)));
  const facts = Object.entries(files).flatMap(([path, text]) => (/\.exs?$/.test(path) ? [extract(path, text)] : []));
  return reviewProject({ project: parsedProject({ texts, facts }), name: 'app', findings: [], textOf: (path) => files[path] });
}

const reviewText = (children: string, more?: Files) => reviewMarkdown(documentOf(review(children, more)), true);
const unused = (children: string, more?: Files) =>
  review(children, more).parts.flatMap(({ items }) => items.map((item) => item.unused ?? 'used'));
const web = (body: string): Files => ({ 'lib/page.ex': module('App.Page', `use Phoenix.LiveView\n${body}`) });

const registry = '{Horde.Registry, name: App.Names, keys: :unique, members: :auto}';
const supervisor = '{Horde.DynamicSupervisor, name: App.Pool, strategy: :one_for_one}';
const ownRegistry = {
  'lib/names.ex': module(
    'App.Names',
    'use Horde.Registry\ndef start_link(_), do: Horde.Registry.start_link(__MODULE__, [keys: :unique], name: __MODULE__)\ndef init(o), do: Horde.Registry.init([members: members()] ++ o)\ndefp members, do: Enum.map(Node.list(), &{__MODULE__, &1})',
  ),
};
const presence = { 'lib/presence.ex': module('App.Presence', 'use Phoenix.Presence, otp_app: :app') };
const ring = { 'lib/ring.ex': module('App.Ring', 'def owner(key), do: Enum.max_by([node() | Node.list()], &:erlang.phash2({key, &1}))') };
const scopes = 'def boot, do: :syn.add_node_to_scopes([:rooms])';
const crdt = '[{DeltaCrdt, crdt: DeltaCrdt.AWLWWMap, name: App.Map}]';

const cases: readonly (readonly [title: string, children: string, files: Files, ...expected: string[]])[] = [
  ['a registry that is only started', `[${registry}]`, {}, 'only started'],
  ['a registry that only gets members', `[${registry}]`, web('def f(m), do: Horde.Cluster.set_members(App.Names, m)'), 'only started'],
  ['a registry that only tests use', `[${registry}]`, { 'test/a_test.exs': 'Horde.Registry.lookup(App.Names, 1)' }, 'only started'],
  ['a registry in a via tuple', `[${registry}]`, web('def via(id), do: {:via, Horde.Registry, {App.Names, "a#{id}"}}'), 'used'],
  ['a registry in nested options', `[${registry}, {Acme, registry: [name: App.Names]}]`, {}, 'used'],
  ['a registry whose entries are called members', `[${registry}]`, web('def members, do: Horde.Registry.select(App.Names, [])'), 'used'],
  ['a registry that is read', `[${registry}]`, web('def f, do: Horde.Registry.lookup(App.Names, 1)'), 'used'],
  ['a registry that a library is given', `[${registry}, {Acme, registry: App.Names}]`, {}, 'used'],
  [
    'a registry named in the configuration',
    `[${registry}]`,
    { 'config/config.exs': 'import Config\nconfig :acme, registry: App.Names' },
    'used',
  ],
  ['a registry used in a macro', `[${registry}]`, web('defmacro m, do: quote(do: Horde.Registry.lookup(App.Names, 1))'), 'used'],
  ['a registry with a computed name', `[${registry}]`, web('def f(a), do: Horde.Registry.lookup(Module.concat(App, a), 1)'), 'used'],
  [
    'one of two registries',
    `[${registry}, ${registry.replace('Names', 'Others')}]`,
    web('def f, do: Horde.Registry.lookup(App.Others, 1)'),
    'only started',
    'used',
  ],
  ['a registry module that is only started', '[App.Names]', ownRegistry, 'only started'],
  ['a registry module in use', '[App.Names]', { ...ownRegistry, ...web('def f, do: Horde.Registry.lookup(App.Names, 1)') }, 'used'],
  ['a supervisor without children', `[${supervisor}]`, {}, 'only started'],
  ['a supervisor with children', `[${supervisor}]`, web('def f(c), do: Horde.DynamicSupervisor.start_child(App.Pool, c)'), 'used'],
  ['a scope without names or groups', '[]', web(scopes), 'only started'],
  ['a scope with a group', '[]', web(`${scopes}\ndef f, do: :syn.members(:rooms, 1)`), 'used'],
  ['a CRDT that is only started', crdt, {}, 'only started'],
  ['a CRDT that is written', crdt, web('def f, do: DeltaCrdt.put(App.Map, 1, 2)'), 'used'],
  [
    'a CRDT that is written by its pid',
    '[]',
    web('def f, do: with({:ok, p} <- DeltaCrdt.start_link(M, name: N), do: DeltaCrdt.put(p, 1, 2))'),
    'used',
  ],
  ['a presence that tracks nothing', '[App.Presence]', presence, 'only started'],
  ['a presence that tracks', '[App.Presence]', { ...presence, ...web('def f, do: App.Presence.track(self(), "t", 1, %{})') }, 'used'],
  ['a ring without callers', '[]', ring, 'used'],
  ['a start in development', 'if(Mix.env() == :dev, do: [{Highlander, App.Job}], else: [])', {}, 'not in production'],
  ['a start outside tests', 'if(Mix.env() == :test, do: [], else: [{Highlander, App.Job}])', {}, 'used'],
];

for (const [title, children, files, ...expected] of cases)
  test(`${title} counts as: ${expected.join(', ')}`, () => assert.deepEqual(unused(children, files), expected));

test('an unused component is shown, but gives no rating and no consistency model', () => {
  const text = reviewText(`[${registry}]`);
  assert.match(text, /Not rated.*Not counted \(started, but no use found\): Horde registries\. \(`lib\/application\.ex:4`\)/s);
  assert.doesNotMatch(text, /Moderate|per side|two holders|Can register/);
});

test('an election without callers is still rated, and has a note', () => {
  const leader = { 'lib/leader.ex': module('App.Leader', 'def leader?, do: Enum.min([node() | Node.list()]) == node()') };
  const notes = (files: Files) => review('[]', files).parts.flatMap(({ items }) => items.map(({ note }) => note));
  assert.match(reviewText('[]', leader), /High:/);
  assert.match(notes(leader).join(), /No other code names its module/);
  assert.doesNotMatch(notes({ ...leader, ...web('def f, do: App.Leader.leader?()') }).join(), /No other code/);
});

test('a module mentioned in a script, or part of a package, gets no "no callers" note', () => {
  const hasNote = (more: Files) => JSON.stringify(review('[]', { ...ring, ...more }).parts).includes('No other code names');
  assert.equal(hasNote({}), true);
  assert.equal(hasNote({ 'rel/env.sh.eex': 'bin/app eval "App.Ring.owner(1)"' }), false);
  assert.equal(hasNote({ 'mix.exs': mix('{:libcluster, "~> 3.3"}', ', package: []') }), false);
});

test('`:syn` groups carry no split-brain risk, but `:syn` registrations do', () => {
  assert.doesNotMatch(reviewText('[]', web('def f, do: :syn.join(:rooms, 1, self())')), /Moderate|One process is stopped/);
  assert.match(reviewText('[]', web('def f, do: :syn.register(:rooms, 1, self())')), /Moderate/);
});

test('discovery that starts only in development is reported as not running', () => {
  assert.match(
    reviewText('if(Mix.env() == :dev, do: [{Cluster.Supervisor, [[]]}], else: [])'),
    /No running discovery.*only in development or tests/s,
  );
});

test('flags in remote.vm.args are not attributed to the node', () => {
  assert.match(reviewText('[]', { 'rel/remote.vm.args.eex': '-hidden\n' }), /by default a full mesh/);
  assert.match(reviewText('[]', { 'rel/vm.args.eex': '-hidden\n' }), /turns automatic meshing off/);
});

const hex = (name: string, required = '', optional = false) =>
  `  "${name}": {:hex, :${name}, "1.0.0", "aa", [:mix], [${required && `{:${required}, "~> 1.0", [hex: :${required}, repo: "hexpm", optional: ${optional}]}`}], "hexpm", "bb"},\n`;
const locked = (dependency: string, ...entries: string[]): Files => ({
  'mix.exs': mix(`{:libcluster, "~> 3.3"}, ${dependency}`),
  'mix.lock': `%{\n${entries.join('')}${hex('horde', 'delta_crdt')}${hex('delta_crdt')}}\n`,
});

test('a transitive cluster library is mentioned first, and makes the risk unknown', () => {
  const repo = { 'lib/repo.ex': module('App.Repo', 'use Ecto.Repo, adapter: Ecto.Adapters.Postgres') };
  const text = reviewText('[App.Repo]', { ...repo, ...locked('{:acme, "~> 1.0"}', hex('acme', 'inner'), hex('inner', 'horde')) });
  assert.match(text, /model\n\nUnknown for `horde` \(through `acme`\)\. Otherwise strong/);
  assert.match(text, /risk\n\nUnknown for `horde` \(through `acme`\)/);
  assert.doesNotMatch(text, /delta_crdt/);
});

test('optional, test-only and leftover lock entries do not count as transitive libraries', () => {
  const wrappers = (files: Files) => review('[]', files).scope.wrappers;
  assert.deepEqual(wrappers(locked('{:acme, "~> 1.0"}', hex('acme', 'horde', true))), []);
  assert.deepEqual(wrappers(locked('{:acme, "~> 1.0", only: :test}', hex('acme', 'horde'))), []);
  assert.deepEqual(wrappers(locked('{:acme, "~> 1.0"}', hex('acme'))), []);
});

test('a locked library that nothing requires is noted as possibly coming from a Git dependency', () => {
  const files = locked('{:acme, github: "a/acme"}', '  "acme": {:git, "https://example.com/acme.git", "aa", []},\n');
  assert.match(
    reviewText('[]', files),
    /`mix.lock` has `horde`, which may be left over or come from Git dependencies that were not read: `acme`/,
  );
});

test('a started registry counts as used if a dependency wraps its library', () => {
  assert.deepEqual(unused(`[${registry}]`, locked('{:acme, "~> 1.0"}', hex('acme', 'horde'))), ['used']);
});

test('discovery that is configured but never started is shown as "not started"', () => {
  const config = { 'config/config.exs': 'import Config\nconfig :libcluster, topologies: [lan: [strategy: Cluster.Strategy.Gossip]]\n' };
  assert.match(reviewText('[]', config), /\| Discovery \| `libcluster`, not started \| No code that starts/);
});

test('Horde without members merges nothing after a partition', () => {
  const pool = (init: string): Files => ({
    ...web('def f(c), do: Horde.DynamicSupervisor.start_child(App.Pool, c)'),
    'lib/pool.ex': module(
      'App.Pool',
      `use Horde.DynamicSupervisor\ndef start_link(o), do: Horde.DynamicSupervisor.start_link(__MODULE__, o, name: __MODULE__)\ndef init(o), do: Horde.DynamicSupervisor.init(${init})`,
    ),
  });
  const after = (children: string, files: Files) => review(children, files).parts.map(({ glance }) => glance[2]);
  const [alone, merged] = [['Duplicates remain without `members`'], ['Duplicates stop if they share a registered name']];
  assert.deepEqual(after('[App.Pool]', pool('strategy: :one_for_one')), alone);
  assert.deepEqual(after('[App.Pool]', pool('strategy: :one_for_one, members: :auto')), merged);
  assert.deepEqual(after('[App.Pool]', pool('[strategy: :one_for_one] ++ o')), merged);
  const joins = { 'lib/join.ex': module('App.Join', 'def f(all), do: Horde.Cluster.set_members(App.Pool, all)') };
  assert.deepEqual(after('[App.Pool]', { ...pool('strategy: :one_for_one'), ...joins }), merged);
  const named = web('def f, do: GenServer.start_link(A, [], name: {:via, Horde.Registry, {App.Names, 1}})');
  assert.deepEqual(after('[{Horde.Registry, name: App.Names, keys: :unique}]', named), alone);
});

test("Redis is not listed as a service if only Redix's parser is used", () => {
  const services = (body: string) =>
    review('[]', { 'mix.exs': mix('{:redix, "~> 1.1"}'), ...web(body) }).scope.services.map(({ name }) => name);
  assert.deepEqual(services('def f(b), do: Redix.Protocol.parse(b)'), []);
  assert.deepEqual(services('def f(b), do: Redix.command(:r, Redix.Protocol.parse(b))'), ['redix']);
});

test('a Repo that is never started has no row in the partition table', () => {
  const repo = { 'lib/repo.ex': module('App.Repo', 'use Ecto.Repo, adapter: Ecto.Adapters.Postgres') };
  const rows = (children: string) => documentOf(review(children, repo)).cut.rows.length;
  assert.deepEqual([rows('[App.Repo]'), rows('[\n# App.Repo\n]')], [1, 0]);
});

test('a registry module is local to its node only if its options are known to lack members', () => {
  const verdict = (options: string, init: string) =>
    review('[Names]', {
      'lib/names.ex': module(
        'Names',
        `use Horde.Registry\ndef start_link(given), do: Horde.Registry.start_link(__MODULE__, ${options}, name: __MODULE__)
def init(options) do\n${init}\nHorde.Registry.init(options)\nend\ndef find(id), do: Horde.Registry.lookup(Names, id)`,
      ),
    }).verdict.text;
  assert.match(verdict('[keys: :unique]', ''), /local to each node/);
  assert.match(verdict('[keys: :unique, members: :auto]', ''), /both sides/);
  assert.match(verdict('given', ''), /both sides/);
  assert.match(verdict('[keys: :unique]', 'options = options ++ more()'), /both sides/);
});

test('a deployed package is an application for both the rules and the review', () => {
  const evidence = (options: string, texts: Files = {}) => {
    const project = parsedProject({
      texts: new Map(Object.entries(texts)),
      facts: [extract('mix.exs', mix('', `, package: []${options}`))],
    });
    return [clusterEvidenceOf(project), reviewProject({ project, name: 'app', findings: [], textOf: project.textOf }).cluster.evidence];
  };
  const image = 'FROM elixir:1.17\nRUN mix release\n';
  assert.deepEqual(evidence(''), ['package', 'package']);
  assert.deepEqual(evidence('', { 'examples/Dockerfile': image }), ['package', 'package']);
  assert.deepEqual(evidence('', { Dockerfile: image }), ['none', 'none']);
  assert.deepEqual(evidence(', releases: [app: []]'), ['none', 'none']);
});

test('Raft members named by host combined with discovery by IP address give a review action', () => {
  const dnsPoll = 'Cluster.Strategy.DNSPoll, config: [query: "app.internal", node_basename: "app"]';
  const configured = 'Enum.map(Application.fetch_env!(:app, __MODULE__)[:nodes], &{:kv, &1})';
  const actionAt = (settings: string, strategy = dnsPoll, servers = configured) =>
    review(`[{Cluster.Supervisor, [[app: [strategy: ${strategy}]]]}, App.Raft]`, {
      'mix.exs': mix('{:libcluster, "~> 3.3"}, {:ra, "~> 2.0"}'),
      'config/runtime.exs': `import Config\n${settings}`,
      'lib/raft.ex': module('App.Raft', `def form, do: :ra.start_cluster(:default, :kv, machine(), ${servers})`),
    }).actions.find(({ fix }) => fix.startsWith('Raft members'))?.at.path;
  const named = 'config :app, App.Raft, nodes: [:app@a, :app@b, :app@c]';
  assert.equal(
    actionAt(`if config_env() in [:dev, :test] do\nconfig :app, App.Raft, nodes: [node()]\nelse\n${named}\nend`),
    'config/runtime.exs',
  );
  assert.equal(actionAt('', dnsPoll, '[{:kv, :app@a}, {:kv, :app@b}, {:kv, :app@c}]'), 'lib/raft.ex');
  assert.equal(actionAt(named, 'Cluster.Strategy.Gossip'), undefined);
  assert.equal(actionAt(`if config_env() == :dev do\n${named}\nend`), undefined);
  assert.equal(actionAt(named.replace('nodes:', 'admins:')), undefined);
  assert.equal(actionAt('config :app, App.Raft, nodes: [:"app@10.0.0.1", :"app@10.0.0.2"]'), undefined);
});
