/** Suggestions for what a caller does when a `:ra` command times out. */

import { resultsOf } from '../../../analysis/values/data-flow';
import { endsFunction, isLastStatement } from '../../../analysis/values/result-branches';
import { type FileFacts, parentOf } from '../../../elixir/facts';
import { atomOrTagOf, type Case, type Expr, isAtom, tupleItems } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode, suggestTemplate } from '../../../lint/edits/code';
import { leavesUnusedVariable } from '../../../lint/edits/leftovers';
import { addCaseClause } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';

const unknownOutcome = tabStop('{:error, :timeout}');

/**
 * Suggests a `{:timeout, _}` clause if the `case` ends its function and already returns errors. Otherwise callers would drop the new error
 * tuple or mistake it for the reply. A clause that exits would be no better than the current crash.
 */
export function timeoutClauseSuggestions(file: FileFacts, branch: Case): readonly Suggestion[] {
  const isLast = isLastStatement(file, branch) && endsFunction(file, branch);
  if (!isLast || !resultsOf(branch).some((result) => atomOrTagOf(result) === 'error')) return [];
  return suggestTemplate(
    { title: 'Add a clause for a timeout', caveat: 'After a timeout, the outcome is unknown.' },
    addCaseClause(file, branch, `{:timeout, _server} -> ${unknownOutcome}`),
  );
}

/**
 * Suggests replacing `results`, the failures or retries in the timeout clause, with a timeout error. Not offered for `false`: callers would
 * treat the truthy error tuple as success.
 */
export function unknownOutcomeSuggestions(file: FileFacts, results: readonly Expr[]): Attempt {
  const refusal = results.find((result) => isAtom(result, 'false'));
  if (refusal)
    return noEdit('A boolean cannot say that the outcome is unknown, and callers would take an error tuple for `true`.', refusal);
  const edits = results.flatMap((result) => {
    const reason = tupleItems(result)[1];
    if (!leavesUnusedVariable(file, result))
      return replace({ start: backoffBefore(file, result).range.start, end: result.range.end }, unknownOutcome);
    return reason ? replaceCode(file, reason.range, `{:timeout, ${codeOf(file, reason.range)}}`) : [];
  });
  const label = { title: 'Return {:error, :timeout}', caveat: 'Callers have to treat the outcome as unknown.' };
  return edits.length === results.length ? suggestTemplate(label, ...edits) : [];
}

/** Returns the sleep call just before a retry, or else `result` itself. */
function backoffBefore(file: FileFacts, result: Expr): Expr {
  const block = parentOf(file, result);
  const before = block?.kind === 'block' ? block.body.at(-2) : undefined;
  return result.kind === 'call' && before?.kind === 'call' && before.name === 'sleep' && !leavesUnusedVariable(file, before)
    ? before
    : result;
}
