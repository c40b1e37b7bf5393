/** Ecto: inserts that leave a conflict to the database, and still return the row that is stored. */

import { calledFunction, resultsOfFunction } from '../../../analysis/values/data-flow';
import { isWholeOf, statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, parentOf } from '../../../elixir/facts';
import { type Call, keywordPair, keywordValue, pairsOf } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { assigned, codeOf, elixir, prefixOf, replaceCode, spliceArguments, suggest } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { isRepo } from '../analysis/commits';

/** Replacing a column with itself changes nothing, and makes the database return the row. MySQL has neither a conflict target nor `RETURNING`. */
export function upsertSuggestions(
  file: FileFacts,
  project: ProjectFacts | undefined,
  given: Call,
  columns: readonly string[] | undefined,
  hasIndex: boolean,
): readonly Suggestion[] {
  const helper = isRepo(given) ? undefined : calledFunction(file, given);
  const [insert] = helper ? resultsOfFunction(helper) : [given];
  if (insert?.kind !== 'call' || !isRepo(insert) || project?.dependencies.has('myxql')) return [];
  const options = insert.args[1];
  if (options && options.kind !== 'list') return [];
  const written = keywordValue(options, 'conflict_target');
  const named =
    written?.kind === 'atom'
      ? [written.value]
      : written?.kind === 'list'
        ? written.items.flatMap((e) => (e.kind === 'atom' ? e.value : []))
        : columns;
  const names = named?.length ? named.map((column) => `:${column}`) : [tabStop(':unique_column')];
  const own = ['on_conflict', 'conflict_target', 'returning'].map((key) => keywordPair(options, key));
  const added = [
    ...pairsOf(options).flatMap((pair) => (own.includes(pair) ? [] : codeOf(file, pair.range))),
    `on_conflict: {:replace, [${names[0]}]}`,
    `conflict_target: ${written ? codeOf(file, written.range) : `[${names.join(', ')}]`}`,
    'returning: true',
  ];
  const needs = !named?.length
    ? ' (name the columns of the unique index)'
    : written
      ? ''
      : ` (${hasIndex ? 'check for' : 'add'} a unique index on exactly \`${named.join('`, `')}\`)`;
  return suggest(`Upsert, and return the stored row${needs}`, spliceArguments(file, insert, 1, 1, [added.join(', ')]));
}

/** Makes the key `nil` after a conflict, as the code that follows expects. */
export function reloadSuggestions(file: FileFacts, insert: Call, key: string): readonly Suggestion[] {
  const parent = parentOf(file, insert);
  const statement = statementOf(file, insert);
  const bound = parent?.kind === 'match' && parent === statement && parent.pattern.kind === 'variable' ? parent.pattern.name : undefined;
  const isSubject = parent?.kind === 'case' && isWholeOf(statement, parent);
  if (insert.name !== 'insert' || (!bound && !isSubject)) return [];
  const [inserted, row] = [bound ?? freshName(file, insert, 'inserted'), freshName(file, insert, 'row')];
  const call = codeOf(file, insert.range);
  const code = elixir`
    ${assigned(inserted, call)}

    # After a conflict the generated ${key} belongs to no row.
    ${inserted} =
      with {:ok, ${row}} <- ${inserted} do
        {:ok, ${prefixOf(file, insert)}reload(${row}) || %{${row} | ${key}: nil}}
      end`;
  const rest = bound ? '' : `\n\n${codeOf(file, statement.range, [replace(insert.range, inserted)])}`;
  return suggest('Reload the row to tell whether it was inserted', replaceCode(file, statement.range, code + rest));
}
