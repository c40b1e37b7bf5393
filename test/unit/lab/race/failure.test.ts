/** How a failure of `netsplit race` is judged, ranked, placed and worded, on histories. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { jsonFailure } from '../../../../cli/src/race/failure';
import type { Answer, Frame, History, Rows, Run, Side, Step, Term } from '../../../../lab/history/race';
import { orderingTiesOf } from '../../../../lab/oracles/race/harm';
import { maskSource } from '../../../../lab/oracles/race/secrets';
import { serializable } from '../../../../lab/oracles/race/serializable';
import type { FailedVerdict } from '../../../../lab/oracles/race/verdict';
import { isAccepted, judgeDoubleSuccess } from '../../../../lab/race/accepted';
import { causeOf, staleReadOf } from '../../../../lab/race/culprit';
import { defaultLimits, Examination } from '../../../../lab/race/examine';
import { describeFailure, withLocalStateCause } from '../../../../lab/race/failure';
import { localStateCauseOf } from '../../../../lab/race/local-state';
import type { Stage } from '../../../../lab/race/runner';
import type { Scenario } from '../../../../lab/race/scenario';
import { planCalls } from '../../../../lab/race/written';
import { returnedError as error } from '../../../support/results';

type Values = Readonly<Record<string, string | null>>;

const ok: Answer = { value: { atom: ':ok' } };
const table = (name: string, ...rows: Values[]): Rows => ({ [name]: rows.map((row, index) => ({ id: `${700_000_001 + index}`, ...row })) });

interface RaceOutcomes {
  readonly before?: Rows;
  /** The rows after running either call alone. */
  readonly alone?: Rows;
  readonly serial: Rows;
  /** The rows after the serial order `ba`, if they differ from `serial`. */
  readonly reversed?: Rows;
  readonly actual: Rows;
  /** The result of the second call in a serial order. `b` is the result of call b in the interleaving. */
  readonly second?: Answer;
  readonly b?: Answer;
}

function historyOf({ before = {}, alone, serial, reversed = serial, actual, second = ok, b = ok }: RaceOutcomes): readonly [History, Run] {
  const run = (rows: Rows, answers: Run['answers']): Run => ({ nodes: 2, steps: [], followed: true, answers, observed: [], before, rows });
  const singly: Run[] = alone
    ? [
        { ...run(before, {}), order: '' },
        { ...run(alone, { a: ok }), order: 'a' },
        { ...run(alone, { b: ok }), order: 'b' },
      ]
    : [];
  const runs: Run[] = [
    { ...run(serial, { a: ok, b: second }), order: 'ab' },
    { ...run(reversed, { a: second, b: ok }), order: 'ba' },
    ...singly,
  ];
  const keys = Object.fromEntries(Object.keys({ ...before, ...serial }).map((name) => [name, 'id']));
  return [{ version: 1, startedAt: 0, nodeNames: [], keys, ignore: [], runs }, run(actual, { a: ok, b })];
}

function failureOf(story: RaceOutcomes): FailedVerdict {
  const verdict = serializable(...historyOf(story));
  assert.ok(verdict.status === 'fail', JSON.stringify(verdict));
  return verdict;
}

const recorded = (name: string, args = '1') => ({ kind: 'recorded', module: 'Shop', function: name, text: `Shop.${name}(${args})` });
const scenarioOf = (a: object, b = a) => ({ id: 'x', name: 'x', a, b }) as Scenario;

test('a request that succeeds twice is reported if it consumes something, but not if it only sets a status', () => {
  const [id, time] = ['700000001', '2030-01-01T00:00:00'];
  const cases: readonly (readonly [
    isReported: boolean,
    name: string,
    args: string,
    table: string,
    before: Values,
    after: Values | undefined,
    reason?: string,
  ])[] = [
    [true, 'kaufen', id, 'waren', { vorrat: '1' }, { vorrat: '0' }],
    [true, 'einloesen', '"TEN"', 'gutscheine', { text: 'TEN', aktiv: 'true' }, { aktiv: 'false', text: 'TEN' }],
    [true, 'einloesen', '700000009, "123456"', 'gutscheine', { hash: 'ab', am: null }, { hash: 'ab', am: time }],
    [true, 'pruefen', '"abc"', 'schluessel', { hash: 'ab' }, undefined],
    [true, 'set_password', `"${'x'.repeat(40)}"`, 'users', { reset: 'abc' }, { reset: null }],
    [true, 'apply', id, 'vouchers', { active: 'true' }, { active: 'false' }],
    [true, 'apply', id, 'gifts', { redeemed_at: null }, { redeemed_at: time }],
    [true, 'enter', id, 'passes', { state: 'new' }, { state: 'used' }],
    [true, 'enter', id, 'passes', { valid: 'true' }, { valid: 'false' }, 'already_used'],
    [false, 'cancel', id, 'orders', { state: 'open' }, { state: 'cancelled' }],
    [false, 'stornieren', '"A-1"', 'auftraege', { nummer: 'A-1', lage: 'offen' }, { nummer: 'A-1', lage: 'storniert' }],
    [false, 'ship', id, 'orders', { status: '1', lock_version: '1' }, { status: '2', lock_version: '2' }],
    [false, 'confirm', `"${'x'.repeat(40)}"`, 'users', { confirmed_at: null }, { confirmed_at: time }],
    [false, 'sperren', `${id}, "lost"`, 'api_tokens', { revoked: 'false' }, { revoked: 'true' }],
    [false, 'take_down', id, 'api_tokens', { name: 'ci' }, undefined],
    [false, 'unfollow', '700000008, 700000009', 'follows', { name: 'ann' }, undefined],
  ];
  for (const [isReported, name, args, of, before, after, reason = 'no'] of cases) {
    const rows = after ? table(of, after) : {};
    const failed = failureOf({ before: table(of, before), serial: rows, actual: rows, second: error(reason) });
    assert.equal(!isAccepted(scenarioOf(recorded(name, args)), failed), isReported, `${name} ${of}`);
    assert.ok(isAccepted({ ...scenarioOf(recorded(name, args)), accept: ['answers'] }, failed));
  }
});

