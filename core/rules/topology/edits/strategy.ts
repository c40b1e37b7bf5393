/** Suggestions that keep a cluster strategy looking for nodes. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { usesVariableBoundIn } from '../../../analysis/values/bindings';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { definitionOf, dependsOn, localCallsOf, reachedFrom } from '../../../analysis/values/data-flow';
import { statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, type Clause, descendants, type Expr, statementsOf } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { codeOf, replaceCode, suggestFix } from '../../../lint/edits/code';
import { removeUnusedCode } from '../../../lint/edits/leftovers';
import { insertBefore } from '../../../lint/edits/statements';
import { isOneOf } from '../../../text/one-of';

/** Replaces `found -- known`, or the variable that holds it, with `found`. */
export function connectAllSuggestions(file: FileFacts, nodes: Expr): Attempt {
  for (const use of descendants(nodes)) {
    const value = use.kind === 'variable' ? definitionOf(file, use) : use;
    const isDifference = value.kind === 'call' && value.module === 'MapSet' && value.name === 'difference';
    const found = isDifference ? value.args[0] : value.kind === 'binary' && value.operator === '--' ? value.left : undefined;
    if (!found || functionClauseOf(file, found) !== functionClauseOf(file, use)) continue;
    if (!runsOnEachPoll(file, use, value))
      return noEdit('A condition may skip this call in the polls that find no new node, so lost nodes would still not reconnect.', use);
    const edit = replaceCode(file, use.range, codeOf(file, found.range));
    return suggestFix('Connect to all discovered nodes', edit, ...removeUnusedCode(file, [use], [found]));
  }
  return [];
}

/**
 * Whether `e` depends only on function heads and on the results of calls, such as the discovery. Any other condition, like `new != []`,
 * may skip the polls that find no new node.
 */
function runsOnEachPoll(file: FileFacts, e: Expr, newNodes: Expr): boolean {
  const sites = reachedFrom([e], (site) => {
    const def = functionClauseOf(file, site)?.def;
    return def ? localCallsOf(file, def) : [];
  });
  const isResult = (test: Expr): boolean => {
    const value = definitionOf(file, test);
    const isMatched = isOneOf(parentOf(file, test)?.kind, 'case', 'arrow');
    return isMatched && value.kind === 'call' && !value.name.endsWith('?') && !dependsOn(file, test, newNodes);
  };
  return [...sites].flatMap((site) => conditionsOf(file, site)).every(([test]) => patternIds(file).has(test.id) || isResult(test));
}

/**
 * Suggests copying the timer call into the failure clause, unless the timer's result is stored or its arguments are bound inside the `case`
 * or `with`.
 */
export function rescheduleSuggestions(file: FileFacts, timer: Call, failed: Clause): Attempt {
  const branch = parentOf(file, failed);
  const first = statementsOf(failed.body)[0];
  if (!branch || !first) return [];
  if (statementOf(file, timer) !== timer || usesVariableBoundIn(file, timer, branch.range))
    return noEdit('The code keeps the result of this timer, or gives it values that a failure lacks, so it cannot be copied.', timer);
  return suggestFix('Schedule the next poll after a failure too', insertBefore(file, first, codeOf(file, timer.range)));
}
