/** Tests turning a test recording into scenarios, and recorded rows into the setup of a race file. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { coverageOf, remainingUnexercised } from '../../../../../lab/race/coverage';
import { selectPairs } from '../../../../../lab/race/from-tests/pairs';
import type { CallEvent, RecordedEvent } from '../../../../../lab/race/from-tests/recording';
import { type PlanInputs, planOf } from '../../../../../lab/race/from-tests/scenarios';
import { isStoredAsText, setupSource, withMovedTimes } from '../../../../../lab/race/from-tests/setup-source';
import { movedTime, relativeTimes } from '../../../../../lab/race/from-tests/times';
import type { PublicFunction } from '../../../../../lab/race/own-code';
import type { ScenarioResult, Status } from '../../../../../lab/race/result';
import type { Plan } from '../../../../../lab/race/scenario';

const statements = {
  readItem: 'SELECT i0."id" FROM "items" AS i0 WHERE (i0."id" = $1)',
  updateItem: 'UPDATE "items" SET "stock" = $1 WHERE "id" = $2',
  insertItem: 'INSERT INTO "items" ("stock") VALUES ($1) RETURNING "id"',
  joinItems: 'select 1 from users u join items i on true',
  insertUser: 'INSERT INTO "users" ("name") VALUES ($1)',
};
type Statement = keyof typeof statements;
const names = Object.keys(statements);

/** Builds a recorded call. The snapshot's file name doubles as its content, so no files are needed. */
function call(name: string, ran: readonly Statement[], { rows = '', ...more }: Partial<CallEvent> & { rows?: string } = {}): CallEvent {
  return {
    type: 'call',
    test: 'one',
    module: 'Shop',
    function: name,
    arity: 1,
    statements: ran.map((statement) => ({ id: names.indexOf(statement), wrote: /^(?:insert|update)/.test(statement) })),
    statementCount: ran.length,
    writes: ran.filter((statement) => /^(?:insert|update)/.test(statement)).length,
    tables: ['items'],
    time: Date.parse('2026-03-10T12:10:20.400Z'),
    writers: more.refusal ? [] : [`Shop.${name}`],
    arguments: 'arguments',
    argumentsText: '1',
    identifiers: [],
    snapshot: { 'Shop.Repo': rows },
    size: rows.length,
    environment: 'environment',
    ...more,
  };
}

const prelude = Object.values(statements).map((sql, id): RecordedEvent => ({ type: 'statement', id, sql }));
const select = (...events: readonly RecordedEvent[]) => selectPairs([...prelude, ...events], (name) => name);
const pairsOf = async (...events: readonly RecordedEvent[]) =>
  (await select(...events)).pairs.map(({ kind, a, b }) => (kind === 'self' ? a.function : `${a.function} ${kind} ${b.function}`));
const buy = (more = {}) => call('buy', ['readItem', 'updateItem'], more);

test('`refused`, `self` and `next` pairs are built, in that order', async () => {
  const pairs = await pairsOf(call('add', ['insertItem']), buy(), call('reserve', ['joinItems'], { refusal: ':sold_out' }));
  assert.deepEqual(pairs, ['buy refused reserve', 'buy', 'add', 'add next buy']);
});

test('long calls run last', async () => {
  assert.deepEqual(await pairsOf(buy({ statementCount: 16 }), call('add', ['insertItem'], { test: 'other' })), ['add', 'buy']);
});

test('each refusal after a write is paired with that write, once for each reason', async () => {
  const refused = (refusal: string) => call('reserve', ['readItem'], { refusal });
  assert.deepEqual(await pairsOf(buy(), refused(':a'), refused(':b'), refused(':a')), [
    'buy refused reserve',
    'buy refused reserve',
    'buy',
  ]);
});

test('a call that declines without running a query is paired only if its function can write', async () => {
  const declined = (name: string, loads = ['items']) => call(name, [], { refusal: 'false', mayBeReader: true, arguments: 'bob', loads });
  assert.deepEqual(await pairsOf(buy(), declined('buy')), ['buy refused buy', 'buy']);
  assert.deepEqual(await pairsOf(buy(), declined('buy', ['users']), declined('get')), ['buy']);
  const { pairs } = await selectPairs([...prelude, buy(), declined('retire')], String, ['Shop.retire']);
  assert.equal(pairs[0]?.b.function, 'retire');
});

