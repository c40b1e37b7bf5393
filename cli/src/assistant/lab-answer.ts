/** Formatting shared by the answers of the MCP tools `race`, `drill` and `verify`. */

import { countWithNoun } from '../../../core/text/words';
import type { Place } from '../../../lab/history/place';
import { describeStatusCounts } from '../lab/text';
import { oneLine } from '../terminal/text';

export interface JsonLabReport<Finding> {
  readonly findings: readonly (Finding & { readonly rule: string; readonly severity: string })[];
  readonly summary: { readonly suppressed: number; readonly scenarios?: Readonly<Record<string, number>> };
  /** Replaces the summary line for a run that has no scenarios. */
  readonly verdict?: string;
  readonly inconclusive?: boolean;
  readonly conclusion?: string;
  readonly unfinished?: { readonly coverage: string };
}

export const answerLimits = { findings: 15, errors: 50, withSteps: 3, steps: 16, lines: 8 };

/** Formats the findings, errors first, and a summary. `notes` is the command's stderr, which explains an inconclusive run. */
export function findingsAndSummary<Finding>(
  { findings, summary, verdict, inconclusive, conclusion, unfinished }: JsonLabReport<Finding>,
  notes: string,
  failureOf: (finding: Finding) => Place & { readonly message: string; readonly details: readonly string[] },
): readonly string[] {
  const sorted = [...findings].sort((a, b) => Number(b.severity === 'error') - Number(a.severity === 'error'));
  const texts = sorted.map((finding, index) => {
    const { path, line, message, details } = failureOf(finding);
    const head = `${path}:${line}: ${finding.severity}[${finding.rule}] ${message}`;
    return [head, ...(index < answerLimits.withSteps ? details : [])].map(oneLine).join('\n  ');
  });
  const found = findings.length > 0 ? countWithNoun(findings.length, 'finding') : 'No findings';
  const suppressed = summary.suppressed > 0 ? ` (${summary.suppressed} suppressed)` : '';
  const errors = findings.filter(({ severity }) => severity === 'error').length;
  return [
    ...(unfinished ? [`${unfinished.coverage} For the rest, call again with a larger \`timeBudget\`; it starts over.`] : []),
    ...limitLineCount(texts, Math.max(answerLimits.findings, Math.min(errors, answerLimits.errors))),
    (inconclusive ? conclusion : verdict) ??
      `${found}${unfinished ? ' in the part that ran' : ''}${suppressed}. Scenarios: ${describeStatusCounts(summary.scenarios ?? {}) || 'none'}.`,
    ...(notes === '' ? [] : limitLineCount(notes.split('\n'), answerLimits.lines)),
  ];
}

export function limitLineCount(lines: readonly string[], limit: number): readonly string[] {
  return lines.length <= limit ? lines : [...lines.slice(0, limit), `… and ${lines.length - limit} more`];
}
