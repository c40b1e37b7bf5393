/** Tests the verdict of `netsplit verify`, using synthetic results for the old and the new version. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { DrillEvent } from '../../../../lab/history/drill';
import type { History, Rows, Run, Side, Step, Term } from '../../../../lab/history/race';
import type { RaceFailure } from '../../../../lab/race/result';
import { inconclusiveIfFunctionMissing } from '../../../../lab/verify/missing-function';
import type { Check, ScriptCall } from '../../../../lab/verify/result';
import { scriptCallsIn } from '../../../../lab/verify/services';
import { verdictOf } from '../../../../lab/verify/verdict';
import { classFor, returned } from '../../../support/results';

const place = { path: 'lib/shop.ex', line: 3 };
const failure = (rule = 'race-not-serializable', message = 'Two winners.'): RaceFailure => ({
  rule,
  message,
  sentences: [message],
  brief: message,
  place,
  severity: 'error',
  kind: 'state',
  nodes: 2,
  calls: { a: 'a', b: 'b' },
  steps: [],
  differences: [],
  rank: 0,
});
const passed = (more: Partial<Check> = {}): Check => ({
  id: 'one',
  kind: 'drill',
  name: 'one',
  status: 'passed',
  failures: [],
  runs: 3,
  ...more,
});
const failed = (more: Partial<Check> = {}): Check => passed({ status: 'failed', failures: [failure()], ...more });
const unclear = (more: Partial<Check> = {}): Check => passed({ status: 'inconclusive', reason: 'It saw too little.', ...more });

const compare = (before: readonly Check[], after: readonly Check[], silenced: readonly Check[] = [], problems: readonly string[] = []) =>
  verdictOf(
    { ref: 'HEAD', before: { checks: before }, after: { checks: after }, problems },
    new Set(silenced.flatMap(({ failures }) => failures)),
  );

const other = { id: 'two' };
const byDefault = { id: 'kill', kind: 'default' } as const;
const leads = (...runs: readonly boolean[]) => ({ services: runs.map((isProvided) => ({ what: 'holds "leader"', isProvided })) });
const script = (...calls: readonly (readonly [ScriptCall['side'], string])[]) => ({
  calls: [calls.map(([side, answer]) => ({ callee: 'Shop.claim', side, answer, class: classFor(answer) }))],
});
const taken = '{:error, :taken}';
const twoWinners = failed(script(['smaller', ':ok'], ['larger', ':ok']));
const claimsTwice = failed(script(['whole', ':ok'], ['larger', ':ok']));

const ok = { atom: ':ok' };
const error = { tuple: [{ atom: ':error' }, { atom: ':sold_out' }] };
/** Builds the serial runs of a call raced with itself, from its first and second result and the stock after zero, one and two calls. */
function race([a, b]: readonly [Term, Term], stocks: readonly number[], rowsAfter: (calls: number) => Rows = () => ({})): Partial<Check> {
  const runs = (['', 'a', 'ab'] as const).map(
    (order, calls): Run => ({
      nodes: 2,
      order,
      steps: [],
      followed: true,
      observed: [],
      before: {},
      answers: { ...(calls > 0 && { a: returned(a) }), ...(calls > 1 && { b: returned(b) }) },
      rows: { items: [{ stock: String(stocks[calls]) }], ...rowsAfter(calls) },
    }),
  );
  const inTurn: History = { version: 1, startedAt: 0, nodeNames: [], keys: {}, ignore: [], runs };
  return { kind: 'race', inTurn };
}
const lastItem = race([ok, error], [1, 0, 0]);
const withRowIn = (table: string) => race([ok, error], [1, 0, 0], (calls) => ({ [table]: calls > 0 ? [{ note: 'sold' }] : [] }));

