import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { allowsNewerThan, isKnownToBeAtLeast } from '../../../../core/libraries/versions';
import { isMisspelling } from '../../../../core/lint/coverage';
import { lint } from '../../../../core/lint/linter';
import type { Rule } from '../../../../core/lint/rule';
import { documentOf } from '../../../../core/review/document';
import { reviewMarkdown } from '../../../../core/review/markdown';
import { reviewProject } from '../../../../core/review/review';
import { rules } from '../../../../core/rules';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

type Texts = Readonly<Record<string, string>>;

/** A plain version in `dependencies` goes into mix.lock. A requirement with an operator goes only into mix.exs. */
function projectOf(dependencies: Texts, files: Texts) {
  const all = Object.entries(dependencies);
  const isLocked = (version: string) => /^\d/.test(version);
  const deps = all.map(([name, version]) => `{:${name}, "${isLocked(version) ? '>= 0.0.0' : version}"}`);
  const lock = all.flatMap(([name, version]) =>
    isLocked(version) ? `"${name}": {:hex, :${name}, "${version}", "", [:mix], [], "hexpm", ""}` : [],
  );
  const texts = Object.entries({
    'mix.exs': `defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [${deps.join(', ')}]]\nend\n`,
    'mix.lock': `%{\n${lock.join(',\n')}\n}\n`,
    ...files,
  });
  const facts = texts.flatMap(([path, text]) => (/\.exs?$/.test(path) ? [extract(path, text)] : []));
  return { facts, project: parsedProject({ texts: new Map(texts.filter(([path]) => !/\.exs?$/.test(path))), facts }) };
}

function findings(id: string, dependencies: Texts, files: Texts) {
  const { facts, project } = projectOf(dependencies, files);
  const options = {
    rules: rules.filter((rule) => rule.id === id),
    context: { rpcWrappers: [], project },
    strict: true,
    levelOf: ({ severity }: Rule) => severity,
  };
  assert.equal(options.rules.length, 1);
  return facts.flatMap((file) => lint(file, options).findings);
}

const severities = (id: string, dependencies: Texts, files: Texts) =>
  findings(id, dependencies, files)
    .map(({ severity }) => severity)
    .join();
const review = (dependencies: Texts, files: Texts) =>
  reviewProject({ project: projectOf(dependencies, files).project, name: 'shop', findings: [], textOf: (path) => files[path] });
const code = (body: string) => ({ 'lib/shop.ex': `defmodule Shop do\n  def run(x) do\n    ${body}\n  end\nend\n` });
const config = (text: string) => ({ 'config/config.exs': `import Config\n\n${text}\n` });
const topology = (strategy: string, options: string) =>
  config(`config :libcluster, topologies: [shop: [strategy: ${strategy}, config: [${options}]]]`);
const readsTopologies = { 'lib/app.ex': 'defmodule App do\n  def topologies, do: Application.get_env(:libcluster, :topologies)\nend\n' };
const replicas = { 'compose.yaml': 'services:\n  web:\n    build: .\n    scale: 3\n' };

test('a requirement allows newer versions as in Mix', () => {
  const allowing = ['', '~> 3.3', '~> 3.5.0', '>= 1.0.0', '~> 2.0 or ~> 3.0', '>= 3.0.0 and < 4.0.0', '~> 4.0'];
  const others = ['~> 2.0', '~> 3.3.0', '3.5.0', '== 3.4.1', '<= 3.5.0', '~> 3.0 and < 3.5.0'];
  assert.deepEqual(
    [...allowing, ...others].filter((requirement) => allowsNewerThan(requirement, '3.5.0')),
    allowing,
  );
});

