/** Ranges, positions and text edits. All offsets are in UTF-16 code units. */

/** A half-open range `[start, end)` of UTF-16 code units. */
export interface Range {
  readonly start: number;
  readonly end: number;
  /** For code inlined from elsewhere, such as a wrapper: its source text at the definition. */
  readonly text?: string | undefined;
  /** For inlined code: the range of its definition, if that is in the same file. In a `Wrapper` it is relative to the start of the body. */
  readonly origin?: Range | undefined;
  /** For an argument of an inlined wrapper that is defined in the same file: the range at which the wrapper uses that parameter. */
  readonly usedAt?: Range | undefined;
}

/** Replaces a range of the original text; an empty range inserts. */
export interface TextEdit {
  readonly range: Range;
  readonly newText: string;
}

/** A position for display. Line and column are 1-based, and columns count UTF-16 code units. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export function contains(outer: Range, inner: Range): boolean {
  return outer.start <= inner.start && inner.end <= outer.end;
}

export function overlaps(a: Range, b: Range): boolean {
  return a.start < b.end && b.start < a.end;
}

/** Whether two edits of one text cannot both be applied: they share text, or insert at the same place. */
export function editsConflict(a: TextEdit, b: TextEdit): boolean {
  if (a.range.start === b.range.start && (a.range.start === a.range.end || b.range.start === b.range.end)) return true;
  return overlaps(a.range, b.range);
}

/** The text after `edits`, which must not conflict; their order does not matter. */
export function applyEdits(text: string, edits: readonly TextEdit[]): string {
  let result = '';
  let at = 0;
  for (const edit of [...edits].sort((a, b) => a.range.start - b.range.start || a.range.end - b.range.end)) {
    result += text.slice(at, edit.range.start) + edit.newText;
    at = edit.range.end;
  }
  return result + text.slice(at);
}

/** Offset of the start of each line; line ends are `\n`, `\r\n` and `\r`, as in LSP. */
export function lineStarts(text: string): readonly number[] {
  const starts = [0];
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit === 13 && text.charCodeAt(i + 1) === 10) i++;
    if (unit === 10 || unit === 13) starts.push(i + 1);
  }
  return starts;
}

/** Index of the line that holds `offset`, counted from 0. */
export function lineAt(starts: readonly number[], offset: number): number {
  let low = 0;
  let high = starts.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if ((starts[middle] as number) <= offset) low = middle;
    else high = middle - 1;
  }
  return low;
}

export function positionAt(starts: readonly number[], offset: number): Position {
  const line = lineAt(starts, offset);
  return { line: line + 1, column: offset - (starts[line] as number) + 1 };
}

/** The white space that begins the line of `offset`. */
export function indentationAt(text: string, offset: number): string {
  const start = Math.max(text.lastIndexOf('\n', offset - 1), text.lastIndexOf('\r', offset - 1)) + 1;
  return /^[ \t]*/.exec(text.slice(start, offset))?.[0] ?? '';
}

/** Returns the text's line ending style, judged by its first line. */
export function lineEnding(text: string): '\n' | '\r\n' {
  const at = text.indexOf('\n');
  return at > 0 && text.charCodeAt(at - 1) === 13 ? '\r\n' : '\n';
}

/** Removes a template string's first line break, trailing whitespace and common indentation. */
export function dedent(text: string): string {
  const lines = text
    .replace(/^[ \t]*\r?\n/, '')
    .trimEnd()
    .split('\n');
  const indentations = lines.filter((line) => line.trim() !== '').map((line) => /^[ \t]*/.exec(line)?.[0].length ?? 0);
  const shared = indentations.length > 0 ? Math.min(...indentations) : 0;
  return lines.map((line) => line.slice(shared)).join('\n');
}

/** Returns the smallest single edit that turns `before` into `after`. */
export function minimalEditBetween(before: string, after: string): TextEdit {
  const limit = Math.min(before.length, after.length);
  let start = 0;
  while (start < limit && before.charCodeAt(start) === after.charCodeAt(start)) start++;
  let end = 0;
  while (end < limit - start && before.charCodeAt(before.length - 1 - end) === after.charCodeAt(after.length - 1 - end)) end++;
  return { range: { start, end: before.length - end }, newText: after.slice(start, after.length - end) };
}

/** A place in a file of the project. */
export interface Place {
  /** Relative to the project's root, with `/`. */
  readonly path: string;
  readonly range: Range;
}

/** Returns the span in which two texts differ, by trimming their common prefix and suffix. */
export function changeBetween(before: string, after: string): { readonly start: number; readonly oldEnd: number; readonly newEnd: number } {
  let [start, oldEnd, newEnd] = [0, before.length, after.length];
  // Comparing chunks is many times faster than comparing single characters.
  const piece = 512;
  while (start + piece <= oldEnd && before.slice(start, start + piece) === after.slice(start, start + piece)) start += piece;
  while (start < oldEnd && before.charCodeAt(start) === after.charCodeAt(start)) start++;
  while (start + piece <= Math.min(oldEnd, newEnd) && before.slice(oldEnd - piece, oldEnd) === after.slice(newEnd - piece, newEnd)) {
    oldEnd -= piece;
    newEnd -= piece;
  }
  while (start < oldEnd && start < newEnd && before.charCodeAt(oldEnd - 1) === after.charCodeAt(newEnd - 1)) {
    oldEnd--;
    newEnd--;
  }
  return { start, oldEnd, newEnd };
}

export const shiftedBy = ({ start, end }: Range, distance: number): Range => ({ start: start + distance, end: end + distance });
