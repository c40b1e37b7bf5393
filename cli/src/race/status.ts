/** The status of a race as reports give it. */
import type { ScenarioResult, Status } from '../../../lab/race/result';

/** `info`: it reproduced a failure, but only of that severity. The lab goes on as after a pass, but no report calls it one. */
export type ShownStatus = Status | 'info';

export const shownStatusOf = ({ status, failures }: Pick<ScenarioResult, 'status' | 'failures'>): ShownStatus =>
  status === 'passed' && failures.length > 0 ? 'info' : status;

const shownStatuses: readonly ShownStatus[] = ['failed', 'info', 'passed', 'skipped', 'inconclusive', 'not-run'];

export const countRacesByStatus = (results: readonly ScenarioResult[]): Readonly<Record<string, number>> =>
  Object.fromEntries(shownStatuses.map((status) => [status, results.filter((result) => shownStatusOf(result) === status).length]));