test('consuming a user token twice is rated unclear, and consuming a backup code twice harmful', () => {
  const verdictOf = (name: string) => {
    const after = table('users', { confirmed_at: '2030-01-01T00:00:00' });
    const before = { ...table('users', { confirmed_at: null }), [name]: [{ id: '700100001', user_id: '700000001', token: 't1' }] };
    return judgeDoubleSuccess(
      scenarioOf(recorded('enter', '"t1"')),
      failureOf({ before, serial: after, actual: after, second: error('no') }),
    );
  };
  assert.deepEqual([verdictOf('users_tokens'), verdictOf('backup_codes')], ['unclear', 'harmful']);
});

test('a login link that is opened twice is no error, unless more than the token of its one session differs', () => {
  const owned = (rows: readonly Values[], first: number) => rows.map((row, n) => ({ id: `${first + n}`, user_id: '700000001', ...row }));
  const before = { ...table('users', { confirmed_at: null }), tokens: owned([{ token: 'link' }], 700_100_001) };
  const sessions = (...rows: Values[]) => ({
    ...table('users', { confirmed_at: '2030-01-01T00:00:00' }),
    tokens: owned(rows, 700_100_002),
  });
  const enter = recorded('enter', '"link"');
  const isError = (leftBy: (side: Side) => Rows, b = enter, actual = leftBy('a')) => {
    const failed = failureOf({ before, serial: leftBy('a'), reversed: leftBy('b'), actual, second: error('no') });
    const scenario = scenarioOf(enter, b);
    return !isAccepted(scenario, failed) && describeFailure('schedule', failed, scenario, { a: 'enter', b: 'enter' }).severity === 'error';
  };
  const session = (token: string) => sessions({ token });
  assert.equal(isError(session), false);
  assert.ok(isError(session, recorded('enter', '"link", "another password"')));
  assert.ok(isError(session, enter, sessions({ token: 'a' }, { token: 'b' })));
  assert.ok(isError((token) => sessions({ token, device: token })));
  assert.ok(isError((token) => ({ ...session(token), gifts: owned([{ token }], 700_200_001) })));
});

test('a difference between nodes points at the local state that the second call used before it took another path', () => {
  const stepOf = (side: Side, [store, effect, target]: readonly [Step['store'], Step['effect'], string?], line: number): Step => ({
    ...step(`${side} ${store} ${effect} ${target}`, `welcome:${line}`),
    tables: [target ?? store],
    store,
    effect,
    target: target ?? null,
  });
  const reportOf = (checks: Parameters<typeof stepOf>[1][], marks: typeof checks) => {
    const all: typeof checks = [...checks, ...marks, ['sql', 'write'], ['ets', 'write', ':metrics'], ['pubsub', 'message']];
    const failed = failureOf({ serial: {}, actual: table('cards', {}) });
    const callOf = (side: Side, own: typeof checks) => own.map((each, index) => stepOf(side, each, index + 1));
    const runOf = (second: typeof checks): Run => ({ ...failed.run, order: 'ab', steps: [...callOf('a', all), ...callOf('b', second)] });
    const untraced = describeFailure('nodes', failed, scenarioOf(recorded('welcome')), { a: 'welcome', b: 'welcome' });
    const cause = localStateCauseOf(runOf(checks), runOf(all));
    if (!cause) return undefined;
    const { place, formerPlace, message } = withLocalStateCause(untraced, cause);
    assert.deepEqual(formerPlace, untraced.place);
    return [place.line, ...(message.match(/:\w+/g) ?? [])].join(' ');
  };
  const [lookup, settings] = [['ets', 'read', ':greeted'] as const, ['ets', 'read', ':settings'] as const];
  assert.equal(reportOf([lookup, settings], [['ets', 'write', ':greeted']]), '3 :greeted');
  assert.equal(reportOf([['process', 'message']], []), '1');
  assert.equal(reportOf([settings], []), undefined);
});

