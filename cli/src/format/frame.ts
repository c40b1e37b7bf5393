/** Renders source lines with carets under a range, for terminals. */
import { lineAt, type Range } from '../../../core/text/positions';
import { withSecretsHidden } from '../../../core/text/source-secrets';
import type { Document } from '../output/report';
import { type Colours, printable } from '../terminal/text';

export interface FrameOptions {
  /** The document's file, whose kind decides how a secret can be written. */
  readonly path: string;
  /** Width of the line numbers. */
  readonly gutter: number;
  /** Lines shown before and after those of the range. */
  readonly context: number;
  readonly colours: Colours;
  /** The colour of the carets. */
  readonly mark: (text: string) => string;
}

/** A range with more lines than this is truncated. */
const maxLines = 4;
/** In UTF-16 code units. A longer line is cropped to the part around the range. */
const maxWidth = 140;
const tab = '    ';

const shownTexts = new WeakMap<Document, string>();

/** Renders the source lines of `range`, with carets under the range. Secrets are hidden. */
export function codeFrame(document: Document, range: Range, { path, gutter, context, colours, mark }: FrameOptions): readonly string[] {
  const [text, starts] = [shownTexts.get(document) ?? withSecretsHidden(document.text, path), document.starts];
  shownTexts.set(document, text);
  const first = lineAt(starts, range.start);
  const last = Math.max(first, lineAt(starts, Math.max(range.start, range.end - 1)));
  const lastShown = Math.min(last, first + maxLines - 1);
  const bar = colours.dim('|');
  const empty = `${' '.repeat(gutter)} ${bar}`;
  const numbered = (line: number, code: string) => `${colours.dim(String(line + 1).padStart(gutter))} ${bar} ${code}`.trimEnd();
  const lines: string[] = [empty];
  for (let line = Math.max(0, first - context); line < first; line++)
    lines.push(numbered(line, shownLine(lineText(text, starts, line)).text));
  for (let line = first; line <= lastShown; line++) {
    const code = lineText(text, starts, line);
    const start = starts[line] ?? 0;
    const indentation = code.length - code.trimStart().length;
    const from = Math.min(code.length, line === first ? range.start - start : indentation);
    const to = Math.max(from, Math.min(code.trimEnd().length, range.end - start));
    const shown = shownLine(code, from);
    lines.push(numbered(line, shown.text));
    if (from === to && line !== first) continue;
    const before = ' '.repeat(widthOf(shown.of(0, from)));
    lines.push(`${empty} ${before}${mark('^'.repeat(Math.max(1, widthOf(shown.of(from, to)))))}`);
  }
  if (lastShown < last) return [...lines, `${' '.repeat(gutter)} ${colours.dim(':')}`];
  for (let line = last + 1; line <= last + context && (starts[line] ?? text.length) < text.length; line++) {
    lines.push(numbered(line, shownLine(lineText(text, starts, line)).text));
  }
  return context > 0 ? [...lines, empty] : lines;
}

/** The columns that a text takes in a terminal. `string-width` is slow to load, and most code is ASCII. */
function widthOf(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length;
  const { default: stringWidth }: typeof import('string-width') = require('string-width');
  return stringWidth(text);
}

function lineText(text: string, starts: readonly number[], line: number): string {
  return text.slice(starts[line], starts[line + 1] ?? text.length).replace(/[\r\n]{1,2}$/, '');
}

interface ShownLine {
  readonly text: string;
  /** Returns the displayed text for the 0-based source columns `from` up to `to`. */
  of(from: number, to: number): string;
}

/** Prepares a line for a terminal: expands tabs, makes control characters visible, and crops a long line around column `around`. */
function shownLine(line: string, around = 0): ShownLine {
  const cut = line.length > maxWidth;
  const start = cut ? Math.max(0, Math.min(around - 40, line.length - maxWidth)) : 0;
  const end = cut ? start + maxWidth : line.length;
  const opening = start > 0 ? '…' : '';
  const of = (from: number, to: number) =>
    (from <= start && to > from ? opening : '') + printable(line.slice(Math.max(from, start), Math.min(to, end))).replaceAll('\t', tab);
  return { text: of(0, line.length) + (end < line.length ? '…' : ''), of };
}
