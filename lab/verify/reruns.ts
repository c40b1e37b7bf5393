/** Tells a flaky test from one that the change broke. */
import type { SuiteResult } from './result';

type Tests = SuiteResult['results'];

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
  const failing = after.results.filter(({ id, passed }) => !passed && !failedBefore.has(id));
  const failedUnblocked = new Set<string>();

  async function rerun(selection: readonly string[]): Promise<SuiteResult> {
    const again = await run(selection);
    if (!again.blocked) for (const id of idsOf(again, false)) failedUnblocked.add(id);
    return again;
  }

  async function neverPassing(tests: Tests, reruns: number, isAlone: boolean): Promise<Tests> {
    if (reruns === 0 || tests.length === 0) return tests;
    const passed = idsOf(await rerun(isAlone ? selectionOf(tests) : []), true);
    return neverPassing(
      tests.filter(({ id }) => !passed.has(id)),
      reruns - 1,
      isAlone,
    );
  }

  /** Rerunning tests alone is quick. But one may fail only after others, so a pass alone is checked in the whole suite if it matters. */
  async function neverPassingAlone(): Promise<Tests> {
    const first = await rerun(selectionOf(failing));
    const [passed, failed] = [idsOf(first, true), idsOf(first, false)];
    const others = failing.filter(({ id }) => !failed.has(id));
    const broken = await neverPassing(
      failing.filter(({ id }) => failed.has(id)),
      maxReruns - 1,
      true,
    );
    return broken.length > 0 ? [...broken, ...others.filter(({ id }) => !passed.has(id))] : neverPassing(others, maxReruns - 1, false);
  }

  const hasOtherFiles = failing.length > 0 && after.results.some(({ path }) => failing.every((test) => test.path !== path));
  const broken = await (hasOtherFiles ? neverPassingAlone() : neverPassing(failing, maxReruns, false));
  return { ...after, flaky: failing.flatMap((test) => (broken.includes(test) ? [] : test.id)), failedUnblocked: [...failedUnblocked] };
}

/** Selects tests by name, because Elixir 1.14 takes line numbers for only one file. A parameterized test's id ends in its number. */
function selectionOf(tests: Tests): readonly string[] {
  const names = new Set(tests.flatMap(({ id }) => [id, id.replace(/ #\d+$/, '')]).map((id) => id.slice(id.indexOf(' ') + 1)));
  return [...[...names].flatMap((name) => ['--only', `test:${name}`]), ...new Set(tests.map(({ path }) => path))];
}

const idsOf = ({ results }: SuiteResult, passed: boolean): ReadonlySet<string> =>
  new Set(results.flatMap((test) => (test.passed === passed ? test.id : [])));
