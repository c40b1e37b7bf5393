/**
 * Maintains generated sections in the user's Markdown knowledge base. A section is a heading and two marker comments. The begin marker
 * holds a checksum of the content, so that a manually edited section is detected and left alone.
 */

import { tryOrUndefined } from '../../core/text/attempt';
import { checksum } from '../../core/text/checksum';
import { unescapeMarkdown } from '../../core/text/markdown';
import { applyEdits, lineEnding, type TextEdit } from '../../core/text/positions';

/** A section to write: a stable id, a heading and a Markdown body. */
export interface Section {
  /** Letters, digits, `-`, `_`, `.` and `/`, as in `decision/stock-ledger` or `investigation/duplicate-leaders`. */
  readonly id: string;
  /** Includes the `#` characters: `## Distributed design: Stock ledger`. */
  readonly heading: string;
  /** Without the heading, without markers, lines ended by `\n`. */
  readonly body: string;
  /** The heading under which a new section is inserted, such as `## Distributed Systems Gotchas`. The heading is added if it is missing. */
  readonly parent?: string;
}

export interface UpsertResult {
  /** The whole new text. */
  readonly text: string;
  /** The change as edits to the old text; at most one. */
  readonly edits: readonly TextEdit[];
  readonly outcome: 'appended' | 'replaced' | 'unchanged';
  /** Warnings for the user about sections that were left alone, and why. */
  readonly notes: readonly string[];
}

/** The default path of the knowledge base, followed by an alternative that is used instead if that file exists. */
export const knowledgeBasePaths: readonly string[] = ['.claude/project-learnings.md', 'project-learnings.md'];

/**
 * Writes a section into a Markdown text. The last intact section with the same id is replaced in place; if there is none, the section is
 * added under its parent heading or at the end. Sections that were edited by hand or have damaged markers are left alone and reported in
 * `notes`.
 */
export function upsert(text: string, section: Section): UpsertResult {
  const eol = lineEnding(text);
  const found = sectionsOf(text).filter((one) => one.id === section.id);
  const intact = found.filter((one) => one.intact);
  const last = intact[intact.length - 1];
  const notes = upsertWarnings(text, section, found.length - intact.length, intact.length);
  const block = render(section, eol);
  const withHeading = `${section.heading}${eol}${eol}${block}`;
  if (last !== undefined) {
    const ownHeading = headingAbove(text, last.start, section.heading);
    const range = { start: ownHeading ?? last.start, end: last.end };
    // If the user changed the heading, keep it and replace only the marked block.
    const newText = ownHeading === undefined ? block : withHeading;
    if (text.slice(range.start, range.end) === newText) return { text, edits: [], outcome: 'unchanged', notes };
    const edits = [{ range, newText }];
    return { text: applyEdits(text, edits), edits, outcome: 'replaced', notes };
  }
  const { at, lead } = insertionPointFor(text, section, eol);
  const trail = at === text.length ? eol : `${eol}${eol}`;
  const edits = [{ range: { start: at, end: at }, newText: `${lead}${withHeading}${trail}` }];
  return { text: applyEdits(text, edits), edits, outcome: 'appended', notes };
}

/** A generated section found in a Markdown text. */
export interface FoundSection {
  readonly id: string;
  /** From the begin marker to the end of the end marker. */
  readonly start: number;
  readonly end: number;
  readonly content: string;
  /** Whether both markers are present and in order, with no other section's marker between them, and the checksum matches. */
  readonly intact: boolean;
}

/** Finds all generated sections, intact or damaged, in document order. The range of an unpaired marker covers only its own line. */
export function sectionsOf(text: string): readonly FoundSection[] {
  const markers = [...text.matchAll(markerPattern)].map((match) => ({
    kind: match[1] as 'begin' | 'end',
    id: match[2] as string,
    sum: match[3],
    start: match.index,
    end: match.index + match[0].length,
  }));
  const found: FoundSection[] = [];
  for (let i = 0; i < markers.length; i++) {
    const at = markers[i];
    if (at === undefined) continue;
    const next = markers[i + 1];
    if (at.kind === 'begin' && next?.kind === 'end' && next.id === at.id) {
      const content = text.slice(at.end, next.start);
      found.push({ id: at.id, start: at.start, end: next.end, content, intact: at.sum === contentChecksum(content) });
      i++;
    } else {
      const content = at.kind === 'begin' ? text.slice(at.end, next?.start ?? text.length) : '';
      found.push({ id: at.id, start: at.start, end: at.end, content, intact: false });
    }
  }
  return found;
}

