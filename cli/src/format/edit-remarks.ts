/** A suggestion's conflicts and the reason for having no edit, as lines for terminals and assistants. */
import type { LintFinding } from '../../../core/lint/linter';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import { describeNoEdit } from '../../../core/text/labels';
import type { Range } from '../../../core/text/positions';
import { type Findings, regionOf } from '../output/report';
import { oneLine } from '../terminal/text';

const placeOf = (findings: Findings, path: string, range: Range): string => `${path}:${regionOf(findings, path, range).start.line}`;

/** `path` is the file of the finding. */
export const conflictLines = (findings: Findings, path: string, { conflicts = [] }: PreparedSuggestion): readonly string[] =>
  conflicts.map(({ path: file = path, range, message }) => oneLine(`conflict at ${placeOf(findings, file, range)}: ${message}`));

/** Returns no line if the finding has an edit. */
export function noEditLines(findings: Findings, path: string, { noEditReason }: LintFinding): readonly string[] {
  if (!noEditReason) return [];
  const { path: file = path, range, message } = noEditReason;
  return [oneLine(describeNoEdit(message, range && placeOf(findings, file, range)))];
}
