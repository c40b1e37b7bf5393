/** Fingerprints identify a finding across runs, even when its line number changes. */

import type { LintFinding } from '../../../core/lint/linter';
import { createFingerprinter } from '../../../core/workspace/baseline';
import type { Report } from '../output/report';

/** Call the returned function on findings in report order. `named` maps a path to the form that is hashed. */
export function createFingerprints(
  report: Pick<Report, 'documents'>,
  named: (path: string) => string = (path) => path,
): (path: string, finding: LintFinding) => string {
  const fingerprintOf = createFingerprinter();
  return (path, { rule, range }) => fingerprintOf(rule.id, named(path), report.documents.get(path)?.text ?? '', range);
}
