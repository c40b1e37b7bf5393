/** Whether stored reads still hold: the files that have changed are asked the same questions again. */

import { searchNamed } from '../../../core/analysis/questions';
import type { SourceFile } from '../../../core/analysis/sources';
import type { FileRead, Read, SearchRead } from '../../../core/incremental/reads';

export interface Validation {
  holds(read: Read | undefined): boolean;
  /** More questions can be asked now, so what was in doubt may hold. */
  reconsider(): void;
}

/** `answerTo` returns undefined for a question that cannot be asked yet. */
export function createValidation(
  changed: ReadonlySet<string>,
  files: ReadonlyMap<string, SourceFile>,
  answerTo: (read: FileRead) => string | undefined,
): Validation {
  const present = [...changed].flatMap((path) => files.get(path) ?? []);
  const verdicts = new Map<Read, boolean>();
  const doubted = new Set<Read>();

  function searchHolds({ search, argument, paths }: SearchRead): boolean {
    const passed = paths.filter((path) => changed.has(path));
    const test = searchNamed(search)?.testFor(...JSON.parse(argument));
    const passing = test && present.filter(test);
    return passing?.length === passed.length && passing.every(({ path }) => passed.includes(path));
  }

  function allHold(reads: readonly Read[]): boolean | undefined {
    for (const read of reads) {
      const verdict = verdictOf(read);
      if (verdict !== true) return verdict;
    }
    return true;
  }

  function fileHolds(read: FileRead): boolean | undefined {
    const answer = answerTo(read);
    return answer === undefined ? undefined : answer === read.answer;
  }

  function verdictOf(read: Read): boolean | undefined {
    if ('path' in read && !changed.has(read.path)) return true;
    if (verdicts.has(read) || doubted.has(read)) return verdicts.get(read);
    const verdict = 'path' in read ? fileHolds(read) : 'search' in read ? searchHolds(read) : allHold(read);
    if (verdict === undefined) doubted.add(read);
    else verdicts.set(read, verdict);
    return verdict;
  }

  return {
    holds: (read) => read === undefined || changed.size === 0 || verdictOf(read) === true,
    reconsider: () => doubted.clear(),
  };
}
