/** Characters that mark tab stops and literal line breaks in the code of an edit. */

import type { Range, TextEdit } from '../../text/positions';

/** Unicode reserves these noncharacters for internal use. They occur only in a rule's raw edits, never in a `PreparedSuggestion`. */
export const tabStopStart = '\uFDD0';
export const tabStopEnd = '\uFDD1';
const literalBreak = '\uFDD2';
export const markerPattern = /[\uFDD0-\uFDD2]/;

/** Replaces the line breaks of a string literal with markers, so that reindenting the code cannot change the string. */
export const withLiteralBreaks = (literal: string): string => literal.replace(/\r?\n/g, literalBreak);

export const hasTabStop = (edits: readonly TextEdit[]): boolean => edits.some(({ newText }) => newText.includes(tabStopStart));

/** Replaces markers with spaces, so that the code can be parsed with unchanged offsets. */
export const withBlankMarkers = (code: string): string => code.replace(new RegExp(markerPattern, 'g'), ' ');

/** Extends a range to include the tab stop markers directly at its start and end. */
export function withTabStopsAround(code: string, { start, end }: Range): Range {
  const opens = code[start - 1] === tabStopStart && code.indexOf(tabStopEnd, start) <= end;
  const closes = code[end] === tabStopEnd && code.lastIndexOf(tabStopStart, end) >= start - 1;
  return { start: start - Number(opens), end: end + Number(closes) };
}
