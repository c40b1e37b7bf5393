/** One line for each finding: `path:line:column: severity[rule] message`. */
import { findingsOf, type Report, regionOf } from '../output/report';
import { type Colours, oneLine } from '../terminal/text';
import { severityColour } from './severity-colour';

export function formatConcise(report: Report, colours: Colours): string {
  return findingsOf(report)
    .map(({ path, finding }) => {
      const { line, column } = regionOf(report, path, finding.range).start;
      const label = severityColour(colours, finding.severity)(`${finding.severity}[${finding.rule.id}]`);
      // Prefix a path that starts with `::`, which GitHub Actions would run as a workflow command.
      const place = oneLine(path).replace(/^\s*::/, './$&');
      return `${colours.bold(place)}:${line}:${column}: ${label} ${oneLine(finding.message)}\n`;
    })
    .join('');
}
