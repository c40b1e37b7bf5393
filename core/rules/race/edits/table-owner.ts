/** Suggests creating a named ETS table in `Application.start/2`, so that it lives as long as the application. */

import type { Code } from '../../../analysis/summaries/project-code';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { exprsRunBy } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { isLogging } from '../../../analysis/values/logging';
import { statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { enclosing, type FileFacts, functionClauseOf, functionsIn, textOf } from '../../../elixir/facts';
import { type Call, calledName, callsBelow, descendants, statementsOf } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode, suggestFix, withEditPath } from '../../../lint/edits/code';
import { isOneOf } from '../../../text/one-of';
import { indentationAt } from '../../../text/positions';
import { hasTableOption } from '../analysis/stores';
import { onlyEnsuresTable } from '../analysis/table-setup';

const createTablePlaceholder = 'create_table()';

/**
 * Suggests creating the table at application start. Empty if the table is not public, if the application is unknown, or if the table counts
 * towards a limit that would then never be reset.
 */
export function tableOwnerSuggestions(code: Code, file: FileFacts, creation: Call, name: string): Attempt {
  const root = file.path.replace(/(?:^|(?<=\/))lib\/.*/, '');
  const [start, other] = code
    .gather(['Application', 'start'], applicationStartEditsIn)
    .filter(({ path }) => path.startsWith(`${root}lib/`));
  const def = functionClauseOf(file, creation)?.def;
  const options = creation.args[1];
  if (!start || other || !def || !options) return [];
  if (!hasTableOption(file, creation, 'public'))
    return noEdit('The table is not public, so requests could no longer write to it under another owner.', options);
  if (hasLimitWithoutReset(file))
    return noEdit('Only the loss of the table resets the counts that are compared with a limit, so they would grow forever.');
  const isLiteral = [...descendants(options)].every(({ kind }) => isOneOf(kind, 'list', 'pair', 'tuple', 'atom', 'integer'));
  if (conditionsOf(file, creation).length === 0 && !enclosing(file, creation, 'try'))
    return noEdit('This call would remain, and raises if the table exists.', creation);
  const [own, second] = def.clauses;
  const isSetup = (def.kind === 'def' || !own?.oneLine) && !second && def.minArity === 0 && onlyEnsuresTable(code, file, def);
  // Code after the original `:ets.new`, such as inserting initial rows, would no longer run.
  const isAlone = statementsAfter(file, statementOf(file, creation)).flatMap(callsBelow).every(isLogging);
  if (!isSetup && !(isLiteral && isAlone)) return [];
  const { start: at } = own?.clause.range ?? creation.range;
  const exported =
    isSetup && def.kind === 'defp'
      ? [replace({ start: at, end: at + 'defp'.length }, `@doc false\n${indentationAt(file.text, at)}def`)]
      : [];
  const items = options.kind === 'list' ? options.items.map(({ range }) => textOf(file, range)) : [];
  const call = isSetup ? `${def.module.name}.${def.name}()` : `:ets.new(${name}, [${items.join(', ')}])`;
  const edit = replace(
    start.range,
    start.newText.replace(createTablePlaceholder, () => call),
  );
  return suggestFix('Create the table when the application starts', withEditPath(file, start.path, edit), ...exported);
}

/** Whether the functions that use the table add to a count and compare it, while none of them reads a clock, subtracts or deletes. */
function hasLimitWithoutReset(file: FileFacts): boolean {
  const uses = file.exprs.filter((e) => e.kind === 'call' && e.module === ':ets');
  const all = exprsRunBy(file, [...new Set(uses.flatMap((e) => functionClauseOf(file, e)?.clause ?? []))]);
  const has = (operators: RegExp): boolean => all.some((e) => (e.kind === 'binary' || e.kind === 'unary') && operators.test(e.operator));
  const resets = all.some(
    (e) => e.kind === 'call' && (clockOf(e) !== undefined || /^:ets\.\w*(?:delete|take)|^Date\.utc_today$/.test(calledName(e))),
  );
  const adds = has(/^\+$/) || file.calls.has(':ets.update_counter');
  return adds && has(/^[<>]=?$/) && !has(/^-$/) && !resets;
}

/** Returns, for each `Application.start/2`, an edit that inserts `createTablePlaceholder` before its first statement. */
const applicationStartEditsIn = (file: FileFacts) =>
  functionsIn(file)
    .filter(({ callback }) => callback === 'Application.start/2')
    .flatMap(({ clauses: [first] }) => {
      const body = first?.clause.body;
      const statement = body && statementsOf(body)[0];
      if (!statement || !first) return [];
      // Insert above any leading comment, so that it stays with its statement.
      const comment = file.comments.find(
        ({ range }) =>
          range.start > first.clause.range.start &&
          range.end < statement.range.start &&
          /^\s*$/.test(file.text.slice(file.text.lastIndexOf('\n', range.start), range.start)),
      );
      const range = { start: (comment ?? statement).range.start, end: statement.range.end };
      return { path: file.path, ...replaceCode(file, range, `${createTablePlaceholder}\n${comment ? '\n' : ''}${codeOf(file, range)}`) };
    });
