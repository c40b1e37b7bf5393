// Applies a row of planted.tsv to the text of a file.
import { createHash } from 'node:crypto';
import { lineStarts } from '../../core/text/positions';
import type { TsvRow } from '../generated/corpus';

/**
 * Returns the text with the bug planted. Keeps the line count, so that other findings do not move. Throws if the text's hash is not the
 * expected one.
 */
export function plantBug(text: string, { id, path, sha256, edits = '' }: TsvRow): string {
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 16);
  if (hash !== sha256) throw new Error(`${id}: ${path} has the hash ${hash}, not ${sha256}. Check out the listed commit.`);
  const starts = lineStarts(text);
  const offsetOf = (line?: string, column?: string): number => (starts[Number(line) - 1] ?? Number.NaN) + Number(column) - 1;
  const parsed = edits.split('; ').map((edit) => {
    const [, line, column, endLine, endColumn, words = ''] = /^(\d+):(\d+)-(\d+):(\d+)(?: (.*))?$/.exec(edit) ?? [];
    const [start, end] = [offsetOf(line, column), offsetOf(endLine, endColumn)];
    if (!(start <= end)) throw new Error(`${id}: \`${edit}\` is no range of ${path}. Write LINE:COLUMN-LINE:COLUMN, then any new text.`);
    return { start, end, replacement: words + '\n'.repeat(Number(endLine) - Number(line)) };
  });
  return parsed
    .sort((a, b) => b.start - a.start)
    .reduce((edited, { start, end, replacement }) => edited.slice(0, start) + replacement + edited.slice(end), text);
}