/** Like `race`, for in-memory state: `states` are the values of `observe` after zero, one and two calls. */
function inMemory(answers: readonly [Term, Term], states: readonly Term[] = []): Partial<Check> {
  const history = race(answers, []).inTurn as History;
  const step = (side: Side): Step => ({
    actor: side,
    alternatives: [],
    side,
    node: 0,
    process: null,
    store: 'process',
    effect: 'message',
    label: 'call',
    target: null,
    stack: [],
  });
  const runs = history.runs.map((run, calls) => ({
    ...run,
    rows: {},
    steps: [step('a'), step('b')].slice(0, calls),
    observed: states.slice(calls, calls + 1).map((value) => ({ value })),
  }));
  return { kind: 'race', inTurn: { ...history, runs } };
}
const [yes, no, busy] = [{ atom: 'true' }, { atom: 'false' }, { atom: ':busy' }];
const okWith = (value: Term): Term => ({ tuple: [ok, value] });
const transfer = (balances: (calls: number) => readonly Term[]) =>
  inMemory(
    [ok, ok],
    [0, 1, 2].map((calls) => ({ tuple: balances(calls) })),
  );
const idempotent = race([ok, ok], [1, 0, 0]);
const callsOf = (callee: string, ...calls: readonly (readonly [ScriptCall['side'], string])[]) =>
  script(...calls)
    .calls.flat()
    .map((call) => ({ ...call, callee }));
const leaders = (answer: string) => ({ calls: [callsOf('Shop.leader?', ['whole', 'true'], ['smaller', answer], ['larger', answer])] });
const readsDeleted = (answer: string) => ({
  calls: [[...callsOf('Shop.delete', ['larger', ':ok']), ...callsOf('Shop.fetch', ['whole', answer], ['whole', answer])]],
});
const everWrites = (isProvided: boolean) => ({ basics: [{ what: 'accepts a write', isProvided }] });
const serialRun = (check: Partial<Check>, order: Run['order']) => (check.inTurn as History).runs.find((run) => run.order === order) as Run;
/** A race that failed by ending as `ending` does in a serial order. */
const failedLike = (check: Partial<Check>, ending: Partial<Check>, isRetry?: true) =>
  failed({
    ...check,
    failures: [{ ...failure(isRetry && 'race-done-twice'), run: serialRun(ending, isRetry ? 'a' : 'ab'), ...(isRetry && { isRetry }) }],
  });
const receipts = (counts: readonly number[], answers: readonly [Term, Term] = [ok, ok], row = {}) =>
  race(answers, [0, 0, 0], (calls) => ({ receipts: Array(counts[calls]).fill({ order: '7', ...row }) }));
const [once, twice] = [receipts([0, 1, 1]), receipts([0, 1, 2])];

