/** Whether the nodes of a whole cluster agree on a written value for each key, once the writes have stopped. */
import type { Timeline } from '../../../history/drill';
import { type StoreCall, storeCallsById } from './calls';

export interface Disagreement {
  /** `unwritten`: all nodes return `nil`, or another value that no `put` of that key had. */
  readonly kind: 'different' | 'unwritten' | 'unreadable';
  /** The reads that show it. */
  readonly reads: readonly StoreCall[];
}

export function disagreementIn(timeline: Timeline, ids: readonly number[]): Disagreement | undefined {
  const calls = storeCallsById(timeline);
  const all = ids.flatMap((id) => calls.get(id) ?? []);
  const answered = all.filter(({ isOk }) => isOk);
  const puts = [...calls.values()].filter(({ kind }) => kind === 'put');
  for (const { key, value } of answered) {
    const reads = answered.filter((read) => read.key === key);
    if (reads.some((read) => read.value !== value)) return { kind: 'different', reads };
    if (!puts.some((put) => put.key === key && put.value === value)) return { kind: 'unwritten', reads };
  }
  return answered.length < all.length ? { kind: 'unreadable', reads: all.filter(({ isOk }) => !isOk) } : undefined;
}
