/** What a verdict says of its evidence: what ran, and which test files the change edited. */
import { countWithNoun, joinWithAnd } from '../../core/text/words';
import type { Check, OpenState, VerdictReason, VersionResults } from './result';

/**
 * Returns e.g. `1 drill, the default scenarios and 62 tests`. A scenario that only survived checked none of the user's code, so it counts
 * only if it is one of the `fixed`.
 */
export function describeWhatRan({ checks, tests, twoNodes }: VersionResults, fixed: readonly Check[]): string {
  const credited = checks.filter((check) => check.status === 'passed' || check.status === 'failed' || fixed.includes(check));
  const count = (kind: Check['kind']) =>
    new Set(credited.flatMap((check) => (check.kind === kind ? (check.drill?.id ?? check.id) : []))).size;
  const defaults = checks.filter(({ kind, status }) => kind === 'default' && status !== 'skipped');
  const judged = defaults.filter((check) => credited.includes(check)).length;
  const spread = twoNodes?.onTwoNodes ? `, ${twoNodes.onTwoNodes} on two nodes` : '';
  return joinWithAnd([
    ...(['race', 'drill'] as const).flatMap((kind) => (count(kind) > 0 ? countWithNoun(count(kind), kind) : [])),
    ...(judged === 0 ? [] : [judged === defaults.length ? 'the default scenarios' : countWithNoun(judged, 'default scenario')]),
    tests?.results.length ? countWithNoun(tests.results.length, 'test') + spread : 'no tests',
  ]);
}

const maxNamedTests = 3;

/**
 * Returns e.g. `ShopTest test pays fails`, or undefined if no test failed in every run. New failures come first. `isWanted` selects tests by
 * whether they passed in the old version, which is undefined if they did not run there.
 */
export function describeFailedTests(
  before: VersionResults,
  { tests }: VersionResults,
  isWanted: (hasPassed: boolean | undefined) => boolean = () => true,
): string | undefined {
  const old = new Map(before.tests?.results.map(({ id, passed }) => [id, passed]));
  const failed =
    tests?.results.flatMap(({ id, passed }) => (passed || tests.flaky?.includes(id) || !isWanted(old.get(id)) ? [] : id)) ?? [];
  failed.sort((a, b) => Number(old.get(a) === false) - Number(old.get(b) === false));
  if (failed.length === 0) return undefined;
  const more = failed.length > maxNamedTests ? [countWithNoun(failed.length - maxNamedTests, 'more test')] : [];
  return `${joinWithAnd([...failed.slice(0, maxNamedTests), ...more])} ${failed.length === 1 ? 'fails' : 'fail'}`;
}

/** One note names all the files, because reports show only the first few notes. */
export function editedFileNotes(edited: readonly string[], ref: string): readonly VerdictReason[] {
  if (edited.length === 0) return [];
  const [were, old] = edited.length === 1 ? ['was', 'its old version'] : ['were', 'their old versions'];
  return [{ kind: 'note', message: `${joinWithAnd(edited)} ${were} changed or deleted since ${ref}; ${old} did not run on your change.` }];
}

const maxNamedStores = 3;

/** Returns a sentence with a leading space, or nothing. */
export function describeOpenState(open: readonly OpenState[]): string {
  if (open.length === 0) return '';
  const all = [...new Set(open.map(({ name }) => name))];
  const more = all.length > maxNamedStores ? [`${all.length - maxNamedStores} more`] : [];
  const names = joinWithAnd([...all.slice(0, maxNamedStores), ...more]);
  return ` Still open: ${names}, which requests write on one node and no test has checked on two.`;
}

export const openStateNotes = (open: readonly OpenState[]): readonly VerdictReason[] =>
  open.map(({ name, place, reason = 'no test reads it on another node than it was written on' }) => ({
    kind: 'open',
    message: `${name}: ${reason}.`,
    place,
  }));
