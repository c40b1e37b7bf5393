/** Tells a flaky test from one that the change broke. */
import type { SuiteResult } from './result';

const maxReruns = 4;

/**
 * Reruns the tests that fail in `after` and did not fail in `before`. Returns `after`, with those that then passed as `flaky`. `run` runs
 * `mix test` with the given arguments.
 */
export async function rerunNewFailures(
  before: SuiteResult,
  after: SuiteResult,
  run: (selection: readonly string[]) => Promise<SuiteResult>,
): Promise<SuiteResult> {
  const failedBefore = idsOf(before, false);
  let failing = after.results.filter(({ id, passed }) => !passed && !failedBefore.has(id));
  let isWholeSuite = after.results.every(({ path }) => failing.some((test) => test.path === path));
  const selection = selectionOf(failing);
  const flaky: string[] = [];
  for (let rerun = 1; rerun <= maxReruns && failing.length > 0; rerun++) {
    const again = await run(isWholeSuite ? [] : selection);
    const [passed, failed] = [idsOf(again, true), idsOf(again, false)];
    // A test may fail only after others. Unless it fails without them too, only the whole suite can show it flaky.
    if (rerun === 1 && !isWholeSuite && !failing.every(({ id }) => failed.has(id))) {
      isWholeSuite = true;
      continue;
    }
    flaky.push(...failing.flatMap(({ id }) => (passed.has(id) ? id : [])));
    failing = failing.filter(({ id }) => !passed.has(id));
  }
  return { ...after, flaky };
}

/** Selects tests by name, because Elixir 1.14 takes line numbers for only one file. A parameterized test's id ends in its number. */
function selectionOf(tests: SuiteResult['results']): readonly string[] {
  const names = new Set(tests.flatMap(({ id }) => [id, id.replace(/ #\d+$/, '')]).map((id) => id.slice(id.indexOf(' ') + 1)));
  return [...[...names].flatMap((name) => ['--only', `test:${name}`]), ...new Set(tests.map(({ path }) => path))];
}

const idsOf = ({ results }: SuiteResult, passed: boolean): ReadonlySet<string> =>
  new Set(results.flatMap((test) => (test.passed === passed ? test.id : [])));
