/** Sets all neighbours of a delta CRDT in one call. */

import { bindingOf, bindingsUsedIn, usesOf } from '../../../analysis/values/bindings';
import { statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, parentOf } from '../../../elixir/facts';
import { type Call, descendants, type Expr, tagOf } from '../../../elixir/ir';
import { assigned, codeOf, renameCall, replaceCode, suggest } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { insertAt, replace } from '../../../lint/fix';
import type { Suggestion } from '../../../lint/rule';
import { contains, type TextEdit } from '../../../text/positions';

/** `only` is the one element of the list that `call` is given. */
export function allNeighboursSuggestions(file: FileFacts, call: Call, only: Expr): readonly Suggestion[] {
  const edits = contains(call.range, only.range) ? (afterLoop(file, call, only) ?? ofAllNodes(file, call, only)) : undefined;
  return suggest('Pass all neighbours in one call', ...(edits ?? []));
}

function setAll(file: FileFacts, call: Call, replaced: Expr, list: string): TextEdit {
  const name = freshName(file, call, 'neighbours');
  return replaceCode(
    file,
    replaced.range,
    `${assigned(name, list)}\n${codeOf(file, call.range, [replace((call.args[1] as Expr).range, name)])}`,
  );
}

/** The loop that ends with the call collects the neighbours instead. */
function afterLoop(file: FileFacts, call: Call, only: Expr): readonly TextEdit[] | undefined {
  let loop = parentOf(file, call);
  if (loop?.kind === 'block' && loop.body.at(-1) === call) loop = parentOf(file, loop);
  const fn = loop?.kind === 'clause' ? parentOf(file, loop) : undefined;
  if (fn?.kind === 'fn' && fn.clauses.length === 1) loop = parentOf(file, fn);
  const isEach = loop?.kind === 'call' && loop.module === 'Enum' && /^(?:each|map)$/.test(loop.name);
  if (!loop || !(isEach || (loop.kind === 'for' && loop.options.length === 0)) || statementOf(file, loop) !== loop) return undefined;
  const { range } = loop;
  const isBoundInLoop = (e: Expr): boolean => e.kind === 'variable' && contains(range, (bindingOf(file, e)?.at ?? e).range);
  if ([...descendants(call.args[0] as Expr)].some(isBoundInLoop)) return undefined;
  const toMap = loop.kind === 'call' ? [renameCall(loop, 'map')] : [];
  return [setAll(file, call, loop, codeOf(file, range, [replace(call.range, codeOf(file, only.range)), ...toMap]))];
}

/** In a clause for `{:nodeup, node}`: the same element for every connected node. */
function ofAllNodes(file: FileFacts, call: Call, only: Expr): readonly TextEdit[] | undefined {
  const node = bindingsUsedIn(file, only).find(({ at }) => tagOf(parentOf(file, at)) === 'nodeup');
  if (!node || statementOf(file, call) !== call) return undefined;
  const isUnused = usesOf(file, node).every(({ range }) => contains(only.range, range));
  const list = `for ${node.name} <- Node.list(), do: ${codeOf(file, only.range)}`;
  return [...(isUnused ? [insertAt(node.at.range.start, '_')] : []), setAll(file, call, call, list)];
}
