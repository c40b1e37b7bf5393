/** ETS: a refill that never leaves the table empty, and an insert that only one process wins. */

import { isRunByMany } from '../../../analysis/processes/entry-points';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingsUsedIn } from '../../../analysis/values/bindings';
import { precedes, sameValue } from '../../../analysis/values/data-flow';
import { endsFunction, isResultUsed, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { callsTo, type FileFacts, functionClauseOf, onceFor, textOf } from '../../../elixir/facts';
import { type Call, descendants, type Expr, isAtom, statementsOf } from '../../../elixir/ir';
import {
  assigned,
  codeOf,
  codeRangeOf,
  elixir,
  losesComment,
  removeWithSpaceAfter,
  renameCall,
  replaceCode,
  suggest,
} from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { removeStatement, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { contains } from '../../../text/positions';
import type { ConditionalInsert } from '../analysis/ets-conditional-inserts';
import { hasOtherWriter } from '../analysis/other-writers';
import { hasTableOption } from '../analysis/stores';
import { effectsIn, retryOf } from './compare-and-set';
import { isKnownBefore, lockSuggestion, sectionOf } from './critical-section';
import { isPlain } from './insert-new';

/** `call` or `true = call`. */
const isStatement = (statement: Expr, call: Call): boolean =>
  statement === call ||
  (statement.kind === 'match' && statement.value === call && (isAtom(statement.pattern, 'true') || statement.pattern.kind === 'variable'));

/** `delete_object` leaves a row alone that the insert has replaced, whatever the type and the key position of the table. */
export function refillSuggestions(file: FileFacts, clear: Call, fill: Call): readonly Suggestion[] {
  const cleared = statementOf(file, clear);
  const later = statementsAfter(file, cleared);
  const filled = later.find(({ range }) => contains(range, fill.range));
  const [table, given] = fill.args;
  if (!filled || !table || !given || !isStatement(cleared, clear) || !sameValue(file, table, clear.args[0] as Expr)) return [];
  const isOther = (e: Expr) => e.kind === 'call' && e.module === ':ets' && e !== fill;
  if (fill.name !== 'insert' || later.slice(0, later.indexOf(filled) + 1).some((e) => [...descendants(e)].some(isOther))) return [];
  const isLoop = filled.kind === 'for' ? filled.body === fill && filled.options.length === 0 : isEachOf(filled, fill);
  const isUsed = isResultUsed(file, filled);
  if (isLoop ? given.kind !== 'tuple' || (isUsed && filled.kind === 'for') : !isStatement(filled, fill)) return [];

  const name = codeOf(file, table.range);
  const rows = !isLoop && given.kind === 'variable' ? given.name : freshName(file, fill, 'rows');
  const renamed = filled.kind === 'call' ? [renameCall(filled, 'map')] : [];
  const built = isLoop
    ? codeOf(file, filled.range, [...renamed, replaceCode(file, fill.range, codeOf(file, given.range))])
    : codeOf(file, given.range);
  const [old, stale] = ['old_rows', 'stale'].map((wanted) => freshName(file, fill, wanted));
  const insert = (what: string) =>
    `${filled.kind === 'match' ? `${textOf(file, filled.pattern.range)} = ` : ''}:ets.insert(${name}, ${what})`;
  // A `duplicate_bag` would hold an unchanged row twice.
  const steps = hasDuplicateBag(file)
    ? [`${old} = :ets.tab2list(${name})`, `${stale} = Enum.uniq(${old}) -- ${rows}`, insert(`${rows} -- ${old}`)]
    : [`${stale} = :ets.tab2list(${name}) -- ${rows}`, insert(rows)];
  const code = [
    ...(built === rows ? [] : [assigned(rows, built)]),
    ...steps,
    `Enum.each(${stale}, fn row -> :ets.delete_object(${name}, row) end)`,
    ...(isUsed && !isLoop ? ['true'] : []),
  ];
  return suggest(
    'Insert the new rows first, then delete the stale ones',
    removeStatement(file, cleared),
    replaceCode(file, filled.range, code.join('\n')),
  );
}

const hasDuplicateBag = onceFor((file: FileFacts) =>
  callsTo(file, [':ets.new/2']).some((call) => hasTableOption(file, call, 'duplicate_bag')),
);

const isEachOf = (e: Expr, body: Call): boolean =>
  e.kind === 'call' && e.module === 'Enum' && e.name === 'each' && e.args[1]?.kind === 'fn' && e.args[1].clauses[0]?.body === body;

/** Whoever loses `insert_new` starts over and finds the row. Where the row holds what was started, only a lock helps. */
export function firstInsertSuggestions(
  code: Code,
  file: FileFacts,
  { asked, insert, table, key, branch }: ConditionalInsert,
): readonly Suggestion[] {
  const [first] = statementsOf(branch.absent);
  const rename = renameCall(insert, 'insert_new');
  const ifInserted = (won: string, lost: string): string => elixir`
    if ${codeOf(file, insert.range, [rename])} do
      ${won}
    else
      ${lost}
    end`;
  const isSelfContained = (e: Expr) =>
    !bindingsUsedIn(file, e).some(({ at }) => contains(branch.at.range, at.range) && !contains(e.range, at.range));
  const isTwoWay = branch.kind === 'case' && branch.clauses.length === 2 && !branch.clauses.some(({ guard }) => guard);
  if (
    isTwoWay &&
    branch.present &&
    first &&
    isStatement(first, insert) &&
    [insert, branch.present].every(isSelfContained) &&
    insert.args.every(isPlain)
  ) {
    const choice = ifInserted(restOfBlock(file, first).code || 'true', codeOf(file, codeRangeOf(branch.present)));
    if (!losesComment(file, branch.at.range, [restOfBlock(file, first).range, codeRangeOf(branch.present)]))
      return suggest('Check and insert atomically with :ets.insert_new', replaceCode(file, branch.at.range, choice));
  }
  const clause = functionClauseOf(file, insert);
  const statement = statementOf(file, insert);
  const retry = clause && retryOf(file, clause);
  const rest = restOfBlock(file, statement);
  if (rest.code === retry) return suggest('Use :ets.insert_new', rename);
  const isRepeatable = (call: Call) => call === asked || !precedes(file, call, insert) || call.name === 'new';
  if (retry && isStatement(statement, insert) && endsFunction(file, statement) && effectsIn(clause, code, file).every(isRepeatable)) {
    const attempt = ifInserted(rest.code || 'true', `# Another process inserted the row first.\n${retry}`);
    return suggest('Use :ets.insert_new, and retry if the row is there', replaceCode(file, rest.range, attempt));
  }
  const work = statementsOf(branch.absent);
  const isClaimable =
    work.includes(statement) && isStatement(statement, insert) && isSelfContained(insert) && endsFunction(file, statement);
  if (retry && isClaimable && effectsIn(clause, code, file).every((call) => !precedes(file, call, asked))) {
    const range = codeRangeOf(branch.absent);
    const without = work.at(-1) === statement ? replaceCode(file, statement.range, 'true') : removeWithSpaceAfter(file, statement.range);
    const attempt = ifInserted(codeOf(file, range, [without]), retry);
    return suggest(
      { title: 'Insert with :ets.insert_new before the work', caveat: 'If the work fails, the row stays.' },
      replaceCode(file, range, attempt),
    );
  }
  if (isRunByMany(code, file, insert) || hasOtherWriter(code, file, insert, branch.at.range)) return [];
  const section = sectionOf(file, [asked, insert]);
  const resource = `{${codeOf(file, table.range)}, ${codeOf(file, key.range)}}`;
  const lock = section && isKnownBefore(file, key, section) ? lockSuggestion(code, file, section, { resource, isLocal: true }) : undefined;
  return lock ? [lock] : [];
}