test('a version is known by the lock, or by a requirement that allows nothing older', () => {
  const certain = ['~> 2.24', '>= 2.24.0 and < 3.0.0', '2.24.1', '~> 2.24 or ~> 3.0'];
  const others = ['', '~> 2.18', '< 2.25.0', '!= 2.24.0', '~> 2.24 or ~> 2.18'];
  assert.deepEqual(
    [...certain, ...others].filter((requirement) => isKnownToBeAtLeast({ requirement }, '2.24')),
    certain,
  );
  assert.equal(isKnownToBeAtLeast({ locked: '2.24.0', requirement: '~> 2.18' }, '2.24'), true);
  assert.equal(isKnownToBeAtLeast({ locked: '2.23.1', requirement: '~> 2.24' }, '2.24'), false);
  assert.equal(isKnownToBeAtLeast(undefined, '2.24'), false);
});

test('isMisspelling accepts typos, but not merely similar names', () => {
  for (const [name, known] of [
    ['brodcast', 'broadcast'],
    ['membres', 'members'],
    ['where_is_name', 'whereis_name'],
    ['Gosip', 'Gossip'],
  ] as const)
    assert.ok(isMisspelling(name, known), name);
  for (const [name, known] of [
    ['get_members', 'set_members'],
    ['restart', 'start'],
    ['subscribe!', 'subscribe'],
    ['pop', 'put'],
    ['members2', 'members'],
  ] as const)
    assert.ok(!isMisspelling(name, known), name);
});

// Each row: rule, package, versions (described, newer, new major, a requirement), code with a possibly new name, and code with a typo.
for (const [id, name, [known, newer, major, requirement], added, typo] of [
  [
    'unknown-library-function',
    'phoenix_pubsub',
    ['2.2.0', '2.3.0', '3.0.0', '~> 2.1'],
    code('Phoenix.PubSub.unsubscribe_match(x, "a", x)'),
    code('Phoenix.PubSub.brodcast(x, "a", x)'),
  ],
  ['unknown-library-function', 'ra', ['3.1.10', '3.1.11', '4.0.0', '~> 3.0'], code(':ra.members(x, x, x)'), code(':ra.membres(x)')],
  [
    'libcluster-unknown-strategy',
    'libcluster',
    ['3.5.0', '3.6.0', '4.0.0', '~> 3.3'],
    { ...readsTopologies, ...topology('Cluster.Strategy.Nomad', '') },
    { ...readsTopologies, ...topology('Cluster.Strategy.Gosip', '') },
  ],
  [
    'libcluster-missing-or-unknown-key',
    'libcluster',
    ['3.5.0', '3.5.1', '4.0.0', '~> 3.3'],
    topology('Cluster.Strategy.Gossip', 'jitter: 5'),
    topology('Cluster.Strategy.DNSPoll', 'qeury: "a", node_basename: "a"'),
  ],
  [
    'libcluster-missing-or-unknown-key',
    'libcluster',
    ['3.5.0', '3.6.0', '4.0.0', '>= 3.0.0'],
    topology(
      'Cluster.Strategy.Kubernetes',
      'kubernetes_node_basename: "a", kubernetes_selector: "a", kubernetes_ip_lookup_mode: :endpoint_slices',
    ),
    topology(
      'Cluster.Strategy.Kubernetes',
      'kubernetes_node_basename: "a", kubernetes_selector: "a", kubernetes_ip_lookup_mode: :endpoint',
    ),
  ],
  [
    'partisan-unknown-config',
    'partisan',
    ['5.0.3', '5.1.0', '6.0.0', '~> 5.0'],
    config('config :partisan, connect_timeout: 5'),
    config('config :partisan, paralelism: 5'),
  ],
  [
    'horde-invalid-option',
    'horde',
    ['0.10.0', '0.10.1', '0.11.0', '~> 0.10'],
    code('Horde.Registry.start_link(name: A, keys: :unique, weta: [])'),
    code('Horde.Registry.start_link(name: A, keys: :unique, membres: :auto)'),
  ],
  [
    'crdt-unknown-type-or-op',
    'delta_crdt',
    ['0.6.4', '0.6.5', '0.7.0', '~> 0.6'],
    code('DeltaCrdt.mutate(x, :add_many, [x])'),
    code('DeltaCrdt.start_link(DeltaCrdt.AWLWMap)'),
  ],
] as const) {
  test(`${id}: only typos are reported for ${name} above ${known} or required as ${requirement}`, () => {
    const at = (version: string, files: Texts) => severities(id, { [name]: version }, files);
    assert.notEqual(at(known, added), '');
    assert.equal(at(`== ${known}`, added), at(known, added));
    for (const version of [newer, major, requirement]) assert.equal(at(version, added), '', version);
    assert.notEqual(at(known, typo), '');
    assert.equal(at(requirement, typo), at(known, typo));
    for (const version of [newer, major]) assert.match(at(version, typo), /^(?:warning|info)$/, version);
  });
}

