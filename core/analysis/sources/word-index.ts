/** An inverted index from 4-grams (runs of four characters) to files, so that a search does not visit every file. */

import type { SourceFile } from './source-file';

/** Returns the paths of all files that contain each of the words, and perhaps of a few others. */
export type WordIndex = (words: readonly string[]) => string[];

export function indexWords(files: readonly Pick<SourceFile, 'path' | 'text'>[]): WordIndex {
  const paths = files.map(({ path }) => path);
  const characters = files.reduce((sum, { text }) => sum + text.length, 0);
  const hashBits = Math.min(14, Math.ceil(Math.log2(characters / 2 + 256)));
  /** Each block covers 32 files. It maps the hash of a 4-gram to one bit for each file. */
  const blocks: Int32Array[] = [];
  for (const [at, { text }] of files.entries())
    addFourGrams((blocks[at >> 5] ??= new Int32Array(1 << hashBits)), text, 1 << (at & 31), hashBits);

  return (words) => {
    const hashes = words.flatMap((word) => hashesOf(word, hashBits));
    if (hashes.length === 0) return paths;
    const found: string[] = [];
    for (let at = 0; at < blocks.length; at++) {
      let bits = -1;
      for (let each = 0; bits !== 0 && each < hashes.length; each++) bits &= blocks[at]?.[hashes[each] as number] as number;
      for (; bits !== 0; bits &= bits - 1) found.push(paths[32 * at + 31 - Math.clz32(bits & -bits)] as string);
    }
    return found;
  };
}

function addFourGrams(block: Int32Array, text: string, bit: number, hashBits: number): void {
  for (let at = 0, run = 0; at < text.length; at++) {
    run = (run << 8) | (text.charCodeAt(at) & 0xff);
    (block[Math.imul(run, 0x9e3779b1) >>> (32 - hashBits)] as number) |= bit;
  }
}

function hashesOf(word: string, hashBits: number): number[] {
  const hashes: number[] = [];
  for (let at = 0, run = 0; at < word.length; at++) {
    run = (run << 8) | (word.charCodeAt(at) & 0xff);
    if (at >= 3) hashes.push(Math.imul(run, 0x9e3779b1) >>> (32 - hashBits));
  }
  return hashes;
}
