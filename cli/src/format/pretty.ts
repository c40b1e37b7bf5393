/** The `pretty` format: each finding with its message, code frame, related locations and edits, then a summary line. */

import { findingOfMergedPlace } from '../../../core/lint/causes';
import type { LintFinding } from '../../../core/lint/linter';
import type { RelatedPlace } from '../../../core/lint/rule';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import { caveatsOf } from '../../../core/text/labels';
import { safetyOf } from '../../../core/workspace/fixing';
import { designCommandOf } from '../output/design-command';
import { drillCommandsOf } from '../output/drill-command';
import {
  describeFixes,
  describeSummary,
  findingsOf,
  type Report,
  regionOf,
  severities,
  suggestionsOf,
  suggestionsWithConflictsOf,
} from '../output/report';
import { type Colours, oneLine } from '../terminal/text';
import { conflictLines, noEditLines } from './edit-remarks';
import { codeFrame } from './frame';
import { severityColour } from './severity-colour';
import { suggestionDiff } from './suggestion-diff';

/** The most severe findings come last, so that they stay on the screen with the summary. */
export function formatPretty(report: Report, colours: Colours): string {
  const findings = [...findingsOf(report)].sort((a, b) => severities.indexOf(b.finding.severity) - severities.indexOf(a.finding.severity));
  const lines: string[] = [];
  const paragraphs: string[] = [];
  for (const { path, finding } of findings) {
    const isMinor = finding.severity === 'info' || finding.severity === 'hint';
    if (isMinor && report.isAbridged?.(path))
      lines.push(
        findingLine(report, path, finding, colours),
        ...drillCommandsOf(report, path, finding).map((command) => `  ${colours.dim('=')} ${colours.bold('drill')}: ${oneLine(command)}`),
      );
    else paragraphs.push(findingText(report, path, finding, colours));
  }
  if (lines.length > 0) paragraphs.unshift([...lines, colours.dim('For details, name the file or pass `--verbose`.')].join('\n'));
  const fixes = describeFixes(report);
  const colour = findings.length > 0 || report.notes.length > 0 ? colours.bold : colours.green;
  return [...paragraphs, `${colour(describeSummary(report))}${fixes ? ` ${fixes}` : ''}\n`].join('\n\n');
}

/**
 * Formats a finding on one line. No colon follows the location, because erlef/setup-beam's problem matchers treat `path:line: text` as a
 * compiler error.
 */
function findingLine(report: Report, path: string, { rule, severity, message, range }: LintFinding, colours: Colours): string {
  const { line, column } = regionOf(report, path, range).start;
  const label = severityColour(colours, severity)(`${severity}[${rule.id}]`);
  return `${label} ${colours.bold(`${oneLine(path)}:${line}:${column}`)}  ${oneLine(message)}`;
}

function findingText(report: Report, path: string, finding: LintFinding, colours: Colours): string {
  const { rule, severity, message, range, related = [] } = finding;
  const colour = severityColour(colours, severity);
  const document = (file: string) => report.documents.get(file) ?? { text: '', starts: [0] };
  const place = (file: string, at: LintFinding['range']): string => {
    const { line, column } = regionOf(report, file, at).start;
    return `${oneLine(file)}:${line}:${column}`;
  };
  const last = Math.max(range.end, ...related.filter((at) => (at.path ?? path) === path).map((at) => at.range.end));
  const gutter = String(regionOf(report, path, { start: last, end: last }).start.line + 1).length;
  const indent = ' '.repeat(gutter);
  const arrow = `${indent}${colours.dim('-->')} `;
  const lines = [
    `${colour(colours.bold(`${severity}[${rule.id}]`))}${colours.bold(`: ${oneLine(message)}`)}`,
    arrow + place(path, range),
    ...codeFrame(document(path), range, { path, gutter, context: 1, colours, mark: colour }),
  ];
  const labelled = (label: string, text: string): string => `${indent} ${colours.dim('=')} ${colours.bold(label)}: ${oneLine(text)}`;
  const see = (at: RelatedPlace): readonly string[] => [
    labelled('see', at.message),
    arrow + place(at.path ?? path, at.range),
    ...(at.isIgnored
      ? []
      : codeFrame(document(at.path ?? path), at.range, { path: at.path ?? path, gutter, context: 0, colours, mark: colours.blue })),
  ];
  const fixOf = (one: LintFinding): readonly string[] => {
    if (!one.fix) return [];
    const how = safetyOf(one) === 'safe' ? '--fix' : '--fix --unsafe-fixes';
    return [`${labelled('fix', one.fix.title)} ${colours.dim(`(${how})`)}`];
  };
  const suggested = ({ title }: PreparedSuggestion): string => labelled('suggestion', title);
  // The diff is left to `--apply-suggestion --diff`: the conflicts are what the user must read first.
  const remarksOf = (one: LintFinding): readonly string[] => [
    ...suggestionsWithConflictsOf(one).flatMap((suggestion) => [
      labelled('suggestion with conflicts', suggestion.title),
      ...conflictLines(report, path, suggestion).map((conflict) => `${indent}   ${conflict}`),
    ]),
    ...noEditLines(report, path, one).map((why) => labelled('note', why)),
  ];
  lines.push(...related.filter((at) => !findingOfMergedPlace(at)).flatMap(see), ...fixOf(finding));
  const caveats = caveatsOf(suggestionsOf(finding));
  for (const [index, suggestion] of suggestionsOf(finding).entries()) {
    const caveat = caveats.own[index];
    lines.push(suggested(suggestion), ...(caveat ? [`${indent}   ${oneLine(caveat)}`] : []));
    if (suggestion.class === 'template') continue;
    const paint = { '+': colours.green, '-': colours.red } as Partial<Record<string, Colours['dim']>>;
    for (const line of suggestionDiff(suggestion, path, report.documents))
      lines.push(`${indent}   ${(paint[line.charAt(0)] ?? colours.dim)(line)}`);
  }
  lines.push(...caveats.shared.map((caveat) => labelled('note', caveat)), ...remarksOf(finding));
  // For findings merged into this one, show only the titles of the edits: their diffs resemble the first.
  for (const at of related) {
    const other = findingOfMergedPlace(at);
    const isNew = (line: string): boolean => !other?.noEditReason || !lines.includes(line);
    if (other) lines.push(...see(at), ...fixOf(other), ...suggestionsOf(other).map(suggested), ...remarksOf(other).filter(isNew));
  }
  lines.push(...drillCommandsOf(report, path, finding).map((command) => labelled('drill', command)));
  const design = designCommandOf(finding);
  if (design) lines.push(labelled('design', design.command));
  return lines.join('\n');
}
