/** Turns a run of `netsplit race` into findings, and into the problems that made it inconclusive. */
import { callName } from '../../../core/lab/race-calls';
import { nothingJudgedMessage } from '../../../core/lab/race-reasons';
import type { Place } from '../../../lab/history/place';
import type { RaceFailure, RaceReport, ScenarioResult } from '../../../lab/race/result';
import type { Problem } from '../lab/command';
import { type LabFinding, labFindingsOf, type Occurrence } from '../lab/findings';
import { byPriority, type Report, severities } from '../output/report';

export interface RaceFinding extends LabFinding<RaceFailure, ScenarioResult> {
  /** The findings of `check` that this failure confirms. */
  readonly confirmed?: readonly { readonly rule: string; readonly place: Place }[];
  /** Other locations that fail for the same cause. Their failures are included in `occurrences`. */
  readonly samePlaces?: readonly Place[];
  /** The sentences on `samePlaces` and `confirmed` that the finding's message adds to the failure's. */
  readonly remarks?: readonly string[];
}

export const raceFindingsOf: (report: Report) => readonly { readonly path: string; readonly finding: RaceFinding }[] = labFindingsOf;

export const bySeriousness = (a: RaceFinding, b: RaceFinding): number =>
  bySeverity(a, b) || byPriority(a, b) || Number(hasDifferentCalls(b)) - Number(hasDifferentCalls(a)) || a.failure.rank - b.failure.rank;

const hasDifferentCalls = ({ failure }: RaceFinding): boolean => failure.callsDiffer === true && !failure.isOnlyLog;

const bySeverity = (a: Pick<RaceFailure, 'severity'>, b: Pick<RaceFailure, 'severity'>) =>
  severities.indexOf(a.severity) - severities.indexOf(b.severity);

export const mostSeriousFirst = (report: Report) => [...raceFindingsOf(report)].sort((a, b) => bySeriousness(a.finding, b.finding));

export function occurrencesOf({ results }: RaceReport): readonly Occurrence<RaceFailure, ScenarioResult>[] {
  return results
    .flatMap((source) =>
      source.failures.map((failure) => ({
        failure,
        source,
        related: relatedLocationsOf(failure),
        ...suppressionPlacesOf(failure),
      })),
    )
    .sort((a, b) => bySeverity(a.failure, b.failure) || a.failure.rank - b.failure.rank || a.failure.steps.length - b.failure.steps.length);
}

/** Returns the other places at which a comment or a baseline can silence the failure. */
export function suppressionPlacesOf({ formerPlace, conflicts, write }: RaceFailure): Pick<Occurrence, 'formerPlace' | 'declared'> {
  return { formerPlace: formerPlace ?? conflicts?.plug ?? write, declared: write };
}

function relatedLocationsOf({ steps, nodes, write, isRetry, conflicts }: RaceFailure): Occurrence['related'] {
  const related = steps.flatMap(({ side, node, label, place }, index) =>
    place ? [{ message: `Step ${index + 1}, ${callName(side, isRetry)}${nodes === 2 ? ` on node ${node}` : ''}: ${label}`, place }] : [],
  );
  if (conflicts?.plug) related.push({ message: 'The read before the action', place: conflicts.plug });
  const isStep = related.some(({ place }) => place.path === write?.path && place.line === write.line);
  return write && !isStep ? [...related, { message: 'The write', place: write }] : related;
}

/** Returns the reasons that the run is inconclusive. An optional scenario that did not fit in the time budget is not one. */
export function problemsOf({ results, stopped, checked }: RaceReport, isShard: boolean): readonly Problem[] {
  const inconclusive = results.flatMap(({ status, reason = '', scenario: { name, place } }) =>
    status === 'inconclusive' ? [{ message: results.length > 1 ? `${name}: ${reason}` : reason, place }] : [],
  );
  const missed = results.find(({ status, scenario }) => status === 'not-run' && (stopped !== 'time-budget' || !scenario.optional));
  const problems = [...inconclusive, ...(missed ? [{ message: `not all scenarios ran: ${missed.reason}` }] : [])];
  const isJudged = results.some(({ status }) => status === 'passed' || status === 'failed');
  if (problems.length > 0 || isJudged || (isShard && !stopped) || (checked.change && results.length === 0)) return problems;
  return [{ message: nothingJudgedMessage(results) }];
}
