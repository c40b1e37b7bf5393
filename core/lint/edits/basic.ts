/** Edits that rules share. Each leaves code that `mix format` would not change, where it would not have changed the original. */

import type { FileFacts } from '../../elixir/facts';
import type { Call, Expr, List } from '../../elixir/ir';
import { defaultWidth } from '../../elixir/layout/layout';
import { applyEdits, indentationAt, lineEnding, type Range, type TextEdit } from '../../text/positions';
import type { Fix } from '../rule';

export const replace = (range: Range, newText: string): TextEdit => ({ range, newText });
export const insertAt = (offset: number, newText: string): TextEdit => ({ range: { start: offset, end: offset }, newText });

/** Another positional argument at the end of a call, or undefined where none may follow: after a bare keyword list, or with `apply/3`. */
export function appendArgument(file: FileFacts, call: Call, argument: string, title: string): Fix | undefined {
  const last = call.args.at(-1);
  if (!last || call.applied || (last.kind === 'list' && (last as List).bare) || call.blocks) return undefined;
  if (call.piped && call.args.length === 1) return call.parens ? { title, edits: [insertAt(call.parens.end, argument)] } : undefined;
  const ownLine = call.parens !== undefined && /^\s*\n/.test(file.text.slice(last.range.end, call.parens.end));
  // Behind a list over several lines, `[\n  a\n])`, the formatter would put every argument on a line of its own.
  if (!ownLine && file.text.slice(last.range.start, last.range.end).includes('\n')) return undefined;
  const separator = ownLine ? `,${lineEnding(file.text)}${indentationAt(file.text, last.range.start)}` : ', ';
  return { title, edits: [insertAt(last.range.end, separator + argument)] };
}

/** Another item at the end of a list that is not empty: on a line of its own where the list closes on one. */
export function appendItem(file: FileFacts, list: List, item: string): TextEdit | undefined {
  const last = list.items.at(-1);
  if (!last || list.tail || isSigil(file, list)) return undefined;
  const closesOnOwn = /^,?\s*\n/.test(file.text.slice(last.range.end, list.range.end)) || isOnePerLine(file, list);
  const separator = closesOnOwn ? `,${lineEnding(file.text)}${indentationAt(file.text, last.range.start)}` : ', ';
  return insertAt(last.range.end, separator + item);
}

/** The words of `~w(…)` are no code of their own, so an edit can neither copy nor extend them. */
export const isSigil = ({ text }: FileFacts, { range }: Expr): boolean => text[range.start] === '~';

/** A keyword list without brackets that the formatter has broken. */
function isOnePerLine({ text }: FileFacts, { bare, items }: List): boolean {
  const [before, last] = items.slice(-2);
  if (!bare || !before) return false;
  return last
    ? text.slice(before.range.end, last.range.start).includes('\n')
    : /^\r?\n *\)/.test(text.slice(before.range.end, before.range.end + 200));
}

/** `newLines` as whole lines after the line on which `offset` is, which must end with a line break. */
export const insertLinesAfter = ({ text }: FileFacts, offset: number, newLines: readonly string[], indentation: string): TextEdit =>
  insertAt(text.indexOf('\n', offset) + 1, newLines.map((line) => indentation + line + lineEnding(text)).join(''));

/** Whether the edits leave a line that `mix format` would break: longer than it writes, and than what stood there, in case the project allows more. */
export function makesLineTooLong(text: string, edits: readonly TextEdit[]): boolean {
  const start = text.lastIndexOf('\n', Math.min(...edits.map(({ range }) => range.start)) - 1) + 1;
  const next = text.indexOf('\n', Math.max(...edits.map(({ range }) => range.end)));
  const touched = text.slice(start, next < 0 ? undefined : next);
  const moved = edits.map(({ range, newText }) => ({ range: { start: range.start - start, end: range.end - start }, newText }));
  return longestLine(applyEdits(touched, moved)) > Math.max(defaultWidth, longestLine(touched));
}

function longestLine(text: string): number {
  return Math.max(...text.split('\n').map((line) => [...line.trimEnd()].length));
}
