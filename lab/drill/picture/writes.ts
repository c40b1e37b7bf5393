/** Condenses any number of writes on a node into a few spans. */
import type { Span, TimeRange } from '../../../core/picture/types';
import type { Label, Timeline } from '../../history/drill';
import { storeCallsOf } from '../../oracles/drill/consistency/calls';
import { slotOf, slotsPerWindow } from './spans';

/** The possible outcomes of a write, worst first. */
const writeOutcomes = ['lost', 'duplicated', 'failing', 'indeterminate', 'acknowledged'] as const;

export interface Write extends TimeRange {
  readonly node: Label;
  readonly fate: (typeof writeOutcomes)[number];
}

/** The values of the writes that a failure is about. */
export type BlamedWrites = Readonly<Partial<Record<Write['fate'], ReadonlySet<number>>>>;

export function writesOf(timeline: Timeline, blamed: BlamedWrites): readonly Write[] {
  const puts = storeCallsOf(timeline)
    .filter(({ kind, until }) => kind === 'put' && until < Infinity)
    .map(({ node, since, until, isOk }): Write => ({ node, from: since, to: until, fate: isOk ? 'acknowledged' : 'indeterminate' }));
  const writes = timeline.events.flatMap((event): Write[] => {
    if (event.type !== 'write') return [];
    const { node, since, at, value, outcome } = event;
    return [{ node, from: since, to: at, fate: writeOutcomes.find((fate) => blamed[fate]?.has(value)) ?? outcome }];
  });
  return [...writes, ...puts];
}

/** Merges adjacent writes with the same outcome. If outcomes alternate too quickly to draw, each time slot shows its worst. */
export function writeSpans(writes: readonly Write[], window: TimeRange): readonly Span[] {
  const shown = writes.filter(({ from }) => from >= window.from && from <= window.to).sort((a, b) => a.from - b.from);
  const exact = mergeWriteBatches(
    shown.map((write) => [write]),
    window,
  );
  if (exact.length <= slotsPerWindow / 2) return exact;
  const bySlot = Array.from({ length: slotsPerWindow }, (): Write[] => []);
  for (const write of shown) bySlot[slotOf(write.from, window)]?.push(write);
  return mergeWriteBatches(
    bySlot.filter((slot) => slot.length > 0),
    window,
  );
}

function mergeWriteBatches(batches: readonly (readonly Write[])[], window: TimeRange): readonly Span[] {
  const runs: { kind: Write['fate']; from: number; to: number; writes: Write[] }[] = [];
  for (const own of batches) {
    const kind = writeOutcomes.find((fate) => own.some((write) => write.fate === fate)) ?? 'acknowledged';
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
    const counts = writeOutcomes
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
