/** A table for the summary of a CI job or a comment on a change. */
import { bullets, codeSpan, proseMarkdown, table } from '../../../core/text/markdown';
import { describeFixes, describeSummary, findingsOf, type ProblemNote, type Report, regionOf } from '../output/report';
import { printable } from '../terminal/text';

export function formatMarkdown(report: Report): string {
  const rows = findingsOf(report).map(({ path, finding }) => {
    const { line, column } = regionOf(report, path, finding.range).start;
    return [finding.severity, codeSpan(`${path}:${line}:${column}`), codeSpan(finding.rule.id), proseMarkdown(finding.message)];
  });
  const fixes = describeFixes(report);
  const lines = [
    '## Netsplit',
    '',
    ...table(['Severity', 'Place', 'Rule', 'Message'], rows),
    ...bullets(report.notes.map(noteLine)),
    describeSummary(report) + (fixes ? ` ${fixes}` : ''),
    '',
  ];
  return lines.map(printable).join('\n');
}

function noteLine({ path, position, message }: ProblemNote): string {
  return `${codeSpan(position ? `${path}:${position.line}:${position.column}` : path)}: ${proseMarkdown(message)}`;
}