const rolledBack: Partial<CallEvent> = {
  refusal: ':wrong',
  timeline: [
    { after: 0, kind: 'begin' },
    { after: 1, kind: 'rollback' },
  ],
};

test('a call that returns an error is raced with itself unless its write was rolled back', async () => {
  assert.deepEqual(await pairsOf(call('guess', ['readItem', 'updateItem'], { refusal: ':wrong' })), ['guess']);
  assert.deepEqual(await pairsOf(call('guess', ['updateItem'], rolledBack)), []);
});

test('among calls with the same statements, the one that calls an external provider is chosen', async () => {
  const refunding = buy({ test: 'b', rows: 'many rows', timeline: [{ after: 2, kind: 'provider', table: 'provider:Bank.refund/1' }] });
  assert.deepEqual(
    (await select(buy(), refunding, buy({ test: 'c' }))).pairs.map(({ a }) => a.test),
    ['b'],
  );
});

test('calls with the same statements share one scenario, which uses the smallest snapshot', async () => {
  const looped = call('buy', ['readItem', 'updateItem', 'readItem', 'updateItem'], { test: 'b', rows: 'few' });
  const { pairs, writingCalls } = await select(buy({ test: 'a', rows: 'many rows' }), looped, buy({ test: 'c', rows: 'more rows' }));
  assert.deepEqual([pairs.map(({ a }) => a.test), writingCalls], [['b'], 3]);
  assert.deepEqual(await pairsOf(buy({ test: 'a' }), call('buy', ['readItem', 'insertItem'], { test: 'b' })), ['buy', 'buy']);
});

test('two calls are paired only if they differ, share a table and come from the same test', async () => {
  assert.deepEqual(await pairsOf(buy(), call('add', ['insertItem'], { test: 'other' })), ['buy', 'add']);
  assert.deepEqual(await pairsOf(buy(), call('join', ['insertUser'])), ['buy', 'join']);
  assert.deepEqual(await pairsOf(buy(), buy()), ['buy']);
  assert.deepEqual(await pairsOf(buy(), buy({ test: 'other' }), buy({ arguments: 'others' })), ['buy', 'buy next buy']);
});

test('calls are not paired if the second refers to a row created after the first began', async () => {
  const after = (id: string) =>
    pairsOf(
      call('add', ['insertItem'], { rows: '["(700,5,)"]' }),
      buy({ rows: '["(700,5,)", "(701,12,09:30:45,700000002)"]', identifiers: [id] }),
    );
  for (const byChance of ['12', '30', '45']) assert.deepEqual(await after(byChance), await after('700'));
  assert.deepEqual(await after('700000002'), await after('701'));
  assert.deepEqual(await after('701'), ['buy', 'add']);
  assert.deepEqual(await after('700'), ['buy', 'add', 'add next buy']);
});

test('pair keys and their order do not depend on test order or statement ids', async () => {
  const calls = [buy({ test: 'a' }), call('add', ['insertItem'], { test: 'b' }), call('join', ['insertUser'], { test: 'c' })];
  const renumbered = [...prelude, ...[...calls].reverse()].map((event): RecordedEvent => {
    if (event.type === 'call') return { ...event, statements: event.statements.map(({ id, wrote }) => ({ id: 9 - id, wrote })) };
    return event.type === 'statement' ? { ...event, id: 9 - event.id } : event;
  });
  const [first, second] = [await select(...calls), await selectPairs(renumbered, String)].map(({ pairs }) => pairs.map(({ key }) => key));
  assert.deepEqual(first, second);
  assert.equal(new Set(first).size, 3);
});

const context: PlanInputs = {
  functions: [],
  writes: [],
  tables: [],
  unrecorded: [],
  stateOf: () => ({ kind: 'recorded' }),
  isText: () => false,
  moveTimes: (rows) => rows,
  fileOf: String,
};

