/** Workflow commands of GitHub Actions, which become annotations. */
import type { LintFinding } from '../../../core/lint/linter';
import { findingsOf, type Report, regionOf, repositoryPath } from '../output/report';
import { printable } from '../terminal/text';

const commandBySeverity = { error: 'error', warning: 'warning', info: 'notice', hint: 'notice' } as const;

export function formatGithub(report: Report): string {
  const unchecked = report.notes.flatMap(({ path, position, message }) =>
    position
      ? [
          `::notice file=${escapeProperty(repositoryPath(report, path))},line=${position.line},title=netsplit::${escapeWorkflowMessage(message)}\n`,
        ]
      : [],
  );
  return findingsOf(report)
    .map(
      ({ path, finding }) =>
        `::${commandBySeverity[finding.severity]} ${annotationProperties(report, path, finding)}::${escapeWorkflowMessage(finding.message)}\n`,
    )
    .concat(unchecked)
    .join('');
}

function annotationProperties(report: Report, path: string, { rule, range }: LintFinding): string {
  const { start, end } = regionOf(report, path, range);
  // GitHub allows columns only for a single-line range, and `endColumn` is inclusive.
  const columns = start.line === end.line ? { col: start.column, endColumn: Math.max(start.column, end.column - 1) } : {};
  const values = { file: repositoryPath(report, path), line: start.line, endLine: end.line, ...columns, title: `netsplit ${rule.id}` };
  return Object.entries(values)
    .map(([name, value]) => `${name}=${escapeProperty(String(value))}`)
    .join(',');
}

export function escapeWorkflowMessage(text: string): string {
  return printable(text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A'));
}

function escapeProperty(text: string): string {
  return escapeWorkflowMessage(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