test('two conflicting requests that both succeed are reported, unless they are effectively the same request', () => {
  const [before, closed] = [table('offers', { state: 'open' }), table('offers', { state: 'closed' })];
  const story = { before, serial: closed, actual: closed, second: error('closed') };
  const close = recorded('close', 'Repo.get_by!(Offer, [id: 1])');
  const preloaded = recorded('close', '%{Repo.get_by!(Offer, [id: 1]) | buyer: nil}');
  assert.equal(isAccepted(scenarioOf(close, recorded('expire')), failureOf(story)), false);
  assert.equal(isAccepted(scenarioOf(close, recorded('expire')), failureOf({ ...story, serial: {}, actual: {} })), true);
  const verdictOf = (name: string, x: string, y: string) =>
    judgeDoubleSuccess(scenarioOf(recorded(name, x), recorded(name, y)), failureOf(story));
  assert.equal(verdictOf('accept', '1, "ann"', '1, "bob"'), 'harmful');
  assert.equal(verdictOf('accept', '1, [request_id: "1"]', '1, [request_id: "2"]'), 'harmless');
  assert.equal(isAccepted(scenarioOf(close, preloaded), failureOf(story)), true);
  assert.equal(isAccepted(scenarioOf(close, preloaded), failureOf({ ...story, reversed: table('offers', { state: 'lost' }) })), false);
});

test('a request that succeeds twice is harmful if it returns an amount, or both calls pick the same row', () => {
  const prize = (status: string) => table('prizes', { status, amount: '50' });
  const verdictOf = (args: string, given: Term) => {
    const [history, run] = historyOf({ before: prize('won'), serial: prize('over'), actual: prize('over'), second: error('over') });
    const answer: Answer = { value: { tuple: [{ atom: ':ok' }, given] } };
    const giving = (one: Run): Run => ({
      ...one,
      answers: Object.fromEntries(Object.entries(one.answers).map(([side, old]) => [side, old === ok ? answer : old])),
    });
    return judgeDoubleSuccess(
      scenarioOf(recorded('collect', args)),
      serializable({ ...history, runs: history.runs.map(giving) }, giving(run)) as FailedVerdict,
    );
  };
  const row: Term = { struct: 'Shop.Prize', map: [[{ atom: ':amount' }, 50]] };
  for (const given of [row, 1, 'over', [700_000_001, 50]]) assert.equal(verdictOf('700000001', given), 'unclear');
  assert.deepEqual([verdictOf('700000001', 50), verdictOf('', 700_000_001)], ['harmful', 'harmful']);
});

const votes = (count: number) => table('polls', { votes: `${count}` });
const lostVote: RaceOutcomes = { before: votes(0), alone: votes(1), serial: votes(2), actual: votes(1) };
const done = (value: boolean) => table('chores', { done: `${value}` });
const lostToggle: RaceOutcomes = { before: done(false), alone: done(true), serial: done(false), actual: done(true) };
const extraRow: RaceOutcomes = { serial: table('chores', { name: 'x' }), actual: table('chores', { name: 'x' }, { name: 'x' }) };
const overwritten: RaceOutcomes = {
  before: table('keys', { state: 'new' }),
  serial: table('keys', { state: 'revoked' }),
  actual: table('keys', { state: 'rotating' }),
};
const numbers = (name: string, column: string, ...values: number[]) => table(name, ...values.map((value) => ({ [column]: `${value}` })));

test("a failure's `effect` describes its most harmful difference", () => {
  const stories: readonly (readonly [RaceOutcomes, string])[] = [
    [lostVote, 'one of two updates of `polls.votes` is lost (1 instead of 2)'],
    [extraRow, 'two `chores` rows where any serial order creates one'],
    [overwritten, '`keys.state` goes from new to rotating where any serial order leaves revoked'],
    [
      { before: table('admins', { n: 'a' }, { n: 'b' }), serial: table('admins', { n: 'a' }), actual: {} },
      'no `admins` row is left where any serial order leaves one',
    ],
    [
      { serial: numbers('invoices', 'number', 7, 8), actual: numbers('invoices', 'number', 7, 7) },
      'two `invoices` rows get `number` 7 where any serial order gives it to one',
    ],
    [
      { serial: { ...done(false), ...votes(2) }, actual: { ...done(true), ...votes(5) } },
      '`polls.votes` is 5 where any serial order leaves 2',
    ],
  ];
  for (const [story, words] of stories) assert.equal(failureOf(story).effect, words);
});

test('harm is ranked: a lost amount, then an extra row, an overwritten value, and a lost toggle', () => {
  const harms = [lostVote, extraRow, overwritten, lostToggle].map((story) => failureOf(story).harm);
  assert.deepEqual(
    harms,
    [...new Set(harms)].sort((x, y) => y - x),
  );
  const { serial, actual } = lostVote;
  const both = failureOf({ ...lostVote, serial: { ...serial, ...extraRow.serial }, actual: { ...actual, ...extraRow.actual } });
  assert.deepEqual([both.effect, both.differences[0]], [failureOf(lostVote).effect, 'polls.votes: 1; in a serial order: 2']);
});

test('a failure has its sentences, and a brief form for a list', () => {
  const named = (b: string, story = extraRow) =>
    describeFailure('schedule', failureOf(story), scenarioOf(recorded('add')), { a: 'add', b });
  assert.equal(named('add').brief, 'add twice: two `chores` rows instead of one');
  assert.equal(named('put').brief, 'add with put: two `chores` rows instead of one');
  const title = (name: string) => table('people', { name });
  const { sentences, message } = named('add', { before: title('Al'), serial: title('Bo'), actual: title('Dr. No') });
  assert.match(sentences[0] ?? '', /^add races with itself: .*Dr\. No.* where any serial order leaves .*Bo.*\.$/);
  assert.equal(sentences.join(' '), message);
});

