/** Which spans a failure is about. They are drawn in red. */
import type { Span } from '../../../core/picture/types';
import type { Label } from '../../history/drill';
import type { Sighting } from '../../oracles/drill/index';
import { isAlarming } from './spans';

/** The oracles and the picture may see a change one look apart. */
export const lookMs = 500;

/** Whether a span of a track that is about the problem shows it. `node` is its lane. */
export function showsAt(span: Span, { problem, at }: Sighting, node?: Label): boolean {
  const isWrong = isAlarming(span) || (span.kind === 'sees' && node !== undefined && problem.nodes.includes(node));
  return isWrong && span.from <= at && at - lookMs <= span.to;
}

/** The same may have been wrong before, by design: blame begins where it went wrong and stayed so until an oracle objected. */
export function withBlame(spans: readonly Span[], sightings: readonly Sighting[], node?: Label): readonly Span[] {
  const shows = (span: Span) => sightings.some((sighting) => showsAt(span, sighting, node));
  const kinds = new Set(spans.filter(shows).map(({ kind }) => kind));
  let first = spans.findIndex(shows);
  while (first > 0 && spans[first - 1]?.to === spans[first]?.from && spans[first - 1]?.kind === spans[first]?.kind) first--;
  return spans.map((span, index) =>
    (span.kind === 'sees' ? shows(span) : index >= first && kinds.has(span.kind)) ? { ...span, isBlamed: true } : span,
  );
}
