/** Static analysis of a regular expression's worst case. */
import { createRequire } from 'node:module';

type Pattern = Pick<RegExp, 'source' | 'flags'>;

/** What is used of the package. */
const { analyse }: { analyse(pattern: Pattern): { reports: readonly unknown[] } } = createRequire(import.meta.url)('scslre');

/** Whether the number of steps of a search grows no faster than the text. */
export function isLinear({ source, flags }: Pattern): boolean {
  return analyse({ source, flags }).reports.length === 0;
}
