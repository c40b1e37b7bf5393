/** Characters that mark tab stops and literal line breaks in the code of an edit. */

import type { Range, TextEdit } from '../../text/positions';

/** Unicode reserves these noncharacters for internal use. They stand in a rule's edits only, never in an offer. */
export const stopStart = '\uFDD0';
export const stopEnd = '\uFDD1';
const literalBreak = '\uFDD2';
export const markers = /[\uFDD0-\uFDD2]/;

/** Protects the line breaks of a string literal: what follows them is never indented. */
export const withLiteralBreaks = (literal: string): string => literal.replace(/\r?\n/g, literalBreak);

export const hasTabStop = (edits: readonly TextEdit[]): boolean => edits.some(({ newText }) => newText.includes(stopStart));

/** Makes the code of an edit parsable, and keeps its offsets. */
export const withBlankMarkers = (code: string): string => code.replace(new RegExp(markers, 'g'), ' ');

/** Widens a range of such code by the markers of the tab stops that begin or end with it. */
export function withTabStopsAround(code: string, { start, end }: Range): Range {
  const opens = code[start - 1] === stopStart && code.indexOf(stopEnd, start) <= end;
  const closes = code[end] === stopEnd && code.lastIndexOf(stopStart, end) >= start - 1;
  return { start: start - Number(opens), end: end + Number(closes) };
}