test('an unknown function is an error in a known older version, and is not reported on a newer OTP', () => {
  const id = 'unknown-library-function';
  assert.equal(severities(id, { phoenix_pubsub: '2.1.3' }, code('Phoenix.PubSub.publish(x, "a", x)')), 'error');
  const onOtp = (version: string) => severities(id, {}, { '.tool-versions': `erlang ${version}\n`, ...code(':pg.which_scopes()') });
  assert.deepEqual(['29.0', '30.0'].map(onOtp), ['error', '']);
});

test('the `url` option that libcluster_postgres 0.2 ignores is reported', () => {
  const found = (version: string, options: string) =>
    severities(
      'libcluster-missing-or-unknown-key',
      { libcluster: '3.5.0', libcluster_postgres: version },
      topology('LibclusterPostgres.Strategy', options),
    );
  assert.equal(found('0.2.0', 'url: System.get_env("DATABASE_URL")'), 'warning');
  assert.equal(found('~> 0.2', 'url: "postgres://db/shop"'), 'warning');
  assert.equal(found('0.3.0', 'url: "postgres://db/shop"'), '');
  const connection = 'hostname: "db", username: "a", password: "b", database: "shop"';
  assert.equal(found('0.2.0', `${connection}, ssl: true, channel_name: "c"`), '');
  assert.equal(found('0.2.0', `${connection}, url: "postgres://db/shop"`), 'info');
  assert.equal(found('0.1.3', connection), 'error');
});

const users = (read: string, change: string, rest = '') => ({
  ...replicas,
  'lib/users.ex': `defmodule Shop.Users do
  def get(id) do
    ${read}
  end

  def rename(user, name) do
    Shop.Repo.update!(Shop.User.changeset(user, %{name: name}))
    ${change}
  end
end
`,
  'lib/user.ex': 'defmodule Shop.User do\n  use Ecto.Schema\n  schema "users", do: field(:name)\nend\n',
  'lib/cache.ex': rest,
});
const staleCacheSeverities = (files: Texts) => severities('cache-cleared-on-one-node', { libcluster: '3.5.0' }, files);

test('Cachex: cache-cleared-on-one-node ignores a distributed router, and `purge`, which removes only expired entries', () => {
  const cachex = (child: string, change = 'Cachex.del(:users, user.id)') =>
    users(
      'Cachex.fetch(:users, id, fn -> Shop.Repo.get(Shop.User, id) end)',
      change,
      `defmodule Shop.Caches do\n  def children, do: [${child}]\nend\n`,
    );
  const ring = 'router: router(module: Cachex.Router.Ring, options: [monitor: true])';
  const local = '{Cachex, name: :users, router: router(module: Cachex.Router.Local)}';
  for (const child of ['{Cachex, name: :users}', local, `{Cachex, name: :users}, {Cachex, name: :other, ${ring}}`])
    assert.equal(staleCacheSeverities(cachex(child)), 'warning', child);
  for (const child of [
    `{Cachex, name: :users, ${ring}}`,
    `{Cachex, [:users, [${ring}]]}`,
    `Cachex.start_link(:users, ${ring})`,
    `%{id: :users, start: {Cachex, :start_link, [:users, [${ring}]]}}`,
    '{Cachex, name: :users, nodes: [:a@a, :b@b]}',
  ] as const) {
    assert.equal(staleCacheSeverities(cachex(child)), '', child);
    assert.deepEqual(
      review({ libcluster: '3.5.0' }, cachex(child)).parts.map(({ kind }) => kind),
      ['distributed-cache'],
      child,
    );
  }
  assert.equal(review({ libcluster: '3.5.0' }, cachex(local)).parts[0]?.kind, 'local-cache');
  assert.equal(staleCacheSeverities(cachex('{Cachex, name: :users}', 'Cachex.purge(:users)')), '');
});

