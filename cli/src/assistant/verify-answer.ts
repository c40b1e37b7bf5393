/** Formats the JSON of `netsplit verify` as the answer of the MCP tool `verify`. */

import { describeFailureRate } from '../../../core/lab/failure-rate';
import type { Place } from '../../../lab/history/place';
import type { Check, Verdict, VerdictReason } from '../../../lab/verify/result';
import { namesAllowFlag } from '../lab/blocked';
import { describeStatusCounts } from '../lab/text';
import { oneLine, printableLines } from '../terminal/text';
import { describeDefaultScenarios } from '../verify/default-scenarios';
import { describeOldFailure, type OldFailure } from '../verify/old-failures';
import { drillDetails, type JsonDrillFailure } from './drill-answer';
import { answerLimits, limitLineCount } from './lab-answer';
import { type JsonRaceFailure, raceDetails } from './race-answer';

interface JsonResult extends Pick<Check, 'status' | 'runs' | 'failedRuns'> {
  readonly failures: readonly (JsonDrillFailure | JsonRaceFailure)[];
}

interface JsonVerify extends Pick<Verdict, 'verdict' | 'conclusion'> {
  readonly reasons: readonly (Pick<VerdictReason, 'kind' | 'message' | 'isAcceptable' | 'repeat'> & Partial<Place>)[];
  readonly failedBefore?: readonly OldFailure[];
  readonly against: { readonly ref: string };
  readonly checks: readonly (Pick<Check, 'kind' | 'name'> &
    Partial<Place> & { readonly before?: JsonResult; readonly after: JsonResult })[];
  readonly tests?: { readonly after: Readonly<Record<string, number>> };
  readonly stopped?: string;
}

export function verifyAnswer(report: JsonVerify, notes: string): string {
  const { conclusion, reasons, failedBefore = [], against, checks, tests } = report;
  const reasonLines = reasons.map(({ kind, message, path, line }) => `${kind}: ${message}${path ? ` (${path}:${line})` : ''}`);
  const written = checks.filter(({ kind }) => kind !== 'default');
  const rows = written.map(({ name, before, after }) => {
    const { status, runs = 0 } = after;
    const often = status === 'passed' && runs > 1 ? ` ${runs} times` : describeFailureRate(after);
    return oneLine(`${name}: ${before?.status ?? 'not run'} at ${against.ref}${describeFailureRate(before)}, now ${status}${often}.`);
  });
  const oldFailures = failedBefore.map((failure) => describeOldFailure(failure, against.ref));
  const amounts = describeDefaultScenarios(checks.map(({ kind, name, after }) => ({ kind, name, status: after.status })));
  const failures = checks
    .flatMap(({ kind, before, after }) => (kind === 'default' && before?.status === 'failed' ? [] : after.failures))
    .slice(0, answerLimits.withSteps)
    .map((failure) => [
      `${failure.path}:${failure.line}: ${failure.message}`,
      ...('scenario' in failure ? drillDetails(failure) : raceDetails(failure)),
    ]);
  return printableLines(
    [
      conclusion,
      ...limitLineCount(reasonLines, answerLimits.findings),
      ...limitLineCount(rows, answerLimits.findings),
      ...limitLineCount(oldFailures, answerLimits.findings),
      amounts && `Default scenarios: ${amounts}.`,
      tests ? `Tests: ${describeStatusCounts(tests.after) || 'none finished'}.` : 'No tests ran.',
      ...failures.map((lines) => lines.map(oneLine).join('\n  ')),
      notes,
      nextStep(report),
    ]
      .filter(Boolean)
      .join('\n'),
  );
}

function nextStep({ verdict, reasons, checks, stopped }: JsonVerify): string {
  if (stopped) return stopped === 'time-budget' ? 'Raise `timeBudget` to run the rest.' : 'Run it again for the rest.';
  if (verdict === 'fixed') {
    const guards = checks.flatMap(({ before, path }) => (before?.status === 'failed' && path ? path : []));
    return `Keep ${[...new Set(guards)].join(', ')} with the fix.`;
  }
  if (reasons[0]?.kind === 'unknown' && namesAllowFlag(reasons[0].message))
    return 'If a blocked host cannot matter, run it again with `ignoreHosts`. Otherwise ask the user to allow what was blocked.';
  if (reasons[0]?.kind === 'unknown')
    return reasons[0].repeat
      ? `Run it again with \`repeat: ${reasons[0].repeat}\`.`
      : 'Remove what made it inconclusive, and run it again.';
  if (verdict === 'not-reproduced')
    return 'If the fix is committed, name a commit that has the bug with `against`. Otherwise, first make the race or drill file fail without the fix.';
  const loss = reasons.some(({ isAcceptable }) => isAcceptable)
    ? ' Only the user can accept a loss of availability, with `accept_unavailable "REASON"` in the file.'
    : '';
  return `Change the fix, not the race or drill file, and run it again.${loss}`;
}
