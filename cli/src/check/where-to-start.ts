/** The footer of a report that is longer than one screen, which points to the finding to start with. */
import { isWithin } from '../../../host/paths';
import { relativePath } from '../files/shown-paths';
import type { Target } from '../lint/find-targets';
import { findingsOf, type Report, regionOf, severities } from '../output/report';
import { oneLine, shellQuote } from '../terminal/text';

const screenLines = 24;

/**
 * Names the first finding of the highest severity. Also recommends `netsplit review` if that finding is in a project and the report has
 * several errors or warnings. Returns '' if `text` fits on one screen.
 */
export function whereToStart(text: string, report: Report, targets: readonly Target[]): string {
  const [first, second] = severities.flatMap((severity) => findingsOf(report).filter(({ finding }) => finding.severity === severity));
  if (!first || text.split('\n', screenLines + 1).length <= screenLines) return '';
  const { path, finding } = first;
  const place = `${path}:${regionOf(report, path, finding.range).start.line}`;
  const root = targets.find(({ shown }) => shown === path)?.settings.root;
  if (root === undefined || !second || !['error', 'warning'].includes(second.finding.severity))
    return `${oneLine(`Start at ${place}: ${finding.message}`)}\n`;
  const project = isWithin(root, report.cwd) ? '' : ` ${shellQuote(relativePath(report.cwd, root))}`;
  return `${oneLine(`First ${finding.severity}, at ${place}: ${finding.message}`)}\n${oneLine(`Start with \`netsplit review${project}\`, which names the worst.`)}\n`;
}
