/** Prepares a rule's suggestion for the user: formats it, checks it with the gate, and converts it to whole-line edits with tab stops. */

import { diffLines } from 'diff';
import { firstFound, groupBy } from '../elixir/facts';
import type { Layout, LayoutDraft } from '../elixir/layout/layout';
import { withBlankProse } from '../elixir/tokens';
import { lowestVersion } from '../project/mix';
import { type Label, labelOf } from '../text/labels';
import { contains, lineEnding, type Range, type TextEdit } from '../text/positions';
import { orderedConflicts } from './conflicts';
import { makesLineTooLong } from './edits/basic';
import { hasTabStop, markerPattern, tabStopEnd, tabStopStart } from './edits/markers';
import type { Refusal } from './gate/change';
import { type EditedFile, type GateContext, refusalOf } from './gate/gate';
import { mockCaveatOf } from './mocked-calls';
import type { SuggestedEdit, Suggestion } from './rule';

/**
 * Marks code in a suggestion that the user has to confirm or replace. Tab stops with the same text are edited together, and cannot be
 * nested.
 */
export const tabStop = (code: string): string => tabStopStart + code + tabStopEnd;

/** A suggestion that is ready to apply. */
export interface PreparedSuggestion extends Suggestion {
  readonly edits: readonly PreparedEdit[];
}

/** An edit of whole lines. Editors would reindent a snippet that starts in the middle of a line. */
export interface PreparedEdit extends SuggestedEdit {
  /** Offsets into `newText`, in order. */
  readonly tabStops?: readonly Range[];
}

export interface SuggestionContext extends GateContext {
  readonly layout: Layout;
  /** The formatter's `line_length`. */
  readonly width: number;
  /** The file that an edit without a path changes. */
  readonly path: string;
  textOf(path: string): string | undefined;
  isElixir(path: string): boolean;
}

/** Returns the suggestion ready to apply, or the reason why it is refused. */
export function prepareSuggestion(
  { edits, conflicts = [], ...label }: Suggestion,
  context: SuggestionContext,
): PreparedSuggestion | Refusal {
  const { textOf } = context;
  const offered: PreparedEdit[] = [];
  const files: EditedFile[] = [];
  for (const [path, ofFile] of groupBy(edits, (edit) => edit.path ?? context.path)) {
    const [before, isElixir] = [textOf(path), context.isElixir(path)];
    const created = ofFile.find(({ createsFile }) => createsFile);
    if (created) {
      if (before !== undefined) return { title: label.title, reason: `would replace \`${path}\`` };
      const text = created.newText.replace(/\r?\n/g, lineEnding(textOf(context.path) ?? ''));
      files.push({ path, isElixir, before: '', after: text });
      offered.push({ ...created, newText: text });
      continue;
    }
    if (before === undefined || markerPattern.test(before))
      return { title: label.title, reason: `changes \`${path}\`, which cannot be read` };
    const draft = draftOf(before, hasLoggerWarning(before, context) ? ofFile : ofFile.map(withLoggerError));
    const after = isElixir ? formatDraft(before, ofFile, draft, context) : draft;
    files.push({ path, isElixir, before, after: after.text });
    offered.push(...lineEdits(before, after).map((edit) => (ofFile[0]?.path === undefined ? edit : { ...edit, path })));
  }
  if (offered.length === 0) return { title: label.title, reason: 'changes nothing' };
  // A shared helper may have added a tab stop, such as for an unknown application name. That makes the edit a template.
  const editClass = label.class === 'fix' && hasTabStop(edits) ? 'template' : label.class;
  const refusal = refusalOf({ ...label, class: editClass, conflicts }, files, context);
  const listed = conflicts.length > 0 && { conflicts: orderedConflicts(conflicts, context.path) };
  return refusal ?? { ...labelOf(withMockCaveat(label, files, context)), class: editClass, edits: offered, ...listed };
}

function withMockCaveat(label: Label, files: readonly EditedFile[], { options }: SuggestionContext): Label {
  const sources = options.context.project?.sources;
  if (!sources) return label;
  const caveat = firstFound(
    files.filter(({ isElixir }) => isElixir),
    ({ path, before, after }) =>
      mockCaveatOf({ before: sources.of(path, before).facts(), after: sources.of(path, after).facts() }, sources),
  );
  return caveat ? { ...label, caveat: label.caveat ? `${label.caveat} ${caveat}` : caveat } : label;
}

type Formatting = Pick<SuggestionContext, 'layout' | 'width'>;

/** Formats the edits of a fix like those of a suggestion, if they would make a line too long. */
export const wrapLongLines = (before: string, edits: readonly TextEdit[], formatting: Formatting): readonly TextEdit[] =>
  makesLineTooLong(before, edits, formatting.width) && !markerPattern.test(before)
    ? lineEdits(before, formatDraft(before, edits, draftOf(before, edits), formatting))
    : edits;

/** Formats the edited code. If the original lines did not conform to `mix format`, only the new lines are formatted. */
function formatDraft(before: string, edits: readonly TextEdit[], draft: LayoutDraft, { layout, width }: Formatting): LayoutDraft {
  const whole = layout.layOut(draft, width);
  const old = { text: before, changed: edits.map(({ range }) => range), marks: [] };
  if (whole.text === draft.text || layout.layOut(old, width).text === before) return whole;
  const known = new Set(before.split('\n').map((line) => line.trim()));
  const lines = [...draft.text.matchAll(/\S.*/g)].filter(([line]) => !known.has(line.trim()));
  return layout.layOut({ ...draft, changed: lines.map(({ 0: line, index }) => ({ start: index, end: index + line.length })) }, width, true);
}

/** Whether `Logger.warning`, added in Elixir 1.11, is available. */
function hasLoggerWarning(text: string, { options }: SuggestionContext): boolean {
  const [major, minor] = lowestVersion(options.context.project?.elixir?.requirement ?? '') ?? [1, 11];
  return major > 1 || minor >= 11 || withBlankProse(text).includes('Logger.warning');
}

/** Falls back to `Logger.error` rather than `Logger.warn`, which is deprecated in newer versions that the project may also support. */
const withLoggerError = (edit: TextEdit): TextEdit => ({ ...edit, newText: edit.newText.replaceAll('Logger.warning(', 'Logger.error(') });

/** Applies the edits using the file's line endings, and converts tab stop markers to ranges. */
function draftOf(before: string, edits: readonly TextEdit[]): LayoutDraft {
  const [changed, marks]: [Range[], Range[]] = [[], []];
  let [text, at, opened] = ['', 0, 0];
  for (const { range, newText } of [...edits].sort((a, b) => a.range.start - b.range.start || a.range.end - b.range.end)) {
    text += before.slice(at, range.start);
    const start = text.length;
    for (const part of newText.replace(/\r?\n|\uFDD2/g, lineEnding(before)).split(/([\uFDD0\uFDD1])/)) {
      if (part === tabStopStart) opened = text.length;
      else if (part === tabStopEnd) marks.push({ start: opened, end: text.length });
      else text += part;
    }
    changed.push({ start, end: text.length });
    at = range.end;
  }
  return { text: text + before.slice(at), changed, marks };
}

function lineEdits(before: string, { text, marks }: LayoutDraft): readonly PreparedEdit[] {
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
