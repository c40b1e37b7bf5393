import { collect, type FileFacts, onceFor, textOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { type Label, labelOf } from '../../text/labels';
import { applyEdits, contains, dedent, indentationAt, overlaps, type Range, type TextEdit } from '../../text/positions';
import type { EditClass, SuggestedEdit, Suggestion } from '../rule';
import { insertAt, replace } from './basic';
import { withLiteralBreaks } from './markers';

export const indented = (text: string, indentation: string): string => text.replace(/\n(?=[^\r\n])/g, `\n${indentation}`);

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

/** Strings that span lines and are no heredocs: their indentation is part of their value. */
const multilineLiteralsIn = onceFor((file: FileFacts): readonly Range[] =>
  collect(file.exprs, ({ kind, range }) => {
    const literal = kind === 'string' || kind === 'charlist' || kind === 'sigil' ? textOf(file, range) : '';
    return literal.includes('\n') && !/^(?:~\w+)?(?:"""|''')/.test(literal) ? range : [];
  }),
);

/** The user's code in a range, after `edits` within it, as if its first line began at column 0. */
export function codeOf(file: FileFacts, { start, end }: Range, edits: readonly TextEdit[] = []): string {
  const all = [...edits];
  if (file.text.slice(start, end).includes('\n')) {
    for (const range of multilineLiteralsIn(file)) {
      if (!contains({ start, end }, range) || all.some((edit) => overlaps(edit.range, range))) continue;
      all.push(replace(range, withLiteralBreaks(textOf(file, range))));
    }
  }
  const moved = all.map(({ range, newText }) => replace({ start: range.start - start, end: range.end - start }, newText));
  const { length } = indentationAt(file.text, start);
  return applyEdits(file.text.slice(start, end), moved).replace(new RegExp(`\\r?\\n[ \\t]{0,${length}}`, 'g'), '\n');
}

/** A block's own range includes the whitespace around its statements. */
export const codeRangeOf = (body: Expr): Range => spanOf(body.kind === 'block' && body.body[0] ? body.body : [body]);

/** The code of an argument, for any position in a call or list: a bare keyword list gets its brackets. */
export const argumentCodeOf = (file: FileFacts, e: Expr): string =>
  e.kind === 'list' && e.bare ? `[${codeOf(file, e.range)}]` : codeOf(file, e.range);

/** Replaces a range with code that may span lines: an expression, or in place of statements any number of statements and comments. */
export function replaceCode(file: FileFacts, range: Range, code: string): TextEdit {
  // Behind `do:` a second statement would leave the function, and a `do` block would belong to the `def`.
  const isKeywordValue = /\b(?:do|else):\s*$/.test(file.text.slice(Math.max(0, range.start - 120), range.start));
  const grouped = isKeywordValue && code.includes('\n') ? `(\n  ${indented(code, '  ')}\n)` : code;
  return replace(range, indented(grouped, indentationAt(file.text, range.start)));
}

/** The end of the line on which a range ends: behind a trailing comment. */
export function endOfLastLine({ text }: FileFacts, { end }: Range): number {
  const last = text.slice(0, end).trimEnd().length;
  return last + (/^[ \t]*#[^\r\n]*/.exec(text.slice(last, last + 400))?.[0].length ?? 0);
}

export function insertAfter(file: FileFacts, range: Range, code: string): TextEdit {
  return insertAt(endOfLastLine(file, range), indented(`\n${code}`, indentationAt(file.text, range.start)));
}

/** Inserts lines before the code at `offset`, which begins its line. */
export const insertAbove = ({ text }: FileFacts, offset: number, code: string): TextEdit =>
  insertAt(offset, `${indented(code, indentationAt(text, offset))}\n${indentationAt(text, offset)}`);

/** Widens a range by the comment lines above it. `gap` matches the white space that may follow each. */
export function withCommentsAbove({ text, comments }: FileFacts, { start, end }: Range, gap = /^\r?\n[ \t]*$/): Range {
  for (const { range } of comments.filter((comment) => comment.range.end <= start).reverse()) {
    if (!gap.test(text.slice(range.end, start)) || text.slice(text.lastIndexOf('\n', range.start), range.start).trim() !== '') break;
    start = range.start;
  }
  return { start, end };
}

/** Whether replacing the range would lose a comment: one that stands in it, outside of the parts that are `kept`. */
export const losesComment = (file: FileFacts, range: Range, kept: readonly Range[] = []): boolean =>
  file.comments.some((comment) => contains(range, comment.range) && !kept.some((part) => contains(part, comment.range)));

/** Replaces `count` arguments from `index` on, counted as in `call.args`. Undefined for `apply/3`, and where a comment outside of `moved` would be lost. */
export function spliceArguments(
  file: FileFacts,
  call: Call,
  index: number,
  count: number,
  added: readonly string[],
  moved?: Range,
): TextEdit | undefined {
  const [first, range] = [call.piped ? 1 : 0, { start: call.callee.start, end: call.range.end }];
  if (call.applied || call.blocks || index < first) return undefined;
  const [before, after] = [call.args.slice(first, index), call.args.slice(index + count)];
  const lost = file.comments.filter((comment) => contains(range, comment.range) && !(moved && contains(moved, comment.range)));
  const codesOf = (args: readonly Expr[]) => args.map((arg) => argumentCodeOf(file, arg));
  // The formatter moves a list that closed the call to a line of its own, where it usually fits.
  const joined = (code: string) =>
    lost.length === 0 && /^\[\n(?: {2}\S.*,\n)* {2}\S.*\n\]$/.test(code) ? code.replace(/,\n */g, ', ').replace(/\n */g, '') : code;
  const last = after.at(-1);
  const args = [...codesOf(before).map(joined), ...added, ...codesOf(after.slice(0, -1)), ...(last ? [codeOf(file, last.range)] : [])];
  if (lost.some((comment) => !args.some((arg) => arg.includes(comment.text)))) return undefined;
  const isBroken = args.some((arg) => arg.includes('\n')) || /^\(\s*\n/.test(file.text.slice(call.callee.end, range.end));
  const list = isBroken ? `\n  ${indented(args.join(',\n'), '  ')}\n` : args.join(', ');
  const code = `${textOf(file, call.callee)}(${list})`;
  // After `|>` the formatter indents from the pipe, which begins the line.
  return replace(range, indented(code, indentationAt(file.text, range.start)));
}

/** Returns a list of one suggestion, or an empty list if one of its edits could not be built. */
export type Suggest = (label: Label | string, ...edits: readonly (SuggestedEdit | undefined)[]) => readonly Suggestion[];

function suggestAs(editClass: EditClass): Suggest {
  return (label, ...edits) =>
    edits.length > 0 && edits.every((edit) => edit !== undefined) ? [{ ...labelOf(label), class: editClass, edits }] : [];
}

export const suggestFix = suggestAs('fix');
export const suggestTemplate = suggestAs('template');
export const suggestToLab = suggestAs('lab');

export const doBlock = (head: string, body: string): string => `${head} do\n  ${indented(body, '  ')}\nend`;

/** A clause of `case` or `catch`, with a body of several lines below its head. */
export const clauseOf = (head: string, body: string): string =>
  body.includes('\n') ? `${head} ->\n  ${indented(body, '  ')}` : `${head} -> ${body}`;

/** `pattern = code`, with code that spans lines below the pattern. */
export const assigned = (pattern: string, code: string): string =>
  code.includes('\n') ? `${pattern} =\n  ${indented(code, '  ')}` : `${pattern} = ${code}`;

/** The module as the call names it, with its dot. */
export const prefixOf = (file: FileFacts, call: Call): string => textOf(file, call.callee).slice(0, -call.name.length);

/** The same without the dot. */
export const writtenModuleOf = (file: FileFacts, call: Call): string => prefixOf(file, call).slice(0, -1);

/** Calls another function of the same module. */
export const renameCall = ({ callee: { end }, name }: Call, to: string): TextEdit => replace({ start: end - name.length, end }, to);

/** Removes a statement up to what follows it, so that the removals of neighbours do not overlap. */
export const removeWithSpaceAfter = ({ text }: FileFacts, { start, end }: Range): TextEdit =>
  replace({ start, end: end + text.slice(end).search(/[^\s;]|$/) }, '');

/** An edit of the file at `path`, for a finding in `file`. */
export const placedIn = (file: FileFacts, path: string, edit: SuggestedEdit): SuggestedEdit =>
  path === file.path ? edit : { ...edit, path };

/** From the first of the statements to the last. */
export const spanOf = (all: readonly Expr[]): Range => ({ start: all[0]?.range.start ?? 0, end: all.at(-1)?.range.end ?? 0 });

/** The comments in a range, each as a line. */
export const commentLinesIn = (file: FileFacts, range: Range): string =>
  file.comments.flatMap((comment) => (contains(range, comment.range) ? `${comment.text}\n` : [])).join('');

/** A tuple of the items, or the only one. */
export const tupleCode = (items: readonly string[]): string => (items.length === 1 ? items.join() : `{${items.join(', ')}}`);

export const fnOf = (parameter: string, body: string): string => `fn ${clauseOf(parameter, body)}${body.includes('\n') ? '\n' : ' '}end`;
