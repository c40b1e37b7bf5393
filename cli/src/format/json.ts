/** Findings as JSON, version 1: lines and columns count from 1, columns in UTF-16 code units, ends are exclusive. */

import { findingOfMergedPlace } from '../../../core/lint/causes';
import type { LintFinding } from '../../../core/lint/linter';
import type { PreparedEdit, PreparedSuggestion } from '../../../core/lint/suggestion';
import type { Range } from '../../../core/text/positions';
import { safetyOf } from '../../../core/workspace/fixing';
import { designCommandOf } from '../output/design-command';
import { findingsOf, type Report, regionOf, suggestionsOf, suggestionsWithConflictsOf } from '../output/report';
import { editsAroundSecrets } from './secret-edits';

export function formatJson(report: Report): string {
  return `${JSON.stringify(jsonReport(report), null, 2)}\n`;
}

export function jsonReport(report: Report) {
  const { files, error, warning, info, hint, suppressed, inBaseline, skipped, incomplete, templates, nothingToCheck, durationMs } =
    report.summary;
  const summary = {
    files,
    error,
    warning,
    info,
    hint,
    suppressed,
    ...(inBaseline > 0 && { inBaseline }),
    ...(skipped > 0 && { skipped }),
    ...(incomplete > 0 && { incomplete }),
    ...(templates > 0 && { templates }),
    ...(nothingToCheck > 0 && { nothingToCheck }),
    durationMs,
  };
  const findings = findingsOf(report).map(({ path, finding }) => jsonFinding(report, path, finding));
  const unchecked = report.notes.flatMap(({ path, position, cause }) => (cause === undefined ? [] : [{ path, ...position, cause }]));
  return { version: 1, findings, ...(unchecked.length > 0 && { unchecked }), summary };
}

/** One finding as the JSON formats show it. */
export function jsonFinding(report: Report, path: string, finding: LintFinding): object {
  const { rule, severity, message, range, related = [] } = finding;
  const design = designCommandOf(finding);
  return {
    rule: rule.id,
    severity,
    category: rule.category,
    message,
    path,
    range: regionOf(report, path, range),
    related: related.map((place) => ({
      message: place.message,
      path: place.path ?? path,
      range: regionOf(report, place.path ?? path, place.range),
      ...jsonEdits(report, path, findingOfMergedPlace(place)),
    })),
    ...jsonEdits(report, path, finding),
    ...(design && { design }),
    help: report.tool.pageOf(rule),
  };
}

function jsonEdits(report: Report, path: string, finding: LintFinding | undefined): object {
  if (!finding) return {};
  const { fix, noEditReason: why } = finding;
  const placeOf = (file: string | undefined, range: Range) => ({ path: file ?? path, range: regionOf(report, file ?? path, range) });
  const editsField = (exact: readonly PreparedEdit[]) => {
    const safe = editsAroundSecrets(exact, path, report.documents);
    const edits = (safe ?? []).map(({ path: file, range, newText, tabStops, createsFile }) => ({
      ...placeOf(file, range),
      newText,
      ...(tabStops && { tabStops }),
      ...(createsFile && { createsFile }),
    }));
    return { edits, ...(!safe && { editsWithheld: true }) };
  };
  const jsonSuggestion = ({ title, class: editClass, caveat, edits, conflicts }: PreparedSuggestion) => ({
    title,
    class: editClass,
    ...(caveat && { caveat }),
    ...(conflicts && { conflicts: conflicts.map((one) => ({ message: one.message, ...placeOf(one.path, one.range) })) }),
    ...editsField(edits),
  });
  const suggestions = suggestionsOf(finding).map(jsonSuggestion);
  const suggestionsWithConflicts = suggestionsWithConflictsOf(finding).map(jsonSuggestion);
  return {
    ...(fix && { fix: { title: fix.title, class: 'fix', safety: safetyOf(finding), ...editsField(fix.edits) } }),
    ...(suggestions.length > 0 && { suggestions }),
    ...(suggestionsWithConflicts.length > 0 && { suggestionsWithConflicts }),
    ...(why && { whyNoEdit: { message: why.message, ...(why.range && placeOf(why.path, why.range)) } }),
  };
}
