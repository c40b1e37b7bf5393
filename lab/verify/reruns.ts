/** Tells a flaky test from one that the change broke. */
import type { SuiteResult } from './result';

const maxReruns = 4;

/**
 * Reruns the tests that fail in `after` and did not fail in `before`. Returns `after`, with those that then passed as `flaky`. `run` runs
 * the given files, or the whole suite if there are none.
 */
export async function rerunNewFailures(
  before: SuiteResult,
  after: SuiteResult,
  run: (files: readonly string[]) => Promise<SuiteResult>,
): Promise<SuiteResult> {
  const failedBefore = idsOf(before, false);
  let failing = after.results.filter(({ id, passed }) => !passed && !failedBefore.has(id));
  let files = [...new Set(failing.map(({ path }) => path))];
  if (after.results.every(({ path }) => files.includes(path))) files = [];
  const flaky: string[] = [];
  for (let rerun = 1; rerun <= maxReruns && failing.length > 0; rerun++) {
    const again = await run(files);
    const [passed, failed] = [idsOf(again, true), idsOf(again, false)];
    // A test may fail only after those of another file. Unless its own file shows the failure, only the whole suite can show it flaky.
    if (rerun === 1 && files.length > 0 && !failing.every(({ id }) => failed.has(id))) {
      files = [];
      continue;
    }
    flaky.push(...failing.flatMap(({ id }) => (passed.has(id) ? id : [])));
    failing = failing.filter(({ id }) => !passed.has(id));
  }
  return { ...after, flaky };
}

const idsOf = ({ results }: SuiteResult, passed: boolean): ReadonlySet<string> =>
  new Set(results.flatMap((test) => (test.passed === passed ? test.id : [])));
