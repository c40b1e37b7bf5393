/** While a file that is being edited does not parse, other files use the summary of its last version that did. */

import { onceFor } from '../../elixir/facts';
import { changeBetween, type Range } from '../../text/positions';
import type { SourceFile } from '../sources/project-sources';
import { type FileSummary, summarise } from './summary';

const adjustedEarlierSummary = onceFor((source: SourceFile, earlier: SourceFile) =>
  shiftSummaryOffsets(earlier.derived(summarise), earlier.text, source.text),
);

/** Returns the current summary or, if that is broken, the last good one with its offsets adjusted to the current text. */
export function lastGoodSummary(source: SourceFile): FileSummary {
  const own = source.derived(summarise);
  const { earlier } = source;
  if (!own.broken || !earlier || earlier.derived(summarise).broken) return own;
  return adjustedEarlierSummary(source, earlier);
}

function shiftSummaryOffsets(summary: FileSummary, before: string, after: string): FileSummary {
  const { start, oldEnd, newEnd } = changeBetween(before, after);
  const offset = (at: number): number => (at < oldEnd ? Math.min(at, start) : at + newEnd - oldEnd);
  const range = (old: Range): Range => ({ start: offset(old.start), end: offset(old.end) });
  const functions = summary.functions.map((fn) => ({ ...fn, places: { name: range(fn.places.name), steps: fn.places.steps.map(range) } }));
  return { ...summary, functions };
}
