// The model-labelled tables in test/corpus.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../root';

export type TsvRow = Readonly<Record<string, string | undefined>>;

export const corpusFolder = path.join(root, 'test/corpus');

/** Reads a TSV file into objects keyed by its header row. */
export function readTsv(name: string, folder = corpusFolder): readonly TsvRow[] {
  const [head = '', ...lines] = readFileSync(path.join(folder, name), 'utf8')
    .replace(/^\uFEFF|\r?\n$/g, '')
    .split(/\r?\n/);
  const keys = head.split('\t');
  return lines.map((line) => Object.fromEntries(line.split('\t').map((cell, at) => [keys[at], cell])));
}

export const verdicts = ['right', 'minor', 'wrong'];
/** Returns the less favourable of a row's two labels. */
export const stricterVerdict = ({ first = '', second = '' }: TsvRow) =>
  verdicts[Math.max(verdicts.indexOf(first), verdicts.indexOf(second))];
