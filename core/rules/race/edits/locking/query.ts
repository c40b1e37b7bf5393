/** Adds a row lock to an existing query. */
import type { FileFacts } from '../../../../elixir/facts';
import type { Call, Expr } from '../../../../elixir/ir';
import { insertAt } from '../../../../lint/edits/basic';
import { codeOf, replaceCode } from '../../../../lint/edits/code';
import { indentationAt, type TextEdit } from '../../../../text/positions';
import { queryMacro } from '../ecto-query';

/** Whether `e` is a query construct with which PostgreSQL rejects `FOR UPDATE`, such as `distinct` or an outer join. */
export const forbidsRowLock = (e: Expr): boolean =>
  /^(?:distinct|group_by|union|(?:left|right|full)(?:_join)?)$/.test(e.kind === 'call' ? e.name : e.kind === 'atom' ? e.value : '');

export function addLockToQuery(file: FileFacts, read: Call, lock: string): { edit: TextEdit; directives: readonly TextEdit[] } {
  const { name: macro, edits: directives } = queryMacro(file, read, 'lock');
  const query = read.args[0] as Expr;
  const clauses = query.kind === 'call' && query.name === 'from' ? query.args[1] : undefined;
  const nextLine = (at: number) =>
    /^\s*(?:\|> )?$/.test(file.text.slice(file.text.lastIndexOf('\n', at) + 1, at)) ? `\n${indentationAt(file.text, at)}` : ' ';
  const last = clauses?.kind === 'list' ? clauses.items.at(-1) : undefined;
  if (last) return { edit: insertAt(last.range.end, `,${nextLine(last.range.start)}lock: "${lock}"`), directives: [] };
  const edit = read.piped
    ? insertAt(read.callee.start, `${macro}("${lock}")${nextLine(read.callee.start)}|> `)
    : replaceCode(file, query.range, `${macro}(${codeOf(file, query.range)}, "${lock}")`);
  return { edit, directives };
}
