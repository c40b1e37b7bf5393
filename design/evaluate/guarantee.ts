/** Presents an option's CAP position as text and as a point on an axis, for the terminal, the design page and documents. */
import { consistencyLevels, type Guarantee, type PartitionAccess, type Recommendation } from '../decide/types';

/** Returns a label such as `CP, linearizable` or `Neither CP nor AP`. */
export function capLabel({ cap, consistency }: Guarantee): string {
  const label = cap === 'neither' ? 'Neither CP nor AP' : cap;
  return consistency === 'none' ? label : `${label}, ${consistency}`;
}

/** Names the two sides of a partition: by size or, if a service holds the data, by whether they reach it. */
export function sideNames({ service }: Pick<Guarantee, 'service'>): { readonly majority: string; readonly minority: string } {
  return service === undefined
    ? { majority: 'Majority side', minority: 'Minority side' }
    : { majority: `Side that reaches ${service}`, minority: 'Side that is cut off' };
}

/** Returns a label and description for each side of a partition and for the recovery, in display order. */
export function sidesOf({ guarantee, partition }: Recommendation): readonly (readonly [side: string, happens: string])[] {
  const names = sideNames(guarantee);
  return [
    [names.majority, partition.majority],
    [names.minority, partition.minority],
    ['Afterwards', partition.heal],
  ];
}

/** Returns labels such as `Reads may be stale` and `Writes fail`. */
export function accessText({ reads, writes }: PartitionAccess): { readonly reads: string; readonly writes: string } {
  return {
    reads: { current: 'Reads are current', stale: 'Reads may be stale', fail: 'Reads fail' }[reads],
    writes: { accepted: 'Writes succeed', buffered: 'Writes are buffered', fail: 'Writes fail' }[writes],
  };
}

/**
 * Places an option between 0 (strongest consistency) and 1 (full availability): the mean of its level's weakness and the minority's
 * availability. Without a level it uses the CAP label, and returns undefined for `neither`.
 */
export function tradeOffPosition({ cap, consistency, sides }: Guarantee): number | undefined {
  if (consistency === 'none' || sides === undefined) return { CP: 0, AP: 1, neither: undefined }[cap];
  const weakness = consistencyLevels.indexOf(consistency) / (consistencyLevels.length - 1);
  const { reads, writes } = sides.minority;
  const availability = (reads === 'fail' ? 0 : 0.25) + { fail: 0, buffered: 0.5, accepted: 0.75 }[writes];
  return (weakness + availability) / 2;
}