const cases: readonly (readonly [verdict: string, title: string, before: readonly Check[], after: readonly Check[]])[] = [
  ['fixed', 'a failure is gone', [failed(), passed(other)], [passed(), passed(other)]],
  ['not-fixed', 'one of two failures remains', [failed(), failed(other)], [passed(), failed(other)]],
  ['not-reproduced', 'nothing failed', [passed()], [passed()]],
  ['not-reproduced', 'the old run is inconclusive', [unclear()], [passed()]],
  ['not-reproduced', 'a new run is inconclusive', [failed(), passed(other)], [passed(), unclear(other)]],
  ['not-reproduced', 'a drill passed only twice', [failed()], [passed({ runs: 2 })]],
  ['not-reproduced', 'the failing scenario is now skipped', [failed()], [passed({ status: 'skipped' })]],
  ['not-reproduced', 'the watched name is gone', [failed({ watchesOwnCode: true })], [passed()]],
  ['worse', 'a new failure takes precedence over an old one', [failed(), passed(other)], [failed(), failed(other)]],
  ['worse', 'a default scenario starts to fail', [failed(), passed(byDefault)], [passed(), failed(byDefault)]],
  ['fixed', 'a default scenario fails as before', [failed(), failed(byDefault)], [passed(), failed(byDefault)]],
  ['not-reproduced', 'a failing default scenario has no old result', [failed()], [passed(), failed(byDefault)]],
  ['worse', 'the larger side never leads', [failed(leads(true))], [passed(leads(false, false, false))]],
  ['fixed', 'one takeover is late', [failed(leads(true))], [passed(leads(true, false, true))]],
  ['fixed', 'the larger side did not lead before', [failed(leads(false))], [passed(leads(false))]],
  ['not-reproduced', 'the larger side was not seen', [failed(leads(true))], [passed()]],
  ['not-reproduced', 'nobody leads, and the old run ended before the cut', [failed()], [passed(leads(false))]],
  ['fixed', 'a minority refuses', [twoWinners], [passed(script(['smaller', taken], ['larger', ':ok']))]],
  ['worse', 'both sides refuse', [twoWinners], [passed(script(['smaller', taken], ['larger', taken]))]],
  ['fixed', 'a second claim is refused', [claimsTwice], [passed(script(['whole', ':ok'], ['larger', taken]))]],
  ['worse', 'the larger side lacks a quorum', [claimsTwice], [passed(script(['whole', ':ok'], ['larger', '{:error, :no_quorum}']))]],
  ['fixed', 'the script demands the refusal', [failed(script(['whole', ':ok']))], [passed(script(['whole', taken]))]],
  [
    'fixed',
    'a stale read turns false',
    [failed(script(['whole', 'true'], ['whole', 'true']))],
    [passed(script(['whole', 'false'], ['whole', 'false']))],
  ],
  ['fixed', 'the serial runs are the same', [failed(lastItem)], [passed(lastItem)]],
  ['fixed', 'an answer is reshaped', [failed(lastItem)], [passed(race([{ atom: ':sold' }, error], [1, 0, 0]))]],
  ['fixed', 'a write moves to another table', [failed(withRowIn('logs'))], [passed(withRowIn('outbox'))]],
  ['worse', 'a write is dropped', [failed(withRowIn('logs'))], [passed(lastItem)]],
  ['worse', 'a call alone is refused', [failed(lastItem)], [unclear(race([error, error], [1, 1, 1]))]],
  ['worse', 'a call does nothing', [failed(lastItem)], [passed(race([ok, ok], [1, 1, 1]))]],
  ['worse', 'the check is removed', [failed(lastItem)], [passed(race([ok, ok], [1, 0, -1]))]],
  ['worse', 'an update is always lost', [failed(race([ok, ok], [5, 4, 3]))], [passed(race([ok, ok], [5, 4, 4]))]],
  ['worse', 'only the first call is served', [failed(race([ok, ok], [5, 4, 3]))], [passed(race([ok, error], [5, 4, 4]))]],
  ['fixed', 'another race loses a duplicate', [failed(other), passed(race([ok, ok], [1, 0, -1]))], [passed(other), passed(lastItem)]],
  ['worse', 'another race loses its check', [failed(other), passed(lastItem)], [passed(other), passed(race([ok, ok], [1, 0, -1]))]],
  ['worse', 'a reshaped answer hides the removed check', [failed(lastItem)], [passed(race([okWith(0), okWith(-1)], [1, 0, -1]))]],
  ['worse', 'a node-local check is removed', [failed({ ...lastItem, failures: [failure('race-nodes-differ')] })], [passed(idempotent)]],
  ['fixed', 'the race accepts an idempotent call', [failed({ ...lastItem, acceptsAnswers: true })], [passed(idempotent)]],
  ['fixed', 'an upsert replaces an exception', [failed({ ...lastItem, failures: [failure('race-call-fails')] })], [passed(idempotent)]],
  ['worse', 'failed attempts are no longer counted', [failed(race([error, error], [5, 4, 3]))], [passed(race([error, error], [5, 5, 5]))]],
  ['worse', 'true turns false, despite a write', [failed(race([yes, no], [1, 0, 0]))], [passed(race([no, no], [1, 0, 0]))]],
  ['worse', 'a wrapped answer turns false', [failed(inMemory([okWith(yes), okWith(no)]))], [passed(inMemory([okWith(no), okWith(no)]))]],
  ['worse', 'every id is the same', [failed(inMemory([1, 2]))], [passed(inMemory([1, 1]))]],
  ['not-reproduced', 'the answers no longer show the state', [failed(inMemory([1, 2]))], [passed(inMemory([ok, ok]))]],
  ['fixed', 'the answers are renamed', [failed(inMemory([ok, error]))], [passed(inMemory([{ atom: ':acquired' }, busy]))]],
  ['worse', 'the lock is always busy', [failed(inMemory([ok, error]))], [passed(inMemory([busy, busy]))]],
  ['worse', 'a transfer only debits', [failed(transfer((n) => [9 - n, n]))], [passed(transfer((n) => [9 - n, 0]))]],
  ['fixed', 'a credit moves to a new field', [failed(transfer((n) => [9 - n, n]))], [passed(transfer((n) => [9 - n, 0, n]))]],
  [
    'fixed',
    'a list grows at its other end',
    [failed(inMemory([ok, ok], [[0], [1, 0], [1, 1, 0]]))],
    [passed(inMemory([ok, ok], [[0], [0, 1], [0, 1, 1]]))],
  ],
  ['not-reproduced', 'the serial runs are missing', [failed(lastItem)], [passed({ kind: 'race' })]],
  ['worse', 'no write is ever accepted', [failed(everWrites(true))], [unclear(everWrites(false))]],
  ['worse', 'a script sees a leader only before the cut', [failed(leaders('true'))], [passed(leaders('false'))]],
  ['worse', 'a refusal ends with the cut', [claimsTwice], [passed(script(['whole', ':ok'], ['larger', ':busy'], ['whole', ':ok']))]],
  ['fixed', 'a deleted value is gone from every node', [failed(readsDeleted('{:ok, 1}'))], [passed(readsDeleted(':error'))]],
  ['not-reproduced', 'the duplicate no longer needs an overlap', [failedLike(once, twice)], [passed(twice)]],
  ['not-reproduced', 'so with other answers', [failedLike(once, twice)], [passed(receipts([0, 1, 2], [okWith(1), okWith(2)]))]],
  ['not-reproduced', 'so with a new column', [failedLike(once, twice)], [passed(receipts([0, 1, 2], [ok, ok], { version: '1' }))]],
  ['not-reproduced', 'the duplicate no longer needs a crash', [failedLike(twice, receipts([0, 2]), true)], [passed(receipts([0, 2, 4]))]],
  ['fixed', 'the duplicate is gone', [failedLike(once, twice)], [passed(once)]],
  ['fixed', 'two whole calls still do what a crash did', [failedLike(twice, receipts([0, 2]), true)], [passed(twice)]],
  ['fixed', 'only the answers of the race were wrong', [failedLike(lastItem, idempotent)], [passed(lastItem)]],
  [
    'fixed',
    'the update that was lost is now refused, as the file accepts',
    [failedLike(race([ok, ok], [5, 4, 3]), race([ok, ok], [5, 4, 4]))],
    [passed({ ...race([ok, error], [5, 4, 4]), acceptUnavailable: 'one at a time' })],
  ],
  ['worse', 'the calls deadlock', [failed(lastItem)], [passed({ ...lastItem, hangs: ['the calls deadlock'] })]],
];
for (const [verdict, title, before, after] of cases)
  test(`${verdict}: ${title}`, () => assert.equal(compare(before, after).verdict, verdict));

