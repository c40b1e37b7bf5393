/** Chooses the findings that `race --fix` tries to fix, and their order. */
import type { Candidate } from '../../../../core/cures/candidate';
import { remedyOf } from '../../../../core/cures/remedy';
import type { Fix } from '../../../../lab/race/proof/edit';
import type { RaceTarget } from '../../../../lab/race/proof/judge';
import type { RaceFailure } from '../../../../lab/race/result';
import type { LabFailure, LabFinding } from '../../lab/findings';
import { type Report, regionOf, severities } from '../../output/report';
import { oneLine } from '../../terminal/text';
import { candidatesFor } from '../candidates';
import { type RaceFinding, raceFindingsOf } from '../findings';
import { reviseRemedy } from '../remedy';
import { enclosureOf } from './enclosure';
import type { Fixing } from './flags';

type Raced = Pick<RaceFailure, 'place' | 'calls' | 'steps'>;

/** A finding of the lab for which edits are tried. */
export interface Target {
  readonly path: string;
  readonly line: number;
  readonly name: string;
  readonly finding: LabFinding<LabFailure, unknown>;
  /** Advice for fixing the finding by hand. Set once its edits have been built. */
  remedy?: string;
  /** The advice that the report shows even without `--fix`. */
  usualRemedy: string;
  /** Updates `remedy` and `usualRemedy` so that they no longer recommend an edit that the lab rejected. */
  ruleOut?(fix: Fix): void;
}

export interface Chosen extends RaceTarget, Target {
  readonly finding: RaceFinding;
}

const lineOf = (report: Report, file: string, { range }: Pick<RaceFinding, 'range'>) => regionOf(report, file, range).start.line;

/** The errors and warnings of a report, in the order in which to fix them. `root` is that of the Mix project. */
export function chooseFindings(report: Report, { only }: Fixing, root: string, note: (message: string) => void): readonly Chosen[] {
  const all = raceFindingsOf(report)
    .filter(({ finding: { severity, failure } }) => (severity === 'error' || severity === 'warning') && failure.severity !== 'info')
    .sort(
      ({ finding: a }, { finding: b }) =>
        severities.indexOf(a.severity) - severities.indexOf(b.severity) || a.failure.rank - b.failure.rank,
    )
    .map(({ path: file, finding }): Chosen => {
      const line = lineOf(report, file, finding);
      const built: Candidate[] = [];
      const chosen: Chosen = {
        path: file,
        line,
        finding,
        name: `${file}:${line}`,
        usualRemedy: remedyOf(finding.failure.evidence),
        occurrences: finding.occurrences.filter(({ failure }) => failure.severity !== 'info'),
        ruleOut(fix) {
          const remedy = reviseRemedy([finding.failure, ...finding.occurrences.map(({ failure }) => failure)], built, fix);
          if (remedy !== chosen.usualRemedy) chosen.remedy = remedy;
          chosen.usualRemedy = remedy;
        },
        enclosureOf: async (edit, texts) => ({
          ...(await enclosureOf(edit, root, texts)),
          ...(edit.harm && { harm: { because: 'harm', path: file, line, reason: edit.harm } }),
        }),
        async editsFor(failures, texts, areSeenEdited) {
          try {
            const { candidates, remedy } = await candidatesFor(failures, root, texts, undefined, areSeenEdited);
            if (!areSeenEdited) chosen.remedy = remedy;
            built.push(...candidates);
            return candidates;
          } catch (error) {
            // Carry on: the findings and the other proofs are valid without this edit.
            note(oneLine(`could not build an edit for ${chosen.name}: ${error instanceof Error ? error.message : error}`));
            return [];
          }
        },
      };
      return chosen;
    });
  return only ? askedOf(all, report, only) : rootsFirst(all);
}

/** Returns the findings at the line of `--finding`, or else the first finding with a related location there. */
export function askedOf<Each extends Target>(all: readonly Each[], report: Report, only: NonNullable<Fixing['only']>): readonly Each[] {
  const isAsked = (file: string, line: number) => file === only.path && line === only.line;
  const exact = all.filter(({ path: file, line }) => isAsked(file, line));
  const isNear = ({ path: own, finding }: Target) =>
    finding.related?.some(({ path: file = own, range }) => isAsked(file, lineOf(report, file, { range })));
  return exact.length > 0 ? exact : all.filter(isNear).slice(0, 1);
}

/**
 * Sorts likely root causes first: calls that race with themselves at a line that other races also run. Fixing that line may fix the others
 * too.
 */
export function rootsFirst<Each extends { readonly finding: { readonly failure: Raced } }>(all: readonly Each[]): readonly Each[] {
  const failures = all.map(({ finding }) => finding.failure);
  const sharers = ({ finding: { failure } }: Each) => {
    const isThere = ({ place }: Raced['steps'][number]) => place?.path === failure.place.path && place.line === failure.place.line;
    return failure.calls.a === failure.calls.b ? failures.filter((other) => other !== failure && other.steps.some(isThere)).length : 0;
  };
  return [...all].sort((x, y) => sharers(y) - sharers(x));
}
