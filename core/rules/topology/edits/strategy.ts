/** Suggestions that keep a cluster strategy looking for nodes. */

import { usesVariableBoundIn } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, type Clause, descendants, type Expr, statementsOf } from '../../../elixir/ir';
import { codeOf, replaceCode, suggestFix } from '../../../lint/edits/code';
import { removeUnusedCode } from '../../../lint/edits/leftovers';
import { insertBefore } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';

/** Replaces `found -- known`, or the variable that holds it, with `found`. */
export function connectAllSuggestions(file: FileFacts, nodes: Expr): readonly Suggestion[] {
  for (const use of descendants(nodes)) {
    const value = use.kind === 'variable' ? definitionOf(file, use) : use;
    const isDifference = value.kind === 'call' && value.module === 'MapSet' && value.name === 'difference';
    const found = isDifference ? value.args[0] : value.kind === 'binary' && value.operator === '--' ? value.left : undefined;
    if (!found || functionClauseOf(file, found) !== functionClauseOf(file, use)) continue;
    const edit = replaceCode(file, use.range, codeOf(file, found.range));
    return suggestFix('Connect to all discovered nodes', edit, ...removeUnusedCode(file, [use], [found]));
  }
  return [];
}

/**
 * Suggests copying the timer call into the failure clause, unless the timer's result is stored or its arguments are bound inside the `case`
 * or `with`.
 */
export function rescheduleSuggestions(file: FileFacts, timer: Call, failed: Clause): readonly Suggestion[] {
  const branch = parentOf(file, failed);
  const first = statementsOf(failed.body)[0];
  if (!branch || !first || statementOf(file, timer) !== timer || usesVariableBoundIn(file, timer, branch.range)) return [];
  return suggestFix('Schedule the next poll after a failure too', insertBefore(file, first, codeOf(file, timer.range)));
}
