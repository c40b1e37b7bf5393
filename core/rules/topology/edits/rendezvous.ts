/** Replaces node selection by `hash modulo size` with rendezvous hashing, which selects the node with the highest hash of `{key, node}`. */

import { type FileFacts, functionClauseOf, isInCapture } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { codeOf, replaceCode } from '../../../lint/edits/code';
import { removeUnusedCode } from '../../../lint/edits/leftovers';
import { freshName, isReboundBefore } from '../../../lint/edits/names';
import type { TextEdit } from '../../../text/positions';

export function rendezvousEdits(file: FileFacts, pick: Call, list: Expr, key: Expr, lacksSelf: boolean): readonly TextEdit[] {
  const keyCode = codeOf(file, key.range);
  if (functionClauseOf(file, key) !== functionClauseOf(file, pick) || pick.applied || isReboundBefore(file, pick, key)) return [];
  // Elixir does not allow nested `&` captures, so use `fn` inside one.
  const isCaptured = keyCode.includes('&') || isInCapture(file, pick);
  const node = freshName(file, pick, 'candidate');
  const score = isCaptured ? `fn ${node} -> :erlang.phash2({${keyCode}, ${node}}) end` : `&:erlang.phash2({${keyCode}, &1})`;
  const isTuple = pick.name === 'elem' || pick.name === 'element';
  const others = isTuple ? `Tuple.to_list(${codeOf(file, list.range)})` : codeOf(file, list.range);
  const owner = `Enum.max_by(${lacksSelf ? `[node() | ${others}]` : others}, ${score})`;
  const staysPiped = pick.piped && pick.args[0] === list && !isTuple && !lacksSelf && pick.name !== 'fetch';
  return [
    staysPiped
      ? replaceCode(file, { start: pick.callee.start, end: pick.range.end }, `Enum.max_by(${score})`)
      : replaceCode(file, pick.range, pick.name === 'fetch' ? `{:ok, ${owner}}` : owner),
    ...removeUnusedCode(file, [pick], [list, key]),
  ];
}
