/** Where a trial has put a write and a read of one store apart: on two nodes, or on both sides of a restart. */
import type { Trial } from '../../history/steps';
import type { Symptom } from './symptom';
import { type Access, asksOneNode, type Usage } from './usage';

export interface Crossing {
  readonly write: Access;
  readonly read: Access;
}

export const isReader = ({ step }: Access): boolean => step.kind !== 'look' && !asksOneNode(step);

/** A subscriber comes before the message. */
export const awaits = (read: Access, usage: Usage): boolean => usage.stores.get(read.store)?.kind === 'broadcast' && read.does === 'read';

/** By store: the last read that is apart from a write, since the test got past the earlier ones, and the first such write. */
export function crossingsIn(trial: Trial, usage: Usage, symptom?: Symptom): ReadonlyMap<string, Crossing> {
  const { restartAt, repeats } = trial.placement;
  const accesses = usage.accessesIn(trial).filter(({ index }) => index <= (symptom?.after ?? index));
  const writes = accesses.filter((access) => usage.isChange(access));
  const repeated = symptom?.repeated ? [symptom.repeated.read] : repeats?.reads;
  const isApart = (write: Access, read: Access): boolean => {
    if (restartAt !== undefined) return write.index < restartAt && read.index >= restartAt;
    if (usage.stores.get(write.store)?.kind === 'cluster') return false;
    if (repeated) return repeated.includes(read.index) && !awaits(read, usage);
    return write.node !== read.node && write.index < read.index !== awaits(read, usage);
  };
  // The answers were the same until the latest write.
  if (repeated) writes.sort((one, other) => other.index - one.index);
  const found = new Map<string, Crossing>();
  for (const read of accesses.filter(isReader).sort((one, other) => other.index - one.index)) {
    const write = found.has(read.store) ? undefined : writes.find((each) => each.store === read.store && isApart(each, read));
    if (write) found.set(read.store, { write, read });
  }
  return found;
}
