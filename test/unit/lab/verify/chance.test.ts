/** The verdict of `netsplit verify` on a drill that fails in only some runs. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { paint } from '../../../../cli/src/lab/paint';
import { parseArguments } from '../../../../cli/src/options/arguments';
import { oldFailuresOf } from '../../../../cli/src/verify/old-failures';
import { verifyView } from '../../../../cli/src/verify/view';
import { verificationOf } from '../../../../client/src/verify/verdict';
import type { FrontEnd } from '../../../../core/lab/advice';
import { randomFrom } from '../../../../design/simulate/random';
import type { Check, Failure, Verdict, VerifyRun } from '../../../../lab/verify/result';
import { verdictOf } from '../../../../lab/verify/verdict';
import { saidTo } from '../../../support/audience';

const failureIn = (repetitions: readonly number[], rule = 'drill-assertion-fails') =>
  ({
    rule,
    message: 'No.',
    place: { path: 'a.drill.exs', line: 7 },
    scenario: 'steps',
    details: ['left: 1'],
    repetitions,
  }) as unknown as Failure;

const drill = (failedRuns: number, runs: number, more: Partial<Check> = {}): Check => ({
  id: 'cart',
  kind: 'drill',
  name: 'cart',
  status: failedRuns > 0 ? 'failed' : 'passed',
  failures: failedRuns > 0 ? [failureIn(Array.from({ length: failedRuns }, (_, index) => index + 1))] : [],
  failedRuns,
  runs,
  drill: { id: 'cart', name: 'cart', repeat: runs },
  ...more,
});
const runOf = (before: readonly Check[], after: readonly Check[]) =>
  ({ ref: 'HEAD', before: { checks: before }, after: { checks: after }, problems: [] as readonly string[] }) as VerifyRun;
const afterPasses = (failed: number, runs: number) => verdictOf(runOf([drill(failed, runs)], [drill(0, runs)]));

const tries = 1000;

/** Returns the share of tries that earn `fixed`. With `follows`, a try is repeated once with the `--repeat` that its verdict names. */
function shareFixed(oldRate: number, newRate: number, runs: number, follows: boolean): number {
  const next = randomFrom(runs);
  const sample = (rate: number, count: number) => drill(Array.from({ length: count }, next).filter((each) => each < rate).length, count);
  const verify = (count: number): Verdict => verdictOf(runOf([sample(oldRate, count)], [sample(newRate, count)]));
  const verdicts = Array.from({ length: tries }, () => {
    const first = verify(runs);
    const repeat = follows && first.reasons[0]?.repeat;
    return repeat ? verify(repeat) : first;
  });
  return verdicts.filter(({ verdict }) => verdict === 'fixed').length / tries;
}

test('a change that does nothing earns `fixed` in at most one try of twenty, at rates from 5 to 100 %', () => {
  for (let percent = 5; percent <= 100; percent += 5)
    for (const runs of [3, 5, 12, 34]) {
      const share = shareFixed(percent / 100, percent / 100, runs, runs === 3);
      assert.ok(share <= 1 / 20, `${share} at ${percent} % with ${runs} runs`);
    }
});

test('a fix of a failure in one run of four earns `fixed` with the named --repeat', () => {
  assert.deepEqual(
    [0, 1, 2].map((failed) => afterPasses(failed, 3).reasons[0]?.repeat),
    [34, 34, 34],
  );
  assert.equal(afterPasses(8, 34).verdict, 'fixed');
  assert.ok(shareFixed(1 / 4, 0, 3, true) > 0.93);
});

test('three runs are enough for a drill that always fails, but not if one of them was inconclusive', () => {
  assert.equal(afterPasses(3, 3).conclusion, 'Fixed: what failed at HEAD now passes (ran 1 drill and no tests).');
  assert.equal(verdictOf(runOf([drill(2, 3, { runs: 2 })], [drill(0, 3)])).inconclusive, true);
});

test('the named --repeat is higher than the last, or the failure is called too rare', () => {
  for (let runs = 3; runs <= 100; runs++)
    for (const failed of [1, 2, 3, 4].filter((each) => each < runs)) {
      const [reason] = afterPasses(failed, runs).reasons;
      if (reason?.repeat) assert.ok(reason.repeat > runs && reason.repeat <= 100, reason.message);
      else if (reason) assert.match(reason.message, /too rare/);
    }
});

test('a drill that always fails may do so in different scenarios, but one bad run counts once', () => {
  const failingIn = (...repetitions: readonly number[]) => {
    const before = repetitions.map((each, index) => drill(1, 3, { id: `${index}`, failures: [failureIn([each])] }));
    const after = before.map(({ id }) => drill(0, 3, { id }));
    return verdictOf(runOf(before, after));
  };
  assert.equal(failingIn(1, 2, 3).verdict, 'fixed');
  assert.match(failingIn(2, 2, 2, 2, 2).conclusion, /^Inconclusive: cart: it failed in 1 of 3 runs/);
});

