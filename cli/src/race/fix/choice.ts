/** Chooses the findings that `race --fix` tries to fix, and their order. */

import { raceAdviceOf } from '../../../../core/race-fixes/advice';
import type { Candidate } from '../../../../core/race-fixes/candidate';
import type { Fix } from '../../../../lab/race/proof/edit';
import type { RaceTarget } from '../../../../lab/race/proof/judge';
import type { RaceFailure } from '../../../../lab/race/result';
import type { LabFailure, LabFinding } from '../../lab/findings';
import { type Report, regionOf, severities } from '../../output/report';
import { oneLine } from '../../terminal/text';
import { candidatesFor, savedProjectAt } from '../candidates';
import { reviseAdvice } from '../failure-advice';
import { type RaceFinding, raceFindingsOf } from '../findings';
import { withCallers } from './callers';
import { transactionScopeOf } from './enclosure';
import type { FixOptions } from './flags';

type FailureOutline = Pick<RaceFailure, 'place' | 'calls' | 'steps'> & Partial<Pick<RaceFailure, 'isRetry' | 'evidence'>>;

/** A finding of the lab for which edits are tried. */
export interface FixTarget {
  readonly path: string;
  readonly line: number;
  readonly name: string;
  readonly finding: LabFinding<LabFailure, unknown>;
  /** Advice for fixing the finding by hand. Set once its edits have been built. */
  remedy?: string;
  /** The advice that the report shows even without `--fix`. */
  usualAdvice: string;
  /** Updates `remedy` and `usualAdvice` so that they no longer recommend an edit that the lab rejected. */
  ruleOut?(fix: Fix): void;
}

export interface RaceFixTarget extends RaceTarget, FixTarget {
  readonly finding: RaceFinding;
}

const lineOf = (report: Report, file: string, { range }: Pick<RaceFinding, 'range'>) => regionOf(report, file, range).start.line;

/** Returns the errors and warnings to fix, limited by `--finding`, in the order in which to try them. `root` is the Mix project's root. */
export function chooseFindingsToFix(
  report: Report,
  { only }: FixOptions,
  root: string,
  note: (message: string) => void,
): readonly RaceFixTarget[] {
  const saved = savedProjectAt(root);
  const all = raceFindingsOf(report)
    .filter(({ finding: { severity, failure } }) => (severity === 'error' || severity === 'warning') && failure.severity !== 'info')
    .sort(
      ({ finding: a }, { finding: b }) =>
        severities.indexOf(a.severity) - severities.indexOf(b.severity) || a.failure.rank - b.failure.rank,
    )
    .map(({ path: file, finding }): RaceFixTarget => {
      const line = lineOf(report, file, finding);
      const built: Candidate[] = [];
      const chosen: RaceFixTarget = {
        path: file,
        line,
        finding,
        name: `${file}:${line}`,
        usualAdvice: raceAdviceOf(finding.failure.evidence),
        occurrences: finding.occurrences.filter(({ failure }) => failure.severity !== 'info'),
        ruleOut(fix) {
          const advice = reviseAdvice([finding.failure, ...finding.occurrences.map(({ failure }) => failure)], built, fix);
          if (advice !== chosen.usualAdvice) chosen.remedy = advice;
          chosen.usualAdvice = advice;
        },
        enclosureOf: async (edit, texts) => ({
          ...(await transactionScopeOf(edit, saved, texts)),
          ...(edit.harm && { harm: { because: 'harm', path: file, line, reason: edit.harm } }),
        }),
        async editsFor(failures, texts, areSeenEdited) {
          try {
            const { candidates, remedy: advice } = await candidatesFor(failures, saved, texts, areSeenEdited);
            if (!areSeenEdited) chosen.remedy = advice;
            built.push(...candidates);
            return await withCallers(candidates, saved, texts);
          } catch (error) {
            // Carry on: the findings and the other proofs are valid without this edit.
            note(oneLine(`could not build an edit for ${chosen.name}: ${error instanceof Error ? error.message : error}`));
            return [];
          }
        },
      };
      return chosen;
    });
  return only ? findingsAtLine(all, report, only) : rootCausesFirst(all);
}

/** Returns the findings at the line of `--finding`, or else the first finding with a related location there. */
export function findingsAtLine<Each extends FixTarget>(
  all: readonly Each[],
  report: Report,
  only: NonNullable<FixOptions['only']>,
): readonly Each[] {
  const isAsked = (file: string, line: number) => file === only.path && line === only.line;
  const exact = all.filter(({ path: file, line }) => isAsked(file, line));
  const isNear = ({ path: own, finding }: FixTarget) =>
    finding.related?.some(({ path: file = own, range }) => isAsked(file, lineOf(report, file, { range })));
  return exact.length > 0 ? exact : all.filter(isNear).slice(0, 1);
}

/**
 * Sorts first the findings whose fix may fix others too: those with the earliest stale read, whose lock is the widest, and among them the
 * calls that race with themselves at a line that other races also run. Crashes come last, since a lock brings a transaction.
 */
export function rootCausesFirst<Each extends { readonly finding: { readonly failure: FailureOutline } }>(
  all: readonly Each[],
): readonly Each[] {
  const failures = all.map(({ finding }) => finding.failure);
  const sharers = ({ finding: { failure } }: Each) => {
    const isThere = ({ place }: FailureOutline['steps'][number]) => place?.path === failure.place.path && place.line === failure.place.line;
    return failure.calls.a === failure.calls.b ? failures.filter((other) => other !== failure && other.steps.some(isThere)).length : 0;
  };
  const crashes = ({ finding }: Each) => Number(finding.failure.isRetry ?? false);
  const staleStep = ({ finding }: Each) =>
    Math.max(0, ...(finding.failure.evidence?.calls ?? []).map(({ steps }) => steps.findIndex(({ isBlamed }) => isBlamed)));
  return [...all].sort((x, y) => crashes(x) - crashes(y) || staleStep(x) - staleStep(y) || sharers(y) - sharers(x));
}
