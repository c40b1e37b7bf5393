/** Compares the test suites of two versions. */
import type { TestResult } from '../race/proof/suite';
import type { SuiteResult, VerdictReason } from './result';

export function testChanges(before: SuiteResult | undefined, after: SuiteResult | undefined, ref: string): readonly VerdictReason[] {
  if (!before || !after) return [];
  const broken = after.blocked ? 'unknown' : 'worse';
  const blocked = after.blocked ? ` During the tests ${after.blocked}.` : '';
  if (after.error && before.results.some(({ passed }) => passed)) return [{ kind: broken, message: after.error + blocked }];
  if (after.error) return [{ kind: 'unknown', message: `${after.error}${blocked}\n\`--no-tests\` verifies without the tests.` }];
  const former = new Map(before.results.map(({ id, passed }) => [id, passed]));
  const failing = (was: boolean | undefined) => after.results.filter(({ id, passed }) => !passed && former.get(id) === was);
  const { gone, replaced } = missingTests(before, after);
  return [
    ...reasonsForTests(failing(true), broken, `passed at ${ref}, and now fails.${blocked}`),
    ...reasonsForTests(gone, 'worse', `passed at ${ref}, and is now deleted or skipped.`),
    ...reasonsForTests(
      failing(undefined),
      before.error || after.blocked ? 'unknown' : 'not-fixed',
      `fails, and did not run at ${ref}.${blocked}`,
    ),
    ...reasonsForTests(replaced, 'note', `passed at ${ref}, and is now renamed or replaced.`),
    ...reasonsForTests(failing(false), 'note', `fails as it did at ${ref}.${blocked}`),
  ];
}

/**
 * Splits the formerly passing tests that no longer run into `gone` and `replaced`. A deleted test is replaced if its file has a new test,
 * or another module has a new one of the same name.
 */
function missingTests(before: SuiteResult, after: SuiteResult): Record<'gone' | 'replaced', readonly TestResult[]> {
  const [former, present] = [new Set(before.results.map(({ id }) => id)), new Set(after.results.map(({ id }) => id))];
  const added = after.results.filter(({ id }) => !former.has(id));
  const nameOf = ({ id }: TestResult) => id.slice(id.indexOf(' '));
  const gone: TestResult[] = [];
  const replaced: TestResult[] = [];
  for (const test of before.results.filter(({ id, passed }) => passed && !present.has(id))) {
    const index = after.skipped?.includes(test.id)
      ? -1
      : added.findIndex((other) => other.path === test.path || nameOf(other) === nameOf(test));
    if (index >= 0) added.splice(index, 1);
    (index >= 0 ? replaced : gone).push(test);
  }
  return { gone, replaced };
}

const reasonsForTests = (tests: readonly TestResult[], kind: VerdictReason['kind'], predicate: string): readonly VerdictReason[] =>
  tests.map(({ id, path, line }) => ({ kind, message: `${id}: it ${predicate}`, place: { path, line } }));