test('the plan counts what it skips, and lists the writing functions that changed no row', async () => {
  const selection = await select(
    buy({ writers: ['Shop.buy', 'Shop.take'], place: { path: 'test/shop_test.exs', line: 7 } }),
    buy({ test: 'b', skipped: 'process-argument' }),
    call('notify', ['insertUser'], { test: 'c', skipped: 'process-argument' }),
    call('import', ['insertUser'], { test: 'd', statementCount: 101 }),
    call('mail', ['insertUser'], { test: 'e', argumentsText: null }),
    { type: 'suite', total: 5, failures: 1, excluded: 1, skipped: 0 },
    { type: 'suite', total: 2, failures: 0, excluded: 0, skipped: 0 },
  );
  const functions = ['buy', 'take', 'import', 'price', 'sell'].map(
    (name, index): PublicFunction => ({
      name: `Shop.${name}`,
      arity: 1,
      path: 'lib/shop.ex',
      line: index + 1,
      writes: name !== 'price',
    }),
  );
  const plan = planOf(selection, { ...context, functions });
  assert.deepEqual(
    plan.scenarios.map(({ name, place, a }) => [name, place, a.text, a.place]),
    [
      ['Shop.buy/1 with itself', { path: 'test/shop_test.exs', line: 7 }, 'Shop.buy(1)', { path: 'lib/shop.ex', line: 1 }],
      ['Shop.mail/1 with itself', undefined, undefined, undefined],
    ],
  );
  assert.deepEqual(plan.unexercised, [{ name: 'Shop.sell/1', path: 'lib/shop.ex', line: 5 }]);
  assert.deepEqual(plan.notes, ['Recorded 5 writing calls in 6 tests, of which 1 failed.']);
  const { writes, writers } = coverageWith(plan, 'passed', 'passed');
  assert.deepEqual(writers, { raced: 2, total: 4 });
  assert.deepEqual(
    writes?.leftOut.map(({ reason, name, place }) => [reason, name, place?.line]),
    [
      ['process-argument', 'Shop.notify/1', undefined],
      ['too-many-statements', 'Shop.import/1', 3],
    ],
  );
});

test('a function that wrote, in a scenario or in a server, is not listed as never exercised', async () => {
  const functions = ['retire', 'handle_call'].map((name, line) => ({
    name: `Shop.${name}`,
    arity: 1,
    path: 'lib/shop.ex',
    line,
    writes: true,
  }));
  const writes = [{ reason: 'process', name: 'Shop.handle_call/1', statements: 1, tables: [] }] as const;
  const plan = planOf(await select(buy(), call('retire', ['readItem'], { refusal: ':sold' })), { ...context, functions, writes });
  const namesAfter = (status: Status) =>
    remainingUnexercised(plan, coverageWith(plan, status, 'passed')).unexercised?.map(({ name }) => name);
  assert.deepEqual([namesAfter('failed'), namesAfter('skipped')], [[], ['Shop.retire/1']]);
});

/** Returns the plan's coverage, given one status per scenario. An undefined status means that the scenario is in another shard. */
function coverageWith(plan: Plan, ...statuses: readonly (Status | undefined)[]) {
  const results = plan.scenarios.flatMap((scenario, index) =>
    statuses[index] ? [{ scenario, status: statuses[index], reason: 'it does not replay.' } as ScenarioResult] : [],
  );
  const functionsOf = (id: string) => plan.scenarios.find((scenario) => scenario.id === id)?.functions ?? [];
  return coverageOf(plan, plan.code?.writers ?? [], { results, functionsOf });
}

test('raced, left-out and fixture writes add up to the total for every combination of scenario statuses', async () => {
  const selection = await select(
    call('add', ['insertItem', 'insertUser']),
    buy(),
    call('attempt', ['updateItem'], rolledBack),
    buy({ test: 'b' }),
    call('login', ['insertUser'], { test: 'c', ...rolledBack }),
  );
  const outside = (['fixture', 'web', 'web'] as const).map((reason) => ({ reason, statements: 10, tables: [] }));
  const plan = planOf(selection, { ...context, writes: outside });
  const choices = ['passed', 'failed', 'skipped', 'not-run', undefined] as const;
  assert.equal(plan.scenarios.length, 4);
  for (let number = 0; number < choices.length ** 4; number++) {
    const statuses = [...number.toString(choices.length).padStart(4, '0')].map((digit) => choices[Number(digit)]);
    const { total, raced, leftOut = [], fixtures = [] } = coverageWith(plan, ...statuses).writes ?? {};
    assert.deepEqual([total, [...leftOut, ...fixtures].reduce((sum, { statements }) => sum + statements, raced ?? 0)], [36, 36]);
  }
  const reasons = (status?: Status) =>
    coverageWith(plan, status, status, status, status).writes?.leftOut.map(({ reason, statements }) => `${reason} ${statements}`);
  assert.deepEqual(reasons('passed'), ['web 20', 'refused 1']);
  assert.deepEqual(reasons('skipped'), ['web 20', 'skipped 2', 'skipped 2', 'refused 1', 'skipped 1']);
  assert.deepEqual(reasons(), ['web 20', 'other-shard 2', 'other-shard 2', 'other-shard 1', 'refused 1']);
});

