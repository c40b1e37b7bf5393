/** Finds partitions during which an invariant was sampled too little to conclude that it held. */
import { option } from '../../../core/lab/advice';
import type { DrillHistory, Invariant, Label } from '../../history/drill';
import { invariantCovers, isUnanswered, overlapMs } from './invariants';
import { maxDetectionGapMs, type Partition, type Snapshot } from './partitions';
import { nodeOf } from './state';
import { nodesText } from './text';

export interface BlindSpot {
  readonly text: string;
  /** False if the gap follows from the application's design, and is only a note on a pass. */
  readonly isInconclusive: boolean;
}

export function blindSpotsOf({ drill }: DrillHistory, partition: Partition): readonly BlindSpot[] {
  // The drill waits for enough looks only if it made the sides notice the cut one after the other. A script may end any other cut
  // immediately, so there, check only for invariants that never answered.
  const isStaggered = partition.unaware.length > 0 && partition.lastNoticedAt !== Infinity;
  if (!isStaggered && partition.scenario !== 'steps') return [];
  const find = isStaggered ? staggeredCutBlindSpot : unansweredBlindSpot;
  return drill.invariants.flatMap((invariant) => (invariant.kind === 'eventually' ? [] : (find(invariant, partition) ?? [])));
}

/**
 * Reports nodes that never evaluated the invariant in time. Calls to silent peers block by design, so this is inconclusive only if at least
 * two looks began after all nodes had noticed the cut.
 */
function unansweredBlindSpot({ name }: Invariant, { snapshots, up, lastNoticedAt }: Partition): BlindSpot | undefined {
  const unread = up.filter((label) => snapshots.every(({ looks }) => isUnanswered(looks.get(label), name)));
  if (snapshots.length === 0 || unread.length === 0) return undefined;
  const text = `"${name}" was not checked on ${nodesText(unread)} during a cut: it did not answer in time.`;
  return { text, isInconclusive: snapshots.filter(({ since }) => since >= lastNoticedAt).length > 1 };
}

function staggeredCutBlindSpot(invariant: Invariant, partition: Partition): BlindSpot | undefined {
  const { snapshots, up, unaware, firstNoticedAt, lastNoticedAt, tickMs = 0 } = partition;
  const { name } = invariant;
  const noticed = snapshots.filter(({ since }) => since >= firstNoticedAt);
  const window = noticed.filter(({ at }) => at <= lastNoticedAt);
  const unreadIn = (some: readonly Snapshot[]): readonly Label[] =>
    up.filter((label) => some.every(({ looks }) => isUnanswered(looks.get(label), name)));
  const holdersIn = ({ holders }: Snapshot) => [...holders.values()].find(([first]) => first && invariantCovers(invariant, first)) ?? [];
  const isShared = (snapshot: Snapshot): boolean => holdersIn(snapshot).length > 1;
  /** Whether some look showed several holders, and no later look with answers from every node showed that this had ended. */
  const endsInOverlap = (some: readonly Snapshot[]): boolean => {
    const last = some.filter((snapshot) => isShared(snapshot) || unreadIn([snapshot]).length === 0).at(-1);
    return last !== undefined && isShared(last);
  };
  const doubt = (text: string): BlindSpot => ({ text, isInconclusive: true });
  const note = (text: string): BlindSpot => ({ text, isInconclusive: false });
  const isWindowShort = maxDetectionGapMs(tickMs) < 2 * overlapMs;

  const unread = unreadIn(noticed);
  if (unread.length > 0)
    return doubt(`"${name}" did not answer on ${nodesText(unread)} during the cut. Make it answer within 3 s, or use a less busy machine.`);
  if (endsInOverlap(noticed) || (endsInOverlap(window) && !isWindowShort))
    return doubt(`"${name}" had two holders during the cut, but too few samples to tell for how long. Run the drill again.`);
  const complete = snapshots.filter((snapshot) => unreadIn([snapshot]).length === 0);
  const keeper = unaware.find((label) => complete.every((snapshot) => holdersIn(snapshot).some(({ pid }) => nodeOf(pid) === label)));
  if (keeper && complete.some(isShared))
    return doubt(
      `"${name}" briefly had a second holder, and node ${keeper} never stepped down, so that was no handover. Try ${option('repeat', 3)}.`,
    );
  if (endsInOverlap(window))
    return note(`"${name}" had two holders until both sides had noticed the cut. Your net_ticktime keeps that too short to report.`);
  if (isWindowShort) return undefined;
  if (up.some((label) => window.filter(({ looks }) => looks.has(label)).length < 2))
    return doubt(`The nodes answered too slowly to check "${name}" before both sides had noticed the cut. Use a less busy machine.`);
  const blocked = unreadIn(window);
  if (blocked.length === 0) return undefined;
  return note(`"${name}" was not checked on ${nodesText(blocked)} until both sides had noticed the cut: it took more than 3 s.`);
}
