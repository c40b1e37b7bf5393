/** The view of `netsplit race`. */
import { isFor } from '../../../core/lab/advice';
import type { FindingView, ResultView, RunView } from '../../../core/picture/view';
import { placeText } from '../../../core/picture/view-lines';
import { countWithNoun } from '../../../core/text/words';
import type { ScenarioResult } from '../../../lab/race/result';
import type { Scenario } from '../../../lab/race/scenario';
import type { PathFormatter } from '../files/shown-paths';
import { findingViews, jsonPlace, shownPlace } from '../lab/findings';
import { failureView } from './failure';
import { bySeriousness, mostSeriousFirst, type RaceFinding, raceFindingsOf } from './findings';
import { mayHaveEdits } from './fix/next-command';
import { overviewRows } from './overview';
import { shownStatusOf } from './status';
import { coverageGapsOf, maxRowsInFull, type RaceSummary, remarkOn, rowsOf, verdictOf } from './summary';
import { coverageLines, describeScenarioTotals, notesOn, truncateList } from './text';
import { describeBudgetCoverage } from './unfinished';

const maxOtherScenariosShown = 3;
/** If the findings take about this many lines, only the first `findingsInFull` are printed with their steps. */
const maxLinesInFull = 200;
const findingsInFull = 3;

/** `keepFullReport` saves the view of `--verbose` and returns its path. Findings lose their steps only if that succeeds. */
export function raceView(summary: RaceSummary, shown: PathFormatter, keepFullReport?: (view: RunView) => string | undefined): RunView {
  const { race, report, results } = summary;
  const full = verboseRaceView(summary, shown);
  const { findings } = full;
  const length = findings.reduce((sum, { failure }) => sum + 10 + Math.min(failure.steps.length, 40) + failure.differences.length, 0);
  const file = findings.length > findingsInFull && length > maxLinesInFull ? keepFullReport?.(full) : undefined;
  const gaps = coverageGapsOf(race, shown);
  const notes = [
    ...new Set([...gaps, ...(isFor('terminal') ? [] : full.coverage)]),
    ...(file ? [`The steps of all ${findings.length} findings, and the full coverage, are in ${file}`] : []),
  ];
  const listed = mostSeriousFirst(report).filter(
    ({ finding }) => file || finding.severity !== 'info' || finding.failure.severity !== 'info',
  );
  const hasOverview = isFor('terminal') && listed.length >= (results.length > maxRowsInFull ? 1 : 2);
  const overview = {
    title: listed.length > 1 ? `${listed.length} findings, the most serious first:` : undefined,
    rows: overviewRows(listed),
  };
  const budget = describeBudgetCoverage(race);
  // After a failure, the next step is about that failure. Otherwise it says how to go on.
  const hasFailure = results.some(({ status }) => status === 'failed' || status === 'fixed');
  return {
    opening: budget && findings.length > 0 ? [{ title: budget }] : [],
    findings,
    ...(file && { findingsInFull }),
    sections: [{ rows: rowsOf(summary) }, ...(hasOverview ? [{ notes }, overview] : [])],
    notes: hasOverview ? [] : notes,
    verdict: verdictOf(summary),
    startsWithVerdict: budget !== undefined && findings.length === 0,
    afterword: hasFailure && report.howToGoOn ? [report.howToGoOn] : [],
    coverage: isFor('terminal') ? gaps : full.coverage,
    unchecked: full.unchecked,
  };
}

export function verboseRaceView({ race, report }: RaceSummary, shown: PathFormatter): RunView {
  const findings = findingViews(raceFindingsOf(report), bySeriousness, (finding) => findingParts(finding, shown));
  const coverage = coverageLines(race, shown);
  // List passing race files by name: a user who has just fixed one will look for it.
  const passed = race.results.filter((result) => shownStatusOf(result) === 'passed' && result.scenario.place?.path.endsWith('.race.exs'));
  const fixAdvice = !race.fixes && mayHaveEdits(report) ? ['Run it again with --diff to look for a fix, or with --fix to apply one.'] : [];
  return {
    findings,
    sections: [
      { notes: fixAdvice },
      { notes: findings.length > 0 ? truncateList(passed.map(({ scenario }) => `Passed: ${scenarioText(scenario, shown)}`)) : [] },
    ],
    verdict: describeScenarioTotals(race),
    afterword: [...coverage, ...(report.howToGoOn ? [report.howToGoOn] : [])],
    coverage,
    unchecked: race.checked.unchecked,
  };
}

const scenarioText = ({ name, place }: Scenario, shown: PathFormatter): string =>
  place ? `${name} (${placeText(shownPlace(place, shown))})` : name;

function findingParts(
  { failure, occurrences, confirmed = [], samePlaces = [], remarks = [] }: RaceFinding,
  shown: PathFormatter,
): Pick<FindingView, 'failure' | 'results' | 'sources' | 'sentences'> {
  const [first, ...others] = new Set(occurrences.map(({ source }) => scenarioText(source.scenario, shown)));
  const more = others.length > 0 ? `, and ${others.length} more ${samePlaces.length > 0 ? 'with this cause' : 'at this line'}` : '';
  return {
    failure: {
      ...failureView(failure, shown),
      confirms: confirmed.map(({ rule, place }) => ({ rule, ...shownPlace(place, shown) })),
      sameCause: samePlaces.map((place) => shownPlace(place, shown)),
    },
    sentences: [...failure.sentences, ...remarks],
    results: occurrences.map(({ source }) => source.scenario.id),
    sources: [`scenario: ${first}${more}`, ...others.slice(0, maxOtherScenariosShown).map((name) => `  ${name}`)],
  };
}

export function resultView(result: ScenarioResult, shown: PathFormatter): ResultView {
  const { scenario, reason, durationMs, failures, schedules, crashes, nodes, accepted } = result;
  const [{ id, name, place }, status] = [scenario, shownStatusOf(result)];
  const where = nodes.map((count) => (count === 1 ? 'on one node' : 'on two nodes')).join(' and ');
  const tried = [
    ...(nodes.length > 0 ? [`The two calls ran in ${countWithNoun(schedules, 'order')}, ${where}.`] : []),
    ...(crashes ? [`A call was killed at ${countWithNoun(crashes, 'point')}, and retried.`] : []),
    ...(accepted.length > 0 ? [`These kinds of failure occurred, and are accepted: ${accepted.join(', ')}.`] : []),
  ];
  return {
    ...{ id, name, status, reason, durationMs, ...jsonPlace(place, shown) },
    rows: [{ status, name, remark: reason ?? remarkOn({ ...result, status: 'passed' }) }],
    failures: failures.map((failure) => failureView(failure, shown)),
    notes: notesOn(result),
    tried: result.status === 'passed' ? tried : [],
  };
}
