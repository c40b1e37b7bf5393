/** JSON Lines: one finding per line, with the same fields as in the JSON format. */
import { findingsOf, type Report } from '../output/report';
import { jsonFinding } from './json';

export function formatJsonl(report: Report): string {
  return findingsOf(report)
    .map(({ path, finding }) => `${JSON.stringify(jsonFinding(report, path, finding))}\n`)
    .join('');
}
