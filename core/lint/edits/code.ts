import { collect, type FileFacts, onceFor, textOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { type Label, labelOf } from '../../text/labels';
import { applyEdits, contains, dedent, indentationAt, overlaps, type Range, type TextEdit } from '../../text/positions';
import type { EditClass, SuggestedEdit, Suggestion } from '../rule';
import { insertAt, replace } from './basic';
import { withLiteralBreaks } from './markers';

export const indented = (text: string, indentation: string): string => text.replace(/\n(?=[^\r\n])/g, `\n${indentation}`);

/** A template tag for Elixir code. Dedents the template, and indents each multi-line value to match the line that it is inserted into. */
export function elixir(parts: TemplateStringsArray, ...values: readonly string[]): string {
  const [first = '', ...rest] = dedent(parts.join('\0')).split('\0');
  let indentation = /^ */.exec(first.slice(first.lastIndexOf('\n') + 1))?.[0] ?? '';
  return rest.reduce((text, part, index) => {
    const value = indented(values[index] ?? '', indentation);
    if (part.includes('\n')) indentation = /^ */.exec(part.slice(part.lastIndexOf('\n') + 1))?.[0] ?? '';
    return text + value + part;
  }, first);
}

/** Returns the ranges of multi-line strings other than heredocs. Reindenting them would change their value. */
const multilineLiteralsIn = onceFor((file: FileFacts): readonly Range[] =>
  collect(file.exprs, ({ kind, range }) => {
    const literal = kind === 'string' || kind === 'charlist' || kind === 'sigil' ? textOf(file, range) : '';
    return literal.includes('\n') && !/^(?:~\w+)?(?:"""|''')/.test(literal) ? range : [];
  }),
);

/** Returns the source in a range with `edits` applied, dedented so that its first line is at column 0. */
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

/** Returns the range of a body's statements. A block's own range would include the surrounding whitespace. */
export const codeRangeOf = (body: Expr): Range => spanOf(body.kind === 'block' && body.body[0] ? body.body : [body]);

/** Returns an argument's source in a form that is valid at any position: a bare keyword list gets brackets. */
export const argumentCodeOf = (file: FileFacts, e: Expr): string =>
  e.kind === 'list' && e.bare ? `[${codeOf(file, e.range)}]` : codeOf(file, e.range);

/** Replaces a range with `code`, indented to fit. If the range covers statements, `code` may have several statements and comments. */
export function replaceCode(file: FileFacts, range: Range, code: string): TextEdit {
  // After `do:`, multi-line code needs parentheses: a second statement would fall outside the function, and a `do` block would bind to the
  // `def`.
  const isKeywordValue = /\b(?:do|else):\s*$/.test(file.text.slice(Math.max(0, range.start - 120), range.start));
  const grouped = isKeywordValue && code.includes('\n') ? `(\n  ${indented(code, '  ')}\n)` : code;
  return replace(range, indented(grouped, indentationAt(file.text, range.start)));
}

/** Returns the end of the code in a range, extended over a trailing comment on the same line. */
export function endOfLastLine({ text }: FileFacts, { end }: Range): number {
  const last = text.slice(0, end).trimEnd().length;
  return last + (/^[ \t]*#[^\r\n]*/.exec(text.slice(last, last + 400))?.[0].length ?? 0);
}

export function insertAfter(file: FileFacts, range: Range, code: string): TextEdit {
  return insertAt(endOfLastLine(file, range), indented(`\n${code}`, indentationAt(file.text, range.start)));
}

/** Inserts lines above the code at `offset`, which must be the first on its line. */
export const insertAbove = ({ text }: FileFacts, offset: number, code: string): TextEdit =>
  insertAt(offset, `${indented(code, indentationAt(text, offset))}\n${indentationAt(text, offset)}`);

/** Widens a range by the comment lines above it. `gap` matches the whitespace allowed between a comment and what follows it. */
export function withCommentsAbove({ text, comments }: FileFacts, { start, end }: Range, gap = /^\r?\n[ \t]*$/): Range {
  for (const { range } of comments.filter((comment) => comment.range.end <= start).reverse()) {
    if (!gap.test(text.slice(range.end, start)) || text.slice(text.lastIndexOf('\n', range.start), range.start).trim() !== '') break;
    start = range.start;
  }
  return { start, end };
}

/** Whether the range contains a comment outside the `kept` parts, which replacing it would lose. */
export const losesComment = (file: FileFacts, range: Range, kept: readonly Range[] = []): boolean =>
  file.comments.some((comment) => contains(range, comment.range) && !kept.some((part) => contains(part, comment.range)));

/**
 * Replaces `count` arguments from `call.args[index]` on with `added`. Returns undefined for `apply/3`, a call with a block or a piped
 * argument to replace, or if a comment outside `moved` would be lost.
 */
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
  // Collapse a multi-line list onto one line. Once it is not the last argument, the formatter gives it its own line, where it usually fits.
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

export const doBlock = (head: string, body: string): string => `${head} do\n  ${indented(body, '  ')}\nend`;

/** Builds a `head -> body` clause. A multi-line body starts on the next line. */
export const clauseCode = (head: string, body: string): string =>
  body.includes('\n') ? `${head} ->\n  ${indented(body, '  ')}` : `${head} -> ${body}`;

/** Builds `pattern = code`. Multi-line code starts on the next line. */
export const assignmentCode = (pattern: string, code: string): string =>
  code.includes('\n') ? `${pattern} =\n  ${indented(code, '  ')}` : `${pattern} = ${code}`;

/** Returns the call's module as written, with the dot: `Repo.` for `Repo.get(…)`. */
export const modulePrefixOf = (file: FileFacts, call: Call): string => textOf(file, call.callee).slice(0, -call.name.length);

/** Returns the call's module as written, without the dot. */
export const writtenModuleOf = (file: FileFacts, call: Call): string => modulePrefixOf(file, call).slice(0, -1);

/** Replaces the function name of a call, and keeps its module. */
export const renameCall = ({ callee: { end }, name }: Call, to: string): TextEdit => replace({ start: end - name.length, end }, to);

/** Removes a statement and the whitespace after it, so that removals of adjacent statements do not overlap. */
export const removeWithSpaceAfter = ({ text }: FileFacts, { start, end }: Range): TextEdit =>
  replace({ start, end: end + text.slice(end).search(/[^\s;]|$/) }, '');

/** Sets the edit's `path`, unless that is the path of `file`, the file of the finding. */
export const withEditPath = (file: FileFacts, path: string, edit: SuggestedEdit): SuggestedEdit =>
  path === file.path ? edit : { ...edit, path };

/** Creates a file, at a path relative to the project's root. `text` is written as it is, so format it. */
export const createFile = (path: string, text: string): SuggestedEdit => ({ ...insertAt(0, text), path, createsFile: true });

/** Returns the range from the start of the first expression to the end of the last. */
export const spanOf = (all: readonly Expr[]): Range => ({ start: all[0]?.range.start ?? 0, end: all.at(-1)?.range.end ?? 0 });

/** Returns the text of the comments in a range, one per line. */
export const commentLinesIn = (file: FileFacts, range: Range): string =>
  file.comments.flatMap((comment) => (contains(range, comment.range) ? `${comment.text}\n` : [])).join('');

/** Builds `{a, b}` from several items. A single item is returned as is. */
export const tupleCode = (items: readonly string[]): string => (items.length === 1 ? items.join() : `{${items.join(', ')}}`);

export const fnCode = (parameter: string, body: string): string =>
  `fn ${clauseCode(parameter, body)}${body.includes('\n') ? '\n' : ' '}end`;
