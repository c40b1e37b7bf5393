/** The one sentence with which every front end says why a finding has no edit. */
import { withBudget } from '../elixir/step-budget';
import { describeRefusal } from './gate/change';
import { type LintFinding, ruleBudget } from './linter';
import type { NoEditReason } from './rule';

/** Returns the gate's refusal, or else the finding's own reason, or else its rule's. */
export function noEditReasonOf({ refusals: [refusal] = [], whyNoEdit, rule }: LintFinding): NoEditReason | undefined {
  if (refusal) return { message: describeRefusal(refusal) };
  let reason: NoEditReason | undefined;
  try {
    withBudget(ruleBudget, () => void (reason = whyNoEdit?.()));
  } catch {
    // The failure is reported for the suggestions, which do the same work.
    return { message: 'Netsplit could not work out an edit for this code.' };
  }
  // A range of inlined code has more fields, which the cache must not store.
  if (reason?.range) return { ...reason, range: { start: reason.range.start, end: reason.range.end } };
  return reason ?? (rule.whyNoEdit === undefined ? undefined : { message: rule.whyNoEdit });
}
