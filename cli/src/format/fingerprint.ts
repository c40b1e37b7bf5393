/** What a finding is recognised by from one run to the next, though lines move. */

import type { LintFinding } from '../../../core/lint/linter';
import { createFingerprinter } from '../../../core/workspace/baseline';
import type { Report } from '../output/report';

/** Ask in the order of the report. `named` says under which name a path goes into the hash. */
export function createFingerprints(
  report: Pick<Report, 'documents'>,
  named: (path: string) => string = (path) => path,
): (path: string, finding: LintFinding) => string {
  const fingerprintOf = createFingerprinter();
  return (path, { rule, range }) => fingerprintOf(rule.id, named(path), report.documents.get(path)?.text ?? '', range);
}
