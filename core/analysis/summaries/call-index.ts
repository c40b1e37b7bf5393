/** Indexes a file's calls by key. For the cache, a lookup depends only on the functions that contain a matching call. */

import { onceFor } from '../../elixir/facts';
import { defineQuestion } from '../sources/file-queries';
import type { CallSite, FileSummary, Step } from './summary';
import { sourceOfSummary, untrackedSummaryOf, withoutPlaces } from './summary-reads';

/** Returns the file's calls with this key, in summary order. */
export type CallIndex = (file: FileSummary, key: string) => readonly CallSite[];

export function defineCallIndex(name: string, keysOf: (call: Step) => readonly string[]): CallIndex {
  const indexOf = onceFor(({ functions }: FileSummary): ReadonlyMap<string, readonly CallSite[]> => {
    const index = new Map<string, CallSite[]>();
    for (const fn of functions) {
      for (let at = 0; at < fn.steps.length; at++) {
        for (const key of keysOf(fn.steps[at] as Step)) {
          const before = index.get(key);
          if (!before) index.set(key, [{ function: fn, at }]);
          else if (before.at(-1)?.function !== fn || before.at(-1)?.at !== at) before.push({ function: fn, at });
        }
      }
    }
    return index;
  });
  const question = defineQuestion(name, (source, key) => {
    const calls = indexOf(untrackedSummaryOf(source).summary).get(key) ?? [];
    return withoutPlaces([...new Set(calls.map(({ function: fn }) => fn))]);
  });
  return (file, key) => {
    const source = sourceOfSummary(file);
    source?.note?.(question, key);
    return indexOf(source ? untrackedSummaryOf(source).summary : file).get(key) ?? [];
  };
}
