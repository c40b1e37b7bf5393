/**
 * Turns lint fixes and suggestions on the lines of a race into candidates: an atomic increment, `:ets.update_counter`, a single request to
 * a server.
 */
import { groupBy } from '../elixir/facts';
import { raceShapesByRule } from '../lint/race-shapes';
import type { Rule } from '../lint/rule';
import type { PreparedSuggestion, SuggestionContext } from '../lint/suggestion';
import { applyEdits, lineAt, lineStarts } from '../text/positions';
import type { LintedFile } from '../workspace/linting';
import { prepareAllSuggestions } from '../workspace/suggestions';
import type { Candidate, CandidateFile } from './candidate';

/** `lines` are 1-based. Edits with tab stops are skipped, since a person has to fill them in. */
export function lintCandidatesAt(
  linted: LintedFile,
  lines: readonly number[],
  context: SuggestionContext,
  isWanted = ({ id }: Rule) => id in raceShapesByRule,
): readonly Candidate[] {
  const starts = lineStarts(linted.text);
  const findings = linted.result.findings.filter(
    ({ rule, range }) =>
      isWanted(rule) && lines.some((line) => lineAt(starts, range.start) < line && line <= lineAt(starts, range.end) + 1),
  );
  return findings
    .flatMap(({ fix, ...finding }) => {
      const suggestions = () => [...(fix ? [{ ...fix, class: 'fix' as const }] : []), ...(finding.suggestions?.() ?? [])];
      return prepareAllSuggestions(context, { ...finding, suggestions }, linted, () => {});
    })
    .filter(({ edits }) => !edits.some(({ tabStops, path = context.path }) => tabStops || !path.endsWith('.ex')))
    .map((prepared) => ({
      kind: 'suggestion',
      title: prepared.title,
      caveats: prepared.caveat ? [prepared.caveat] : [],
      files: editedFilesOf(prepared, context),
    }));
}

export const editedFilesOf = ({ edits }: PreparedSuggestion, context: SuggestionContext): readonly CandidateFile[] =>
  [...groupBy(edits, ({ path = context.path }) => path)].map(([path, own]) => {
    const before = context.textOf(path) ?? '';
    return { path, before, after: applyEdits(before, own) };
  });
