/** Tests which tests, calls and scenarios `--changed-since` selects, and how it reports the rest. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { changedSinceLines, describeChangedSinceScope } from '../../../../../../cli/src/race/change';
import { coverageOf } from '../../../../../../lab/race/coverage';
import type {
  CompiledFunction,
  CompiledModule,
  ProjectCode,
  SourceFile,
  SourceUnit,
} from '../../../../../../lab/race/from-tests/changed/code';
import { editedNodes } from '../../../../../../lab/race/from-tests/changed/edits';
import { changeScopeOf, isDocOrAsset, mentionsFile } from '../../../../../../lab/race/from-tests/changed/files';
import { type ChangedFile, Impact } from '../../../../../../lab/race/from-tests/changed/impact';
import { mayMatch } from '../../../../../../lab/race/from-tests/changed/routes';
import { ChangeSelection } from '../../../../../../lab/race/from-tests/changed/selection';
import type { CallEvent } from '../../../../../../lab/race/from-tests/recording';
import type { Scenario } from '../../../../../../lab/race/scenario';

const none = { calls: [], locals: [], mentions: [], atoms: [], dynamic: [] };
const noNames = { aliases: [], imports: [] };
const places = { applications: ['.'], dependencies: ['deps', '../shared'], config: 'config' };

const split = (name: string) => name.split(/\.(?=[^.]*$)/) as [string, string];
const calls = (...list: readonly string[]) => ({ calls: list.map(split) });

const unit = (module: string, name: string, more: Partial<SourceUnit> = {}): SourceUnit => ({
  ...none,
  module,
  name,
  kind: name === '' ? 'body' : name.startsWith('test ') ? 'test' : name.startsWith('@') ? 'attribute' : 'public',
  digest: 'same',
  lines: [1, 1],
  requests: [],
  ...more,
});
const file = (path: string, units: readonly SourceUnit[], more: Partial<SourceFile> = {}): SourceFile => ({
  path,
  units,
  names: noNames,
  quoted: noNames,
  isBroken: false,
  ...more,
});

type Functions = Readonly<Record<string, Partial<CompiledFunction>>>;
type Modules = Readonly<Record<string, readonly [Functions, Partial<CompiledModule>?]>>;

/** Each module is in a file of its own, and each test file has one test. A function whose name starts with `__` has no source. */
function project(modules: Modules, tests: Readonly<Record<string, Partial<SourceUnit>>>, more: Partial<ProjectCode> = {}): ProjectCode {
  const compiled = Object.entries(modules).map(
    ([name, [functions, rest]]): CompiledModule => ({
      ...{ name, path: `lib/${name}.ex`, kind: 'plain', hasBehaviour: false, implements: null, resources: [], routes: [] },
      functions: Object.entries(functions).map(([each, given]) => ({
        ...none,
        name: each,
        arities: [1],
        applies: [],
        isAmbient: false,
        ...given,
      })),
      ...rest,
    }),
  );
  const sources = compiled.map(({ name, path, functions }) =>
    file(path, [unit(name, ''), ...functions.flatMap((each) => (each.name.startsWith('__') ? [] : [unit(name, each.name)]))]),
  );
  const files = Object.entries(tests).map(([name, given]) => file(`test/${name}_test.exs`, [unit(name, ''), unit(name, 'test 1', given)]));
  return {
    modules: compiled,
    files: [...sources, ...files],
    former: [],
    tests: files.map(({ path }) => path),
    configured: [],
    starts: [],
    ...more,
  };
}

/** Returns the impact of editing the named units. `Shop.buy` is a function, and `Shop.` is the module body outside functions. */
function impactOfChanging(code: ProjectCode, ...changed: readonly string[]): Impact {
  const isChanged = ({ module, name }: SourceUnit) => changed.includes(`${module}.${name}`);
  const former = code.files
    .filter(({ units }) => units.some(isChanged))
    .map((each) => ({ ...each, units: each.units.map((one) => (isChanged(one) ? { ...one, digest: 'old' } : one)) }));
  return new Impact(
    { ...code, former },
    former.map(({ path }) => ({ path, namedBy: [] })),
    places,
  );
}

const testsOf = ({ tests }: Impact) => tests.map((path) => path.slice('test/'.length, -'_test.exs'.length));

const call = (name: string, more: Partial<CallEvent> = {}) =>
  ({ type: 'call', module: split(name)[0], function: split(name)[1], writers: [], argumentsText: '', ...more }) as CallEvent;

