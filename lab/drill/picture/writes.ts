/** The writes of a node as a few spans, however many there are. */
import type { Span, Stretch } from '../../../core/picture/types';
import type { Label, Timeline } from '../history';
import { slotOf, slots } from './spans';

/** The worst first. */
const fates = ['lost', 'duplicated', 'indeterminate', 'acknowledged'] as const;

export interface Write extends Stretch {
  readonly node: Label;
  readonly fate: (typeof fates)[number];
}

/** The writes with what had become of them when the cluster was last judged, at or before `until`. */
export function writesOf({ events }: Timeline, until: number): readonly Write[] {
  const stored = new Map<Label, readonly number[]>();
  let judged = { at: -1, stored: [] as (readonly number[])[] };
  for (const event of events) {
    if (event.at > until) break;
    if (event.type === 'node' && event.state !== 'up') stored.delete(event.node);
    if (event.type === 'judged') judged = { at: event.since, stored: [...stored.values()] };
    if (event.type !== 'look') continue;
    for (const [node, { observed }] of Object.entries(event.changed)) {
      if (observed && 'values' in observed) stored.set(node, observed.values);
      else stored.delete(node);
    }
  }
  const counts = judged.stored.map((values) => {
    const count = new Map<number, number>();
    for (const value of values) count.set(value, (count.get(value) ?? 0) + 1);
    return count;
  });
  return events.flatMap((event): Write[] => {
    if (event.type !== 'write') return [];
    const { node, since, at, value, outcome } = event;
    const isLost = outcome === 'acknowledged' && at <= judged.at && counts.length > 0 && counts.every((count) => !count.has(value));
    const isDuplicated = counts.some((count) => (count.get(value) ?? 0) > 1);
    return [{ node, from: since, to: at, fate: isLost ? 'lost' : isDuplicated ? 'duplicated' : outcome }];
  });
}

/** Neighbours with the same fate are joined. Where fates alternate too quickly to be drawn, each slot of the window shows its worst. */
export function writeSpans(writes: readonly Write[], window: Stretch): readonly Span[] {
  const shown = writes.filter(({ from }) => from >= window.from && from <= window.to).sort((a, b) => a.from - b.from);
  const exact = joined(
    shown.map((write) => [write]),
    window,
  );
  if (exact.length <= slots / 2) return exact;
  const bySlot = Array.from({ length: slots }, (): Write[] => []);
  for (const write of shown) bySlot[slotOf(write.from, window)]?.push(write);
  return joined(
    bySlot.filter((slot) => slot.length > 0),
    window,
  );
}

function joined(batches: readonly (readonly Write[])[], window: Stretch): readonly Span[] {
  const runs: { kind: Write['fate']; from: number; to: number; writes: Write[] }[] = [];
  for (const own of batches) {
    const kind = fates.find((fate) => own.some((write) => write.fate === fate)) ?? 'acknowledged';
    const from = own.reduce((first, write) => Math.min(first, write.from), Infinity);
    const to = Math.min(
      window.to,
      own.reduce((last, write) => Math.max(last, write.to), from),
    );
    const last = runs.at(-1);
    const follows = last !== undefined && from - last.to < 500;
    if (follows && last.kind === kind) {
      last.to = Math.max(to, last.to);
      last.writes.push(...own);
    } else {
      if (follows) last.to = from;
      runs.push({ kind, from, to, writes: [...own] });
    }
  }
  return runs.map(({ kind, from, to, writes: own }) => {
    const counts = fates
      .map((fate) => ({ fate, count: own.filter((write) => write.fate === fate).length }))
      .filter(({ count }) => count > 0);
    const parts = counts.map(({ fate, count }) => `${count} ${fate}`);
    return {
      kind,
      from: Math.round(from),
      to: Math.round(to),
      label: parts[0] ?? '',
      ...(parts.length > 1 && { detail: parts.join(', ') }),
    };
  });
}