test('of several lost amounts, the one that was read first is reported', () => {
  const balances = (n: number) => Object.assign({}, ...['customers', 'loans', 'rates'].map((name) => ({ [name]: [{ balance: `${n}` }] })));
  const [history, run] = historyOf({ before: balances(90), serial: balances(70), actual: balances(80) });
  const steps = ['a SELECT loans', 'a SELECT rates'].map((text) => step(text));
  assert.equal((serializable(history, { ...run, steps }) as FailedVerdict).lostIn, 'loans');
});

/** `first` and `second` are the SQL steps of the first and second call in each serial order. */
function severityOf(story: RaceOutcomes, first: readonly string[] = [], second = first, call: object = recorded('run', '700000001')) {
  const [history, run] = historyOf(story);
  const stepsIn = ([x, y]: string) =>
    y ? [...first.map((text) => step(`${x} ${text}`)), ...second.map((text) => step(`${y} ${text}`))] : [];
  const failed = serializable({ ...history, runs: history.runs.map((one) => ({ ...one, steps: stepsIn(one.order ?? '') })) }, run);
  return describeFailure('schedule', failed as FailedVerdict, scenarioOf(call), { a: 'run', b: 'run' }).severity;
}

test('a lost toggle is info, unless more differs or the user wrote the call', () => {
  assert.equal(severityOf(lostToggle), 'info');
  assert.equal(severityOf(lostToggle, [], [], { kind: 'source', text: 'flip()' }), 'error');
  assert.equal(severityOf({ ...lostToggle, alone: done(false) }), 'error');
  assert.equal(severityOf({ ...lostToggle, actual: { ...done(true), ...table('prizes', { name: 'x' }) } }), 'error');
});

test('an extra row is info only if it logs a state change, has no amount and is not read by the call', () => {
  const [before, closed] = [table('orders', { state: 'open' }), table('orders', { state: 'shipped' })];
  const severityWith = (row: Values, second: readonly string[] = ['SELECT orders']) => {
    const notes = (count: number) => Array.from({ length: count }, (_, n) => ({ id: `70010000${n}`, of: '700000001', ...row }));
    const story = { before, serial: { ...closed, notes: notes(1) }, actual: { ...closed, notes: notes(2) }, second: error('no') };
    return severityOf(story, ['SELECT orders', 'INSERT notes', 'UPDATE orders'], second);
  };
  assert.deepEqual([severityWith({ to: 'shipped' }), severityWith({ what: 'Shop.Order' })], ['info', 'info']);
  for (const row of [{ to: 'shipped', fee: '250' }, { state: 'shipped' }, { carrier: 'post' }] as Values[])
    assert.equal(severityWith(row), 'error', JSON.stringify(row));
  assert.equal(severityWith({ to: 'shipped' }, ['SELECT notes']), 'error');
});

test('a missing optional reference is info on a new row, and an error on an existing row', () => {
  const rows = (shelf: string | null) => ({ ...table('shelves', { name: 'x' }), items: [{ id: '700100001', shelf }] });
  const story = { serial: rows('700000001'), actual: rows(null) };
  assert.equal(severityOf({ ...story, before: table('shelves', { name: 'x' }) }), 'info');
  assert.equal(severityOf({ ...story, before: story.serial, alone: story.serial }), 'error');
});

test('two merged delete-and-insert replacements are info, but a duplicate row or a second default is an error', () => {
  const tags = (...names: string[]) => table('tags', ...names.map((name) => ({ name })));
  const replaced = { serial: tags('b'), reversed: tags('a'), actual: tags('a', 'b') };
  const replace = ['DELETE tags', 'INSERT tags'];
  assert.equal(severityOf(replaced, replace), 'info');
  assert.equal(severityOf(replaced, ['SELECT tags', ...replace]), 'error');
  assert.equal(severityOf({ ...replaced, actual: tags('a', 'a') }, replace), 'error');
  const cards = (a: boolean, b: boolean) => table('cards', { name: 'a', main: `${a}` }, { name: 'b', main: `${b}` });
  assert.equal(severityOf({ serial: cards(true, false), reversed: cards(false, true), actual: cards(true, true) }), 'error');
});

test('only a repeated integer in an ordering column is a tie', () => {
  const ties = (name: string, column: string, serial = [0, 1], actual = [0, 0]) =>
    orderingTiesOf(...historyOf({ serial: numbers(name, column, ...serial), actual: numbers(name, column, ...actual) })).length;
  for (const name of ['items.position', 'invoice_lines.position', 'tabs.sort_order', 'cards.rank', 'images.display_order'])
    assert.equal(ties(...(name.split('.') as [string, string])), 1, name);
  for (const name of [
    'invoices.number',
    'seats.position',
    'tickets.seat_position',
    'waitlist_entries.position',
    'events.position',
    'orders.sequence',
  ])
    assert.equal(ties(...(name.split('.') as [string, string])), 0, name);
  // A second list in the same table reuses these positions.
  assert.equal(ties('items', 'position', [0, 1, 2, 0, 1], [0, 1, 2, 0, 0]), 1);
  assert.equal(ties('items', 'position', [0, 1], [1, 0]), 0);
  assert.equal(ties('items', 'position', [0], [0, 0]), 0);
});

