/** Hides the findings of the baseline from squiggles, hovers and fixes. A review and an investigation still see them. */
import { matchBaseline } from '../../../core/workspace/baseline';
import type { LintedFile } from '../../../core/workspace/linting';

/** Moves the baseline's findings to `suppressed`. The gate still sees them there, so it does not blame them on an edit. */
export function hideBaseline(linted: LintedFile): LintedFile {
  const { settings, text, result } = linted;
  const baseline = settings.configuration?.baseline;
  if (!baseline || 'problem' in baseline) return linted;
  const known = matchBaseline(baseline, settings.file, text, result.findings);
  const findings = result.findings.filter((finding) => !known.has(finding));
  return {
    ...linted,
    result: { ...result, findings, suppressed: [...result.suppressed, ...result.findings.filter((finding) => known.has(finding))] },
  };
}
