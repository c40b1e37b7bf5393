/** ETS: the fix that makes a lookup, a sum and an insert one `:ets.update_counter`. */

import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import { type Binding, bindingOf, usesOf } from '../../../analysis/values/bindings';
import { isResultUsed } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, parentOf, textOf } from '../../../elixir/facts';
import { type Expr, tupleItems } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { wholeLines } from '../../../lint/edits/lists';
import type { Fix } from '../../../lint/rule';
import type { TextEdit } from '../../../text/positions';

/** `count + n` or `count - n` of a looked up column becomes one `:ets.update_counter`. */
export function useUpdateCounter(file: FileFacts, { read, write }: LostUpdate): Fix | undefined {
  const row = write.call.args[1];
  if (!write.store || !write.key || row?.kind !== 'tuple' || row.items.length !== 2 || row.items[1] !== write.value) return undefined;
  const step = additionOf(write.value);
  const binding = step && bindingOf(file, step.counter);
  const column = binding?.source.from === 'value' && binding.source.expr === read.call ? binding.source.path[1] : undefined;
  if (!binding || !step || column?.step !== 'tuple' || column.index !== 1 || column.size !== 2 || usesOf(file, binding).length !== 1)
    return undefined;
  const place = `${textOf(file, write.store.range)}, ${textOf(file, write.key.range)}, {2, ${step.by}}`;
  const edits = matchedShape(file, binding, read.call, write.call, place) ?? caseShape(file, read.call, write, step.by, place);
  return edits && { title: 'Use `:ets.update_counter`', edits };
}

function additionOf(value: Expr): { readonly counter: Extract<Expr, { kind: 'variable' }>; readonly by: number } | undefined {
  if (value.kind !== 'binary' || (value.operator !== '+' && value.operator !== '-')) return undefined;
  const { left, right } = value;
  if (left.kind === 'variable' && right.kind === 'integer')
    return { counter: left, by: value.operator === '+' ? right.value : -right.value };
  return right.kind === 'variable' && left.kind === 'integer' && value.operator === '+' ? { counter: right, by: left.value } : undefined;
}

/** `[{_, n}] = :ets.lookup(…)` on a line of its own, then the insert. */
function matchedShape(file: FileFacts, binding: Binding, read: Expr, insert: Expr, place: string): readonly TextEdit[] | undefined {
  const match = parentOf(file, read);
  if (isResultUsed(file, insert)) return undefined;
  if (match?.kind !== 'match' || match.value !== read || parentOf(file, match)?.kind !== 'block' || binding.clause) return undefined;
  const lines = wholeLines(file.text, match.range);
  return lines && [replace(lines, ''), replace(insert.range, `:ets.update_counter(${place})`)];
}

/** `case :ets.lookup(…) do [{_, n}] -> insert n + 1; [] -> insert 1 end`. */
function caseShape(file: FileFacts, read: Expr, write: LostUpdate['write'], by: number, place: string): readonly TextEdit[] | undefined {
  const branch = parentOf(file, read);
  if (branch?.kind !== 'case' || branch.subject !== read || branch.clauses.length !== 2 || isResultUsed(file, branch)) return undefined;
  const other = branch.clauses.find((c) => c.body !== write.call);
  const first = other?.body;
  const [pattern] = other?.patterns ?? [];
  if (
    pattern?.kind !== 'list' ||
    pattern.items.length > 0 ||
    other?.guard ||
    !branch.clauses.some((c) => c.body === write.call && !c.guard)
  )
    return undefined;
  if (first?.kind !== 'call' || `${first.module}.${first.name}` !== ':ets.insert') return undefined;
  const row = first.args[1];
  const initial = tupleItems(row, 2)[1];
  if (initial?.kind !== 'integer' || !write.key || functionClauseOf(file, branch) === undefined) return undefined;
  const key = textOf(file, write.key.range);
  return [replace(branch.range, `:ets.update_counter(${place}, {${key}, ${initial.value - by}})`)];
}
