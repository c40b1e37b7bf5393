/** The advice that is printed below a race failure. */

import { raceAdviceOf, rulesOutUsualEdit } from '../../../core/race-fixes/advice';
import type { Candidate } from '../../../core/race-fixes/candidate';
import type { Fix, WithheldEdit } from '../../../lab/race/proof/edit';
import type { RaceFailure } from '../../../lab/race/result';

const revisedAdvice = new WeakMap<RaceFailure, string>();

/**
 * Updates the advice for a finding's failures in all reports, so that it recommends no rejected edit. Also stops recommending a unique
 * index if candidates were built and none of them was one.
 */
export function reviseAdvice(failures: readonly RaceFailure[], built: readonly Candidate[], fix: Fix): string {
  const ruledOut = built.filter(({ title }) => fix.tried.some((each) => each.title === title)).map(({ kind }) => kind);
  if (built.length > 0 && !built.some(({ kind }) => kind === 'unique-index')) ruledOut.push('unique-index');
  const adviceAfter = (failure: RaceFailure | undefined) => {
    if (fix.status === 'proven' && fix.tried.length > 0) return `${fix.edit.title}.`;
    return (rulesOutUsualEdit(failure?.evidence, ruledOut) && adviceOnPassingEdit(fix)) || raceAdviceOf(failure?.evidence, ruledOut);
  };
  for (const failure of failures)
    if (adviceAfter(failure) !== raceAdviceOf(failure.evidence)) revisedAdvice.set(failure, adviceAfter(failure));
  return adviceAfter(failures[0]);
}

/** An edit that is known to do harm gets only its reason. Its diff is in the JSON. */
export const isWorthReview = ({ because }: Pick<WithheldEdit, 'because'>): boolean => because === 'not-run';

/** Points to an edit that ends the race, although it is not the finding's own proven fix. */
function adviceOnPassingEdit(fix: Fix): string | undefined {
  if (fix.status !== 'unproven') return 'The edit for another finding fixes this one too.';
  if (fix.withheld)
    return isWorthReview(fix.withheld)
      ? 'Review the edit that ends the race. Start from the reason why it was not applied.'
      : 'Start from the reason why the edit that ends the race is not recommended.';
  return fix.draft && 'An edit ended the race in a short run. Run again to finish its checks.';
}

/** Returns undefined for a crash, whose message already ends with advice, and for `info` failures other than an ordering tie. */
export function adviceForFailure(failure: RaceFailure): string | undefined {
  const { rule, kind, severity, isRetry, evidence, remedy } = failure;
  if (rule === 'race-ordering-tie') return 'Also sort by a unique column.';
  if (isRetry || severity === 'info') return undefined;
  if (remedy) return remedy;
  if (rule === 'race-nodes-differ') return "Move the state out of one node's memory, or update it on every node.";
  if (revisedAdvice.has(failure)) return revisedAdvice.get(failure);
  if (kind === 'hangs') return 'Take the locks in one order, and let no two processes call each other.';
  if (kind === 'raises') return 'Handle the conflict in the call that loses, or take one lock before the check.';
  return raceAdviceOf(evidence);
}
