/** The exit status of a command that reports findings. */

import type { Severity } from '../../../core/lint/rule';
import type { ExitStatus } from '../terminal/host';
import { findingsOf, type Report, severities } from './report';

export function exitStatusOf(report: Report, failOn: Severity | 'never'): ExitStatus {
  if (report.notes.some((note) => note.fatal)) return 2;
  if (failOn === 'never') return 0;
  const failing = severities.slice(0, severities.indexOf(failOn) + 1);
  return findingsOf(report).some(({ finding }) => failing.includes(finding.severity)) ? 1 : 0;
}
