/** Compares the test suites of two versions. */
import { quotedOption } from '../../core/lab/advice';
import { countWithNoun } from '../../core/text/words';
import { blockedAccessAdvice } from '../history/fence';
import type { TestResult } from '../race/proof/suite';
import type { SuiteResult, VerdictReason } from './result';

const noTestsAdvice = (): string => `${quotedOption('no-tests')} verifies without the tests.`;

export function testChanges(before: SuiteResult | undefined, after: SuiteResult | undefined, ref: string): readonly VerdictReason[] {
  if (!before || !after) return [];
  const isNewlyBlocked = hasMoreBlocks(before, after);
  const blocked = after.blocked && `During the tests ${blockedAccessAdvice(after.blocked)}`;
  if (after.error && !isNewlyBlocked && before.results.some(({ passed }) => passed)) return [{ kind: 'worse', message: after.error }];
  if (after.error) return [unknown(after.error, ...(blocked ? [blocked] : []), noTestsAdvice())];

  const former = new Map(before.results.map(({ id, passed }) => [id, passed]));
  const flaky = after.results.filter(({ id }) => after.flaky?.includes(id));
  const failed = after.results.filter((test) => !test.passed && !flaky.includes(test));
  // The fence can explain a test that fails in both versions. It can explain a new failure only if it blocked more than before.
  const fenced = failed.filter(({ id }) => !after.failedUnblocked?.includes(id) && (former.get(id) === false ? blocked : isNewlyBlocked));
  const failing = (was: boolean | undefined) => failed.filter((test) => former.get(test.id) === was && !fenced.includes(test));
  const wasRerun = after.flaky !== undefined;
  const { gone, replaced } = missingTests(before, after);
  const reasons = [
    ...reasonsForTests(fenced, 'unknown', 'fails behind the fence.'),
    ...reasonsForTests(failing(true), wasRerun ? 'worse' : 'unknown', `passed at ${ref}, and now fails.`),
    ...reasonsForTests(gone, 'worse', `passed at ${ref}, and is now deleted or skipped.`),
    ...reasonsForTests(failing(undefined), wasRerun && !before.error ? 'not-fixed' : 'unknown', `fails, and did not run at ${ref}.`),
    ...reasonsForTests(flaky, 'note', 'is flaky: it failed, and passed in a rerun. The change may have caused that.'),
    ...reasonsForTests(replaced, 'note', `passed at ${ref}, and is now renamed or replaced.`),
    ...reasonsForTests(failing(false), 'note', `fails as it did at ${ref}.`).map((note): VerdictReason => ({ ...note, isAsBefore: true })),
  ];
  if (blocked && fenced.length > 0)
    return [unknown(`the fence may have broken ${countWithNoun(fenced.length, 'test')}.`, blocked), ...reasons];
  if (failed.length > 0 && failing(false).length === after.results.length)
    return [unknown('every test fails in both versions, so none can show a regression.', noTestsAdvice()), ...reasons];
  if (!blocked) return reasons;
  const skipped = after.skipped?.length ? ` That may be why ${countWithNoun(after.skipped.length, 'test')} did not run.` : '';
  return [{ kind: 'note', message: blocked + skipped }, ...reasons];
}

const unknown = (...lines: readonly string[]): VerdictReason => ({ kind: 'unknown', message: lines.join('\n') });

/** Ignores the numbers in targets, because tests make up ports and node names for each run. */
function hasMoreBlocks(before: SuiteResult, after: SuiteResult): boolean {
  const shapeOf = (target: string) => target.replace(/\d+/g, '');
  const count = ({ blocked = [] }: SuiteResult, target: string) =>
    blocked.filter((each) => shapeOf(each.target) === shapeOf(target)).length;
  return [...new Set(after.blocked?.map(({ target }) => target))].some((target) => count(after, target) > count(before, target));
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
