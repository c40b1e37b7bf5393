/** What `netsplit verify` needs before it says "fixed": tests that ran, a changed file, and code that stayed the same. */
import assert from 'node:assert/strict';
import { rmSync, utimesSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { describeDefaultScenarios } from '../../../../cli/src/verify/default-scenarios';
import { rerunNewFailures } from '../../../../lab/verify/reruns';
import type { Check, Comparison, Failure, SuiteResult } from '../../../../lab/verify/result';
import { isCheck, isSource, SourceWatch } from '../../../../lab/verify/sources';
import { verdictOf } from '../../../../lab/verify/verdict';
import { directory, write } from '../../../cli/netsplit';

const passed: Check = { id: 'one', kind: 'drill', name: 'one', status: 'passed', failures: [], runs: 3 };
const failed: Check = { ...passed, status: 'failed', failures: [{ rule: 'drill-assertion-fails', message: 'No.' } as Failure] };
const survived: Check = { ...passed, status: 'survived' };
const judge = (more: Partial<Comparison>) =>
  verdictOf({ ref: 'HEAD', before: { checks: [failed] }, after: { checks: [passed] }, problems: [], ...more });

const suite = (all: Record<string, boolean>, more: Partial<SuiteResult> = {}): SuiteResult => ({
  results: Object.entries(all).map(([name, passed]) => ({ id: `Shop ${name}`, passed, path: 'shop_test.exs', line: 3 })),
  flaky: [],
  ...more,
});
const judgeTests = (before: SuiteResult, after: SuiteResult) =>
  judge({ before: { checks: [failed], tests: before }, after: { checks: [passed], tests: after } });
const mixed = { buys: true, broken: false };
const blockedAt = (host: string) => ({ blocked: [{ target: `connect to ${host}`, host }] });
const curl = blockedAt('pay.test:443');

const cases: readonly (readonly [string, SuiteResult, SuiteResult, RegExp])[] = [
  ['the same results', suite(mixed), suite(mixed), /^Fixed/],
  ['a renamed test', suite(mixed), suite({ renamed: true }), /^Fixed/],
  ['a broken test', suite(mixed), suite({ buys: false, broken: true }), /^Worse/],
  ['a skipped test', suite(mixed), suite({ added: true }, { skipped: ['Shop buys'] }), /^Worse/],
  ['a deleted test', suite(mixed), suite({ broken: true }), /^Worse/],
  ['a new test that fails', suite(mixed), suite({ buys: true, added: false }), /^Not fixed/],
  ['an aborted suite', suite(mixed), suite({}, { error: 'mix test stops' }), /^Worse/],
  ['a suite that the fence aborts', suite(mixed), suite({}, { error: 'mix test stops', ...curl }), /^Inconclusive: mix test stops/],
  ['a newly blocked test', suite(mixed), suite({ buys: false }, curl), /^Inconclusive: the fence may have broken 1 test\.$/],
  ['a test blocked in both versions', suite(mixed, curl), suite(mixed, curl), /^Inconclusive: the fence/],
  ['a broken test beside a blocked one', suite(mixed, curl), suite({ buys: false, broken: false }, curl), /^Worse/],
  ['a block of a made-up name', suite(mixed, blockedAt('node_7')), suite({ buys: false }, blockedAt('node_42')), /^Worse/],
  ['a test that also fails unblocked', suite(mixed), suite({ buys: false }, { ...curl, failedUnblocked: ['Shop buys'] }), /^Worse/],
  ['a block that breaks no test', suite({ buys: true }, curl), suite({ buys: true }, curl), /^Fixed/],
  ['a suite that always failed', suite({ buys: false }), suite({ buys: false }), /^Inconclusive: every test fails/],
  ['a flaky test', suite(mixed), suite({ buys: false }, { flaky: ['Shop buys'] }), /^Fixed.*, but Shop buys is flaky\.$/],
  ['a failure without its reruns', suite(mixed), { results: suite({ buys: false }).results }, /^Inconclusive/],
];
for (const [title, before, after, expected] of cases)
  test(`the verdict on ${title} matches ${expected}`, () => assert.match(judgeTests(before, after).conclusion, expected));

test('an inconclusive run keeps the released verdict, and says why', () => {
  const { verdict, inconclusive, conclusion } = judge({ isCodeUnchanged: true });
  assert.deepEqual([verdict, inconclusive], ['not-reproduced', true]);
  assert.match(conclusion, /^Inconclusive: no code or configuration differs from HEAD/);
  assert.match(judge({ editedDuringRun: ['lib/a.ex'] }).conclusion, /^Inconclusive: lib\/a.ex changed during the run/);
  assert.equal(judge({ isCodeUnchanged: true, before: { checks: [passed] } }).inconclusive, false);
});

test('a drill that checked none of the code is never called passed', () => {
  const after = { checks: [survived] };
  assert.match(judge({ before: after, after }).conclusion, /^Inconclusive: one: .* checked none of your code\.$/);
  assert.match(judge({ before: { checks: [{ ...failed, watchesOwnCode: true }] }, after }).conclusion, /^Inconclusive/);
  assert.match(judge({ after }).conclusion, /^Fixed: what failed at HEAD no longer fails/);
  assert.equal(judge({ before: after, after: { checks: [failed] } }).verdict, 'worse');
  assert.match(describeDefaultScenarios([{ ...survived, kind: 'default' }]), /^1 survived/);
});

test('a newly failing test is flaky only if it passes where it has also failed', async () => {
  const withOtherFile = (buys: boolean) => ({
    results: [...suite({ buys, broken: false }).results, { id: 'Other', passed: true, path: 'other_test.exs', line: 1 }],
  });
  const rerun = async (passes: (count: number, isAlone: boolean) => boolean) => {
    let count = 0;
    const run = async (files: readonly string[]) => withOtherFile(passes(++count, files.length > 0));
    return [(await rerunNewFailures(withOtherFile(true), withOtherFile(false), run)).flaky, count];
  };
  assert.deepEqual(await rerun(() => false), [[], 4]);
  assert.deepEqual(await rerun((count) => count === 4), [['Shop buys'], 4]);
  assert.deepEqual(await rerun(() => true), [['Shop buys'], 2]);
  assert.deepEqual(await rerun((_count, isAlone) => isAlone), [[], 4]);
});

test('beside a broken test, a flaky one does not rerun the whole suite', async () => {
  const other = { id: 'Other', passed: true, path: 'other_test.exs', line: 1 };
  const selections: (readonly string[])[] = [];
  const result = await rerunNewFailures(
    suite({}),
    { results: [...suite({ buys: false, slow: false }).results, other] },
    async (selection) => {
      selections.push(selection);
      return suite({ buys: false, slow: true });
    },
  );
  assert.deepEqual([result.flaky, result.failedUnblocked], [['Shop slow'], ['Shop buys']]);
  assert.deepEqual(selections.slice(1), Array(3).fill(['--only', 'test:buys', 'shop_test.exs']));
});

test('documents, backups and redirected output are not sources', () => {
  const sources = ['lib/a.ex', 'priv/rates.csv', '../core/lib/a.ex', '.env.test'];
  const others = ['out.json', 'README.md', 'lib/.a.ex.swp', 'lib/a.ex~', '.netsplit.json', '../site/index.html'];
  assert.deepEqual(
    [...sources, ...others].filter((name) => isSource(name, false)),
    sources,
  );
});

test('a fix says what ran, and asks for a review only if a note is about a change', () => {
  const conclusionOf = (tests: SuiteResult) =>
    judge({ before: { checks: [failed], tests: suite({ a: true, b: false }) }, after: { checks: [passed], tests } }).conclusion;
  assert.match(conclusionOf(suite({ a: true, b: false })), /passes \(ran 1 drill and 2 tests\), but Shop b fails\.$/);
  assert.match(conclusionOf(suite({ c: true, b: true })), /tests\), with 1 note to review\.$/);
  const checks: Check[] = [passed, { ...passed, id: 'race', kind: 'race' }, { ...passed, id: 'cut', kind: 'default' }];
  assert.match(judge({ after: { checks } }).conclusion, /\(ran 1 race, 1 drill, the default scenarios and no tests\)\.$/);
});

