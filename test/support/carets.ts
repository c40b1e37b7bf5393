/** Parses caret comments (`# ^^^`), which mark ranges in the line of code above them. */
import { lineStarts, type Range } from '../../core/text/positions';

/** A range marked by a caret comment. */
export interface Mark {
  readonly range: Range;
  /** The text after the carets. */
  readonly label?: string;
}

/** Matches a line such as `# ^^^ ^^ label`. In `#^^` the `#` counts as a caret, so that the start of a line can be marked. */
const caretLine = /^[ \t]*#[ \t]*\^+(?:[ \t]+\^+)*(?:[ \t]+[^^\r\n]*)?\r?\n?$/;

/**
 * Returns the marks in source order. Offsets refer to the text with its caret comments. Each comment points at the nearest non-caret line
 * above it. Carets that reach the end of that line also match a range that continues on later lines.
 */
export function marksIn(text: string): readonly Mark[] {
  const starts = lineStarts(text);
  const marks: Mark[] = [];
  let target: number | undefined;
  for (const [index, start] of starts.entries()) {
    const line = text.slice(start, starts[index + 1]);
    if (!caretLine.test(line)) {
      target = start;
      continue;
    }
    if (target === undefined) throw new Error(`There is no line above the carets: ${line.trim()}`);
    const label = /\^[ \t]+([^^\s][^^]*)$/.exec(line)?.[1]?.trim();
    for (const carets of line.matchAll(/#?\^+/g)) {
      const range = { start: target + carets.index, end: target + carets.index + carets[0].length };
      marks.push(label === undefined ? { range } : { range, label });
    }
  }
  return marks.sort((a, b) => a.range.start - b.range.start || a.range.end - b.range.end);
}

/** The text without its caret comments. */
export function withoutCarets(text: string): string {
  const lines = text.match(/[^\n]*\n|[^\n]+/g) ?? [];
  const kept = lines.filter((line) => !caretLine.test(line));
  const lastIsCaret = caretLine.test(lines.at(-1) ?? '') && !lines.at(-1)?.endsWith('\n');
  return lastIsCaret ? kept.join('').replace(/\r?\n$/, '') : kept.join('');
}

/** Clips a multi-line range to its first line. */
export function onFirstLine(text: string, range: Range): Range {
  const breaks = /\r?\n/.exec(text.slice(range.start, range.end));
  return breaks ? { start: range.start, end: range.start + text.slice(range.start, range.start + breaks.index).trimEnd().length } : range;
}
