/** Rewrites an ETS refill so that the table is never empty in between. */

import { sameValue } from '../../../analysis/values/data-flow';
import { isResultUsed, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { callsTo, type FileFacts, onceFor, textOf } from '../../../elixir/facts';
import { type Call, descendants, type Expr, onlyClauseOf } from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import { assignmentCode, codeOf, renameCall, replaceCode, suggestFix } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { conflictAt } from '../../../lint/edits/places';
import { removeStatement } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { contains } from '../../../text/positions';
import { hasTableOption } from '../analysis/stores';
import { isBareCall } from './insert-new';

/**
 * Suggests inserting the new rows, then deleting the stale ones. `delete_object` spares rows that the insert replaced, for any table type
 * and key position.
 */
export function refillSuggestions(file: FileFacts, clear: Call, fill: Call): readonly Suggestion[] {
  const cleared = statementOf(file, clear);
  const later = statementsAfter(file, cleared);
  const filled = later.find(({ range }) => contains(range, fill.range));
  const [table, given] = fill.args;
  if (!filled || !table || !given || !isBareCall(cleared, clear) || !sameValue(file, table, clear.args[0] as Expr)) return [];
  const isOther = (e: Expr) => e.kind === 'call' && e.module === ':ets' && e !== fill;
  if (fill.name !== 'insert' || later.slice(0, later.indexOf(filled) + 1).some((e) => [...descendants(e)].some(isOther))) return [];
  const isLoop = filled.kind === 'for' ? filled.body === fill && filled.options.length === 0 : isEnumEachWithBody(filled, fill);
  const isUsed = isResultUsed(file, filled);
  if (isLoop ? given.kind !== 'tuple' || (isUsed && filled.kind === 'for') : !isBareCall(filled, fill)) return [];

  const name = codeOf(file, table.range);
  const rows =
    !isLoop && given.kind === 'variable'
      ? given.name
      : freshName(file, fill, freshName(file, fill, 'rows') === 'rows' ? 'rows' : 'new_rows');
  const renamed = filled.kind === 'call' ? [renameCall(filled, 'map')] : [];
  const [items, fun] = filled.kind === 'call' && isLoop ? filled.args : [];
  const isAsGiven =
    items?.kind === 'variable' && textOf(file, (onlyClauseOf(fun)?.patterns[0] ?? fill).range) === textOf(file, given.range);
  const built = isAsGiven
    ? `Enum.to_list(${items.name})`
    : isLoop
      ? codeOf(file, filled.range, [...renamed, replaceCode(file, fill.range, codeOf(file, given.range))])
      : codeOf(file, given.range);
  const [old, stale] = ['old_rows', 'stale'].map((wanted) => freshName(file, fill, wanted));
  const insert = (what: string) =>
    `${filled.kind === 'match' ? `${textOf(file, filled.pattern.range)} = ` : ''}:ets.insert(${name}, ${what})`;
  // For a `duplicate_bag`, insert only the new rows: an unchanged row would be stored twice.
  const steps = hasDuplicateBag(file)
    ? [`${old} = :ets.tab2list(${name})`, `${stale} = Enum.uniq(${old}) -- ${rows}`, insert(`${rows} -- ${old}`)]
    : [`${stale} = :ets.tab2list(${name}) -- ${rows}`, insert(rows)];
  const code = [
    ...(built === rows ? [] : [assignmentCode(rows, built)]),
    ...steps,
    `Enum.each(${stale}, fn row -> :ets.delete_object(${name}, row) end)`,
    ...(isUsed && !isLoop ? ['true'] : []),
  ];
  const label = {
    title: 'Insert the new rows first, then delete the stale ones',
    caveat: 'Each refresh copies the table to the heap. If it is large, fill a second table and swap them instead.',
  };
  const advice = 'Readers will briefly see old and new rows together. Check that none needs the rows of one refresh alone.';
  return withConflicts(
    [conflictAt(file, clear, advice)],
    suggestFix(label, removeStatement(file, cleared), replaceCode(file, filled.range, code.join('\n'))),
  );
}

const hasDuplicateBag = onceFor((file: FileFacts) =>
  callsTo(file, [':ets.new/2']).some((call) => hasTableOption(file, call, 'duplicate_bag')),
);

const isEnumEachWithBody = (e: Expr, body: Call): boolean =>
  e.kind === 'call' && e.module === 'Enum' && e.name === 'each' && e.args[1]?.kind === 'fn' && e.args[1].clauses[0]?.body === body;
