/** Builds a report from findings: applies the baseline, and computes the summary. */

import type { Severity } from '../../../core/lint/rule';
import { rules } from '../../../core/rules/index';
import { countWithNoun } from '../../../core/text/words';
import { relativePath } from '../files/shown-paths';
import { repositoryRoot } from '../git/repository-root';
import type { LintRun } from '../lint/lint-targets';
import type { Host } from '../terminal/host';
import { type BaseCommitSeverities, type BaselineComparison, type BaselineLookup, withoutKnownFindings, writeBaseline } from './baseline';
import type { ReportOptions } from './destinations';
import { type Findings, mergeResultsByCause, type ProblemNote, type Report, type SyntaxCoverage } from './report';
import { readToolInfo } from './tool-info';

/**
 * Removes the findings that are in the baseline or at the base commit. With `--write-baseline`, saves all findings to the baseline instead
 * of reporting them.
 */
export function applyOrWriteBaseline(
  findings: Findings,
  old: BaseCommitSeverities,
  shown: readonly string[],
  options: ReportOptions,
  baselineOf: BaselineLookup,
  host: Host,
): BaselineComparison {
  if (options.writeBaseline !== undefined) {
    const { written: known, kept } = writeBaseline(options.writeBaseline, host.cwd, findings, shown, options);
    const others = kept > 0 ? ` Kept ${countWithNoun(kept, 'finding')} that this run did not cover.` : '';
    host.note(`${countWithNoun(known, 'finding')} written to \`${options.writeBaseline}\`.${others}`);
    const results = findings.results.flatMap((result) => (result.suppressed.length > 0 ? [{ ...result, findings: [] }] : []));
    return { findings: { ...findings, results }, known, gone: new Map() };
  }
  const compared = withoutKnownFindings(findings, old, baselineOf, shown, host.cwd);
  for (const [file, gone] of compared.gone) {
    host.note(
      `${countWithNoun(gone, 'finding')} in the baseline no longer found. Update it with \`--write-baseline ${options.baseline ?? relativePath(host.cwd, file)}\`.`,
    );
  }
  return compared;
}

export function reportOf(
  linted: SyntaxCoverage & Pick<LintRun, 'files' | 'skipped'>,
  compared: BaselineComparison,
  notes: readonly ProblemNote[],
  start: number,
  options: ReportOptions,
  host: Host,
): Report {
  const { results, documents } = mergeResultsByCause(compared.findings);
  const findings = results.flatMap((result) => result.findings);
  const amount = (severity: Severity) => findings.filter((finding) => finding.severity === severity).length;
  return {
    results,
    documents,
    notes,
    rules,
    tool: readToolInfo(host.bundles),
    cwd: host.cwd,
    root: repositoryRoot(host),
    listsSuppressed: options.listsSuppressed,
    summary: {
      files: linted.files,
      error: amount('error'),
      warning: amount('warning'),
      info: amount('info'),
      hint: amount('hint'),
      suppressed: results.reduce((sum, result) => sum + result.suppressed.length, 0),
      inBaseline: compared.known,
      skipped: linted.skipped,
      incomplete: linted.incomplete,
      templates: linted.templates,
      nothingToCheck: linted.nothingToCheck,
      durationMs: Math.round(performance.now() - start),
    },
  };
}