test('a verdict names the tests that failed', () => {
  assert.match(judgeTests(suite(mixed), suite({ buys: false, broken: false })).conclusion, /^Worse.+\(Shop buys fails\)\.$/);
  const withNew = suite({ buys: false, broken: false, added: false });
  assert.match(judgeTests(suite(mixed), withNew).conclusion, /^Worse.+\(Shop buys fails\)\.$/);
  assert.match(judgeTests(suite(mixed), suite({ ...mixed, added: false })).conclusion, /^Not fixed.+\(Shop added fails\)\.$/);
  const many = suite({ ok: true, a: false, b: false, c: false, d: false, e: false });
  assert.match(judgeTests(many, many).conclusion, /^Fixed.+, but Shop a, Shop b, Shop c and 2 more tests fail\.$/);
  const broken = suite({ a: false, b: false, c: false, d: false, e: false, ok: false });
  assert.match(judgeTests(many, broken).conclusion, /^Worse.+\(Shop ok fails\)\.$/);
});

test('a fix does not credit scenarios that checked none of the code', () => {
  const ranWith = (...others: readonly Check[]) => /\(ran (.+)\)/.exec(judge({ after: { checks: [passed, ...others] } }).conclusion)?.[1];
  const idle: Check = { ...survived, id: 'kill', kind: 'default' };
  assert.equal(ranWith(idle, { ...survived, id: 'two' }), '1 drill and no tests');
  assert.equal(ranWith(idle, { ...passed, id: 'cut', kind: 'default' }), '1 drill, 1 default scenario and no tests');
});