const shop = project(
  {
    Shop: [{ buy: { locals: ['take'] }, take: { arities: [] }, add: { mentions: ['Shop', 'Item'] }, ship: { mentions: ['Worker'] } }],
    Item: [{ __struct__: {}, __schema__: { mentions: ['Item'] }, changeset: {} }, { kind: 'struct' }],
    Worker: [{ perform: calls('Mail.send') }, { hasBehaviour: true }],
    Mail: [{ send: {} }],
    Pay: [{ pay: { dynamic: [{ name: 'charge', arity: 1 }] }, field: { dynamic: [{ name: 'charge', arity: 0 }] } }],
    Card: [{ charge: {}, refund: {} }],
    'Chars.Item': [{ to_string: {} }, { implements: 'Item' }],
  },
  {
    buy: calls('Shop.buy'),
    add: calls('Shop.add'),
    ship: calls('Shop.ship'),
    pay: calls('Pay.pay'),
    field: calls('Pay.field'),
  },
);

test('a change selects the tests that reach the changed function, also through dynamic calls and library callbacks', () => {
  for (const [changed, expected] of [
    ['Shop.take', ['buy']],
    ['Shop.', ['buy', 'add', 'ship']],
    ['Item.', ['add']],
    ['Item.changeset', []],
    ['Chars.Item.to_string', ['add']],
    ['Mail.send', ['ship']],
    ['Card.charge', ['pay']],
    ['Card.refund', []],
    ['add.test 1', ['add']],
  ] as const)
    assert.deepEqual(testsOf(impactOfChanging(shop, changed)), expected, changed);
});

test('a fully dynamic call is assumed to reach any function', () => {
  const code = project({ Rpc: [{ run: { dynamic: [{ name: null, arity: null }] } }], Card: [{ refund: {} }] }, { rpc: calls('Rpc.run') });
  assert.deepEqual(testsOf(impactOfChanging(code, 'Card.refund')), ['rpc']);
});

const request = (path: string | null, isSure = true) => ({ requests: [{ path, isSure }], mentions: ['Endpoint'] });
const web = project(
  {
    Endpoint: [{ __call: calls('Router.__call') }, { kind: 'endpoint' }],
    Router: [
      { __call: { mentions: ['Cart', 'Home'], ...calls('Auth.call') }, __checks__: calls('Cart.mount') },
      {
        kind: 'router',
        routes: [
          { path: '/carts/:id', modules: ['Cart'], takesForms: false },
          { path: '/', modules: ['Home'], takesForms: true },
        ],
      },
    ],
    Auth: [{ call: {} }, { kind: 'web' }],
    Cart: [{ mount: calls('Shop.buy'), render: { mentions: ['Router', 'Endpoint'] } }, { kind: 'web' }],
    Home: [{ mount: { mentions: ['Router'] } }, { kind: 'web' }],
    Shop: [{ buy: calls('Shop.log'), log: {} }],
  },
  {
    cart: request('/carts/*'),
    home: request('/?page=2'),
    followed: request(null),
    rewritten: request('/en/carts/1'),
    file: request('/tmp/x', false),
    form: request('form'),
    direct: calls('Endpoint.__call'),
  },
);

test('a request reaches the pipelines and its own route, and any route if its path is not known', () => {
  assert.deepEqual(testsOf(impactOfChanging(web, 'Shop.buy')), ['cart', 'followed', 'rewritten']);
  assert.deepEqual(testsOf(impactOfChanging(web, 'Auth.call')), ['cart', 'home', 'followed', 'rewritten', 'form', 'direct']);
  assert.deepEqual(testsOf(impactOfChanging(web, 'Home.mount')), ['home', 'followed', 'rewritten', 'form']);
  for (const [route, path, expected] of [
    ['/items/:id/edit', '/items/*/edit', true],
    ['/items/new', '/items/*', true],
    ['/items/:id', '/items', false],
    ['/items/:id/edit', '/items/**', true],
    ['/files/*rest', '/files', true],
    ['/items', '/users?next=/items', false],
  ] as const)
    assert.equal(mayMatch(route, path), expected, `${route} ${path}`);
});

