/** Builds each node's row of the results of `get`. */
import type { Label, Timeline } from '../../history/drill';
import { storeCallsOf } from '../../oracles/drill/consistency/calls';
import { violationsIn } from '../../oracles/drill/consistency/linearizable';
import { type Change, recordChange } from './spans';

/** Stale reads this close are drawn as one span, and a longer pause between reads leaves a gap. */
const blurMs = 1500;

export function readChangesByNode(timeline: Timeline): ReadonlyMap<Label, readonly Change[]> {
  const calls = storeCallsOf(timeline);
  const stale = new Set(violationsIn(calls).map(({ read }) => read));
  const changesOn = (node: Label): readonly Change[] => {
    const reads = calls.filter((call) => call.kind === 'get' && call.node === node && call.until < Infinity);
    const changes: Change[] = [];
    const staleTimes = reads.flatMap((read) => (stale.has(read) ? read.since : []));
    let passed = 0;
    for (const [index, read] of reads.entries()) {
      const { since, until, isOk } = read;
      if (stale.has(read)) passed++;
      const isStale = stale.has(read) || (staleTimes[passed] ?? Infinity) - (staleTimes[passed - 1] ?? -Infinity) < blurMs;
      const label = isOk ? (isStale ? 'stale' : 'current') : 'fail';
      recordChange(changes, since, { kind: ({ stale: 'stale', current: 'read', fail: 'unread' } as const)[label], label });
      if ((reads[index + 1]?.since ?? Infinity) - until > blurMs) recordChange(changes, until, undefined);
    }
    return changes;
  };
  return new Map([...new Set(calls.map(({ node }) => node))].map((node) => [node, changesOn(node)]));
}
