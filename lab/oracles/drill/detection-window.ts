/** Recognises a split brain that lasted only until the old holder noticed the cut. */
import type { Label } from '../../history/drill';
import { isUnanswered } from './invariants';
import { maxDetectionGapMs, type Partition, type Snapshot } from './partitions';
import type { Problem } from './problem';
import { nodeOf } from './state';
import { nodesText } from './text';

/**
 * Adds an explanation and advice to `overlap` if late detection of the cut caused it. `key` is the `nameKey`; `at` is when the overlap was
 * confirmed.
 */
export function withDetectionWindow(overlap: Problem, key: string, at: number, partitions: readonly Partition[]): Problem {
  const partition = partitions.find(({ since, until }) => since <= at && at <= until);
  if (partition?.tickMs === undefined) return overlap;
  const { snapshots, unaware, lastNoticedAt, tickMs } = partition;
  const holdersIn = (snapshot: Snapshot | undefined): readonly Label[] => snapshot?.holders.get(key)?.map(({ pid }) => nodeOf(pid)) ?? [];
  const name = snapshots.flatMap(({ holders }) => holders.get(key) ?? [])[0]?.name ?? '';
  const complete = snapshots.filter(({ looks }) => overlap.nodes.every((label) => !isUnanswered(looks.get(label), name)));
  const before = holdersIn(complete.filter((snapshot) => snapshot.at <= lastNoticedAt).at(-1));
  const after = complete.filter(({ since }) => since >= lastNoticedAt).at(-1);
  const stale = before.filter((label) => unaware.includes(label));
  const hasSteppedDown = after && holdersIn(after).length <= 1 && !holdersIn(after).some((label) => unaware.includes(label));
  if (before.length !== 2 || stale.length !== 1 || !hasSteppedDown) return overlap;
  const details = [
    `The overlap is the window in which ${nodesText(stale)} had not noticed the cut yet: it stepped down once it had.`,
    `Each node notices at its own tick: with a net_ticktime of ${tickMs / 1000} s, up to ${maxDetectionGapMs(tickMs) / 1000} s after another.`,
    'Close the window with a lease that a majority renews and that ends before a takeover, or make it harmless with a fencing token.',
  ];
  return { ...overlap, unaware: stale, details: [...overlap.details, ...details] };
}
