/** Static analysis of a regular expression's worst case. */
import { createRequire } from 'node:module';

type Pattern = Pick<RegExp, 'source' | 'flags'>;

/** The type covers only the part of `scslre` that is used here. */
const { analyse }: { analyse(pattern: Pattern): { reports: readonly unknown[] } } = createRequire(import.meta.url)('scslre');

/** Whether matching takes linear time in the length of the text, according to `scslre`. */
export function isLinear({ source, flags }: Pattern): boolean {
  return analyse({ source, flags }).reports.length === 0;
}