test('the verdict mentions an edited race file, since it may now accept a failure', () => {
  const versions = { before: { checks: [failed()] }, after: { checks: [passed()] } };
  const { verdict, reasons } = verdictOf({ ref: 'HEAD', ...versions, problems: [], edited: ['lock.race.exs'] });
  assert.equal(verdict, 'fixed');
  assert.match(reasons[0]?.message ?? '', /lock.race.exs was changed or deleted/);
});

test('a change that makes the failure normal is inconclusive, and says so', () => {
  assert.equal(
    compare([failedLike(once, twice)], [passed(twice)]).conclusion,
    'Inconclusive: one: the change made the outcome that failed the normal one.',
  );
});

test('a failure that is the same in both versions is not repeated', () => {
  const reasonFor = (now: Check) => compare([failed()], [now]).reasons.map(({ message }) => message);
  assert.deepEqual(reasonFor(failed()), ['one: it fails as it did at HEAD.']);
  assert.deepEqual(reasonFor(failed({ failures: [failure(undefined, 'Three winners.')] })), ['one: Three winners.']);
});

test('a race that is left with a failure of severity info is not said to pass', () => {
  const { conclusion, reasons } = compare([failed(lastItem)], [passed({ ...lastItem, info: 'A tie.' })]);
  assert.match(conclusion, /^Fixed: what failed at HEAD no longer fails .+ 1 note to review/);
  assert.match(reasons[0]?.message ?? '', /A tie\.$/);
});

