/** Which scratch databases the lab creates and drops, decided without a server. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { stableNames } from '../../../../lab/database/generated-names';
import { planMigrations, planSeeds } from '../../../../lab/database/migrations';
import { planDatabases, type Repo } from '../../../../lab/database/plan';
import { dropStatements, isScratchName, newScratchName } from '../../../../lab/database/postgres/ownership';

function repo(name: string, hosts: string, database: string | null, rest: Partial<Repo> = {}): Repo {
  const addresses = hosts.split(' ').map((host) => ({ host, port: host.startsWith('/') ? 0 : 5432 }));
  return { name, adapter: 'Ecto.Adapters.Postgres', listed: true, listedBy: ['shop'], target: { addresses, database }, ...rest };
}

const plan = (repos: readonly Repo[], allowed: readonly string[] = []) =>
  planDatabases(repos, allowed).map((group) => group.map(({ name }) => name).join(' '));

test('Repos of one database share a scratch database, and a replica follows its primary', () => {
  const repos = [
    repo('Replica', 'replica.invalid', 'shop', { readOnly: true }),
    repo('Main', 'localhost', 'shop'),
    repo('Jobs', '127.0.0.1', 'shop'),
    repo('Shard', '127.0.0.2', 'shop'),
    repo('Reports', 'localhost', 'reports', { readOnly: true }),
    repo('OnlyInProduction', 'reports.invalid', null),
    repo('Dynamic', 'localhost', null, { listed: false }),
  ];
  assert.deepEqual(plan(repos), ['Main Jobs Replica', 'Shard', 'Reports']);
});

test('only loopback and Unix socket database hosts are accepted unless explicitly allowed', () => {
  for (const host of ['localhost', 'LOCALHOST', '127.0.0.1', '::1', '/run/postgresql/.s.PGSQL.5432'])
    assert.deepEqual(plan([repo('Main', host, 'shop')]), ['Main']);
  for (const hosts of ['db', '192.0.2.1', 'localhost.invalid', '127.0.0.1.invalid', 'localhost db']) {
    assert.throws(() => plan([repo('Main', hosts, 'shop', { listed: false })], ['other']), /is not on this machine/);
    assert.deepEqual(plan([repo('Main', hosts, 'shop')], hosts.split(' ')), ['Main']);
  }
});

test('a listed Repo with no database, an unsupported adapter or a config error is rejected', () => {
  assert.throws(() => plan([repo('Main', 'localhost', null)]), /Main has no database/);
  assert.throws(() => plan([{ name: 'Main', adapter: 'Ecto.Adapters.MyXQL', listed: true, listedBy: [] }]), /uses Ecto.Adapters.MyXQL/);
  const error = 'could not fetch environment variable "DATABASE_URL" because it is not set';
  assert.throws(
    () => plan([{ name: 'Main', adapter: 'Ecto.Adapters.Postgres', listed: true, listedBy: [], error }]),
    /variable DATABASE_URL\. Set it/,
  );
});

test('only scratch database names can be dropped', () => {
  const name = newScratchName();
  assert.ok(isScratchName(name));
  for (const other of ['netsplit', 'netsplit_test', `${name}_copy`, `my_${name}`, 'netsplit_0123456789abcde_01234567']) {
    assert.ok(!isScratchName(other));
    assert.throws(() => dropStatements(other), /is not a scratch database/);
  }
});

type MixAliasTasks = Readonly<Record<string, readonly string[]>>;

/** Returns the migration plan of Shop.Repo, given the `root` Mix aliases. `child` makes it an umbrella application with its own aliases. */
function migrations(root: MixAliasTasks, child?: MixAliasTasks, mixEnv = 'test') {
  const project = (application: string | null, aliases: MixAliasTasks) => ({
    application,
    aliases: Object.fromEntries(Object.entries(aliases).map(([name, tasks]) => [name, tasks.map((task) => task.split(' '))])),
  });
  const aliases = child
    ? { projects: [project(null, root), project('shop', child)], directories: { shop: 'apps/shop' } }
    : { projects: [project('shop', root)], directories: {} };
  return planMigrations(repo('Shop.Repo', 'localhost', 'shop', { application: 'shop', priv: 'db' }), aliases, mixEnv, true);
}

