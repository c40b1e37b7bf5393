/** From the edits that a rule suggests to those that a person is offered: laid out, in whole lines, with tab stops. */

import { diffLines } from 'diff';
import type { Draft, Layout } from '../elixir/layout/layout';
import { labelOf } from '../text/labels';
import { contains, lineEnding, type Range, type TextEdit } from '../text/positions';
import type { SuggestedEdit, Suggestion } from './rule';

/** Unicode reserves these noncharacters for internal use. They stand in a rule's edits only, never in an offer. */
const [stopStart, stopEnd, literalBreak] = ['\uFDD0', '\uFDD1', '\uFDD2'];
const markers = /[\uFDD0-\uFDD2]/;

/** Marks code in a suggestion that the user has to confirm or replace. Stops with the same text are edited together. They do not nest. */
export const tabStop = (code: string): string => stopStart + code + stopEnd;

/** Protects the line breaks of a string literal: what follows them is never indented. */
export const withLiteralBreaks = (literal: string): string => literal.replace(/\r?\n/g, literalBreak);

/** A suggestion that is ready to apply. */
export interface Offer extends Suggestion {
  readonly edits: readonly OfferedEdit[];
}

/** Replaces whole lines: editors indent a snippet by what precedes it in its line. */
export interface OfferedEdit extends SuggestedEdit {
  /** Offsets into `newText`, in order. */
  readonly tabStops?: readonly Range[];
}

export interface OfferContext {
  readonly layout: Layout;
  /** The formatter's `line_length`. */
  readonly width: number;
  /** The text of the finding's file (no path), or of another file of the project. */
  textOf(path: string | undefined): string | undefined;
  isElixir(path: string | undefined): boolean;
}

/** The suggestion as it is offered; undefined if it would change nothing, or leave a syntax error where there was none. */
export function offerOf({ edits, ...label }: Suggestion, { layout, width, textOf, isElixir }: OfferContext): Offer | undefined {
  const offered: OfferedEdit[] = [];
  for (const path of new Set(edits.map((edit) => edit.path))) {
    const before = textOf(path);
    if (before === undefined || markers.test(before)) return undefined;
    const draft = draftOf(
      before,
      edits.filter((edit) => edit.path === path),
    );
    const after = isElixir(path) ? layout.layOut(draft, width) : draft;
    if (isElixir(path) && !layout.parses(after.text) && layout.parses(before)) return undefined;
    offered.push(...lineEdits(before, after).map((edit) => (path === undefined ? edit : { ...edit, path })));
  }
  return offered.length > 0 ? { ...labelOf(label), edits: offered } : undefined;
}

/** The text after the edits, with the file's line ends, and with ranges in place of markers. */
function draftOf(before: string, edits: readonly TextEdit[]): Draft {
  const [changed, marks]: [Range[], Range[]] = [[], []];
  let [text, at, opened] = ['', 0, 0];
  for (const { range, newText } of [...edits].sort((a, b) => a.range.start - b.range.start || a.range.end - b.range.end)) {
    text += before.slice(at, range.start);
    const start = text.length;
    for (const part of newText.replace(/\r?\n|\uFDD2/g, lineEnding(before)).split(/([\uFDD0\uFDD1])/)) {
      if (part === stopStart) opened = text.length;
      else if (part === stopEnd) marks.push({ start: opened, end: text.length });
      else text += part;
    }
    changed.push({ start, end: text.length });
    at = range.end;
  }
  return { text: text + before.slice(at), changed, marks };
}

function lineEdits(before: string, { text, marks }: Draft): readonly OfferedEdit[] {
  const hunks: { readonly old: Range; readonly now: Range }[] = [];
  let [old, now] = [0, 0];
  for (const { value, added, removed } of diffLines(before, text)) {
    const from = { old, now };
    if (!added) old += value.length;
    if (!removed) now += value.length;
    if (!added && !removed) continue;
    const joined = hunks.at(-1)?.now.end === from.now && hunks.at(-1)?.old.end === from.old ? hunks.pop() : undefined;
    hunks.push({ old: { start: joined?.old.start ?? from.old, end: old }, now: { start: joined?.now.start ?? from.now, end: now } });
  }
  return hunks.map(({ old: range, now: place }) => {
    const stops = marks.filter((mark) => contains(place, mark));
    const tabStops = stops.map(({ start, end }) => ({ start: start - place.start, end: end - place.start }));
    return { range, newText: text.slice(place.start, place.end), ...(tabStops.length > 0 && { tabStops }) };
  });
}
