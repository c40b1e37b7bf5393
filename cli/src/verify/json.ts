/** The JSON report of `netsplit verify`: that of `check`, plus the verdict and the results. See docs/lab/json.md. */
import type { Check, SuiteResult, Verdict, VerifyRun } from '../../../lab/verify/result';
import { jsonFailure as jsonTestFailure, jsonUnexplained } from '../drill/from-tests/failure';
import { jsonFailure as jsonDrillFailure } from '../drill/json';
import type { PathFormatter } from '../files/shown-paths';
import { jsonReport } from '../format/json';
import { jsonPlace } from '../lab/findings';
import type { Report } from '../output/report';
import { jsonFailure as jsonRaceFailure } from '../race/failure';
import { oldFailuresOf } from './old-failures';
import { shownStatusOf } from './status';

export function jsonVerify(
  report: Report,
  run: VerifyRun,
  { verdict, inconclusive, conclusion, reasons }: Verdict,
  shown: PathFormatter,
): object {
  const { ref, commit, isReused, changed, before, after, stopped } = run;
  const former = new Map(before.checks.map((check) => [check.id, jsonResult(check, shown)]));
  return {
    ...jsonReport(report),
    verdict,
    inconclusive,
    conclusion,
    reasons: reasons.map(({ kind, message, isAcceptable, repeat, place }) => ({
      kind,
      message,
      isAcceptable,
      repeat,
      ...jsonPlace(place, shown),
    })),
    failedBefore: oldFailuresOf(before, shown),
    against: { ref, commit, reused: isReused },
    changed: changed.map((file) => shown(file)),
    files: [...new Set(after.checks.flatMap(({ place }) => (place ? shown(place.path) : [])))],
    checks: after.checks.map((check) => {
      const { id, kind, name, place, acceptUnavailable } = check;
      return { id, kind, name, ...jsonPlace(place, shown), acceptUnavailable, before: former.get(id), after: jsonResult(check, shown) };
    }),
    ...(after.tests && { tests: { before: before.tests && testCountsOf(before.tests), after: testCountsOf(after.tests) } }),
    ...(after.twoNodes && {
      twoNodes: {
        ran: after.twoNodes.ran,
        onTwoNodes: after.twoNodes.onTwoNodes,
        open: run.open?.map(({ place, ...state }) => ({ ...state, ...jsonPlace(place, shown) })),
      },
    }),
    ...(stopped && { stopped }),
  };
}

function jsonResult(check: Check, shown: PathFormatter): object {
  const { reason, runs, failedRuns, failures, unexplained } = check;
  return {
    status: shownStatusOf(check),
    reason,
    runs,
    failedRuns,
    failures: failures.map((each) => {
      if ('test' in each) return jsonTestFailure(each, shown);
      return 'scenario' in each ? jsonDrillFailure(each, shown) : jsonRaceFailure(each, shown);
    }),
    unexplained: unexplained && jsonUnexplained(unexplained, shown),
  };
}

export function testCountsOf({ results, flaky = [] }: SuiteResult): { passed: number; failed: number; flaky?: number } {
  const passed = results.filter((result) => result.passed).length;
  return { passed, failed: results.length - passed - flaky.length, ...(flaky.length > 0 && { flaky: flaky.length }) };
}
