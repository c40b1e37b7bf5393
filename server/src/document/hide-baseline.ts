/** Hides the baseline's findings from diagnostics, hovers and code actions. Reviews and investigations still include them. */
import type { LintFinding } from '../../../core/lint/linter';
import { createIdenticalLinesNote, matchBaseline } from '../../../core/workspace/baseline';
import type { LintedFile } from '../../../core/workspace/linting';

export interface ShownFile extends LintedFile {
  /** The findings that the baseline hides. */
  readonly inBaseline?: readonly LintFinding[];
}

/** Moves the baseline's findings to `suppressed`. The gate still sees them there, so it does not blame them on an edit. */
export function hideBaseline(linted: LintedFile): ShownFile {
  const { settings, text, result } = linted;
  const baseline = settings.configuration?.baseline;
  if (!baseline || 'problem' in baseline) return linted;
  const known = matchBaseline(baseline, settings.file, text, result.findings);
  const findings = result.findings.filter((finding) => !known.has(finding)).map(createIdenticalLinesNote(known, text, result.findings));
  const inBaseline = result.findings.filter((finding) => known.has(finding));
  return { ...linted, inBaseline, result: { ...result, findings, suppressed: [...result.suppressed, ...inBaseline] } };
}
