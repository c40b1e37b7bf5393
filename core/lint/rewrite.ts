/**
 * Building blocks of suggestions. Code is written from column 0 with `\n`; these functions indent it to its place. Long lines, blank lines and
 * `do:` that has to become `do … end` are left to the layout.
 */

import { ancestorsOf, type FileFacts, type FunctionDef, functionClauseOf, moduleOf, parentOf } from '../elixir/facts';
import type { Case, Expr } from '../elixir/ir';
import { contains, dedent, indentationAt, type Range, type TextEdit } from '../text/positions';
import { insertAt, replace } from './fix';
import { withLiteralBreaks } from './suggestion';

const indented = (text: string, indentation: string): string => text.replace(/\n(?=[^\r\n])/g, `\n${indentation}`);

/** A template of Elixir: dedented, and each value that spans lines is indented like the line that it stands in. */
export function elixir(parts: TemplateStringsArray, ...values: readonly string[]): string {
  const [first = '', ...rest] = dedent(parts.join('\0')).split('\0');
  let indentation = /^ */.exec(first.slice(first.lastIndexOf('\n') + 1))?.[0] ?? '';
  return rest.reduce((text, part, index) => {
    const value = indented(values[index] ?? '', indentation);
    if (part.includes('\n')) indentation = /^ */.exec(part.slice(part.lastIndexOf('\n') + 1))?.[0] ?? '';
    return text + value + part;
  }, first);
}

/** The user's code in a range, as if its first line began at column 0. */
export function codeOf(file: FileFacts, { start, end }: Range): string {
  let [text, at] = ['', start];
  if (file.text.slice(start, end).includes('\n')) {
    for (const { kind, range } of file.exprs) {
      const isLiteral = (kind === 'string' || kind === 'charlist' || kind === 'sigil') && contains({ start: at, end }, range);
      const literal = isLiteral ? file.text.slice(range.start, range.end) : '';
      if (!literal.includes('\n') || /^(?:~\w+)?(?:"""|''')/.test(literal)) continue;
      text += file.text.slice(at, range.start) + withLiteralBreaks(literal);
      at = range.end;
    }
  }
  const { length } = indentationAt(file.text, start);
  return (text + file.text.slice(at, end)).replace(new RegExp(`\\r?\\n[ \\t]{0,${length}}`, 'g'), '\n');
}

/** Replaces a range with code that may span lines: an expression, or in place of statements any number of statements and comments. */
export function replaceCode(file: FileFacts, range: Range, code: string): TextEdit {
  // Behind `do:` a second statement would leave the function, and a `do` block would belong to the `def`.
  const isKeywordValue = /\b(?:do|else):\s*$/.test(file.text.slice(Math.max(0, range.start - 120), range.start));
  const grouped = isKeywordValue && code.includes('\n') ? `(\n  ${indented(code, '  ')}\n)` : code;
  return replace(range, indented(grouped, indentationAt(file.text, range.start)));
}

export const replaceStatements = replaceCode;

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
  return replaceStatements(file, range, `${code}\n${codeOf(file, range)}`);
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

/** The end of the line on which a range ends: behind a trailing comment. */
function endOfLastLine({ text }: FileFacts, { end }: Range): number {
  const last = text.slice(0, end).trimEnd().length;
  return last + (/^[ \t]*#[^\r\n]*/.exec(text.slice(last, last + 400))?.[0].length ?? 0);
}

function insertAfter(file: FileFacts, range: Range, code: string): TextEdit {
  return insertAt(endOfLastLine(file, range), indented(`\n${code}`, indentationAt(file.text, range.start)));
}

/** Adds a function after the last one of the module around `near`; undefined outside of a function. */
export function addFunction(file: FileFacts, near: Expr, code: string): TextEdit | undefined {
  const own = functionClauseOf(file, near);
  if (!own) return undefined;
  const column = indentationAt(file.text, own.clause.range.start);
  // A function inside `if Mix.env() == :test do` is not always compiled.
  const siblings = own.def.module.functions
    .flatMap(({ clauses }) => clauses.map(({ clause }) => clause.range))
    .filter(({ start }) => indentationAt(file.text, start) === column);
  const last = siblings.reduce((a, b) => (b.end > a.end ? b : a), own.clause.range);
  return insertAfter(file, last, `\n${code}`);
}

/** Adds a clause after the last one of a function. */
export function addFunctionClause(file: FileFacts, def: FunctionDef, code: string): TextEdit | undefined {
  const last = def.clauses.at(-1);
  return last && insertAfter(file, last.clause.range, last.oneLine && !code.includes('\n') ? code : `\n${code}`);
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

/** A name that no function of the module around `near` has or calls, and no variable of its function: `quorum?`, else `quorum2?`. */
export function freshName(file: FileFacts, near: Expr, wanted: string): string {
  const [module, clause] = [moduleOf(file, near), functionClauseOf(file, near)];
  const taken = new Set(module?.functions.map(({ name }) => name));
  for (const e of file.exprs) {
    if (e.kind === 'call' && e.local && moduleOf(file, e) === module) taken.add(e.name);
    if (e.kind === 'variable' && functionClauseOf(file, e) === clause) taken.add(e.name);
  }
  let name = wanted;
  for (let count = 2; taken.has(name); count++) name = wanted.replace(/[?!]?$/, (mark) => `${count}${mark}`);
  return name;
}
