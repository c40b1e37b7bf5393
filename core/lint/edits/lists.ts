/** Edits of Elixir lists and settings. Most need only text and ranges, so they also work outside the finding's file. */

import { definitionOf } from '../../analysis/values/data-flow';
import { exprsAt, type FileFacts, parentOf } from '../../elixir/facts';
import { type Expr, labelOf, statementsOf } from '../../elixir/ir';
import { insertAfter, startsLine } from '../../project/additions/items';
import type { ConfigEntry, ProjectFacts } from '../../project/project';
import { contains, type Place, type Range, type TextEdit } from '../../text/positions';
import type { SuggestedEdit } from '../rule';
import { appendItem, insertAt, replace } from './basic';

const lineStartAt = (text: string, offset: number): number => (offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1);

/** Extends a range to whole lines, including the last line break. Returns undefined if those lines contain other text. */
export function wholeLines(text: string, { start, end }: Range): Range | undefined {
  const next = text.indexOf('\n', end);
  return next >= 0 && startsLine(text, start) && text.slice(end, next).trim() === ''
    ? { start: lineStartAt(text, start), end: next + 1 }
    : undefined;
}

/** Removes an item and its comma. If it is the only setting of a `config` call, removes the whole call. */
export function removeItem(file: FileFacts, { start, end }: Range): TextEdit | undefined {
  const { text } = file;
  const list = exprsAt(file, { start, end }).find((e) => e.kind === 'list' && e.bare);
  const call = list && parentOf(file, list);
  // With parentheses, the call may be an operand or the value of `do:`.
  if (call?.kind === 'call' && call.name === 'config') return text[call.callee.end] === '(' ? undefined : removeLines(text, call.range);
  const following = /^\s*,\s*/.exec(text.slice(end, end + 400));
  if (following) return replace({ start, end: end + following[0].length }, '');
  const from = Math.max(0, start - 400);
  const before = text.slice(from, start);
  const opening = /\[\s*$/.exec(before);
  if (opening)
    return replace({ start: from + opening.index + 1, end: end + (/^\s*/.exec(text.slice(end, end + 400))?.[0].length ?? 0) }, '');
  // Comments between the comma and the item stay.
  const lines = before.trimEnd().split('\n');
  while (lines.at(-1)?.trimStart().startsWith('#')) lines.pop();
  const code = lines.join('\n').trimEnd();
  return code.endsWith(',') ? replace({ start: from + code.length - 1, end }, before.slice(code.length).trimEnd()) : undefined;
}

/**
 * Removes the lines of a range, or returns undefined if they contain other text. Leaves no double blank line, and no blank line at the
 * start or end of a block.
 */
export function removeLines(text: string, { start, end }: Range): TextEdit | undefined {
  const rest = /^[ \t]*(?:\r?\n|$)/.exec(text.slice(end, end + 400));
  if (!rest || !startsLine(text, start)) return undefined;
  const [from, to] = [lineStartAt(text, start), end + rest[0].length];
  const [above, below] = [text.slice(Math.max(0, from - 8), from), text.slice(to, to + 400)];
  const blankAbove = /\n(\r?\n)$/.exec(above)?.[1]?.length ?? 0;
  if (/^(?:\r?\n|[ \t]*(?:end|else)\b|$)/.test(below) && blankAbove > 0) return replace({ start: from - blankAbove, end: to }, '');
  if (!rest[0].includes('\n')) return replace({ start: from - (/\r?\n$/.exec(above)?.[0].length ?? 0), end: to }, '');
  const opensBlock = from === 0 || /\b(?:do|else)\r?\n$/.test(above);
  return replace({ start: from, end: to + (opensBlock ? (/^\r?\n/.exec(below)?.[0].length ?? 0) : 0) }, '');
}

/** Calls `build` with the text of the project file at `path`, and sets that path on the resulting edit. */
export function editIn(project: ProjectFacts, path: string, build: (text: string) => TextEdit | undefined): SuggestedEdit | undefined {
  const text = project.textOf(path);
  const edit = text === undefined ? undefined : build(text);
  return edit && { ...edit, path };
}

/** Drops the path from the edits of the finding's own file. */
export const withoutOwnPath = (ownPath: string, edits: readonly (SuggestedEdit | undefined)[]): readonly (SuggestedEdit | undefined)[] =>
  edits.map((edit) => (edit?.path === ownPath ? replace(edit.range, edit.newText) : edit));

/** Adds `key: value` after an existing setting, if that is also written as a keyword pair. */
export function addSettingAfter(project: ProjectFacts, { path, range }: ConfigEntry, pair: string): SuggestedEdit | undefined {
  return editIn(project, path, (text) =>
    /^\w+[?!]?:\s/.test(text.slice(range.start, range.end)) ? insertAfter(text, { range }, pair) : undefined,
  );
}

/** Adds a `config` call below the top-level one that holds a setting. */
export function addConfigAfter({ sources }: ProjectFacts, { path, range }: Place, call: string): SuggestedEdit | undefined {
  const script = sources.at(path)?.facts().script;
  const statement = script && statementsOf(script).find((e) => labelOf(e) === 'config' && contains(e.range, range));
  return statement && { ...insertAt(statement.range.end, `\n\n${call}`), path };
}

/** Appends an option to a keyword list. If `options` is a variable or attribute, edits the list at its definition. */
export function addOption(file: FileFacts, options: Expr | undefined, option: string): TextEdit | undefined {
  const list = options && definitionOf(file, options);
  return list?.kind === 'list' ? appendItem(file, list, option) : undefined;
}
