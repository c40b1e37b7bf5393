/** The text report of `netsplit race --verbose`: each failure with its two columns of steps, then the coverage notes. */

import { firstLineOf, sharedReasons } from '../../../core/lab/race-reasons';
import { countsOf } from '../../../core/text/collections';
import { countWithNoun } from '../../../core/text/words';
import type { RaceReport, ScenarioResult, Status } from '../../../lab/race/result';
import type { PathFormatter } from '../files/shown-paths';
import { describeStatusCounts } from '../lab/text';
import type { Report } from '../output/report';
import { type Colours, oneLine } from '../terminal/text';
import { changedSinceLines, describeChangedSinceScope } from './change';
import { describeUnracedWrites, functionCoverageLines } from './checked';
import { crashPointsIn, isInterleaved, scheduleAndCrashCoverageLines } from './covered';
import { findingText } from './failure';
import { mostSeriousFirst } from './findings';
import { findFixesAdvice } from './fix/next-command';
import { countRacesByStatus, shownStatusOf } from './status';

const maxListed = 10;

export function findingTexts(report: Report, shown: PathFormatter, colours: Colours, width: number): readonly string[] {
  return mostSeriousFirst(report).map(({ path, finding }) => findingText(report, path, finding, shown, colours, width));
}

export function formatRace(report: Report, race: RaceReport, shown: PathFormatter, colours: Colours, width: number): string {
  const texts = findingTexts(report, shown, colours, width).map((text) => `${text}\n\n`);
  // List passing race files by name: a user who has just fixed one will look for it.
  const passed = race.results.flatMap(({ scenario: { name, place }, ...result }) =>
    shownStatusOf(result) === 'passed' && place?.path.endsWith('.race.exs')
      ? [oneLine(`Passed: ${name} (${shown(place.path)}:${place.line})`)]
      : [],
  );
  if (!race.fixes) texts.push(...findFixesAdvice(report).map((line) => `${line}\n\n`));
  if (texts.length > 0 && passed.length > 0) texts.push(`${truncateList(passed).join('\n')}\n\n`);
  return `${texts.join('')}${[colours.bold(report.conclusion ?? ''), ...[...coverageLines(race, shown), ...(report.howToGoOn ? [report.howToGoOn] : [])].map(oneLine)].join('\n')}\n`;
}

/** Returns totals such as `3 scenarios, 40 schedules, 5 crash points: 1 failed, 2 passed.` */
export function describeScenarioTotals({ results, checked: { writes, change } }: RaceReport): string {
  const interleaved = results.filter(isInterleaved);
  const schedules = interleaved.reduce((sum, result) => sum + result.schedules, 0);
  const points = crashPointsIn(results);
  const size = [
    countWithNoun(results.length, 'scenario'),
    ...(interleaved.length > 0 ? [countWithNoun(schedules, 'schedule')] : []),
    ...(points > 0 || interleaved.length === 0 ? [countWithNoun(points, 'crash point')] : []),
  ].join(', ');
  const ran = results.length === 0 ? 'No scenario ran' : `${size}: ${describeStatusCounts(countRacesByStatus(results))}`;
  const leftOut = [change && describeChangedSinceScope(change, results.length > 0), describeUnracedWrites(writes)]
    .filter(Boolean)
    .join('; ');
  return `${ran}${leftOut ? `; ${leftOut}` : ''}.`;
}

/** Returns the full notes on what the run did and did not cover. */
export function coverageLines(
  { results, notes, checked, unexercised = [], areCrashesOff = false }: RaceReport,
  shown: PathFormatter,
): readonly string[] {
  const passed = results.filter(({ status }) => status === 'passed');
  const undone = (status: Status, title: string) =>
    sharedReasons(results.filter((result) => result.status === status)).map(
      ({ reason, count }) => `${title} (${count}): ${firstLineOf(reason)}`,
    );
  return [
    ...(checked.change ? changedSinceLines(checked.change, shown) : []),
    ...(passed.length > 0 || checked.unchecked || checked.writes
      ? functionCoverageLines(checked, shown, results.length > 0 && !results.some(isInterleaved))
      : []),
    ...refusalLines(results),
    ...acceptedFailureLines(results),
    ...scheduleAndCrashCoverageLines(results, areCrashesOff),
    ...scenarioNotes(results),
    ...truncateList(undone('skipped', 'Skipped')),
    ...undone('not-run', 'Not run'),
    ...notes,
    ...(unexercised.length > 0
      ? [
          `Never exercised: ${countWithNoun(unexercised.length, 'function')} that ${unexercised.length === 1 ? 'writes' : 'write'}. Race one with --call.`,
        ]
      : []),
    ...truncateList(
      unexercised.map(({ name, path, line }) => `  ${name}  ${shown(path)}:${line}`),
      30,
    ),
  ];
}

const failureKindTexts: Readonly<Record<string, string>> = {
  raises: 'a call can raise',
  hangs: 'a call can hang',
  answers: 'the calls can return what they do in no serial order',
};

/**
 * Lists the accepted kinds of failure that occurred in scenarios which did not fail. Names the scenarios, because a fix can introduce such
 * a failure.
 */
export function acceptedFailureLines(results: readonly ScenarioResult[]): readonly string[] {
  const unfailed = results.filter(({ status }) => status !== 'failed');
  return [...new Set(unfailed.flatMap(({ accepted }) => accepted))].sort().map((kind) => {
    const names = [...new Set(unfailed.flatMap(({ accepted, scenario }) => (accepted.includes(kind) ? scenario.name : [])))];
    const some = `${names.slice(0, 2).join('; ')}${names.length > 2 ? `; and ${names.length - 2} more` : ''}`;
    return `Not reported without --accept none: ${failureKindTexts[kind] ?? 'the state is that of no serial order'} (${some}).`;
  });
}

/** Returns a line for each scenario that passed because the overlap made a valid call fail. */
export function refusalLines(results: readonly ScenarioResult[]): readonly string[] {
  const lines = results.flatMap(({ status, scenario, refusal }) => (status === 'passed' && refusal ? `${scenario.name}: ${refusal}` : []));
  return truncateList([...new Set(lines)]);
}

export function notComparedNotes(values: readonly string[], most = values.length): readonly string[] {
  const more = values.length > most ? ` and ${values.length - most} more, which --format json lists` : '';
  return values.length > 0 ? [`Not compared, because they differ from run to run: ${values.slice(0, most).join(', ')}${more}.`] : [];
}

/** Returns the scenarios' notes without duplicates, and one for all values that were not compared. */
function scenarioNotes(results: readonly ScenarioResult[]): readonly string[] {
  const distinct = (texts: readonly string[]) => tally(texts).map(([text]) => text);
  return [
    ...truncateList(distinct(results.flatMap(({ notes }) => notes))),
    ...notComparedNotes(distinct(results.flatMap(({ notCompared = [] }) => notCompared)), maxListed),
  ];
}

/** Counts the occurrences of each text, most frequent first. */
function tally(texts: readonly string[]): readonly (readonly [string, number])[] {
  return [...countsOf(texts)].sort((a, b) => b[1] - a[1]);
}

function truncateList(lines: readonly string[], most = maxListed): readonly string[] {
  return lines.length <= most ? lines : [...lines.slice(0, most), `… and ${lines.length - most} more, which --format json lists.`];
}