/** The comments that carry a decision's data: its given answers, and its option with the assumed answers. */
type EmbeddedDataLabel = 'answers' | 'decision';

/** Parses the JSON of each `<!-- netsplit:LABEL … -->` comment. Skips invalid JSON. */
export function readEmbeddedData(content: string, label: EmbeddedDataLabel): readonly unknown[] {
  return [...content.matchAll(embeddedDataPattern)].flatMap(([, found, json = '']) => {
    if (found !== label) return [];
    return tryOrUndefined(() => [JSON.parse(json)]) ?? [];
  });
}

/** The comment that embeds data in a section; readable by `readEmbeddedData`, invisible when rendered. */
export function embeddedDataComment(label: EmbeddedDataLabel, data: object): string {
  // Escape `--`, `<` and `>`, which could end the HTML comment. In JSON they occur only inside strings.
  const json = JSON.stringify(data)
    .replace(/-(?=-)|-$/g, '\\u002d')
    .replaceAll('>', '\\u003e')
    .replaceAll('<', '\\u003c');
  return `<!-- netsplit:${label} ${json} -->`;
}

/**
 * Renders a region that users may edit without invalidating the section's checksum. `earlier` is the section's current content. `given`
 * replaces generated text or the placeholder, and is appended below text that the user typed.
 */
export function editableRegion(given: string | undefined, placeholder: string, earlier = ''): string {
  const [whole, sum, text = ''] = editableRegionPattern.exec(earlier) ?? [];
  const typed = sum === contentChecksum(text) ? '' : text.replace(placeholder, '').trim();
  if (whole && (!given || lettersOf(typed).includes(lettersOf(given)))) return whole;
  const own = given || placeholder;
  return [`<!-- netsplit:editable sum=${contentChecksum(own)} -->`, typed, own, '<!-- /netsplit:editable -->'].filter(Boolean).join('\n\n');
}

/** An id made from a name: `Stock ledger` → `stock-ledger`; never empty. */
export function slug(name: string): string {
  const plain = name.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  const made = plain.replace(/[^\p{L}\p{N}]+/gu, '-').replace(/^-|-$/g, '');
  return made === '' ? 'unnamed' : made;
}

const markerPattern = /^<!-- netsplit:(begin|end) ([^\s>]+)(?: sum=([0-9a-f]{8}))? -->[ \t]*$/gm;
const editableRegionPattern =
  /^<!-- netsplit:editable sum=([0-9a-f]{8}) -->((?:(?!^<!-- netsplit:)[\s\S])*?)^<!-- \/netsplit:editable -->/m;
const embeddedDataPattern = /^<!-- netsplit:(answers|decision) (\{.*\}) -->/gm;

function render(section: Section, eol: string): string {
  const body = section.body
    .replace(/\r\n?/g, '\n')
    // Defuse body lines that would parse as a begin or end marker.
    .replace(/^(<!-- netsplit):(?=begin|end)/gm, '$1 ')
    .replace(/^\n+/, '')
    .trimEnd();
  const content = `\n\n${body}\n\n`;
  const lines = `<!-- netsplit:begin ${section.id} sum=${contentChecksum(content)} -->${content}<!-- netsplit:end ${section.id} -->`;
  return eol === '\n' ? lines : lines.replaceAll('\n', eol);
}

/** Checksums only the letters and digits outside the editable region, so that running a Markdown formatter does not count as an edit. */
function contentChecksum(content: string): string {
  return checksum(lettersOf(content.replace(editableRegionPattern, '')));
}

