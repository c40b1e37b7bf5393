/** Checks whether stored reads are still valid, by repeating their queries on the changed files. */

import { searchNamed } from '../../core/analysis/sources/file-queries';
import type { SourceFile } from '../../core/analysis/sources/project-sources';
import type { FileRead, SearchRead } from '../../core/incremental/reads';
import type { Hash } from './digest';
import { fileReadAt, type Graph, listAt, lostString, pathAt, type ReadId, searchAt } from './graph';

export interface ReadValidator {
  holds(read: ReadId | undefined): boolean;
  /** Forgets which reads could not be checked, so that they are retried. Call it when more queries can be answered. */
  reconsider(): void;
}

/** `answerTo` returns undefined for a query that cannot be answered yet. */
export function createReadValidator(
  graph: Graph,
  changed: ReadonlySet<string>,
  files: ReadonlyMap<string, SourceFile>,
  answerTo: (read: FileRead) => Hash | undefined,
): ReadValidator {
  const present = [...changed].flatMap((path) => files.get(path) ?? []);
  const verdicts = new Map<ReadId, boolean>();
  const doubted = new Set<ReadId>();

  function searchHolds({ search, argument, paths }: SearchRead): boolean {
    const passed = new Set(paths.filter((path) => changed.has(path)));
    const test = argument === lostString ? undefined : searchNamed(search)?.testFor(...JSON.parse(argument));
    const passing = test && present.filter(test);
    return passing?.length === passed.size && passing.every(({ path }) => passed.has(path));
  }

  function allHold(reads: Int32Array): boolean | undefined {
    for (let at = 0; at < reads.length; at++) {
      const verdict = verdictOf(reads[at] as ReadId);
      if (verdict !== true) return verdict;
    }
    return true;
  }

  function fileHolds(id: ReadId): boolean | undefined {
    const read = fileReadAt(graph, id);
    if ([read.path, read.question, read.argument].includes(lostString)) return false;
    return answerTo(read)?.every((half, at) => half === read.answer[at]);
  }

  function verdictOf(id: ReadId): boolean | undefined {
    const path = pathAt(graph, id);
    if (path !== undefined && path !== lostString && !changed.has(path)) return true;
    if (verdicts.has(id) || doubted.has(id)) return verdicts.get(id);
    const list = listAt(graph, id);
    const verdict = list ? allHold(list) : path === undefined ? searchHolds(searchAt(graph, id)) : fileHolds(id);
    if (verdict === undefined) doubted.add(id);
    else verdicts.set(id, verdict);
    return verdict;
  }

  return {
    holds: (read) => read === undefined || changed.size === 0 || verdictOf(read) === true,
    reconsider: () => doubted.clear(),
  };
}
