/** The JSON report of `netsplit race` (that of `check`, plus the scenarios), and the payloads of its events. See docs/lab/json.md. */
import type { RaceReport, ScenarioResult } from '../../../lab/race/result';
import type { PathFormatter } from '../files/shown-paths';
import { jsonReport } from '../format/json';
import { jsonOutline, jsonPlace } from '../lab/findings';
import type { Report } from '../output/report';
import { jsonFunctionCoverage } from './checked';
import { jsonFailure } from './failure';
import { raceFindingsOf } from './findings';
import { countRacesByStatus, shownStatusOf } from './status';
import { coverageLines, notesOn } from './text';

export function jsonRace(report: Report, race: RaceReport, shown: PathFormatter) {
  const { findings, summary, ...rest } = jsonReport(report);
  const details = raceFindingsOf(report).map(({ finding: { failure, occurrences, order, confirmed = [], samePlaces = [] } }) => ({
    race: {
      ...jsonFailure(failure, shown),
      order,
      scenarios: occurrences.map(({ source }) => source.scenario.id),
      ...(confirmed.length > 0 && { confirms: confirmed.map(({ rule, place }) => ({ rule, ...jsonPlace(place, shown) })) }),
      ...(samePlaces.length > 0 && { sameCause: samePlaces.map((place) => jsonPlace(place, shown)) }),
    },
  }));
  return {
    ...rest,
    findings: findings.map((finding, index) => ({ ...finding, ...details[index] })),
    scenarios: race.results.map((result) => jsonResult(result, shown)),
    unexercised: (race.unexercised ?? []).map(({ name, ...place }) => ({ name, ...jsonPlace(place, shown) })),
    ...jsonFunctionCoverage(race.checked, shown),
    coverage: coverageLines({ ...race, unexercised: [] }, shown),
    ...(race.stopped && { stopped: race.stopped }),
    summary: { ...summary, scenarios: countRacesByStatus(race.results) },
  };
}

export function jsonResult(result: ScenarioResult, shown: PathFormatter): object {
  const { scenario, failures, notCompared: _, refusal: __, reasonForAnyCall: ___, ...rest } = result;
  const [status, notes] = [shownStatusOf(result), notesOn(result)];
  return { ...jsonOutline(scenario, shown), ...rest, status, notes, failures: failures.map((failure) => jsonFailure(failure, shown)) };
}
