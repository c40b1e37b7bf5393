/** The remedy that stands under a failure. */
import { remedyOf } from '../../../core/cures/remedy';
import type { RaceFailure } from '../../../lab/race/result';

/** One sentence. The message of a crash ends in its own, and other information than a tie needs none. */
export function remedyFor({ rule, kind, severity, isRetry, evidence }: RaceFailure): string | undefined {
  if (rule === 'race-ordering-tie') return 'Also sort by a unique column.';
  if (isRetry || severity === 'info') return undefined;
  if (rule === 'race-nodes-differ') return "Move the state out of one node's memory, or update it on every node.";
  if (kind === 'hangs') return 'Take the locks in one order, and let no two processes call each other.';
  if (kind === 'raises') return 'Handle the conflict in the call that loses, or take one lock before the check.';
  return remedyOf(evidence);
}