test('the first note names every edited test file, and a newly refused call gets a note too', () => {
  const edited = Array.from({ length: 7 }, (_, index) => `test/${index}_test.exs`);
  const { verdict, reasons } = judge({ edited, after: { checks: [{ ...passed, refusal: 'Call b was refused.' }] } });
  assert.equal(verdict, 'fixed');
  for (const file of edited) assert.ok(reasons[0]?.message.includes(file), file);
  assert.deepEqual([reasons[1]?.kind, reasons[1]?.message], ['note', 'one: Call b was refused.']);
});

test('a change to a fixture or the test helper is no fix', () => {
  const checks = ['test/support/fixtures.ex', 'test/test_helper.exs', 'apps/web/test/support/case.ex', 'lib/a_test.exs', 'a.race.exs'];
  checks.push('config/test.exs', 'apps/web/config/test.secret.exs', 'config/test/repo.exs', '.env.test');
  const code = ['lib/shop/test/run.ex', 'config/prod.exs', 'config/latest.exs', 'apps/test/lib/a.ex', 'priv/repo/migrations/1_index.exs'];
  assert.deepEqual([...checks, ...code].filter(isCheck), checks);
});

test('edits during a run are noticed even if undone, but saving the same text is no edit', (t) => {
  const files = { saved: '1', undone: '1', copied: '1', deleted: '1', edited: '1' };
  const root = directory(t, files);
  const watch = new SourceWatch(root, Object.keys(files));
  utimesSync(path.join(root, 'saved'), 1, 1);
  write(root, { undone: '2' });
  const endCopy = watch.startCopy();
  utimesSync(path.join(root, 'copied'), 1, 1);
  endCopy();
  write(root, { undone: '1', edited: '2', added: '1' });
  rmSync(path.join(root, 'deleted'));
  assert.deepEqual(watch.edited(['added']), ['added', 'copied', 'deleted', 'edited', 'undone']);
});