test('migration paths and prefixes are taken from the Mix aliases', () => {
  const both = '--migrations-path db/migrations/ --migrations-path=more';
  const cases: readonly (readonly [string, ...Parameters<typeof migrations>])[] = [
    ['db/migrations', {}],
    ['db/migrations more', { test: [`ecto.migrate --quiet ${both}`, 'test'] }],
    ['db/migrations more', { test: ['ecto.migrate', 'test'], 'ecto.migrate': [`ecto.migrate ${both}`] }],
    ['db/migrations more', { test: ['prepare'], prepare: [`migrate ${both}`], migrate: ['ecto.create', 'ecto.migrate'] }],
    ['db/migrations more', { 'ecto.setup': [`do ecto.create, ecto.migrate ${both} + run seeds.exs`] }],
    ['db/migrations more', { 'migrate.all': [`ecto.migrate ${both}`] }],
    ['db/migrations; more', { test: ['ecto.migrate', 'cmd MIX_ENV=test mix ecto.migrate --migrations-path more'] }],
    ['db/migrations; tenants in acme', { test: ['ecto.migrate', 'ecto.migrate --prefix acme --migrations-path tenants'] }],
    ['mine', { test: ['ecto.migrate -r Other.Repo --migrations-path other', 'ecto.migrate --repo Shop.Repo --migrations-path mine'] }],
    ['db/migrations', { test: ['ecto.migrate -r Other.Repo --migrations-path other'] }],
    ['db/migrations', { 'migrate.data': ['ecto.migrate --migrations-path data'], loop: ['again'], again: ['loop'] }],
    ['db/migrations', { test: ['ecto.migrate'], 'ecto.setup': [`ecto.migrate ${both}`] }],
    ['db/migrations more', { test: ['ecto.migrate'], 'ecto.setup': [`ecto.migrate ${both}`] }, undefined, 'dev'],
    ['apps/shop/db/migrations', {}, {}],
    ['apps/shop/db/migrations apps/shop/more', { test: ['ecto.migrate'] }, { test: [`ecto.migrate ${both}`] }],
    ['deps/jobs/priv', {}, { 'ecto.migrate': ['ecto.migrate --migrations-path ../../deps/jobs/priv'] }],
  ];
  for (const [expected, ...project] of cases) {
    const steps = migrations(...project).steps.map(({ paths, prefix }) => paths.join(' ') + (prefix ? ` in ${prefix}` : ''));
    assert.equal(steps.join('; '), expected, JSON.stringify(project));
  }
});

test('a structure dump is loaded if an alias runs `ecto.load` for that Repo', () => {
  assert.equal(migrations({ test: ['ecto.load -r Other.Repo'] }).structure, null);
  assert.deepEqual(migrations({ fresh: ['ecto.load'] }).structure, { directory: '.', file: null });
  assert.deepEqual(migrations({}, { test: ['ecto.load -d dump.sql'] }).structure, { directory: 'apps/shop', file: 'apps/shop/dump.sql' });
});

test('randomly named database schemas get stable names across runs', () => {
  const tenants = (...schemas: string[]) => schemas.flatMap((schema) => [null, 'items'].map((table) => ({ schema, table })));
  const setup = tenants('acme', 'kqz', 't_9');
  const rename = stableNames(tenants('acme', 'wvx', 't_2'), setup, [...setup, ...tenants('org_77af', 'globex')]);
  assert.deepEqual(['acme.items', 'SELECT kqz.items', 'Shop.Repo:t_9.items', 'org_77af.items', 'globex.items', 'oauth2'].map(rename), [
    'acme.items',
    'SELECT wvx.items',
    'Shop.Repo:t_2.items',
    'org_*.items',
    'globex.items',
    'oauth2',
  ]);
});

test('the seeds of the test alias are its scripts and own tasks before the tests, and never a program', () => {
  const seeds = (...steps: string[]) => {
    const aliases = { test: steps.map((step) => step.split(' ')), prepare: [['ecto.migrate'], ['run', 'seeds.exs']] };
    const [plan] = planSeeds({ projects: [{ application: 'shop', aliases }], directories: {}, ownTasks: ['shop.seed'] });
    return [plan?.tasks.map((words) => words.join(' ')), plan?.omitted];
  };
  assert.deepEqual(seeds('prepare', 'do compile + shop.seed 1', 'test', 'run after.exs'), [['run seeds.exs', 'shop.seed 1'], []]);
  assert.deepEqual(seeds('cmd MIX_ENV=dev mix run seeds.exs', 'run --no-halt', 'esbuild', 'test'), [[], ['a program', 'run', 'esbuild']]);
  assert.deepEqual(seeds('prepare', 'shop.seed'), [['run seeds.exs'], ['shop.seed']]);
});
