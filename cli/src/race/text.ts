/** The totals and the full coverage of `netsplit race`, which `--verbose` prints. */

import { isFor, option, whichLists } from '../../../core/lab/advice';
import { firstLineOf, sharedReasons } from '../../../core/lab/race-reasons';
import { countsOf } from '../../../core/text/collections';
import { countWithNoun } from '../../../core/text/words';
import type { RaceReport, ScenarioResult, Status } from '../../../lab/race/result';
import type { PathFormatter } from '../files/shown-paths';
import { firstLines } from '../lab/paint';
import { abbreviateList, describeStatusCounts } from '../lab/summary';
import { changedSinceLines, describeChangedSinceScope } from './change';
import { describeUnracedWrites, functionCoverageLines } from './checked';
import { crashPointsIn, isInterleaved, scheduleAndCrashCoverageLines } from './covered';
import { countRacesByStatus } from './status';

const maxListed = 10;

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
          `Never exercised: ${countWithNoun(unexercised.length, 'function')} that ${unexercised.length === 1 ? 'writes' : 'write'}. Race one with ${option('call')}.`,
        ]
      : []),
    ...truncateList(
      unexercised.map(({ name, path, line }) => `  ${name}  ${shown(path)}:${line}`),
      isFor('terminal') ? 30 : Infinity,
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
    return `Not reported without ${option('accept', 'none')}: ${failureKindTexts[kind] ?? 'the state is that of no serial order'} (${some}).`;
  });
}

/** Returns a line for each scenario that passed because the overlap made a valid call fail. */
export function refusalLines(results: readonly ScenarioResult[]): readonly string[] {
  const lines = results.flatMap(({ status, scenario, refusal }) => (status === 'passed' && refusal ? `${scenario.name}: ${refusal}` : []));
  return truncateList([...new Set(lines)]);
}

export const notesOn = ({ refusal, notes, notCompared = [] }: ScenarioResult): readonly string[] => [
  ...(refusal ? [refusal] : []),
  ...notes,
  ...notComparedNotes(notCompared),
];

function notComparedNotes(values: readonly string[], most = values.length): readonly string[] {
  const more = values.length > most ? whichLists('--format json') : '';
  return values.length > 0 ? [`Not compared, because they differ from run to run: ${abbreviateList(values, most)}${more}.`] : [];
}

/** Returns the scenarios' notes without duplicates, the most frequent first, and one for all values that were not compared. */
function scenarioNotes(results: readonly ScenarioResult[]): readonly string[] {
  const distinct = (texts: readonly string[]) => [...countsOf(texts)].sort((a, b) => b[1] - a[1]).map(([text]) => text);
  return [
    ...truncateList(distinct(results.flatMap(({ notes }) => notes))),
    ...notComparedNotes(distinct(results.flatMap(({ notCompared = [] }) => notCompared)), maxListed),
  ];
}

export function truncateList(lines: readonly string[], most = maxListed): readonly string[] {
  return firstLines(lines, most, `${whichLists('--format json')}.`);
}