test('a call is selected if it can run changed code, or changed code gives it its arguments', () => {
  const selected = (impact: Impact, ...events: readonly CallEvent[]) => events.map((event) => impact.selects(event));
  const inTest = (name: string) => ({ place: { path: `test/${name}_test.exs`, line: 1 } });
  assert.deepEqual(
    selected(
      impactOfChanging(shop, 'Shop.take'),
      call('Shop.buy'),
      call('Shop.add'),
      call('Shop.add', { argumentsText: null }),
      call('Library.run'),
    ),
    [true, false, true, true],
  );
  assert.deepEqual(selected(impactOfChanging(shop, 'Item.changeset'), call('Item.an_action'), call('Card.an_action')), [true, false]);
  assert.deepEqual(selected(impactOfChanging(shop, 'add.test 1'), call('Shop.add', inTest('add')), call('Shop.add', inTest('buy'))), [
    true,
    false,
  ]);
  const given = (argumentsText: string) => call('Mail.send', { argumentsText });
  assert.deepEqual(selected(impactOfChanging(shop, 'Item.'), given('%Item{}'), given('%Ecto.Changeset{}'), given('Card')), [
    true,
    true,
    false,
  ]);
  assert.deepEqual(selected(impactOfChanging(web, 'Cart.mount'), call('Shop.buy'), call('Shop.log')), [true, false]);
});

test('a change to code that runs at startup or in every call selects all tests', () => {
  const code = project(
    {
      App: [{ start: { ...calls('Cache.init'), mentions: ['Sweeper'] } }],
      Cache: [{ init: {} }],
      Sweeper: [{ init: { isAmbient: true, ...calls('Audit.handle') }, sweep: {} }],
      Audit: [{ handle: {} }],
      Json: [{ encode: {} }],
    },
    { any: {} },
    { starts: ['App'], configured: [{ isOwn: false, key: ':json_library', modules: ['Json'] }] },
  );
  for (const name of ['App.start', 'Cache.init', 'Audit.handle', 'Json.encode']) assert.equal(impactOfChanging(code, name).all, name);
  assert.deepEqual(testsOf(impactOfChanging(code, 'Sweeper.sweep')), []);
});

test("a change to a supervised child's `init` selects all tests, but one to its other functions does not", () => {
  const modules: Modules = { App: [{ start: { mentions: ['Locks'] } }], Locks: [{ init: {}, take: {} }], Shop: [{ buy: {} }] };
  const code = project(modules, { buy: calls('Shop.buy') }, { starts: ['App'] });
  assert.deepEqual([impactOfChanging(code, 'Locks.init').all, impactOfChanging(code, 'Locks.take').all], ['Locks.init', undefined]);
});

test('removing an attribute that a macro reads counts as a change to its module', () => {
  const present = shop.files.find(({ path }) => path === 'lib/Card.ex') ?? assert.fail();
  const former = { ...present, units: [...present.units, unit('Card', '@decorate')] };
  assert.deepEqual(testsOf(new Impact({ ...shop, former: [former] }, [{ path: former.path, namedBy: [] }], places)), ['pay']);
});

test('moving a function is not a change, but changing an alias or attribute value that it uses is', () => {
  const buy = unit('Shop', 'buy', { ...calls('Repo.insert'), locals: ['@limit'] });
  const [one, two] = [unit('Shop', '@limit', { digest: '1' }), unit('Shop', '@limit', { digest: '2' })];
  const aliasing = (full: string) => ({ names: { aliases: [['Repo', full] as const], imports: [] } });
  assert.deepEqual(editedNodes([file('a.ex', [buy])], [file('b.ex', [{ ...buy, lines: [7, 9] }])]), []);
  assert.deepEqual(editedNodes([file('a.ex', [buy], aliasing('A.Repo'))], [file('a.ex', [buy], aliasing('B.Repo'))]), ['Shop buy']);
  assert.deepEqual(editedNodes([file('a.ex', [one, buy, two])], [file('a.ex', [one, two, buy])]), ['Shop buy']);
  assert.deepEqual(editedNodes([file('a.ex', [buy])], []), ['Shop buy']);
});

