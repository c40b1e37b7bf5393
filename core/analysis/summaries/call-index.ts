/** The calls in a file by a key. Whoever looks one up has read only the functions in which such calls stand. */

import { onceFor } from '../../elixir/facts';
import { defineQuestion } from '../sources/file-queries';
import type { FileSummary, Spot, Step } from './summary';
import { partsIn, sourceOfSummary, withoutPlaces } from './summary-reads';

/** The calls are in the order of the summary. */
export type CallIndex = (file: FileSummary, key: string) => readonly Spot[];

export function defineCallIndex(name: string, keysOf: (call: Step) => readonly string[]): CallIndex {
  const indexOf = onceFor(({ functions }: FileSummary): ReadonlyMap<string, readonly Spot[]> => {
    const index = new Map<string, Spot[]>();
    for (const by of functions) {
      for (let at = 0; at < by.steps.length; at++) {
        for (const key of keysOf(by.steps[at] as Step)) {
          const before = index.get(key);
          if (!before) index.set(key, [{ by, at }]);
          else if (before.at(-1)?.by !== by || before.at(-1)?.at !== at) before.push({ by, at });
        }
      }
    }
    return index;
  });
  const question = defineQuestion(name, (source, key) => {
    const calls = indexOf(partsIn(source).summary).get(key) ?? [];
    return withoutPlaces([...new Set(calls.map(({ by }) => by))]);
  });
  return (file, key) => {
    const source = sourceOfSummary(file);
    source?.note?.(question, key);
    return indexOf(source ? partsIn(source).summary : file).get(key) ?? [];
  };
}
