/**
 * Collects the lint fixes and suggestions at the source lines involved in a race, as candidate fixes for it. Examples are an atomic
 * increment, `:ets.update_counter` and a single request to a server.
 */
import { groupBy } from '../elixir/facts';
import { raceShapesByRule } from '../lint/race-shapes';
import type { Rule } from '../lint/rule';
import type { PreparedSuggestion, SuggestionContext } from '../lint/suggestion';
import { applyEdits, lineAt, lineStarts } from '../text/positions';
import type { LintedFile } from '../workspace/linting';
import { prepareAllSuggestions } from '../workspace/suggestions';
import type { Candidate, CandidateFile } from './candidate';

/**
 * Returns the candidates from findings that cover one of the 1-based `lines`. Skips edits outside `.ex` files, and those that need a
 * person: to fill in a tab stop, or to review a conflict.
 */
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
    .filter(({ conflicts = [] }) => !conflicts.some(({ needsReview }) => needsReview))
    .filter(({ edits }) => !edits.some(({ tabStops, path = context.path }) => tabStops || !path.endsWith('.ex')))
    .map((prepared) => ({
      kind: 'suggestion',
      title: prepared.title,
      caveats: prepared.caveat ? [prepared.caveat] : [],
      files: editedFilesOf(prepared, context),
      conflicts: (prepared.conflicts ?? []).map(({ path = context.path, range, message }) => ({
        path,
        line: lineAt(lineStarts(context.textOf(path) ?? ''), range.start) + 1,
        message,
      })),
    }));
}

export const editedFilesOf = ({ edits }: PreparedSuggestion, context: SuggestionContext): readonly CandidateFile[] =>
  [...groupBy(edits, ({ path = context.path }) => path)].map(([path, own]) => {
    const before = context.textOf(path) ?? '';
    return { path, before, after: applyEdits(before, own) };
  });