test('a run is marked unchecked if nothing was raced, or if most writes go through a library', async () => {
  const through = (library: string, table: string) => ({ reason: 'library', library, statements: 2, tables: [table] }) as const;
  const planned = async (writes: PlanInputs['writes'], ...calls: CallEvent[]) =>
    planOf(await select(...calls), { ...context, writes, tables: ['items'] });
  const plain = await planned([through('oban', 'oban_jobs')], buy());
  assert.equal(coverageWith(plain, 'passed').unchecked, undefined);
  assert.equal(coverageWith(plain).unchecked, undefined, 'an empty shard');
  assert.match(coverageWith(plain, 'skipped').unchecked ?? '', /no scenario could be judged: it does not replay/);
  assert.match(coverageWith(await planned([through('oban', 'oban_jobs')])).unchecked ?? '', /nothing to race/);

  const ash = [through('ash', 'tenant.items')];
  assert.match(coverageWith(await planned(ash, buy()), 'passed').unchecked ?? '', /mostly through ash/);
  assert.equal(coverageWith(await planned(ash, buy()), 'failed').unchecked, undefined);
  assert.equal(coverageWith(await planned(ash, buy({ writes: 3 })), 'passed').unchecked, undefined);
  assert.match(coverageWith(await planned(ash, buy({ writes: 3, caller: 'ash' })), 'passed').unchecked ?? '', /mostly through ash/);
});

const snapshot = (tables: object, sequences = {}) => ({ Repo: JSON.stringify({ tables, sequences }) });
const typed = (type: string, ...list: (string | null)[]) => list.map((name) => (name === null ? null : { name, type }));
const columns = {
  Repo: {
    'public.items': typed('text', 'id', 'name', null, 'note'),
    'public.roles': typed('integer', 'id'),
    'public.stays': [...typed('text', 'note'), ...typed('daterange', 'nights'), ...typed('timestamp with time zone', 'ends', 'never')],
  },
};

test('a race file setup lists its columns, omits generated ones, and escapes heredoc delimiters', () => {
  const rows = ['(700000001,"it\'s, ""x""",2,)', '(700000002,"",2,"a\n""""""\\\\")'];
  const sequences = { 'public.items_id_seq': ['700000009', true], 'public.other_id_seq': ['701000004', true] };
  assert.equal(
    setupSource(snapshot({ 'public.items': rows }, sequences), snapshot({}), columns, 'shop: [limit: 1]'),
    `Repo.query!(~S"""
DELETE FROM items
""")

Repo.query!(~S"""
INSERT INTO items (id, name, note)
OVERRIDING SYSTEM VALUE VALUES
  ('700000001', 'it''s, "x"', NULL),
  ('700000002', '', E'a\\U0000000a\\U00000022""\\\\')
ON CONFLICT DO NOTHING
""")

Repo.query!(~S"""
SELECT setval('items_id_seq', 700000009)
""")

:erpc.multicall([node() | Node.list()], Application, :put_all_env, [[shop: [limit: 1]]])`,
  );
});