test('a difference names its column and its row, and a long value shows only what differs', () => {
  const linesOf = (serial: Rows, actual: Rows) => failureOf({ before: serial, serial, actual }).differences;
  const items = (tea: string, rum: string) => table('items', { title: 'tea', shelf: tea }, { title: 'rum', shelf: rum });
  assert.deepEqual(linesOf(items('1', '2'), items('2', '1')), [
    'items.shelf (where title is rum): 1; in a serial order: 2',
    'items.shelf (where title is tea): 2; in a serial order: 1',
  ]);
  const long = 'lorem ipsum '.repeat(20);
  const settings = (more: object) => table('users', { settings: JSON.stringify({ about: long, ...more }) });
  assert.deepEqual(linesOf(settings({ tags: ['a', 'b'], theme: 'dark', api_key: 'one' }), settings({ tags: ['a'], api_key: 'two' })), [
    'users.settings.tags: 1 item; in a serial order: 2 items, with "b"',
    'users.settings.api_key: ***; in a serial order: another value (***)',
    'users.settings.theme: absent; in a serial order: "dark"',
  ]);
  assert.deepEqual(linesOf(table('pages', { body: `${long}ann, bob. ${long}` }), table('pages', { body: `${long}ann. ${long}` })), [
    'pages.body: …psum lorem ipsum ann. lorem ipsum lorem …; in a serial order: …psum lorem ipsum ann, bob. lorem ipsum lorem …',
  ]);
});

test("a long return value is shown without its struct's fields", () => {
  const order = { struct: 'Shop.Order', map: [[{ atom: ':note' }, 'lorem ipsum '.repeat(20)]] } as const;
  const b = { value: { tuple: [{ atom: ':ok' }, [order]] } };
  assert.equal(failureOf({ ...lostVote, b }).differences.at(-1), 'call b: {:ok, [%Shop.Order{…}]}; in a serial order: :ok');
  const longer = { value: { tuple: [{ atom: ':ok' }, order, 'key'] } };
  assert.equal(failureOf({ ...lostVote, b: longer }).differences.at(-1), 'call b: {:ok, %Shop.Order{…}, …}; in a serial order: :ok');
});

test('secrets are compared, and not shown', async () => {
  const user = (key: string, url: string) => table('users', { api_key: key, hook: `https://ann:${url}@example.com` });
  const message = '** (Postgrex.Error) Key (api_key)=(second-key) already exists; options: [password: "hunter2"]';
  const failed = failureOf({
    before: user('zeroth-key', 'pw-zero'),
    alone: user('other-key', 'pw-zero'),
    serial: user('first-key', 'pw-one'),
    actual: user('second-key', 'pw-two'),
    b: { raised: 'Postgrex.Error', message, stack: [] },
  });
  const call = { kind: 'source', text: 'log_in(password: "hunter2")' };
  const { raceFile, ...shown } = describeFailure('schedule', failed, scenarioOf(call), { a: call.text, b: call.text });
  assert.doesNotMatch(JSON.stringify(jsonFailure(shown, String)), /-key|pw-|hunter2/);
  assert.ok(shown.differences.includes('users.api_key: ***; in a serial order: another value (***)'));
  assert.ok(shown.raceFileWithheld && raceFile?.text.includes(call.text));

  assert.equal(maskSource('log_in(token: token)'), 'log_in(token: token)');
  const calls = ['"hunter2"', '"hunter3"', '"hunter4"'].map((password) => `log_in(password: ${password})`);
  const { scenarios } = await planCalls({ calls })({} as never);
  assert.doesNotMatch(scenarios.map(({ id, name }) => id + name).join(), /hunter/);
  assert.equal(new Set(scenarios.map(({ id }) => id)).size, 6);
});

/** Builds a step from text such as `a SELECT items`, and stack frames such as `get:3`, innermost first. */
function step(text: string, ...frames: string[]): Step {
  const [side, verb = '', ...tables] = text.split(' ') as [Side, ...string[]];
  const stack = frames.map(
    (frame): Frame => ({ path: 'lib/shop.ex', line: Number(frame.split(':')[1]), function: frame.split(':')[0] ?? '', own: true }),
  );
  const effect = verb === 'SELECT' ? 'read' : verb === 'COMMIT' ? 'message' : 'write';
  return {
    actor: side,
    alternatives: [],
    side,
    node: 0,
    process: null,
    store: 'sql',
    effect,
    label: text.slice(2),
    target: null,
    tables,
    stack,
  };
}