test('the path of a changed non-compiled file determines what it selects', () => {
  const expected = {
    all: ['mix.exs', 'mix.lock', '../mix.lock', 'config/test.exs', 'config/runtime.exs', '.env', 'priv/repo/migrations/1_items.exs'].concat(
      [...['priv/repo/structure.sql', 'db/2_more.exs', 'src/lexer.erl', 'deps/ecto/lib/ecto.ex', '../shared/lib/a.ex', '../shared']],
    ),
    tests: ['test/test_helper.exs', 'test/fixtures/order.json'],
    code: ['lib/shop.ex', 'test/shop_test.exs', 'test/support/fixtures.ex'],
    data: ['priv/rates.csv', 'lib/shop/query.sql'],
    named: [
      'README.md',
      'config/prod.exs',
      'priv/repo/seeds.exs',
      'priv/static/a.png',
      'lib/page.html.heex',
      '../other/mix.exs',
      '../other/lib/a.ex',
    ],
    none: ['test/netsplit/shop.race.exs', '../shared/test/a_test.exs'],
  };
  for (const [effect, files] of Object.entries(expected)) for (const each of files) assert.equal(changeScopeOf(each, places), effect, each);
  assert.deepEqual(['README.md', 'assets/app.js', 'priv/terms.md', 'docs/gen.exs', 'VERSION'].map(isDocOrAsset), [
    true,
    true,
    false,
    false,
    false,
  ]);
  assert.equal(mentionsFile('lib/a.ex', 'File.read!("data/rates.csv")', 'data/rates.csv'), true);
  assert.equal(mentionsFile('mix.exs', 'extras: ["README.md"]', 'README.md'), false);

  const after = (path: string, ...namedBy: readonly string[]) => new Impact(shop, [{ path, namedBy } satisfies ChangedFile], places);
  assert.equal(after('priv/rates.csv').all, 'priv/rates.csv');
  assert.equal(after('VERSION', 'mix.exs').all, 'VERSION');
  assert.deepEqual(testsOf(after('priv/rates.csv', 'lib/Pay.ex')), ['pay', 'field']);
  assert.deepEqual(testsOf(after('config/prod.exs')), []);
  const helper = after('test/test_helper.exs');
  assert.deepEqual([helper.tests, helper.selects(call('Shop.add'))], [shop.tests, true]);
});

test('a pair runs if either call is selected, and skipped tests and scenarios are listed', async () => {
  const changed = { since: 'main', commit: '1', files: ['lib/Shop.ex'] };
  const selection = new ChangeSelection(impactOfChanging(shop, 'Shop.take', 'Card.refund'), changed, shop.tests, []);
  for await (const _ of selection.noting([call('Shop.buy'), call('Shop.add')]));
  const recorded = (name: string) => ({ kind: 'recorded', module: 'Shop', function: name, arity: 1, argumentsFile: '' }) as const;
  const pair = (a: string, b: string): Scenario => ({ id: a + b, name: `${a} with ${b}`, a: recorded(a), b: recorded(b) });
  const place = { path: 'lib/Card.ex', line: 1 };
  const plan = selection.narrow({
    scenarios: [pair('add', 'add'), pair('add', 'buy'), pair('buy', 'add')],
    code: { writers: [{ name: 'Card.refund/1', ...place }] },
    writes: [{ statements: 2, scenarios: ['addadd'], reason: 'refused', tables: [] }],
    unexercised: ['Card.refund/1', 'Card.charge/1'].map((name) => ({ name, ...place })),
  });
  assert.deepEqual(selection.args, ['test/buy_test.exs']);
  assert.deepEqual(plan.scenarios, [pair('add', 'buy'), pair('buy', 'add')]);
  assert.deepEqual(plan.unexercised, [{ name: 'Card.refund/1', ...place }]);

  const { change, writes, unchecked } = coverageOf({ ...plan, scenarios: [] }, [], { results: [], functionsOf: () => [] });
  assert.deepEqual([writes?.leftOut.map(({ reason }) => reason), unchecked], [['unchanged'], undefined]);
  assert.ok(change);
  assert.equal(describeChangedSinceScope(change, true), 'only what has changed since main was raced');
  assert.deepEqual(changedSinceLines(change, String), [
    'Changed since main: Card.refund, Shop.take.',
    'Not recorded: 4 of 5 test files, which cannot reach the change: test/add_test.exs, test/ship_test.exs, test/pay_test.exs, test/field_test.exs. Their calls are in no pair.',
    'Not raced: 1 scenario without changed code: add with add.',
  ]);
});

test('named test files, folders and lines narrow the selection', () => {
  const args = (...asked: readonly string[]) =>
    new ChangeSelection(impactOfChanging(shop, 'Shop.'), { since: 'main', commit: '1', files: [] }, shop.tests, asked).args;
  assert.deepEqual(args('test/buy_test.exs:4', 'test/pay_test.exs'), ['test/buy_test.exs:4']);
  assert.deepEqual(args('test'), ['test/buy_test.exs', 'test/add_test.exs', 'test/ship_test.exs']);
  assert.deepEqual(args('integration/slow_test.exs'), ['integration/slow_test.exs']);
});