const nebulex = (adapter: string) =>
  `defmodule Shop.Cache do\n  use Nebulex.Cache, otp_app: :shop, adapter: Nebulex.Adapters.${adapter}\nend\n`;

test('Nebulex 3 fills a cache with `get_or_store` and `fetch_or_store`', () => {
  for (const fill of ['get_or_store', 'get_or_store!', 'fetch_or_store', 'fetch_or_store!']) {
    const found = (adapter: string, options = '') =>
      staleCacheSeverities(
        users(`Shop.Cache.${fill}(id, fn -> Shop.Repo.get(Shop.User, id) end${options})`, 'Shop.Cache.delete(user.id)', nebulex(adapter)),
      );
    assert.deepEqual([found('Local'), found('Local', ', ttl: 5_000'), found('Partitioned')], ['warning', '', ''], fill);
  }
});

test('a distributed Nebulex cache is shared state', () => {
  for (const [adapter, kind] of [
    ['Replicated', 'replicated-cache'],
    ['Coherent', 'replicated-cache'],
    ['Partitioned', 'distributed-cache'],
  ] as const) {
    const { parts, answers } = review({ libcluster: '3.5.0' }, { 'lib/cache.ex': nebulex(adapter) });
    assert.deepEqual(
      parts.map((part) => [part.kind, part.consistency]),
      [[kind, 'unmerged']],
    );
    assert.match(answers.find(({ id }) => id === 'consistency-model')?.summary ?? '', /^No guarantee/);
    assert.match(answers.find(({ id }) => id === 'split-brain-risk')?.summary ?? '', /^Moderate/);
  }
});

test('the review lists rate limits that count on each node', () => {
  const limiter = (backend: string) => ({ 'lib/limit.ex': `defmodule Shop.Limit do\n  use Hammer, backend: ${backend}\nend\n` });
  const kinds = (files: Texts) => review({}, files).parts.map(({ kind }) => kind);
  for (const backend of [':ets', ':atomic', 'Hammer.ETS'])
    assert.deepEqual(kinds({ ...replicas, ...limiter(backend) }), ['local-rate-limit']);
  assert.match(
    reviewMarkdown(documentOf(review({}, { ...replicas, ...limiter(':ets') })), true),
    /Rate limits with counters on each node.*Shop\.Limit/s,
  );
  assert.deepEqual(kinds({ ...replicas, ...limiter('Hammer.Redis') }), []);
  assert.deepEqual(kinds(limiter(':ets')), []);
  const six = (backend: string) => ({
    ...replicas,
    ...code('Hammer.check_rate(x, 1_000, 5)'),
    ...config(`config :hammer, backend: {Hammer.Backend.${backend}, []}`),
  });
  assert.deepEqual([kinds(six('ETS')), kinds(six('Redis'))], [['local-rate-limit'], []]);
});

const poolerFindings = (options: string, dependencies: Texts = { libcluster: '3.5.0' }, files: Texts = {}) =>
  findings(
    'oban-notifier-behind-pooler',
    { oban: '2.23.0', ...dependencies },
    {
      ...replicas,
      ...files,
      ...config(`config :shop, Shop.Repo, prepare: :unnamed\nconfig :shop, Oban, repo: Shop.Repo, queues: [mail: 5]${options}`),
    },
  );

