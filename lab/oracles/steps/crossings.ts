/**
 * Finds crossings: a write and a read of one store that ran on different nodes, or on either side of a restart. A trial is one rerun of a
 * test with two nodes.
 */
import type { Trial } from '../../history/steps';
import type { Symptom } from './symptom';
import { type Access, isPerNodeEndpoint, type StoreUsage } from './usage';

export interface Crossing {
  readonly write: Access;
  readonly read: Access;
}

export const mustSeeRemoteWrites = ({ step, blind }: Access): boolean => !blind && step.kind !== 'look' && !isPerNodeEndpoint(step);

/** Whether the read is a subscription to a broadcast. Unlike other reads, it precedes the write that it sees. */
export const isSubscription = (read: Access, usage: StoreUsage): boolean =>
  usage.stores.get(read.store)?.kind === 'broadcast' && read.does === 'read';

export const mayAccessSameEntry = (one: Access, other: Access): boolean =>
  one.store === other.store && (typeof one.key !== 'number' || typeof other.key !== 'number' || one.key === other.key);

/** Within one step, the two can be on different nodes if the step calls a cluster-wide process. */
const isBefore = (one: Access, other: Access): boolean => (one.index - other.index || one.order - other.order) < 0;

/** Whether one node changed an entry that the other had cached. A node with an empty cache loads the new value, which proves nothing. */
export function changesWarmCache(trial: Trial, usage: StoreUsage, store: string): boolean {
  const { repeats } = trial.placement;
  const accesses = usage.accessesIn(trial).filter((access) => access.store === store);
  const isCachedElsewhere = (write: Access) => (earlier: Access) =>
    earlier.index < write.index &&
    mayAccessSameEntry(write, earlier) &&
    (repeats ? repeats.reads.includes(earlier.index) : earlier.node !== write.node);
  return accesses.some((write) => usage.isChange(write) && accesses.some(isCachedElsewhere(write)));
}

/** Returns any change of the store with a read on the other node, whatever their keys and order. A key may be random. */
export function looseCrossingIn(trial: Trial, usage: StoreUsage, store: string): Crossing | undefined {
  const accesses = usage.accessesIn(trial).filter((access) => access.store === store);
  const reads = accesses.filter((access) => access.does !== 'write' && mustSeeRemoteWrites(access));
  for (const write of accesses.filter((access) => usage.isChange(access))) {
    const read = reads.findLast(({ node }) => node !== write.node);
    if (read) return { write, read };
  }
  return undefined;
}

/** Returns, for each store, the crossing most likely to have caused the symptom. */
export function crossingsIn(trial: Trial, usage: StoreUsage, symptom?: Symptom): ReadonlyMap<string, Crossing> {
  const found = new Map<string, Crossing>();
  for (const crossing of allCrossingsIn(trial, usage, symptom))
    if (!found.has(crossing.read.store)) found.set(crossing.read.store, crossing);
  return found;
}

/** Returns a crossing for each read that has one, the most suspect first. */
export function allCrossingsIn(trial: Trial, usage: StoreUsage, symptom?: Symptom): readonly Crossing[] {
  const { restartAt, repeats } = trial.placement;
  const accesses = usage.accessesIn(trial).filter(({ index }) => index <= (symptom?.after ?? index));
  const writes = accesses.filter((access) => usage.isChange(access));
  const repeated = symptom?.repeated ? [symptom.repeated.read] : repeats?.reads;
  const isApart = (write: Access, read: Access): boolean => {
    if (restartAt !== undefined) return write.index < restartAt && read.index >= restartAt;
    if (usage.stores.get(write.store)?.kind === 'cluster') return false;
    if (repeated) return repeated.includes(read.index) && !isSubscription(read, usage);
    return write.node !== read.node && isBefore(write, read) !== isSubscription(read, usage);
  };
  // For a repeated read, prefer the latest write: both nodes returned the same result until then.
  if (repeated) writes.sort((one, other) => other.index - one.index);
  const readers = accesses.filter(mustSeeRemoteWrites);
  const alsoWrites = (read: Access) => writes.some(({ store, index }) => store === read.store && index === read.index);
  // Rank the reads. Read-only steps come first, latest first, since the test got past the earlier ones. Steps that also write follow,
  // earliest first, since the nodes' states diverge at the first of them.
  const reads = [
    ...readers.filter((read) => !alsoWrites(read)).sort((one, other) => other.index - one.index),
    ...readers.filter(alsoWrites),
  ];
  return reads.flatMap((read) => {
    const write = writes.find((each) => mayAccessSameEntry(each, read) && isApart(each, read));
    return write ? { write, read } : [];
  });
}
