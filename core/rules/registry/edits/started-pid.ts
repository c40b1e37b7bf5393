/** Suggests addressing a new child by the pid that its start returns. */

import { bindingCreatedBy, usesOfPattern } from '../../../analysis/values/bindings';
import { precedes } from '../../../analysis/values/data-flow';
import { branchesMatchingResultOf } from '../../../analysis/values/result-branches';
import { type FileFacts, parentOf } from '../../../elixir/facts';
import { type Call, type Expr, isUnderscored, isVariable, tagOf, tupleItems } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { suggestFix } from '../../../lint/edits/code';
import { removeUnusedCode } from '../../../lint/edits/leftovers';
import { variableOfPattern } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import { contains } from '../../../text/positions';

/** Offered only where `{:ok, pid}` is matched already. A new match would crash on `:already_started`. */
export function castToPidSuggestions(file: FileFacts, start: Call, cast: Call): readonly Suggestion[] {
  const [target] = cast.args;
  const pattern = patternInScopeOf(file, start, cast);
  const pid = tagOf(pattern) === 'ok' ? tupleItems(pattern)[1] : undefined;
  if (!target || pid?.kind !== 'variable' || cast.applied || cast.writtenIn !== undefined) return [];
  if (isUnderscored(pid) && usesOfPattern(file, pid).length > 0) return [];
  // A `pid` in another branch is no clash.
  const isFree = isUnderscored(pid) && !file.exprs.some((e) => isVariable(e, 'pid') && (precedes(file, e, pid) || precedes(file, pid, e)));
  const { name, edits } = isFree ? { name: 'pid', edits: [replace(pid.range, 'pid')] } : variableOfPattern(file, pid, 'pid');
  const isRebound = file.exprs.some((e) => e.id > pid.id && isVariable(e, name) && bindingCreatedBy(file, e) && precedes(file, e, cast));
  return isRebound
    ? []
    : suggestFix('Cast to the pid that start_child returns', ...edits, replace(target.range, name), ...removeUnusedCode(file, [target]));
}

/** Returns the pattern for the start's result whose variables are visible at the cast. */
function patternInScopeOf(file: FileFacts, start: Call, cast: Call): Expr | undefined {
  const branch = branchesMatchingResultOf(file, start).find(({ body }) => contains(body.range, cast.range));
  if (branch) return branch.pattern;
  const match = parentOf(file, start);
  if (match?.kind !== 'match' && match?.kind !== 'arrow') return undefined;
  const holder = parentOf(file, match);
  const scope = holder?.kind === 'block' ? holder.body : holder?.kind === 'with' ? [...holder.steps, holder.body] : [];
  return scope.some(({ range }) => contains(range, cast.range)) ? match.pattern : undefined;
}
