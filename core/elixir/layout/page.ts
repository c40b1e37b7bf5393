/** The parsed text being formatted, with helpers for lines, columns and whitespace edits. */

import { isOneOf } from '../../text/one-of';
import { indentationAt, lineEnding, overlaps, type Range, type TextEdit } from '../../text/positions';
import type { SyntaxNode, SyntaxTree } from '../node';

export interface LayoutContext {
  readonly text: string;
  readonly tree: SyntaxTree;
  /** The `line_length` of the formatter. */
  readonly width: number;
  /** The whole lines that an edit has changed. Other lines are only reformatted to stay consistent with these. */
  readonly touched: readonly Range[];
  /** If true, lines outside `touched` are not reformatted even for consistency. */
  readonly isConfined: boolean;
}

/** Formatting edits that must be applied together. */
export type LayoutStep = readonly TextEdit[];

export const lineStart = (text: string, offset: number): number => (offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1);

export function lineEnd(text: string, offset: number): number {
  const next = text.indexOf('\n', offset);
  if (next < 0) return text.length;
  return text[next - 1] === '\r' ? Math.max(offset, next - 1) : next;
}

export const columnOf = ({ text }: LayoutContext, offset: number): number => [...text.slice(lineStart(text, offset), offset)].length;

export const indentOf = ({ text }: LayoutContext, offset: number): number => indentationAt(text, lineEnd(text, offset)).length;

export const onOneLine = ({ text }: LayoutContext, start: number, end: number): boolean => lineEnd(text, start) >= end;

/** Ignores trailing whitespace, because the range of a block's last clause includes the line break after it. */
export const isMultiline = (page: LayoutContext, range: Range): boolean => sourceOf(page, range).trimEnd().includes('\n');

export const sourceOf = ({ text }: LayoutContext, { start, end }: Range): string => text.slice(start, end);

export const isTouched = ({ touched }: LayoutContext, range: Range): boolean => touched.some((each) => overlaps(each, range));

/** The operator of a `binary_operator` node. */
export function operatorOf({ text }: LayoutContext, { kind, kids: [left, right] }: SyntaxNode): string | undefined {
  return kind === 'binary_operator' && left && right ? text.slice(left.end, right.start).trim() : undefined;
}

/** Replaces the whitespace before `offset` with line breaks and an indentation. */
export function breakAt({ text }: LayoutContext, offset: number, column: number, breaks = 1): TextEdit {
  let start = offset;
  while (start > 0 && /\s/.test(text.charAt(start - 1))) start--;
  return { range: { start, end: offset }, newText: lineEnding(text).repeat(breaks) + ' '.repeat(column) };
}

/** Moves code to a new line at `column`. Its other lines move with it, except those inside a string that is not a heredoc. */
export function moveToNewLine(page: LayoutContext, range: Range, column: number): LayoutStep {
  const { text } = page;
  const by = column - indentOf(page, range.start);
  const edits = [breakAt(page, range.start, column)];
  for (let at = text.indexOf('\n', range.start) + 1; by !== 0 && at > 0 && at < range.end; at = text.indexOf('\n', at) + 1) {
    if (lineEnd(text, at) === at || isInsideString(page, at)) continue;
    const removed = Math.min(Math.max(0, -by), indentOf(page, at));
    edits.push({ range: { start: at, end: at + removed }, newText: ' '.repeat(Math.max(0, by)) });
  }
  return edits;
}

function isInsideString(page: LayoutContext, offset: number): boolean {
  return nodesAround(page.tree.root, offset).some(
    (node) => isOneOf(node.kind, 'string', 'charlist', 'sigil', 'quoted_atom') && !isHeredoc(page, node),
  );
}

export const isHeredoc = ({ text }: LayoutContext, { start }: SyntaxNode): boolean =>
  /^(?:~[a-zA-Z]+)?(?:"""|''')/.test(text.slice(start, start + 12));

/** The nodes that begin before `offset` and end after it, outermost first. */
function nodesAround(root: SyntaxNode, offset: number): readonly SyntaxNode[] {
  const around: SyntaxNode[] = [];
  for (let at: SyntaxNode | undefined = root; at; at = at.kids.find(({ start, end }) => start < offset && offset < end)) around.push(at);
  return around;
}
