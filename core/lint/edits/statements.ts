import { resultsOfFunction } from '../../analysis/values/data-flow';
import { endsFunction, statementOf, statementsAfter } from '../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Case, type Expr, tagOf } from '../../elixir/ir';
import { indentationAt, type Range, type TextEdit } from '../../text/positions';
import { tabStop } from '../suggestion';
import { insertAt, replace } from './basic';
import { assigned, codeOf, endOfLastLine, indented, insertAfter, replaceCode } from './code';
import { freshName } from './names';

/** Inserts statements or comments before the statement that holds `e`. Do not combine it with another edit of that statement. */
export function insertBefore(file: FileFacts, e: Expr, code: string): TextEdit {
  const { range } = statementOf(file, e);
  return replaceCode(file, range, `${code}\n${codeOf(file, range)}`);
}

/** Removes a statement with its line; undefined if it is the only one of its block. Comments around it stay. */
export function removeStatement(file: FileFacts, statement: Expr): TextEdit | undefined {
  const block = parentOf(file, statement);
  if (block?.kind !== 'block' || block.body.length < 2) return undefined;
  const { start, end } = statement.range;
  const before = file.text.slice(0, start).trimEnd().length;
  const isFirst = block.body[0] === statement;
  return replace(isFirst ? { start, end: end + file.text.slice(end).search(/\S/) } : { start: before, end }, '');
}

/** Adds a clause to a `case`, before the clause at `index` or else at the end. */
export function addCaseClause(file: FileFacts, { clauses }: Case, code: string, index = clauses.length): TextEdit | undefined {
  const [next, last] = [clauses[index], clauses.at(-1)];
  if (!next) return last && insertAfter(file, last.range, code);
  const before = clauses[index - 1];
  if (before) return insertAfter(file, before.range, code);
  return insertAt(
    next.range.start,
    `${indented(code, indentationAt(file.text, next.range.start))}\n${indentationAt(file.text, next.range.start)}`,
  );
}

/** The range from a statement to the end of its block, and the code and comments that follow the statement there; empty if it is the last. */
export function restOfBlock(file: FileFacts, statement: Expr): { readonly range: Range; readonly code: string } {
  const last = statementsAfter(file, statement).at(-1);
  if (!last) return { range: statement.range, code: '' };
  const end = endOfLastLine(file, last.range);
  const start = statement.range.end + file.text.slice(statement.range.end).search(/[^\s;]/);
  return { range: { start: statement.range.start, end }, code: codeOf(file, { start, end }) };
}

/** A tab stop for a failure at this statement: `{:error, reason}` where the function returns such results, else a `raise` of the message. */
export function failureAt(file: FileFacts, statement: Expr, reason: string, message: string): string {
  const def = functionClauseOf(file, statement)?.def;
  const results = resultsOfFunction(def);
  const returnsErrors =
    !def?.callback && endsFunction(file, statement) && results.some((e) => tagOf(e) === 'ok' || atomOrTagOf(e) === 'error');
  return tabStop(returnsErrors ? `{:error, ${reason}}` : `raise "${message}"`);
}

/** `case call do … end` for the place of a statement. A call over several lines is bound to a variable first. */
export function caseOn(file: FileFacts, call: Expr, clauses: readonly string[], edits: readonly TextEdit[] = []): string {
  const [code, name] = [codeOf(file, call.range, edits), freshName(file, call, 'result')];
  const body = indented(clauses.join('\n'), '  ');
  if (!code.includes('\n')) return `case ${code} do\n  ${body}\nend`;
  return `${assigned(name, code)}\n\ncase ${name} do\n  ${body}\nend`;
}
