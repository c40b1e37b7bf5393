/** Tests the verdict of `netsplit verify --from-tests`, using synthetic results of tests on two nodes. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { StoreFailure, UnexplainedFailure } from '../../../../lab/two-nodes/result';
import type { Check, Comparison } from '../../../../lab/verify/result';
import { verdictOf } from '../../../../lab/verify/verdict';

const place = { path: 'lib/shop.ex', line: 3 };
const about = { id: 'joins', name: 'joins', ...place };
const store = (name: string, severity: StoreFailure['severity'] = 'error'): StoreFailure => ({
  rule: 'drill-state-on-one-node',
  severity,
  message: `${name} is local.`,
  place,
  store: { name, kind: 'table' },
  use: 'state',
  oracle: 'test',
  test: about,
  steps: [],
  details: [],
});
const unexplained: UnexplainedFailure = { blame: 'unknown', test: about, error: 'no', message: 'It fails.', place, steps: [], stack: [] };

const is = (status: Check['status'], more: Partial<Check> = {}): Check => ({ ...about, kind: 'test', status, failures: [], ...more });
const failing = (...failures: readonly StoreFailure[]) => is('failed', { failures });
const other = (check: Check): Check => ({ ...check, id: 'other' });
const [passed, rooms] = [is('passed'), failing(store('rooms'))];
const [limitBefore, limitNow] = [store('limit'), store('limit')];
const drill = { id: 'drill', kind: 'drill', runs: 3 } as const;

function compare(before: readonly Check[], after: readonly Check[], more: Partial<Comparison> = {}) {
  const twoNodes = { ran: 2, onTwoNodes: 2, stores: [] };
  return verdictOf(
    { ref: 'HEAD', before: { checks: before, twoNodes }, after: { checks: after, twoNodes }, problems: [], ...more },
    new Set([limitBefore, limitNow]),
  );
}

const cases: readonly (readonly [string, readonly Check[], readonly Check[], string])[] = [
  ['the reproduction passes', [rooms], [passed], 'fixed'],
  ['a failure without a store is gone', [is('failed', { unexplained })], [passed], 'fixed'],
  ['it fails through another store', [rooms], [failing(store('players'))], 'not-fixed'],
  ['it fails without a store', [rooms], [is('failed', { unexplained })], 'not-fixed'],
  ['it fails on one node', [rooms], [is('skipped', { failsAlone: true })], 'not-fixed'],
  ['its store now has only the severity info', [rooms], [failing(store('rooms', 'info'))], 'not-fixed'],
  ['one of two reproductions passes', [rooms, other(rooms)], [passed, other(rooms)], 'not-fixed'],
  ['another reproduction is not spread', [rooms, other(rooms)], [passed, other(is('skipped'))], 'inconclusive'],
  ['another reproduction did not run', [rooms, other(rooms)], [passed], 'inconclusive'],
  ['it passes at random', [rooms], [is('inconclusive')], 'inconclusive'],
  ['a test that passed on two nodes fails', [rooms, other(passed)], [passed, other(rooms)], 'worse'],
  ['a test that passed on two nodes proves nothing', [rooms, other(passed)], [passed, other(is('inconclusive'))], 'inconclusive'],
  ['a test that needs the fix fails on two nodes', [rooms, other(is('skipped'))], [passed, other(rooms)], 'not-fixed'],
  ['the test needs the fix', [is('skipped', { failsAlone: true })], [], 'not-reproduced'],
  ['the change silences its store', [rooms], [failing(limitNow)], 'not-fixed'],
  ['its only store was silenced', [failing(limitBefore)], [passed], 'not-reproduced'],
  [
    'another test fails through a store that was silenced',
    [rooms, other(failing(limitBefore))],
    [passed, other(failing(limitNow))],
    'fixed',
  ],
  ['only a drill reproduces', [{ ...rooms, ...drill }], [is('passed', drill)], 'fixed'],
  ['the drill passes, and the test does not', [{ ...rooms, ...drill }, rooms], [is('passed', drill), rooms], 'not-fixed'],
  ['the test passes, and the drill does not', [{ ...rooms, ...drill }, rooms], [{ ...rooms, ...drill }, passed], 'not-fixed'],
];

for (const [name, before, after, expected] of cases)
  test(`${expected}: ${name}`, () => {
    const { verdict, inconclusive } = compare(before, after);
    assert.equal(inconclusive ? 'inconclusive' : verdict, expected);
  });

test('a change to the tests alone is never fixed', () => assert.ok(compare([rooms], [passed], { isCodeUnchanged: true }).inconclusive));

test('the verdict says which test to write only if none reproduces the bug, and a fix says what is still open', () => {
  const open = [{ name: 'the ETS table :users', place }];
  const byDrill = compare([{ ...rooms, ...drill }], [is('passed', drill)], { open }).conclusion;
  assert.match(byDrill, /^Fixed: .* Still open: the ETS table :users.* write a test that writes the ETS table :users/);
  assert.match(compare([], []).conclusion, /^Not reproduced: .* write a test in which/);
  assert.doesNotMatch(compare([rooms], [passed]).conclusion, /write a test|Still open/);
});

test('a verdict of worse does not name a test that failed before too', () => {
  const version = (check: Check) => ({
    checks: [check],
    tests: {
      results: [
        { id: 'old', passed: false, ...place },
        { id: 'good', passed: true, ...place },
      ],
    },
  });
  const { conclusion } = verdictOf({
    ref: 'HEAD',
    before: version(is('passed', drill)),
    after: version({ ...rooms, ...drill }),
    problems: [],
  });
  assert.equal(conclusion, 'Worse: something that worked at HEAD no longer does.');
});