test("oban-notifier-behind-pooler accounts for the engine's default notifier, and for a notifier with options", () => {
  for (const options of [
    '',
    ', engine: Oban.Pro.Engines.Smart',
    ', notifier: {Oban.Notifiers.Postgres, []}',
    ', engine: Oban.Engines.Dolphin, notifier: Oban.Notifiers.Postgres',
  ] as const)
    assert.equal(poolerFindings(options).length, 1, options);
  for (const options of [', engine: Oban.Engines.Dolphin', ', engine: Oban.Engines.Lite', ', notifier: {Oban.Notifiers.PG, []}'])
    assert.equal(poolerFindings(options).length, 0, options);
});

test('the PG notifier is advised only for connected nodes', () => {
  assert.match(poolerFindings('')[0]?.message ?? '', /Oban\.Notifiers\.PG/);
  for (const files of [{}, { 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\n' }])
    assert.match(poolerFindings('', {}, files)[0]?.message ?? '', /Give Oban a repo that bypasses the pooler\.$/);
});

const worker = (options: string) => ({
  'lib/mail.ex': `defmodule Mail do\n  use Oban.Worker, ${options}\n  def timeout(_job), do: :timer.hours(2)\nend\n`,
});
const oban = (options: string) => config(`config :shop, Oban, repo: Shop.Repo, queues: [mail: 5]${options}`);
const orphans = (options: string, settings = '') =>
  severities('oban-orphans-not-rescued', { oban: '2.24.0' }, { ...worker(options), ...oban(settings) });

test('every form of `unique` is read as Oban reads it', () => {
  const forever = (states: string) => `max_attempts: 1, unique: [period: :infinity, states: ${states}]`;
  for (const [options, severity] of [
    ['max_attempts: 1, unique: true', 'warning'],
    ['unique: false', 'info'],
    ['unique: nil', 'info'],
    [forever(':scheduled'), ''],
    [forever('[:scheduled]'), ''],
    [forever(':incomplete'), 'warning'],
    [forever('[:executing]'), 'warning'],
  ] as const)
    assert.equal(orphans(options), severity, options);
});

test('`lifeline: false` disables Lifeline, and an unknown plugin may replace it', () => {
  for (const plugins of ['', ', plugins: []', ', plugins: [Oban.Pruner]'])
    assert.equal(orphans('unique: true', `, lifeline: false${plugins}`), 'warning', plugins);
  for (const settings of [', lifeline: []', ', lifeline: false, plugins: [Oban.Lifeline]', ', plugins: [Oban.Plugins.Rescuer]'])
    assert.equal(orphans('unique: true', settings), '', settings);
  const early = (value: string) =>
    severities('oban-rescues-running-job', { oban: '2.24.0' }, { ...worker('queue: :mail'), ...oban(`, lifeline: ${value}`) });
  assert.deepEqual(['Oban.Lifeline', 'false', '{Oban.Lifeline, rescue_after: {3, :hours}}', 'Shop.Lifeline'].map(early), [
    'warning',
    '',
    '',
    '',
  ]);
});

test('`:erpc` options without a timeout, and `:gen_server.multi_call`, wait forever', () => {
  const found = (call: string) => findings('rpc-infinite-timeout', { libcluster: '3.5.0' }, code(call));
  for (const [call, edits] of [
    [':erpc.call(x, M, :f, [], %{always_spawn: true})', 0],
    [':erpc.call(x, fn -> :ok end, %{})', 0],
    [':erpc.multicall(x, M, :f, [], %{:always_spawn => true})', 0],
    [':gen_server.multi_call(x, M, :x)', 1],
    [':gen_server.multi_call(M, :x)', 0],
  ] as const)
    assert.equal(found(call)[0]?.suggestions?.().length, edits, call);
  for (const call of [
    ':erpc.call(x, M, :f, [], %{timeout: 5_000})',
    ':erpc.call(x, M, :f, [], x)',
    ':gen_server.multi_call(x, M, :x, 5_000)',
  ] as const)
    assert.deepEqual(found(call), [], call);
});