test('an interrupted run gives the verdict not-reproduced', () => {
  assert.equal(compare([failed()], [passed()], [], ['the run was interrupted.']).verdict, 'not-reproduced');
});

test('the verdict mentions an accepted loss of availability, which does not excuse a lost write', () => {
  const acceptUnavailable = 'all must agree';
  const { conclusion, reasons } = compare([failed(leads(true))], [passed({ ...leads(false), acceptUnavailable })]);
  assert.match(conclusion, /^Fixed: .* accepted loss of availability/);
  assert.match(reasons[0]?.message ?? '', /no longer holds "leader".*all must agree/);
  assert.equal(compare([failed(lastItem)], [passed({ ...race([ok, ok], [1, 1, 1]), acceptUnavailable })]).verdict, 'worse');
});

test('a call that now crashes is worse, and accept_unavailable is suggested only for a refusal', () => {
  const reasonFor = (now: Partial<ScriptCall>) => {
    const calls = script(['whole', '{:error, :no_quorum}']).calls.map((run) => run.map((call) => ({ ...call, ...now })));
    return compare([failed(script(['whole', ':ok']))], [passed({ calls })]).reasons[0];
  };
  assert.equal(reasonFor({})?.isAcceptable, true);
  const crash = reasonFor({ answer: '(KeyError) key :id not found', class: { kind: 'raised' } });
  assert.deepEqual([crash?.kind, crash?.isAcceptable], ['worse', undefined]);
  assert.match(crash?.message ?? '', /succeeded without a fault, and now crashes: \(KeyError\)/);
});

test('a suppressed failure prevents the verdict `fixed` if the suppression is new or nothing else was fixed', () => {
  const [old, now] = [failed(other), failed(other)];
  assert.equal(compare([failed(), old], [passed(), now], [now]).verdict, 'not-fixed');
  assert.equal(compare([failed(), old], [passed(), now], [old, now]).verdict, 'fixed');
  assert.equal(compare([old], [now], [old, now]).verdict, 'not-fixed');
});

test('an undefined function is a failure only if the application calls it', () => {
  const check = failed({ failures: [failure('drill-assertion-fails', 'function Shop.won?/0 is undefined or private')] });
  assert.equal(inconclusiveIfFunctionMissing(check, 'on(:a, Shop.won?())').status, 'inconclusive');
  assert.equal(inconclusiveIfFunctionMissing(check, 'on(:a, Shop.claim())').status, 'failed');
});

test('a script call counts as on the larger side only with a running majority, after the cut is noticed', () => {
  const on = (node: string): DrillEvent => ({
    type: 'script-call',
    at: 0,
    since: 0,
    node,
    text: 'Shop.claim()',
    place,
    outcome: 'returned',
    answer: ':ok',
  });
  const cut = (state: 'silent' | 'closed'): DrillEvent => ({ type: 'links', at: 0, state, sides: [['a'], ['b', 'c']] });
  const becomes =
    (state: 'up' | 'killed') =>
    (node: string): DrillEvent => ({ type: 'node', at: 0, node, state });
  const events = [
    ...['a', 'b', 'c'].map(becomes('up')),
    on('a'),
    cut('silent'),
    on('b'),
    cut('closed'),
    on('a'),
    on('b'),
    becomes('killed')('c'),
    on('b'),
  ];
  assert.deepEqual(
    scriptCallsIn({ repetition: 1, events }, 3).map(({ side }) => side),
    ['whole', 'unnoticed', 'smaller', 'larger', 'smaller'],
  );
});
