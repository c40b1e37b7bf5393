/** ETS: a compare-and-swap of the row that was looked up, with a retry. */

import { type LostUpdate, sameOrAbsent } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { definitionOf, precedes } from '../../../analysis/values/data-flow';
import { endsFunction, statementOf } from '../../../analysis/values/result-branches';
import { callsIn, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { insertAt } from '../../../lint/edits/basic';
import { codeOf, elixir, replaceCode } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { contains, type TextEdit } from '../../../text/positions';
import { effectsIn, retryOf } from './compare-and-set';

/** Every insert after the lookup becomes conditional. Withheld where one cannot, or where a retry would repeat a side effect. */
export function selectReplaceSuggestion(code: Code, file: FileFacts, { read }: LostUpdate): Suggestion | undefined {
  const clause = functionClauseOf(file, read.call);
  const retry = clause && retryOf(file, clause);
  const parent = parentOf(file, read.call);
  if (!retry || read.call.name !== 'lookup') return undefined;
  const patternFor = (insert: Call): Expr | undefined =>
    parent?.kind === 'case'
      ? parent.clauses.find(({ body }) => contains(body.range, insert.range))?.patterns[0]
      : parent?.kind === 'match'
        ? parent.pattern
        : undefined;
  const inserts = callsIn(file, clause).filter((call) => call.module === ':ets' && /^(?:insert|update_element)$/.test(call.name));
  const effects = effectsIn(clause, code, file).filter((call) => call !== read.call && !call.name.startsWith('ensure_'));
  const old = freshName(file, read.call, 'old_row');
  const rows = new Set<Expr>();
  const edits: TextEdit[] = [];
  for (const insert of inserts) {
    const [table, given] = insert.args;
    const row = given && definitionOf(file, given);
    const pattern = patternFor(insert);
    if (!table || !given || row?.kind !== 'tuple' || insert.name !== 'insert' || pattern?.kind !== 'list' || pattern.tail) return undefined;
    if (!sameOrAbsent(file, table, read.store) || !sameOrAbsent(file, row.items[0], read.key)) return undefined;
    if (statementOf(file, insert) !== insert || !endsFunction(file, insert)) return undefined;
    if (effects.some((call) => call !== insert && (precedes(file, call, insert) || contains(insert.range, call.range)))) return undefined;
    const [found] = pattern.items;
    if (found) rows.add(found);
    const [name, written] = [table, given].map(({ range }) => codeOf(file, range));
    const result = freshName(file, insert, 'new_row');
    const attempt = found
      ? `:ets.select_replace(${name}, [{${old}, [], [{:const, ${result}}]}]) == 1`
      : `:ets.insert_new(${name}, ${written})`;
    const rest = restOfBlock(file, insert);
    const conditional = elixir`
      if ${attempt} do
        ${rest.code || 'true'}
      else
        ${retry}
      end`;
    edits.push(replaceCode(file, rest.range, found ? `${result} = ${written}\n\n${conditional}` : conditional));
  }
  return {
    title: 'Swap the row with `:ets.select_replace/2` and retry on a conflict',
    edits: [...[...rows].map(({ range }) => insertAt(range.end, ` = ${old}`)), ...edits],
  };
}
