/** Whether the nodes of a whole cluster agree on a written value for each key, once the writes have stopped. */
import type { Timeline } from '../../../history/drill';
import { type StoreCall, storeCallsById } from './calls';

export interface Disagreement {
  /**
   * - `unwritten`: all nodes return `nil`, or another value that no `put` of that key had.
   * - `ignored`: all nodes return an older value than that of a late `put`.
   */
  readonly kind: 'different' | 'unwritten' | 'ignored' | 'unreadable';
  /** The reads that show it. */
  readonly reads: readonly StoreCall[];
  /** The key's last acknowledged write before them. */
  readonly put?: StoreCall | undefined;
}

export function disagreementIn(timeline: Timeline, ids: readonly number[]): Disagreement | undefined {
  const calls = storeCallsById(timeline);
  const all = ids.flatMap((id) => calls.get(id) ?? []);
  // `:not_found` can also mean an unreachable server, but not on a node that reads another key.
  const answered = all.filter(({ isOk, isMissing, node }) => isOk || (isMissing && all.some((read) => read.node === node && read.isOk)));
  for (const { key, value, start } of new Map(answered.map((read) => [read.key, read])).values()) {
    const reads = answered.filter((read) => read.key === key);
    const ofKey = [...calls.values()].filter((call) => call.key === key);
    const put = ofKey.filter((call) => call.kind === 'put' && call.isOk && call.end < start).at(-1);
    if (reads.some((read) => read.value !== value)) return { kind: 'different', reads, put };
    if (!ofKey.some((call) => call.kind === 'put' && call.value === value)) return { kind: 'unwritten', reads, put };
    // A value that was neither acknowledged nor read before the late write may have taken effect after it.
    if (put?.isLate && ofKey.some((call) => call.isOk && call.value === value && call.end < put.start))
      return { kind: 'ignored', reads, put };
  }
  return answered.length < all.length ? { kind: 'unreadable', reads: all.filter((read) => !answered.includes(read)) } : undefined;
}
