/** Values that change over time, as spans that can be drawn. */
import type { Span, SpanKind, TimeRange } from '../../../core/picture/types';
import type { Label, NodeState } from '../../history/drill';
import type { Problem } from '../../oracles/drill/problem';

export type SpanValue = Omit<Span, 'from' | 'to'>;

/** `value` holds from `at` until the next change. */
export interface Change<Held = SpanValue> {
  readonly at: number;
  readonly value: Held | undefined;
}

/** The values over time of a registered name, of all names of one module, or of a check. */
export interface Track {
  readonly title: string;
  /** Whether this track depicts the problem. */
  isAbout(problem: Problem): boolean;
  /** Whether the problem involves this track's processes. */
  isNear?(problem: Problem): boolean;
  /** The number of names or roles in the track; 0 for a check. */
  readonly names: number;
  /** The cluster-wide values, as opposed to `byNode`. */
  readonly summary: Change[];
  readonly byNode: Map<Label, Change[]>;
}

/** The number of time slots in a window. Details within one slot may be merged. */
export const slotsPerWindow = 48;

export const maxDetailLength = 160;

export function hasEnded(state: NodeState): boolean {
  return ['stopped', 'killed', 'exited', 'boot-failed'].includes(state);
}

/** Adds the value if it differs from the last one. */
export function recordChange(changes: Change[], at: number, value: SpanValue | undefined): void {
  const last = changes.at(-1)?.value;
  if (last?.kind !== value?.kind || last?.label !== value?.label || last?.detail !== value?.detail) changes.push({ at, value });
}

/** Records each node's value. A node that is missing from `values` has its current value ended. */
export function recordOnNodes(byNode: Track['byNode'], at: number, values: ReadonlyMap<Label, SpanValue | undefined>): void {
  for (const node of values.keys()) if (!byNode.has(node)) byNode.set(node, []);
  for (const [node, changes] of byNode) recordChange(changes, at, values.get(node));
}

export function spansIn<Held>(changes: readonly Change<Held>[], window: TimeRange): readonly (Held & TimeRange)[] {
  return changes.flatMap(({ at, value }, index) => {
    const [from, to] = [Math.max(at, window.from), Math.min(changes[index + 1]?.at ?? window.to, window.to)];
    return value !== undefined && (from < to || (from === to && index === changes.length - 1))
      ? [{ ...value, from: Math.round(from), to: Math.round(to) }]
      : [];
  });
}

export function slotOf(at: number, { from, to }: TimeRange): number {
  return Math.max(0, Math.min(slotsPerWindow - 1, Math.floor((slotsPerWindow * (at - from)) / Math.max(1, to - from))));
}

const alarmingKinds: readonly SpanKind[] = ['many', 'none', 'shares', 'twin', 'wrong', 'stale', 'failing', 'lost', 'duplicated'];

export function isAlarming({ kind }: SpanValue): boolean {
  return alarmingKinds.includes(kind);
}

/** Merges the spans within each time slot if there are too many. A healthy span never hides an alarming one. */
export function mergeDenseSpans(spans: readonly Span[], window: TimeRange): readonly Span[] {
  if (spans.length <= slotsPerWindow) return spans;
  const result: Span[] = [];
  for (const span of spans) {
    const last = result.at(-1);
    if (!last || slotOf(last.from, window) !== slotOf(span.to, window)) result.push(span);
    else result[result.length - 1] = { ...(isAlarming(last) && !span.isBlamed ? last : span), from: last.from, to: span.to };
  }
  return result;
}
