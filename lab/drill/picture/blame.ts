/** Marks the spans that show a failure, which are drawn in red. */
import type { Span } from '../../../core/picture/types';
import type { Label } from '../../history/drill';
import type { DetectedProblem } from '../../oracles/drill/index';
import { isAlarming } from './spans';

/** Tolerance for comparing times, since the oracles and the picture may detect the same change in consecutive looks. */
export const lookToleranceMs = 500;

/**
 * Whether `span` shows the problem at the time it was detected. Pass only spans of a track that depicts the problem. `node` is the span's
 * lane.
 */
export function spanShowsProblem(span: Span, { problem, at }: DetectedProblem, node?: Label): boolean {
  const isWrong = isAlarming(span) || (span.kind === 'sees' && node !== undefined && problem.nodes.includes(node));
  return isWrong && span.from <= at && at - lookToleranceMs <= span.to;
}

/**
 * Sets `isBlamed` on the first span that shows a reported problem, on the unbroken run of same-kind spans before it, and on later spans of
 * any kind that shows one. Earlier spans may be by design. A `sees` span (a node's own view) is blamed only if it shows the problem itself.
 */
export function withBlame(spans: readonly Span[], sightings: readonly DetectedProblem[], node?: Label): readonly Span[] {
  const shows = (span: Span) => sightings.some((sighting) => spanShowsProblem(span, sighting, node));
  const kinds = new Set(spans.filter(shows).map(({ kind }) => kind));
  let first = spans.findIndex(shows);
  while (first > 0 && spans[first - 1]?.to === spans[first]?.from && spans[first - 1]?.kind === spans[first]?.kind) first--;
  return spans.map((span, index) =>
    (span.kind === 'sees' ? shows(span) : index >= first && kinds.has(span.kind)) ? { ...span, isBlamed: true } : span,
  );
}