test("one drill's fix does not vouch for another's rare failure, and the rarest names the --repeat", () => {
  const named = (id: string, failed: number) => drill(failed, 12, { id, drill: { id, name: id, repeat: 12 } });
  const before = [named('always', 12), named('often', 3), named('rare', 2)];
  const after = before.map(({ id }) => named(id, 0));
  const { inconclusive, reasons } = verdictOf(runOf(before, after));
  assert.deepEqual([inconclusive, reasons.map(({ repeat }) => repeat)], [true, [53, 34]]);
});

test('the runs of a silenced failure do not count for a rare one that is gone', () => {
  const known = failureIn([1, 2, 3], 'drill-write-lost');
  const verdictAt = (...failed: readonly number[]) =>
    verdictOf(runOf([drill(3, 3, { failures: [known, failureIn(failed)] })], [drill(3, 3, { failures: [known] })]), new Set([known]));
  assert.deepEqual([verdictAt(1).inconclusive, verdictAt(1, 2, 3).verdict], [true, 'fixed']);
});

test('the terminal, the manual, the assistant and the editor show the rate and the runs that would tell', () => {
  const [before, after] = [drill(1, 3), drill(0, 3)];
  const run = runOf([before], [after]);
  const doubt = 'cart: it failed in 1 of 3 runs at HEAD, so 3 runs without that failure may be chance.';
  const [row, next] = ['  passed  cart  3 times; failed at HEAD in 1 of 3 runs', 'Run it again with `--repeat 34`.'];
  const viewFor = (frontEnd: FrontEnd) =>
    saidTo(frontEnd, 'verify', () =>
      verifyView({ ...run, commit: 'abc' } as never, verdictOf(run), String, { parsed: parseArguments([], {}) } as never),
    );
  assert.equal(
    paint(viewFor('terminal')),
    `${row}\n\nat HEAD: cart: No. (a.drill.exs:7)\n  left: 1\n\ncannot tell: ${doubt} Use \`--repeat 34\` to tell.\n\nInconclusive: ${doubt}\n${next}\n`,
  );
  assert.ok(readFileSync('docs/lab/verify.md', 'utf8').includes(`${row}\n…\n${next}`));

  assert.match(
    paint(viewFor('assistant')),
    /cart {2}3 times; failed at HEAD in 1 of 3 runs\n.+left: 1\n.*Run it again with `repeat: 34`\.\n$/s,
  );
  const inEditor = viewFor('editor');
  const page = verificationOf(inEditor, inEditor.comparison ?? assert.fail());
  assert.equal(page.checks[0]?.before, 'failed in 1 of 3 runs');
  assert.match(page.reasons[0]?.message ?? '', /Use `repeat 34` in a drill file to tell\.$/);
  assert.deepEqual(page.reasons[1], { message: 'At HEAD: cart: No. (a.drill.exs:7)\n  left: 1' });
});

test('a failure without details shows its last step', () => {
  const raised = {
    ...failureIn([1]),
    details: [],
    steps: [
      { at: 1, text: 'a boots' },
      { at: 2, text: 'Cart.add() fails: (exit) noproc' },
    ],
  };
  assert.deepEqual(oldFailuresOf({ checks: [drill(1, 1, { failures: [raised as Failure] })] }, String)[0]?.details, [
    raised.steps[1]?.text,
  ]);
});

test('a script with faults reproduces a bug only in the runs that reach its first fault', () => {
  const reaching = (...faultedRepetitions: readonly number[]) => ({ faultedRepetitions });
  const now = drill(0, 3, reaching(1, 2, 3));
  const verdictAt = (old: Check, after = now) => verdictOf(runOf([old], [after]));
  const early = drill(3, 3, reaching());
  assert.deepEqual([verdictAt(early).verdict, verdictAt(early).inconclusive], ['not-reproduced', true]);
  assert.match(verdictAt(early).conclusion, /^Inconclusive: cart: it stopped at HEAD before its first fault/);
  assert.match(verdictAt(early).reasons[0]?.message ?? '', /Make the steps before the fault pass on both versions/);
  assert.match(verdictAt(drill(3, 3, reaching(2))).conclusion, /^Inconclusive: cart: it failed in 1 of 3 runs/);
  assert.match(verdictAt(drill(1, 3, reaching(2, 3))).conclusion, /before its first fault/);
  assert.equal(verdictAt(drill(3, 3, reaching(1, 2, 3))).verdict, 'fixed');
  assert.equal(verdictAt(early, drill(0, 3, reaching())).verdict, 'fixed', 'a script without a fault');
  assert.equal(verdictAt(early, drill(3, 3, reaching(1, 2, 3))).verdict, 'not-fixed');
  const other = { id: 'other', drill: { id: 'other', name: 'other', repeat: 3 } };
  assert.equal(verdictOf(runOf([early, drill(3, 3, other)], [now, drill(0, 3, other)])).inconclusive, true, 'beside a real fix');
});