test("staleReadOf picks the read before the switch, or one that the other call's write invalidates", () => {
  const staleIn = (schedule: string, lostIn?: string) => {
    const steps = schedule.split(', ').map((text) => step(text));
    const stale = staleReadOf(steps, lostIn);
    return stale && steps.indexOf(stale.read);
  };
  assert.equal(staleIn('a SELECT users, a SELECT items, b UPDATE items, a SELECT bins, a UPDATE bins'), 1);
  assert.equal(staleIn('a INSERT lines, b SELECT lines, b SELECT users, b INSERT parts, b COMMIT, a COMMIT'), 1);
  const readsBack = 'a SELECT items, a UPDATE items, b SELECT items, b UPDATE items, a SELECT items, a INSERT jobs, a COMMIT, b COMMIT';
  assert.equal(staleIn(readsBack), 2);
  const pays = 'a SELECT loans, a SELECT rates, b SELECT loans, b UPDATE rates, b UPDATE loans, a UPDATE rates, a UPDATE loans';
  assert.deepEqual([staleIn(pays), staleIn(pays, 'loans')], [1, 0]);
  assert.equal(staleIn('a DELETE parts, b DELETE parts, b INSERT parts, a INSERT parts'), 0);
  assert.equal(staleIn('a SELECT users, a UPDATE items, b UPDATE items, b UPDATE bins, a UPDATE bins'), undefined);
});

test('the message for a line that runs a whole transaction names the stale query', () => {
  const messageOf = (read: string) => {
    const steps = ['a', 'b'].flatMap((side) => [step(`${side} SELECT polls`, read)]);
    steps.push(...['b', 'a'].flatMap((side) => [step(`${side} UPDATE polls`, 'vote:9'), step(`${side} COMMIT`, 'vote:9')]));
    const failed = failureOf(lostVote);
    const call = { kind: 'source', text: 'vote()' };
    return describeFailure('schedule', { ...failed, run: { ...failed.run, steps } }, scenarioOf(call), { a: 'vote', b: 'vote' }).message;
  };
  assert.match(messageOf('vote:9'), /This line runs a transaction whose `SELECT polls` is stale by the time of `UPDATE polls`\.$/);
  assert.match(messageOf('vote:5'), /What is read here is stale/);
});

test('a finding is located in the function that acts on the read, not in a getter or a caller', () => {
  const lineOf = (read: readonly string[], write: readonly string[]) =>
    causeOf({ read: step('a SELECT items', ...read), write: undefined, sequel: step('a UPDATE items', ...write) }, [])?.frame.line;
  assert.equal(lineOf(['get:3', 'buy:10', 'web:30'], ['take:5', 'buy:12', 'web:30']), 10);
  assert.equal(lineOf(['get:3', 'buy:11', 'buy:10'], ['buy:12', 'buy:10']), 11);
  assert.equal(lineOf(['sql:2', 'one:3', 'buy:10'], ['sql:2', 'buy:12']), 10);
  assert.equal(lineOf(['Shop.get_item!/1:3', 'buy:10'], ['take:5', 'buy:10']), 10);
  assert.equal(lineOf(['Shop.get_or_create/1:3', 'buy:10'], ['create:5', 'buy:10']), 3);
  const [inner, outer] = ['Shop.Order.cancel:7', 'Shop.User.destroy:20'];
  assert.equal(lineOf([inner, 'change:3', outer], [inner, 'change:3', outer]), 7);
  assert.equal(lineOf([inner, 'change:3', outer], [outer]), 3);
  assert.equal(lineOf(['Shop.Token.revoked?:4', outer], [outer]), 20);
  // A tail call has taken `buy` off the stack of the write.
  assert.equal(lineOf(['get:3', 'buy:10', 'web:30'], ['take:5', 'web:30']), 10);
  assert.equal(lineOf(['get:3', 'buy:10'], ['take:5']), 10);
});

test('a different mail subject is info, and a different recipient or an extra mail is a warning', () => {
  const mails = (...sent: readonly string[]): Rows => ({
    'mail:sent': sent.map((text) => ({ to: text.split(' ')[0] ?? '', subject: text.split(' ')[1] ?? '' })),
  });
  const call = { kind: 'source', text: 'invite()' };
  const severityOf = (...sent: readonly string[]) => {
    const failed = failureOf({ serial: mails('ann Welcome'), actual: mails(...sent) });
    return describeFailure('schedule', failed, scenarioOf(call), { a: 'invite', b: 'invite' }).severity;
  };
  assert.deepEqual(
    [severityOf('ann Confirm'), severityOf('bob Welcome'), severityOf('ann Welcome', 'ann Welcome')],
    ['info', 'warning', 'warning'],
  );
});

/** Examines calls of three steps. A switch after one step leaves the rows `first`, and a later switch leaves `later`. */
async function failuresOfSchedules(serial: Rows, first: Rows, later: Rows, hasDatabase = true) {
  const [history, run] = historyOf({ serial: {}, actual: {} });
  const stage: Stage = {
    history: { ...history, runs: [] },
    hasDatabase,
    names: { a: 'invite', b: 'invite' },
    tables: () => [],
    wroteMemory: () => false,
    checkCompared() {},
    async run({ order, prefix = [] }) {
      const actors = order === undefined ? prefix : [...order].flatMap((side) => [side, side, side]);
      const steps = actors.map((side, index) => ({
        ...step(`${side} SELECT users`, 'invite:1'),
        actor: side,
        alternatives: index < 3 ? ['b'] : [],
      }));
      const rows = order === undefined ? (prefix.indexOf('b') === 1 ? first : later) : serial;
      return { ...run, ...(order !== undefined && { order }), steps, rows };
    },
  };
  const examination = new Examination({ ...scenarioOf(recorded('invite')), optional: true }, stage, defaultLimits, () => {});
  await examination.run();
  return examination.failures.map(({ severity }) => severity);
}

