/** Suggests replacing an ETS write with a compare-and-swap against the row that was looked up, plus a retry. */

import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { calledFunction, dependenciesOf, precedes } from '../../../analysis/values/data-flow';
import { endsFunction, statementConsistsOf, statementOf } from '../../../analysis/values/result-branches';
import { callsIn, type FileFacts, findFunction, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, calledName } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { codeOf, elixir, replaceCode } from '../../../lint/edits/code';
import { addFunction, addFunctionClause } from '../../../lint/edits/definitions';
import { removeUnusedHelpers } from '../../../lint/edits/leftovers';
import { freshName } from '../../../lint/edits/names';
import { conflictAt } from '../../../lint/edits/places';
import { effectsIn, retryCallCode } from '../../../lint/edits/retries';
import { criticalStatementsOf, isKnownBefore } from '../../../lint/edits/sections';
import { restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { contains, type TextEdit } from '../../../text/positions';
import { columnOf, type EtsReadContext, notFoundClauseOf, rowWrittenBy, type WrittenRow } from '../analysis/ets-columns';
import { isKeyedSet } from '../analysis/stores';
import { onlyEnsuresTable } from '../analysis/table-setup';

const swapMissingRowClause = 'defp swap_row(table, [], row), do: :ets.insert_new(table, row)';

/** The equality guard is needed for maps: as a pattern, a map also matches larger maps. */
const swapFoundRowClause = elixir`
  defp swap_row(table, [old], row) do
    :ets.select_replace(table, [{old, [{:"=:=", :"$_", {:const, old}}], [{:const, row}]}]) == 1
  end`;

/**
 * Suggests turning every insert after the lookup into a compare-and-swap. Undefined if one cannot be converted, or if a retry would repeat
 * a side effect.
 */
export function selectReplaceSuggestion(code: Code, file: FileFacts, { read: { call: read }, write }: LostUpdate): Suggestion | undefined {
  const [clause, own] = [functionClauseOf(file, read), rowWrittenBy(code, file, write.call)];
  const retry = clause && retryCallCode(file, clause);
  if (!retry || !own || !isKeyedSet(file, write.store)) return undefined;
  const inserts = callsIn(file, clause).filter(
    (call) => call.name === write.call.name || /^:ets\.(?:insert|update_\w+)$/.test(calledName(call)),
  );
  const effects = effectsIn(clause, code, file).filter(
    (call) => call !== read && !onlyEnsuresTable(code, file, calledFunction(file, call)),
  );
  const isLookup = calledName(read) === ':ets.lookup';
  const [reads, parent] = [statementOf(file, read), parentOf(file, read)];
  const bound = parent?.kind === 'match' && parent.pattern.kind === 'variable' ? parent.pattern.name : undefined;
  const found = bound ?? freshName(file, read, 'found');
  const edits: TextEdit[] = [];
  let mayBeMissing = false;
  for (const insert of inserts) {
    const [row, statement] = [rowWrittenBy(code, file, insert), statementOf(file, insert)];
    if (!row || !(row.inserts || isLookup) || row.table !== own.table || row.key !== own.key || !precedes(file, read, insert))
      return undefined;
    if (!statementConsistsOf(statement, insert) || !endsFunction(file, statement) || contains(insert.range, read.range)) return undefined;
    if (effects.some((call) => call !== insert && (precedes(file, call, insert) || contains(insert.range, call.range)))) return undefined;
    const [expected, before] = isLookup ? [found] : expectedRows({ code, file, read }, insert, row);
    if (!expected) return undefined;
    mayBeMissing ||= isLookup ? row.inserts : expected === '[]';
    const rest = restOfBlock(file, statement);
    const written = rowCodeOf(file, insert, row, found);
    const conditional = elixir`
      if swap_row(${row.table}, ${expected}, ${written}) do
        ${rest.code || row.result}
      else
        ${retry}
      end`;
    edits.push(replaceCode(file, rest.range, before ? `${before}\n\n${conditional}` : conditional));
  }
  const section = criticalStatementsOf(file, [reads]);
  if (isLookup && !bound) {
    if (!section || !isKnownBefore(file, read, section)) return undefined;
    const inner = edits.filter(({ range }) => contains(reads.range, range));
    const hoisted = `${found} = ${codeOf(file, read.range)}\n${codeOf(file, reads.range, [replace(read.range, found), ...inner])}`;
    edits.splice(0, edits.length, ...edits.filter((edit) => !inner.includes(edit)), replaceCode(file, reads.range, hoisted));
  }
  // Add the clause for a missing row only if needed: the compiler warns about unreachable clauses.
  const def = findFunction(clause.def.module, 'swap_row', 3);
  const comment = '# Writes the row, unless another process has changed it since the lookup.';
  const helper = def
    ? mayBeMissing && def.clauses.length === 1 && addFunctionClause(file, def, swapMissingRowClause)
    : addFunction(file, read, `${comment}\n${mayBeMissing ? `${swapMissingRowClause}\n\n` : ''}${swapFoundRowClause}`);
  return {
    class: 'fix',
    title: 'Swap the row with :ets.select_replace, and retry',
    conflicts: [
      conflictAt(
        file,
        write.call,
        'After a collision, the whole function runs again. Check that it may, and that no other writer overwrites the row with a plain insert.',
      ),
    ],
    edits: [...edits, ...removeUnusedHelpers(file, inserts, edits), ...(helper ? [helper] : [])],
  };
}

function rowCodeOf(file: FileFacts, { module, args: [, given] }: Call, { key, columns, inserts }: WrittenRow, found: string): string {
  const values = [...columns].map(([at, { range }]) => [at, codeOf(file, range)] as const);
  if (!inserts) return values.reduce((row, [at, value]) => `put_elem(${row}, ${at}, ${value})`, `hd(${found})`);
  return module === ':ets' && given ? codeOf(file, given.range) : `{${key}, ${values[0]?.[1]}}`;
}

/**
 * For a read that returns only the value, returns code for the equivalent `:ets.lookup` result and, if the read has a default, for an
 * `insert_new` of that default row.
 */
function expectedRows(reading: EtsReadContext, insert: Call, { table, key, columns }: WrittenRow): readonly (string | undefined)[] {
  const { file, read } = reading;
  const parent = parentOf(file, read);
  const missing = parent?.kind === 'case' ? notFoundClauseOf(parent.clauses) : undefined;
  if (missing && contains(missing.range, insert.range)) return ['[]'];
  const [value, other] = columns.values();
  for (const e of value && !other ? dependenciesOf(file, value) : []) {
    const column = e.kind === 'variable' ? columnOf(reading, e) : undefined;
    if (e.kind !== 'variable' || column?.at !== 1 || column.step) continue;
    const isDefault = column.missing !== undefined && !(missing && contains(parent?.range ?? read.range, insert.range));
    return [`[{${key}, ${e.name}}]`, isDefault ? `:ets.insert_new(${table}, {${key}, ${column.missing}})` : undefined];
  }
  return [];
}
