/**
 * Turns lint fixes and suggestions on the lines of a race into candidates: an atomic increment, `:ets.update_counter`, a single request to
 * a server.
 */
import { groupBy } from '../elixir/facts';
import { shapes } from '../lint/race-shapes';
import type { Rule } from '../lint/rule';
import type { Offer, OfferContext } from '../lint/suggestion';
import { applyEdits, lineAt, lineStarts } from '../text/positions';
import type { Linted } from '../workspace/linting';
import { offersWithLab } from '../workspace/suggestions';
import type { Candidate, CandidateFile } from './candidate';

/** `lines` are 1-based. Edits with tab stops are skipped, since a person has to fill them in. */
export function suggestedAt(
  linted: Linted,
  lines: readonly number[],
  context: OfferContext,
  isWanted = ({ id }: Rule) => id in shapes,
): readonly Candidate[] {
  const starts = lineStarts(linted.text);
  const findings = linted.result.findings.filter(
    ({ rule, range }) =>
      isWanted(rule) && lines.some((line) => lineAt(starts, range.start) < line && line <= lineAt(starts, range.end) + 1),
  );
  return findings
    .flatMap(({ fix, ...finding }) => {
      const suggestions = () => [...(fix ? [{ ...fix, class: 'fix' as const }] : []), ...(finding.suggestions?.() ?? [])];
      return offersWithLab(context, { ...finding, suggestions }, linted, () => {});
    })
    .filter(({ edits }) => !edits.some(({ tabStops, path = context.path }) => tabStops || !path.endsWith('.ex')))
    .map((offer) => ({
      kind: 'suggestion',
      title: offer.title,
      caveats: offer.caveat ? [offer.caveat] : [],
      files: filesOf(offer, context),
    }));
}

export const filesOf = ({ edits }: Offer, context: OfferContext): readonly CandidateFile[] =>
  [...groupBy(edits, ({ path = context.path }) => path)].map(([path, own]) => {
    const before = context.textOf(path) ?? '';
    return { path, before, after: applyEdits(before, own) };
  });