const mailsToAnn = (...subjects: readonly string[]): Rows => ({ 'mail:sent': subjects.map((subject) => ({ to: 'ann', subject })) });

test('a different subject in one schedule does not hide an extra mail in the next', async () => {
  const found = await failuresOfSchedules(mailsToAnn('Welcome'), mailsToAnn('Confirm'), mailsToAnn('Welcome', 'Welcome'));
  assert.deepEqual(found, ['warning', 'info']);
});

test("one schedule's warning does not hide another's error, whichever comes first", async () => {
  const serial = { ...mailsToAnn('Welcome'), users_tokens: [{ context: 'login' }] };
  const extraMail = { ...serial, ...mailsToAnn('Welcome', 'Welcome') };
  const noToken = { ...serial, users_tokens: [] };
  assert.deepEqual(await failuresOfSchedules(serial, extraMail, extraMail), ['warning']);
  assert.deepEqual(await failuresOfSchedules(serial, extraMail, noToken), ['error']);
  assert.deepEqual(await failuresOfSchedules(serial, noToken, extraMail), ['error']);
  assert.deepEqual(await failuresOfSchedules(serial, extraMail, noToken, false), ['error']);
});

test('a written race in SQL is confirmed without restarts, unless unseen state may hide or fake its failure', async () => {
  const [history, run] = historyOf({ serial: {}, actual: {} });
  /** `behave` gets the number of runs since the last restart. */
  const examine = async (behave: (isSerial: boolean, age: number) => { stock: number; label?: string; b?: Answer }) => {
    let [age, hasRestarted] = [0, false];
    const stage: Stage = {
      history: { ...history, runs: [] },
      hasDatabase: true,
      names: { a: 'sell', b: 'sell' },
      tables: () => [],
      wroteMemory: () => false,
      checkCompared() {},
      async run({ order, prefix = [], restart }) {
        if (restart) [age, hasRestarted] = [0, true];
        const { stock, label = 'SELECT items', b = ok } = behave(order !== undefined, age++);
        const actors = order === undefined ? prefix : [...order].flatMap((side) => [side, side]);
        const steps = actors.map((actor, index) => ({
          ...step(`${actor} ${label}`, 'sell:1'),
          actor,
          alternatives: index < 2 ? ['b'] : [],
        }));
        return {
          ...run,
          ...(order !== undefined && { order }),
          steps,
          answers: { a: ok, b },
          rows: { items: [{ id: '1', stock: String(stock) }] },
        };
      },
    };
    const examination = new Examination({ ...scenarioOf(recorded('sell')), optional: false, nodes: [2] }, stage, defaultLimits, () => {});
    await examination.run();
    return [examination.failures.length, hasRestarted];
  };
  assert.deepEqual(await examine((isSerial) => ({ stock: isSerial ? 3 : 4 })), [1, false]);
  assert.deepEqual(await examine((isSerial, age) => ({ stock: isSerial || age > 2 ? 3 : 4 })), [1, true]);
  // Without restarts, the replays show only a wrong answer, which this scenario accepts.
  const masked = (age: number) => (age > 2 ? { stock: 3, b: error('busy') } : { stock: 4 });
  assert.deepEqual(await examine((isSerial, age) => (isSerial ? { stock: 3 } : masked(age))), [1, true]);
  assert.deepEqual(await examine((isSerial, age) => (age === 0 ? { stock: 3, label: 'SELECT prices' } : { stock: isSerial ? 3 : 4 })), [
    0,
    true,
  ]);
});

