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

export const mustSeeRemoteWrites = ({ step }: Access): boolean => step.kind !== 'look' && !isPerNodeEndpoint(step);

/** Whether the read is a subscription to a broadcast. Unlike other reads, it precedes the write that it sees. */
export const isSubscription = (read: Access, usage: StoreUsage): boolean =>
  usage.stores.get(read.store)?.kind === 'broadcast' && read.does === 'read';

export const mayAccessSameEntry = (one: Access, other: Access): boolean =>
  one.store === other.store && (typeof one.key !== 'number' || typeof other.key !== 'number' || one.key === other.key);

/** Returns, for each store, the crossing most likely to have caused the symptom. */
export function crossingsIn(trial: Trial, usage: StoreUsage, symptom?: Symptom): ReadonlyMap<string, Crossing> {
  const { restartAt, repeats } = trial.placement;
  const accesses = usage.accessesIn(trial).filter(({ index }) => index <= (symptom?.after ?? index));
  const writes = accesses.filter((access) => usage.isChange(access));
  const repeated = symptom?.repeated ? [symptom.repeated.read] : repeats?.reads;
  const isApart = (write: Access, read: Access): boolean => {
    if (restartAt !== undefined) return write.index < restartAt && read.index >= restartAt;
    if (usage.stores.get(write.store)?.kind === 'cluster') return false;
    if (repeated) return repeated.includes(read.index) && !isSubscription(read, usage);
    return write.node !== read.node && write.index < read.index !== isSubscription(read, usage);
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
  const found = new Map<string, Crossing>();
  for (const read of reads) {
    const write = found.has(read.store) ? undefined : writes.find((each) => mayAccessSameEntry(each, read) && isApart(each, read));
    if (write) found.set(read.store, { write, read });
  }
  return found;
}
