/** Suggests setting the cookie for one node instead of replacing the default cookie. */

import { type Binding, bindingsUsedIn } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { type FileFacts, textOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { codeOf, replaceCode, spliceArguments, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { contains } from '../../../text/positions';

export function cookieForOneNode(file: FileFacts, call: Call, target: Expr | undefined): readonly Suggestion[] {
  const known = target && codeAt(file, target, call);
  const node = known ?? tabStop('String.to_atom(System.fetch_env!("REMOTE_NODE"))');
  const title = { title: 'Set the cookie for that node only', caveat: known ? undefined : 'Name the node, or set `REMOTE_NODE`.' };
  const suggest = known ? suggestFix : suggestTemplate;
  const [first, second] = call.args;
  if (first && second) return suggest(title, replaceCode(file, first.range, node));
  if (!call.piped) return suggest(title, spliceArguments(file, call, 0, 0, [node]));
  const rest = { start: call.callee.start, end: call.range.end };
  return suggest(title, replaceCode(file, rest, `then(&${textOf(file, call.callee)}(${node}, &1))`));
}

/** Returns code that computes `value` at the earlier position `place`. Undefined if it needs a variable that is bound later. */
function codeAt(file: FileFacts, value: Expr, place: Call): string | undefined {
  const isBound = ({ at }: Binding): boolean => at.range.end <= place.range.start;
  const usable = [value, definitionOf(file, value, 1)].find(
    (e) => bindingsUsedIn(file, e).every(isBound) && !contains(e.range, place.range),
  );
  return usable && !textOf(file, usable.range).includes('\n') ? codeOf(file, usable.range) : undefined;
}
