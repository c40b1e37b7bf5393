/** Basic edits shared by rules. They follow the layout of the surrounding code, but do not wrap long lines. */

import type { FileFacts } from '../../elixir/facts';
import type { Call, Expr, List } from '../../elixir/ir';
import { defaultWidth } from '../../elixir/layout/layout';
import { insertAfter, insertItems } from '../../project/additions/items';
import { applyEdits, lineEnding, type Range, type TextEdit } from '../../text/positions';
import type { Fix } from '../rule';

export const replace = (range: Range, newText: string): TextEdit => ({ range, newText });
export const insertAt = (offset: number, newText: string): TextEdit => ({ range: { start: offset, end: offset }, newText });

/** Appends a positional argument to a call. Returns undefined if none can follow, as after a bare keyword list or with `apply/3`. */
export function appendArgument(file: FileFacts, call: Call, argument: string, title: string): Fix | undefined {
  const last = call.args.at(-1);
  if (!last || call.applied || (last.kind === 'list' && (last as List).bare) || call.blocks) return undefined;
  if (call.piped && call.args.length === 1) return call.parens ? { title, edits: [insertAt(call.parens.end, argument)] } : undefined;
  const ownLine = call.parens !== undefined && /^\s*\n/.test(file.text.slice(last.range.end, call.parens.end));
  // Give up after a multi-line argument such as `[\n  a\n])`: the formatter would then put every argument on its own line.
  if (!ownLine && file.text.slice(last.range.start, last.range.end).includes('\n')) return undefined;
  return { title, edits: [insertAfter(file.text, last, argument)] };
}

/** Appends an item to a non-empty list that has no tail. */
export const appendItem = (file: FileFacts, list: List, item: string): TextEdit | undefined =>
  list.items.length === 0 || list.tail || isSigil(file, list) ? undefined : insertItems(file.text, list, [item]);

/** Whether the expression is written as a sigil. `~w(…)` is a list in the IR, but an edit cannot copy or extend its items as code. */
export const isSigil = ({ text }: FileFacts, { range }: Expr): boolean => text[range.start] === '~';

/** Inserts `newLines` below the line that contains `offset`. That line must end with a line break. */
export const insertLinesAfter = ({ text }: FileFacts, offset: number, newLines: readonly string[], indentation: string): TextEdit =>
  insertAt(text.indexOf('\n', offset) + 1, newLines.map((line) => indentation + line + lineEnding(text)).join(''));

/** Whether the edits produce a line longer than both `width` and the longest original line that they touch. */
export function makesLineTooLong(text: string, edits: readonly TextEdit[], width = defaultWidth): boolean {
  const start = text.lastIndexOf('\n', Math.min(...edits.map(({ range }) => range.start)) - 1) + 1;
  const next = text.indexOf('\n', Math.max(...edits.map(({ range }) => range.end)));
  const touched = text.slice(start, next < 0 ? undefined : next);
  const moved = edits.map(({ range, newText }) => ({ range: { start: range.start - start, end: range.end - start }, newText }));
  return longestLine(applyEdits(touched, moved)) > Math.max(width, longestLine(touched));
}

function longestLine(text: string): number {
  return Math.max(...text.split('\n').map((line) => [...line.trimEnd()].length));
}