test('a race file setup omits rows seeded by migrations, unless a test changed them or they have UUIDs', () => {
  const source = (seed: string, recorded: readonly string[]) =>
    setupSource(snapshot({ 'public.roles': recorded }), snapshot({ 'public.roles': [seed] }), columns, '');
  assert.equal(source('(1)', ['(1)']), ':ok');
  assert.doesNotMatch(source('(1)', ['(1)', '(2)']), /DELETE|'1'/);
  assert.match(source('(1)', ['(2)']), /DELETE FROM roles\n.*\('2'\)/s);
  const uuid = '(0198c5f2-7a11-7c3e-9d41-5b2f8e6a0c17)';
  assert.match(source(uuid, [uuid]), /DELETE FROM roles\n.*\('0198c5f2/s);
});

const recordedAt = Date.parse('2026-03-10T12:10:20.400Z');

test('a race file setup makes time columns relative to the recording time, but not dates in text columns', () => {
  const rows = snapshot({ 'public.stays': ['("2026-03-10 #{a}\\\\","[2026-03-10,2026-03-12)","2026-03-17 14:10:19.5+02",infinity)'] });
  assert.equal(
    relativeTimes(setupSource(rows, snapshot({}), columns, ''), recordedAt, () => false).split('\n')[7],
    "  (E'2026-03-10 \\#{a}\\\\\\\\', '[#{DateTime.to_date(now)},#{Date.add(DateTime.to_date(now), 2)})', " +
      "'#{%{DateTime.add(now, 7 * 86_400 - 2) | microsecond: {500000, 1}}}', 'infinity')",
  );
  const stored = snapshot({ 'public.stays': ['(2026-03-01,,2026-03-02,)'] });
  assert.deepEqual(
    ['2026-03-01', '2026-03-02'].map((text) => isStoredAsText(text, stored, columns)),
    [true, false],
  );
});

test('a time in an argument keeps its type and precision', () => {
  const expected = {
    'utc 2026-03-10 12:25:20Z': 'DateTime.add(now, 899)',
    'naive 2026-03-09 12:10:21.120000': 'DateTime.to_naive(%{DateTime.add(now, -1 * 86_400) | microsecond: {120000, 6}})',
    'utc 2026-03-11 00:00:00.000Z': 'DateTime.new!(Date.add(DateTime.to_date(now), 1), ~T[00:00:00.000])',
    'zone:Europe/Berlin 2026-03-10 12:10:20Z': 'DateTime.shift_zone!(DateTime.add(now, -1), "Europe/Berlin")',
    'utc 2026-03-11 09:15:00Z': 'DateTime.new!(Date.add(DateTime.to_date(now), 1), ~T[09:15:00])',
    'utc 2026-03-10 14:10:00Z': 'DateTime.add(now, 7179)',
    'date 2026-03-09': 'Date.add(DateTime.to_date(now), -1)',
    'date 9999-12-31': '~D[9999-12-31]',
    'naive 1970-01-01 00:00:00': 'DateTime.to_naive(~U[1970-01-01 00:00:00Z])',
    'text 2026-03-10T12:11': 'Calendar.strftime(DateTime.add(now, 39), "%Y-%m-%dT%H:%M")',
    'text 2023-10-16': '"2023-10-16"',
  };
  for (const [time, source] of Object.entries(expected))
    assert.equal(
      relativeTimes(`\0${time}\0`, recordedAt, (text) => text === '2023-10-16'),
      source,
    );
});

const move = { recordedAt, now: recordedAt + 86_400_000 + 100_000 };

test('a replay moves a reading of the clock by seconds and a chosen time by days, each in its own format', () => {
  const expected = {
    '2026-03-10 12:10:20.399000Z': '2026-03-11 12:11:59.399000Z',
    '2026-03-10 14:10:19+02': '2026-03-11 14:11:58+02',
    '2026-03-09T12:10:25': '2026-03-10T12:12:04',
    '2026-03-10 14:10:00': '2026-03-11 14:11:39',
    '2026-03-10 12:30:00': '2026-03-11 12:30:00',
    '2026-03-12T09:15': '2026-03-13T09:15',
    '2026-03-31 23:59:59.999999': '2026-04-01 23:59:59.999999',
    '2026-03-09': '2026-03-10',
    '2026-03-10 99:99': '2026-03-10 99:99',
  };
  for (const [recorded, moved] of Object.entries(expected)) {
    assert.equal(movedTime(recorded, move), moved);
    assert.equal(movedTime(moved, move, -1), recorded);
  }
});

test('a replay moves the time columns that a race file makes relative, and no text or sentinel', () => {
  const rows = (...texts: string[]) => snapshot({ 'public.stays': texts });
  const moved = withMovedTimes(
    rows('("2026-03-10 ""a""","[2026-03-10,2026-03-12)","2026-03-10 12:10:19+00","9999-12-31 00:00:00+00")', '("",,,infinity)'),
    columns,
    (text) => movedTime(text, move),
  );
  assert.deepEqual(
    moved,
    rows('("2026-03-10 ""a""","[2026-03-11,2026-03-13)","2026-03-11 12:11:58+00","9999-12-31 00:00:00+00")', '("",,,infinity)'),
  );

  const file = (row: string) => ({ Repo: JSON.stringify({ dialect: 'sqlite', tables: { t: [row] }, columns: { t: ['note', 'at'] } }) });
  const types = { Repo: { t: [...typed('string', 'note'), ...typed('utc_datetime', 'at')] } };
  assert.deepEqual(
    withMovedTimes(file("'2026-03-10','2026-03-10T12:10:19Z'"), types, (text) => movedTime(text, move)),
    file("'2026-03-10','2026-03-11T12:11:58Z'"),
  );
});
