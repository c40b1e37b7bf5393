import { resultsOfFunction } from '../../analysis/values/data-flow';
import { endsFunction, statementOf, statementsAfter } from '../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Case, type Expr, tagOf } from '../../elixir/ir';
import { indentationAt, type Range, type TextEdit } from '../../text/positions';
import { tabStop } from '../suggestion';
import { replace } from './basic';
import { assignmentCode, codeOf, doBlock, endOfLastLine, indented, insertAbove, insertAfter, replaceCode } from './code';
import { freshName } from './names';

/** Inserts statements or comments before the statement that holds `e`. Do not combine it with another edit of that statement. */
export function insertBefore(file: FileFacts, e: Expr, code: string): TextEdit {
  const { range } = statementOf(file, e);
  const lines = `${code}\n${codeOf(file, range)}`;
  const gap = /->([ \t]+)$/.exec(file.text.slice(Math.max(0, range.start - 120), range.start))?.[1];
  if (gap === undefined) return replaceCode(file, range, lines);
  // A body of several lines starts below its `->`, and the `end` of a `fn` gets a line of its own.
  const gapToEnd = /^[ \t]+(?=end\b)/.exec(file.text.slice(range.end, range.end + 120))?.[0] ?? '';
  const body = `\n  ${indented(lines, '  ')}`;
  const margin = indentationAt(file.text, range.start);
  const newText = indented(body, margin) + (gapToEnd && `\n${margin}`);
  return replace({ start: range.start - gap.length, end: range.end + gapToEnd.length }, newText);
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
  const [next, before] = [clauses[index], clauses[index] ? clauses[index - 1] : clauses.at(-1)];
  return before ? insertAfter(file, before.range, code) : next && insertAbove(file, next.range.start, code);
}

/** Returns the range from a statement to the end of its block, and the source after the statement (empty if it is the last). */
export function restOfBlock(file: FileFacts, statement: Expr): { readonly range: Range; readonly code: string } {
  const last = statementsAfter(file, statement).at(-1);
  if (!last) return { range: statement.range, code: '' };
  const end = endOfLastLine(file, last.range);
  const start = statement.range.end + file.text.slice(statement.range.end).search(/[^\s;]/);
  return { range: { start: statement.range.start, end }, code: codeOf(file, { start, end }) };
}

/**
 * Returns a tab stop with code that signals failure: `{:error, reason}` if the statement ends a non-callback function that returns `:ok` or
 * `:error` results, and otherwise `raise "message"`.
 */
export function failureCodeAt(file: FileFacts, statement: Expr, reason: string, message: string): string {
  const def = functionClauseOf(file, statement)?.def;
  const results = resultsOfFunction(def);
  const returnsErrors =
    !def?.callback && endsFunction(file, statement) && results.some((e) => tagOf(e) === 'ok' || atomOrTagOf(e) === 'error');
  return tabStop(returnsErrors ? `{:error, ${reason}}` : `raise "${message}"`);
}

/** Builds a `case subject do … end` statement. A multi-line subject is bound to `name` first. */
export const caseCode = (subject: string, name: string, clauses: readonly string[], isBound = subject.includes('\n')): string =>
  doBlock(isBound ? `${assignmentCode(name, subject)}\n\ncase ${name}` : `case ${subject}`, clauses.join('\n'));

export const caseOnCallCode = (file: FileFacts, call: Expr, clauses: readonly string[], edits: readonly TextEdit[] = []): string =>
  caseCode(codeOf(file, call.range, edits), freshName(file, call, 'result'), clauses);
