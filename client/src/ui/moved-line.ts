/** Keeps a squiggle on its line while the user edits the document. */
import type { Position, TextDocumentChangeEvent } from 'vscode';

/** Returns the zero-based line of `start` after the changes. If a change replaced it, this is that change's first line. */
export function movedLine({ document, contentChanges }: TextDocumentChangeEvent, start: Position): number {
  let { line } = start;
  for (const { range, text } of contentChanges) {
    if (range.end.isBeforeOrEqual(start)) line += text.split('\n').length - 1 - (range.end.line - range.start.line);
    else if (range.start.line < start.line) line -= start.line - range.start.line;
  }
  return Math.max(0, Math.min(line, document.lineCount - 1));
}
