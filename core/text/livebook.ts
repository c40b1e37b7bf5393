/** Livebook notebooks: the Elixir cells of their Markdown, at the offsets that they have in the file. */
import { lineStarts, type Range } from './positions';

export const isNotebook = (path: string): boolean => /\.livemd$/i.test(path);

const fenceLine = /^([ \t]*)(`{3,}|~{3,})/;
/** Matches Livebook's annotation for a code block that is only displayed, not run. */
const displayOnlyAnnotation = /^<!--\s*livebook:.*"(?:force_markdown|output)"\s*:\s*true/;
const listItem = /^(?:[-*+]|\d+[.)])[ \t]/;

/** Returns the ranges of the cells that Livebook runs as Elixir: whole lines, without the fences. */
export function elixirCells(text: string): readonly Range[] {
  const cells: Range[] = [];
  let open: { readonly fence: string; readonly indent: number; readonly start: number; readonly isCell: boolean } | undefined;
  let [isShown, inComment, inList] = [false, false, false];
  const starts = lineStarts(text);
  for (const [number, index] of starts.entries()) {
    const line = text.slice(index, starts[number + 1]);
    const [opening = '', indent = '', fence] = fenceLine.exec(line) ?? [];
    const info = line.slice(opening.length);
    if (open) {
      if (!fence?.startsWith(open.fence) || info.trim() !== '' || indent.length > open.indent + 3) continue;
      if (open.isCell) cells.push({ start: open.start, end: index });
      open = undefined;
    } else if (inComment || line.trimStart().startsWith('<!--')) {
      isShown = displayOnlyAnnotation.test(line.trim());
      inComment = !line.includes('-->');
    } else if (line.trim() !== '') {
      if (!/^[ \t]/.test(line)) inList = listItem.test(line);
      if (fence && !info.includes('`') && (inList || indent.length < 4))
        open = { fence, indent: indent.length, start: index + line.length, isCell: info.trim() === 'elixir' && !isShown && !inList };
      isShown = false;
    }
  }
  return open?.isCell ? [...cells, { start: open.start, end: text.length }] : cells;
}

/**
 * Returns a file's Elixir source. In a notebook, everything outside the cells becomes spaces, which gives one script with unchanged
 * offsets.
 */
export function codeOf(path: string, text: string): string {
  if (!isNotebook(path)) return text;
  const blank = (start: number, end?: number): string => text.slice(start, end).replace(/[^\r\n]/g, ' ');
  const cells = elixirCells(text);
  const parts = cells.map(({ start, end }, index) => blank(cells[index - 1]?.end ?? 0, start) + text.slice(start, end));
  return parts.join('') + blank(cells.at(-1)?.end ?? 0);
}

/** Whether edits leave the Markdown of a notebook as it is; true for any other file. */
export function staysInCells(path: string, text: string, edits: readonly { readonly range: Range }[]): boolean {
  if (!isNotebook(path)) return true;
  const cells = elixirCells(text);
  return edits.every(({ range }) => cells.some(({ start, end }) => start <= range.start && range.end <= end));
}
