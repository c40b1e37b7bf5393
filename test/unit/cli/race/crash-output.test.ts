/** How `netsplit race` plans, shows and saves crashes. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { paint } from '../../../../cli/src/lab/paint';
import { scheduleAndCrashCoverageLines } from '../../../../cli/src/race/covered';
import { failureView } from '../../../../cli/src/race/failure';
import { occurrencesOf } from '../../../../cli/src/race/findings';
import { describeScenarioTotals } from '../../../../cli/src/race/text';
import { raceFileOf } from '../../../../lab/race/race-file';
import type { RaceFailure, RaceReport, ScenarioResult, ShownStep } from '../../../../lab/race/result';
import type { Scenario } from '../../../../lab/race/scenario';
import { wordingOf } from '../../../../lab/race/wording';
import { planCalls } from '../../../../lab/race/written';
import { saidTo } from '../../../support/audience';

const call = (text: string) => ({ kind: 'source', text }) as const;
const pay: Scenario = { id: 'pay', name: 'pay', a: call('Shop.pay(1)'), b: call('Shop.pay(1)') };
const names = { a: 'Shop.pay/1', b: 'Shop.pay/1' };

function result(scenario: Partial<Scenario>, more: Partial<ScenarioResult> = {}): ScenarioResult {
  const ran = { schedules: 4, switches: 1, nodes: [2] as const, durationMs: 1 };
  return { scenario: { ...pay, ...scenario }, status: 'passed', failures: [], accepted: [], notes: [], ...ran, ...more };
}
const racedAndCrashedResult = (crashes: number) => result({ crashes: 'also', hasEffects: true }, { crashes });
const crashOnlyResult = (crashes: number) => result({ crashes: 'only', hasEffects: true }, { crashes, switches: 0, nodes: [] });
const reportOf = (...results: ScenarioResult[]): RaceReport => ({
  root: '/',
  notes: [],
  checked: { functions: [], writers: { raced: 0, total: 0 } },
  results,
});
const crashLines = (results: ScenarioResult[]) => scheduleAndCrashCoverageLines(results, false).slice(1, -1);

test('each call given on the command line is crashed in exactly one scenario', async () => {
  const crashed = async (...calls: string[]) =>
    (await planCalls({ calls })({} as never)).scenarios.flatMap(({ name, crashes, hasEffects }) => (crashes && hasEffects ? name : []));
  assert.deepEqual(await crashed('x'), ['x with itself']);
  assert.deepEqual(await crashed('x', 'y'), ['x with y']);
  assert.deepEqual(await crashed('x', 'y', 'z'), ['x with itself', 'y with itself', 'z with itself']);
});

test('a crash and an interleaving of the same call are saved as separate race files', () => {
  const scenario: Scenario = { ...pay, crashes: 'also', hasEffects: true, ignore: ['logs'], accept: ['raises'], switches: 2 };
  assert.deepEqual(raceFileOf({ ...scenario, crashes: 'only' }, names), {
    name: 'shop_pay_crash.race.exs',
    text: 'version 2\n\nrace "Shop.pay/1 with a crash and a retry" do\n  crash Shop.pay(1)\n  ignore ["logs"]\nend\n',
  });
  const interleaving = raceFileOf(scenario, names);
  assert.equal(interleaving?.name, 'shop_pay.race.exs');
  assert.match(interleaving.text, /^version 2\n\nrace "Shop.pay\/1 with itself" do\n {2}a .*\n {2}switches 2\n {2}crashes false\nend\n$/s);
  assert.doesNotMatch(raceFileOf(pay, names)?.text ?? 'crash', /version 2|crash/);
});

test('a pass says how many crash points were tried, or why none was', () => {
  assert.deepEqual(crashLines([racedAndCrashedResult(2), crashOnlyResult(1), racedAndCrashedResult(0)]), [
    'Tried 3 crash points with a retry, in 2 scenarios that did not fail.',
  ]);
  assert.match(crashLines([racedAndCrashedResult(0)]).join(), /^Tried 0 crash points\. A call is killed only /);
  assert.deepEqual(crashLines([racedAndCrashedResult(1), result({}), result({}), result({ hasEffects: true })]), [
    'Tried 1 crash point with a retry, in 1 scenario that did not fail.',
    'Crashes were not tried in 2 scenarios, because a race file needs `version 2` for it.',
    'Crashes were not tried in 1 scenario, because of `crashes false`.',
  ]);
  assert.equal(crashLines([racedAndCrashedResult(1), result({ hasEffects: true, isOfList: true, b: call('Shop.ship(1)') })]).length, 1);
  assert.deepEqual(crashLines([result({ a: { kind: 'recorded' } as never })]), ['Tried 0 crash points.']);
  const off = scheduleAndCrashCoverageLines([result({ hasEffects: true })], true).join('\n');
  assert.match(off, /not tried, because of --no-crashes\.\nNot covered: .*, crashes, /);
  assert.match(
    saidTo('editor', 'race', () => scheduleAndCrashCoverageLines([result({ hasEffects: true })], true).join('\n')),
    /because of the setting `netsplit\.race\.noCrashes`\./,
  );
});

test('the summary counts no schedules for a crash-only scenario, and keeps the coverage of the others', () => {
  assert.equal(describeScenarioTotals(reportOf(crashOnlyResult(2))), '1 scenario, 2 crash points: 1 passed.');
  assert.equal(describeScenarioTotals(reportOf(racedAndCrashedResult(0))), '1 scenario, 4 schedules: 1 passed.');
  assert.equal(
    describeScenarioTotals(reportOf(racedAndCrashedResult(1), crashOnlyResult(2))),
    '2 scenarios, 4 schedules, 3 crash points: 2 passed.',
  );
  assert.match(
    scheduleAndCrashCoverageLines([crashOnlyResult(2)], false).join('\n'),
    /^Tried 2 .*\nNot covered: .*calls that overlap, a second crash/,
  );
  assert.match(
    scheduleAndCrashCoverageLines([crashOnlyResult(2), racedAndCrashedResult(0)], false)[0] ?? '',
    /up to 1 forced switch, on two nodes\.$/,
  );
});

const place = (line: number) => ({ path: 'lib/shop.ex', line });
const steps = (side: 'a' | 'b', count: number): ShownStep[] =>
  Array.from({ length: count }, () => ({ side, node: side, label: 'UPDATE orders', place: place(3) }));
const crashAfter = (first: number, retried: number): RaceFailure => ({
  rule: 'race-half-done',
  severity: 'error',
  kind: 'state',
  ...wordingOf('Half done'),
  place: place(4),
  nodes: 2,
  isRetry: true,
  calls: names,
  steps: [...steps('a', first), { side: 'a', node: 'a', label: 'the process dies', dies: true, place: place(4) }, ...steps('b', retried)],
  differences: [],
  rank: 0,
});

test('the related places name the first run, its crash and the retry', () => {
  const [occurrence] = occurrencesOf(reportOf(result({}, { failures: [crashAfter(1, 1)] })));
  assert.deepEqual(
    occurrence?.related.map(({ message }) => message),
    [
      'Step 1, first run on node a: UPDATE orders',
      'Step 2, first run on node a: the process dies',
      'Step 3, retry on node b: UPDATE orders',
    ],
  );
});

test('a long list of steps keeps the crash, and a retry without a step is shown', () => {
  const answerTo = (failure: RaceFailure) => {
    const finding = { failure: failureView(failure, String), severity: 'error', message: '', sources: [] };
    return paint({ findings: [finding as never], sections: [], verdict: '', coverage: [] });
  };
  assert.match(
    answerTo(crashAfter(30, 30)),
    /… 23 steps\n.*31\. first run on node a: the process dies {2}lib\/shop\.ex:4\n {2}32\. retry on node b: /s,
  );
  assert.match(answerTo(crashAfter(1, 0)), /the process dies .*\n {2}The retry returns without a step\./);
});