test('the message tells two steps with the same label apart', () => {
  const steps = ['a', 'b', 'b', 'a'].map(
    (side): Step => ({ ...step(`${side} GenServer.call`, 'put:9'), store: 'process', effect: 'message' }),
  );
  const failed = failureOf(lostVote);
  const scenario = scenarioOf({ kind: 'source', text: 'put()' });
  const { message } = describeFailure('schedule', { ...failed, run: { ...failed.run, steps } }, scenario, { a: 'put', b: 'put' });
  assert.match(message, /runs after the `GenServer\.call` here, and before this call's next `GenServer\.call`\.$/);
});

/** A step of a request. Each module has its own file. */
function webStep(text: string, ...frames: string[]): Step {
  const { stack, ...rest } = step(text, ...frames, 'Router.call/2:4', 'Web."call (overridable 3)"/2:1', 'Web.call/2:1');
  return { ...rest, stack: stack.map((frame) => ({ ...frame, path: frame.function.split('.')[0] ?? '' })) };
}

test('a finding points at the action or the context, and at a plug only if the race is its own', () => {
  const action = 'KeyController.delete/2:20';
  const requests = [
    { ...recorded('delete'), module: 'KeyController', parameters: '%{}' },
    { kind: 'source', text: 'Netsplit.Request.run(Web, :delete, "/keys/1")' },
  ];
  for (const request of requests) {
    const placeOf = (wrong: string, first: Step, ...rest: Step[]) => {
      const failed = failureOf({ serial: table(wrong, { n: '2' }), actual: table(wrong, { n: '1' }) });
      const steps = [first, ...[first, ...rest].map((each): Step => ({ ...each, side: 'b' })), ...rest];
      const { place } = describeFailure('schedule', { ...failed, run: { ...failed.run, steps } }, scenarioOf(request), { a: 'x', b: 'x' });
      return `${place.path}:${place.line}`;
    };
    const write = webStep('a UPDATE keys', 'Keys.revoke/1:9', action);
    const inPlug = [webStep('a SELECT users', 'Users.get/1:3', 'Auth.call/2:7'), webStep('a UPDATE users', 'Auth.call/2:8')] as const;
    assert.equal(placeOf('keys', webStep('a SELECT keys', 'Keys.revoke/1:9', action), write), 'KeyController:20');
    assert.equal(placeOf('keys', webStep('a SELECT keys', 'Keys.revoke/1:9'), webStep('a UPDATE keys', 'Keys.revoke/1:9')), 'Keys:9');
    assert.equal(placeOf('keys', webStep('a SELECT keys', 'Keys.revoke/1:8', action), write), 'Keys:8');
    assert.equal(placeOf('keys', webStep('a SELECT sessions'), write), 'Keys:9');
    assert.equal(placeOf('keys', write, webStep('a INSERT trail', 'Audit.log/1:5', action)), 'Keys:9');
    assert.equal(placeOf('keys', ...inPlug, write), 'KeyController:20');
    assert.equal(placeOf('users', ...inPlug, write), 'Auth:7');
  }
});

test('a doubled log entry is information, and a doubled row of value is an error', () => {
  const failureWith = (name: string, row: Values, call = 'revoke', ...more: string[]) => {
    const rows = (count: number) => ({
      keys: [],
      [name]: Array.from({ length: count }, (_, at) => ({ id: `${710_000_001 + at}`, ...row })),
    });
    const before = { ...rows(0), ...table('keys', { name: 'ci' }) };
    const [history, run] = historyOf({ before, serial: rows(1), actual: rows(2), second: error(':not_found') });
    const steps = ['a DELETE keys', `a INSERT ${name}`, ...more].map((text) => step(text, `Shop.${call}/1:5`));
    const failed = serializable({ ...history, runs: history.runs.map((each) => ({ ...each, steps })) }, run) as FailedVerdict;
    return describeFailure('schedule', failed, scenarioOf(recorded(call)), { a: call, b: call });
  };
  const action = 'key.remove';
  const logs = [failureWith('trail', { action, user_id: '1', params: '{"id": 12}' }), failureWith('payments', { what: 'revoked' })];
  const others = [
    failureWith('audit_logs', { action, delta: '5' }),
    failureWith('audit_logs', { action, data: '{"cents": 5}' }),
    failureWith('audit_logs', { action, price: '(USD,5)' }),
    failureWith('audit_logs', { action }, 'redeem'),
    failureWith('audit_logs', { action }, 'revoke', 'a SELECT audit_logs'),
    failureWith('outbox', { action }),
    failureWith('grants', { key_id: '700000001', status: 'revoked' }),
  ];
  for (const log of logs) assert.deepEqual([log.severity, log.isOnlyLog], ['info', true]);
  for (const other of others)
    assert.ok(other.severity === 'error' && !other.isOnlyLog && logs.every(({ rank }) => other.rank < rank), other.differences.join());
});

test("a refused call may leave a note, but not an amount or the winner's row", () => {
  const severityWith = (result: string) => {
    const rows = (...results: string[]) => ({
      ...table('parcels', { state: 'gone' }),
      scans: results.map((text, at) => ({ id: `${710_000_001 + at}`, result: text })),
    });
    const [before, won] = [table('parcels', { state: 'waiting' }), rows('fine')];
    const story = { before, alone: won, serial: won, actual: rows('fine', result), second: error('no'), b: error('no') };
    return severityOf(story, ['SELECT parcels', 'UPDATE parcels', 'INSERT scans'], ['SELECT parcels']);
  };
  assert.deepEqual(['late', 'fine', '250'].map(severityWith), ['info', 'error', 'error']);
});

test('a log entry that holds a stale copy of a row is only a log', () => {
  const rows = (...states: string[]) => ({
    ...table('keys', { name: 'new' }),
    trail: states.map((was, at) => ({ id: `${710_000_001 + at}`, action: 'key.rename', was })),
  });
  const before = { ...rows(), ...table('keys', { name: 'old' }) };
  const [history, run] = historyOf({ before, serial: rows('old', 'new'), actual: rows('old', 'old') });
  const steps = ['a UPDATE keys', 'a INSERT trail'].map((text) => step(text, 'Shop.rename/1:5'));
  const failed = serializable({ ...history, runs: history.runs.map((each) => ({ ...each, steps })) }, run) as FailedVerdict;
  assert.equal(failed.isOnlyLog, true);
});

test('a time that is missing is described by the number of rows without it', () => {
  const time = '2026-01-01T00:00:00';
  const rows = (...times: (string | null)[]) => table('tokens', ...times.map((revoked_at, at) => ({ name: `t${at}`, revoked_at })));
  const [history, run] = historyOf({ before: rows(null), serial: rows(time, time, null), actual: rows(time, null, null) });
  const { effect } = serializable(history, run) as FailedVerdict;
  assert.equal(effect, 'two `tokens` rows without `revoked_at` where any serial order leaves one');
});
