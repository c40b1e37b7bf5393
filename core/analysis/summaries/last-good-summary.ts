/** While somebody types in a file and it does not parse, the other files see it as it last did. */

import { onceFor } from '../../elixir/facts';
import { changeBetween, type Range } from '../../text/positions';
import type { SourceFile } from '../sources/project-sources';
import { type FileSummary, summarise } from './summary';

const mended = onceFor((source: SourceFile, earlier: SourceFile) => moved(earlier.derived(summarise), earlier.text, source.text));

/** Its places are those of the text as it is now. */
export function lastGoodSummary(source: SourceFile): FileSummary {
  const own = source.derived(summarise);
  const { earlier } = source;
  if (!own.broken || !earlier || earlier.derived(summarise).broken) return own;
  return mended(source, earlier);
}

function moved(summary: FileSummary, before: string, after: string): FileSummary {
  const { start, oldEnd, newEnd } = changeBetween(before, after);
  const offset = (at: number): number => (at < oldEnd ? Math.min(at, start) : at + newEnd - oldEnd);
  const range = (old: Range): Range => ({ start: offset(old.start), end: offset(old.end) });
  const functions = summary.functions.map((fn) => ({ ...fn, places: { name: range(fn.places.name), steps: fn.places.steps.map(range) } }));
  return { ...summary, functions };
}
