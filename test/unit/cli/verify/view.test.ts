/** The view of `netsplit verify`, for VS Code and for an assistant. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parseArguments } from '../../../../cli/src/options/arguments';
import { verifyView } from '../../../../cli/src/verify/view';
import { verificationOf } from '../../../../client/src/verify/verdict';
import type { FrontEnd } from '../../../../core/lab/advice';
import type { Check, Verdict, VerifyRun } from '../../../../lab/verify/result';
import { saidTo } from '../../../support/audience';

const check = (kind: Check['kind'], name: string, status: Check['status']): Check => ({ id: name, kind, name, status, failures: [] });
const checksWith = (cut: Check['status']) => [
  check('race', 'silenced', 'failed'),
  check('default', 'boot', 'passed'),
  check('default', 'cut', cut),
];
const run = {
  ...{ ref: 'HEAD', commit: '1a2b3c4d5e', before: { checks: checksWith('failed') } },
  after: { checks: checksWith('passed'), tests: { results: Array(4).fill({ passed: true }) } },
} as unknown as VerifyRun;

function viewFor(frontEnd: FrontEnd, verdict: Verdict['verdict'], reasons: Verdict['reasons']) {
  const ending = { parsed: parseArguments([], {}) } as never;
  return saidTo(frontEnd, 'verify', () =>
    verifyView(run, { verdict, reasons, inconclusive: false, conclusion: 'Verdict.' }, String, ending),
  );
}

test('the page sums up the default scenarios, and a suppressed failure does not count as passed', () => {
  const view = viewFor('editor', 'fixed', [{ kind: 'note', message: 'kill: it did not settle.', place: { path: 'a.drill.exs', line: 3 } }]);
  const { reasons, checks, against } = verificationOf(view, view.comparison ?? assert.fail());
  assert.deepEqual(reasons, [{ message: 'Note: kill: it did not settle.', path: 'a.drill.exs', line: 3 }]);
  assert.equal(against, 'HEAD (1a2b3c4)');
  assert.deepEqual(checks.map(Object.values), [
    ['silenced', 'failed', 'failed'],
    ['Default scenarios', '1 failed, 1 passed', '2 passed'],
    ['Tests', 'not run', '4 passed'],
  ]);
  assert.equal(view.comparison?.haveAllFilesPassed, false);
});

test('an assistant gets the next step for each verdict, without accept_unavailable where that cannot help', () => {
  for (const [verdict, kinds, expected] of [
    ['worse', ['worse'], /^Change the fix, .* again\.$/],
    ['not-fixed', ['not-fixed'], /^Change the fix, .* again\.$/],
    ['not-reproduced', ['unknown'], /^Remove what made it inconclusive/],
    ['not-reproduced', [], /`against`\. Otherwise, first make the race or drill file fail/],
  ] as const) {
    const reasons = kinds.map((kind) => ({ kind, message: 'A reason.' }));
    assert.match(viewFor('assistant', verdict, reasons).next ?? '', expected);
  }
});
