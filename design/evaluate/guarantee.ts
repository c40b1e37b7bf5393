/** The CAP position of an option in words and as a place on an axis: the same in the terminal, on the page and in documents. */
import { type Access, consistencyLevels, type Guarantee, type Recommendation } from '../decide/types';

/** `CP, linearizable`, `Neither CP nor AP`. */
export function capLabel({ cap, consistency }: Guarantee): string {
  const label = cap === 'neither' ? 'Neither CP nor AP' : cap;
  return consistency === 'none' ? label : `${label}, ${consistency}`;
}

/** What the two sides of a partition are called. Where a service holds the data, their size does not matter. */
export function sideNames({ service }: Guarantee): { readonly majority: string; readonly minority: string } {
  return service === undefined
    ? { majority: 'Majority side', minority: 'Minority side' }
    : { majority: `Side that reaches ${service}`, minority: 'Side that is cut off' };
}

/** What each side of a partition has, and what happens afterwards, in the order in which it is told. */
export function sidesOf({ guarantee, partition }: Recommendation): readonly (readonly [side: string, happens: string])[] {
  const names = sideNames(guarantee);
  return [
    [names.majority, partition.majority],
    [names.minority, partition.minority],
    ['Afterwards', partition.heal],
  ];
}

/** `Reads may be stale`, `Writes fail`. */
export function accessText({ reads, writes }: Access): { readonly reads: string; readonly writes: string } {
  return {
    reads: { current: 'Reads are current', stale: 'Reads may be stale', fail: 'Reads fail' }[reads],
    writes: { accepted: 'Writes succeed', buffered: 'Writes are buffered', fail: 'Writes fail' }[writes],
  };
}

/**
 * From 0, the strongest consistency, to 1, full availability: the mean of how weak the level is and how much the cut-off side can still do.
 * Without a level the CAP label decides, and an option that is neither has no place.
 */
export function tradeOffPosition({ cap, consistency, sides }: Guarantee): number | undefined {
  if (consistency === 'none' || sides === undefined) return { CP: 0, AP: 1, neither: undefined }[cap];
  const weakness = consistencyLevels.indexOf(consistency) / (consistencyLevels.length - 1);
  const { reads, writes } = sides.minority;
  const availability = (reads === 'fail' ? 0 : 0.25) + { fail: 0, buffered: 0.5, accepted: 0.75 }[writes];
  return (weakness + availability) / 2;
}
