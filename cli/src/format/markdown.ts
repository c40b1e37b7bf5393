/** A table for the summary of a CI job or a comment on a change. */
import { bullets, codeSpan, proseMarkdown, table } from '../../../core/text/markdown';
import {
  describeFixes,
  describeSummary,
  findingsOf,
  type ProblemNote,
  type Report,
  type ReportedFinding,
  regionOf,
} from '../output/report';
import { printable } from '../terminal/text';

export function formatMarkdown(report: Report): string {
  const orderOf = ({ order = 0 }: ReportedFinding) => order;
  const findings = [...findingsOf(report)].sort((a, b) => orderOf(a.finding) - orderOf(b.finding));
  const rows = findings.map(({ path, finding }) => {
    const { line, column } = regionOf(report, path, finding.range).start;
    return [finding.severity, codeSpan(`${path}:${line}:${column}`), codeSpan(finding.rule.id), proseMarkdown(finding.message)];
  });
  const fixes = describeFixes(report);
  const summary = proseMarkdown(describeSummary(report) + (fixes ? ` ${fixes}` : ''));
  const lines = [
    '## Netsplit',
    '',
    ...(report.howToGoOn ? [summary, ''] : []),
    ...table(['Severity', 'Place', 'Rule', 'Message'], rows),
    ...bullets(report.notes.map(noteLine)),
    report.howToGoOn ? proseMarkdown(report.howToGoOn) : summary,
    '',
  ];
  return lines.map(printable).join('\n');
}

function noteLine({ path, position, message }: ProblemNote): string {
  return `${codeSpan(position ? `${path}:${position.line}:${position.column}` : path)}: ${proseMarkdown(message)}`;
}