/** The letters and digits of a text, which escaping and formatting leave alone. */
export function lettersOf(text: string): string {
  return text.replace(/[^\p{L}\p{N}]+/gu, '');
}

/** Returns the offset of `heading` if it directly precedes the marker at `at`, ignoring blank lines. */
function headingAbove(text: string, at: number, heading: string): number | undefined {
  const above = text.slice(0, at).trimEnd();
  if (!above.endsWith(heading)) return undefined;
  const start = above.length - heading.length;
  const before = text[start - 1];
  return start === 0 || before === '\n' || before === '\r' ? start : undefined;
}

/** The heading as plain text, for a message. VS Code would make a link of `[text](command:…)`. */
export const plainTitleOf = ({ heading }: Section): string =>
  unescapeMarkdown(heading.replace(/^#+\s*/, ''))
    .replaceAll('`', '')
    .replaceAll('](', '] (');

function upsertWarnings(text: string, section: Section, damaged: number, intact: number): readonly string[] {
  const { id, heading } = section;
  const notes: string[] = [];
  const title = plainTitleOf(section);
  if (damaged > 0) {
    const what = damaged === 1 ? 'An older section' : `${damaged} older sections`;
    const end = intact > 0 ? 'The intact one was updated.' : 'The new section was added. Compare them and delete the one you do not need.';
    notes.push(
      `${what} “${title}” (${id}) ${damaged === 1 ? 'was' : 'were'} edited by hand or lost a marker, and ${damaged === 1 ? 'was' : 'were'} left unchanged. ${end}`,
    );
  }
  if (intact > 1) notes.push(`“${title}” (${id}) occurs ${intact} times. The last one was updated.`);
  if (intact === 0 && damaged === 0 && text.match(/^.*$/gm)?.some((line) => line.trimEnd() === heading)) {
    notes.push(`A heading “${title}” without Netsplit’s markers was left unchanged.`);
  }
  return notes;
}

/**
 * Returns where to insert a new section (the end of its parent, or of the file), and the blank lines or parent heading to put before it.
 */
function insertionPointFor(text: string, { parent }: Section, eol: string): { readonly at: number; readonly lead: string } {
  const inside = parent === undefined ? undefined : endOfHeadingSection(text, parent);
  if (inside !== undefined && inside < text.length) return { at: inside, lead: paragraphBreakAfter(text.slice(0, inside), eol) };
  const newParent = parent !== undefined && inside === undefined ? `${parent}${eol}${eol}` : '';
  return { at: text.length, lead: `${paragraphBreakAfter(text, eol)}${newParent}` };
}

/** Returns the line breaks to append to `before` so that a new paragraph starts. */
function paragraphBreakAfter(before: string, eol: string): string {
  if (before === '' || before === '\uFEFF' || /(?:\r\n|\n|\r)[ \t]*(?:\r\n|\n|\r)$/.test(before)) return '';
  return /[\r\n]$/.test(before) ? eol : eol + eol;
}

/**
 * Returns the offset of the next heading of the same or a higher level outside code blocks, or else the end of the text. Undefined if
 * `heading` is not found.
 */
function endOfHeadingSection(text: string, heading: string): number | undefined {
  const level = /^#+/.exec(heading)?.[0].length ?? 1;
  let fence: string | undefined;
  let inside = false;
  for (const line of text.matchAll(/^.*$/gm)) {
    const opened = /^ {0,3}(`{3,}|~{3,})/.exec(line[0])?.[1];
    if (opened !== undefined) {
      if (fence === undefined) fence = opened;
      else if (opened[0] === fence[0] && opened.length >= fence.length && line[0].trim() === opened) fence = undefined;
      continue;
    }
    if (fence !== undefined) continue;
    if (!inside) {
      inside = line[0].trimEnd() === heading;
      continue;
    }
    const marks = /^(#{1,6})(?:[ \t]|$)/.exec(line[0])?.[1];
    if (marks !== undefined && marks.length <= level) return line.index;
  }
  return inside ? text.length : undefined;
}
