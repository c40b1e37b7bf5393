/** Reads Elixir that has no IR: files that are not parsed, the contents of `quote`, and code that an edit is building. */

import { applyEdits, type Range, type TextEdit } from '../text/positions';
import { matchDelimiters } from './delimiters';

/** The `line_length` of `mix format` unless a project sets one. */
export const defaultWidth = 98;

/** Returns the ranges of comments and documentation, in order. Everything after a mismatched delimiter counts as code. */
export function proseRangesIn(text: string): readonly Range[] {
  const ranges: Range[] = [];
  matchDelimiters(text, (kind, start, end) => {
    const isDoc = kind === 'literal' && /@(?:module|type|short)?doc[ (]$/.test(text.slice(Math.max(0, start - 11), start));
    if ((kind === 'comment' || isDoc) && start >= (ranges.at(-1)?.end ?? 0)) ranges.push({ start, end });
  });
  return ranges;
}

/** Replaces the ranges with spaces, so that offsets stay valid. */
export function withBlanks(text: string, ranges: readonly Range[]): string {
  const pieces = ranges.map(({ start, end }, at) => text.slice(ranges[at - 1]?.end ?? 0, start) + ' '.repeat(end - start));
  return pieces.join('') + text.slice(ranges.at(-1)?.end ?? 0);
}

export const withBlankProse = (text: string): string => withBlanks(text, proseRangesIn(text));

/** Keeps documentation, which can interpolate an attribute or an alias. */
export const withBlankComments = (text: string): string =>
  withBlanks(
    text,
    proseRangesIn(text).filter(({ start }) => text[start] === '#'),
  );

/** The comments, strings and sigils of a fragment, in order. One that is not closed reaches to the end. */
export function literalRangesIn(text: string): readonly Range[] {
  const ranges: Range[] = [];
  const add = (start: number, end: number) => {
    while ((ranges.at(-1)?.start ?? -1) >= start) ranges.pop();
    ranges.push({ start, end });
  };
  const { open } = matchDelimiters(text, (kind, start, end) => kind !== 'group' && add(start, end), true);
  const unclosed = open?.find(({ inside }) => inside);
  if (unclosed) add(unclosed.at, text.length);
  return ranges;
}

/** Replaces comments with spaces, and strings and sigils with `x`, so that offsets stay valid. */
export const withMaskedLiterals = (text: string): string =>
  applyEdits(
    text,
    literalRangesIn(text).map((range) => ({ range, newText: (text[range.start] === '#' ? ' ' : 'x').repeat(range.end - range.start) })),
  );

/** Replaces each outermost string, bracket and block with `(___)` of the same length, so that offsets stay valid. */
export function withMaskedGroups(code: string): string {
  const masks: TextEdit[] = [];
  matchDelimiters(code, (kind, start, end, depth) => {
    if (depth === 0 && kind !== 'comment') masks.push({ range: { start, end }, newText: `(${'_'.repeat(end - start - 2)})` });
  });
  return applyEdits(code, masks);
}

/** A name, number or group, followed by any fields, calls and lookups. `(_)` stands for a string or a pair of brackets. */
const termPattern = /^\^?(?:&\d+|[@:%]?(?:\w+[?!]?|\(_*\)))(?:\.\w+[?!]?|\.?\(_*\))*$/;

/** Whether the code is certainly one term, which no operator next to it can split. */
export const isSingleTerm = (code: string): boolean => termPattern.test(withMaskedGroups(code));
