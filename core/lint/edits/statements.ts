import { resultsOf } from '../../analysis/values/data-flow';
import { ancestorsOf, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Case, type Expr, tagOf } from '../../elixir/ir';
import { indentationAt, type Range, type TextEdit } from '../../text/positions';
import { insertAt, replace } from '../fix';
import { tabStop } from '../suggestion';
import { codeOf, endOfLastLine, indented, insertAfter, replaceCode } from './code';
import { freshName } from './names';

/** The statement that holds `e`: what stands directly in a block, or is the whole body of a clause or branch. */
export function statementOf(file: FileFacts, e: Expr): Expr {
  let below = e;
  for (const above of ancestorsOf(file, e)) {
    const isBody = 'body' in above && above.body === below;
    if (above.kind === 'block' || isBody || (above.kind === 'if' && above.condition !== below)) return below;
    below = above;
  }
  return below;
}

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

/** The statements that follow a statement in its block. */
export function statementsAfter(file: FileFacts, statement: Expr): readonly Expr[] {
  const block = parentOf(file, statement);
  return block?.kind === 'block' ? block.body.slice(block.body.indexOf(statement) + 1) : [];
}

/** The range from a statement to the end of its block, and the code and comments that follow the statement there; empty if it is the last. */
export function restOfBlock(file: FileFacts, statement: Expr): { readonly range: Range; readonly code: string } {
  const last = statementsAfter(file, statement).at(-1);
  if (!last) return { range: statement.range, code: '' };
  const end = endOfLastLine(file, last.range);
  const start = statement.range.end + file.text.slice(statement.range.end).search(/[^\s;]/);
  return { range: { start: statement.range.start, end }, code: codeOf(file, { start, end }) };
}

/** Whether the block of a statement gives its function's return value. */
export function endsFunction(file: FileFacts, statement: Expr): boolean {
  const body = functionClauseOf(file, statement)?.clause.body;
  const [result] = resultsOf(statementsAfter(file, statement).at(-1) ?? statement);
  return body !== undefined && result !== undefined && resultsOf(body).includes(result);
}

/** A tab stop for a failure at this statement: `{:error, reason}` where the function returns such results, else a `raise` of the message. */
export function failureAt(file: FileFacts, statement: Expr, reason: string, message: string): string {
  const def = functionClauseOf(file, statement)?.def;
  const results = def?.clauses.flatMap(({ clause }) => resultsOf(clause.body)) ?? [];
  const returnsErrors =
    !def?.callback && endsFunction(file, statement) && results.some((e) => tagOf(e) === 'ok' || atomOrTagOf(e) === 'error');
  return tabStop(returnsErrors ? `{:error, ${reason}}` : `raise "${message}"`);
}

/** `case call do … end` for the place of a statement. A call over several lines is bound to a variable first. */
export function caseOn(file: FileFacts, call: Expr, clauses: readonly string[], edits: readonly TextEdit[] = []): string {
  const [code, name] = [codeOf(file, call.range, edits), freshName(file, call, 'result')];
  const body = indented(clauses.join('\n'), '  ');
  if (!code.includes('\n')) return `case ${code} do\n  ${body}\nend`;
  return `${name} =\n  ${indented(code, '  ')}\n\ncase ${name} do\n  ${body}\nend`;
}
