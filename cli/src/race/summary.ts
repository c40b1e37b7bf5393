/** The rows, gaps and verdict of `netsplit race`. The full coverage is in `text.ts`. */

import { groupBy } from '../../../core/elixir/facts';
import { isFor } from '../../../core/lab/advice';
import { sharedReasons } from '../../../core/lab/race-reasons';
import type { Row } from '../../../core/picture/view';
import { capitalize, countWithNoun, truncateLine } from '../../../core/text/words';
import type { RaceReport, ScenarioResult } from '../../../lab/race/result';
import type { LeftOutReason } from '../../../lab/race/scenario';
import type { PathFormatter } from '../files/shown-paths';
import type { Problem } from '../lab/command';
import { abbreviateList, abbreviateReasons, countByStatus, describeHiddenFindings, describeStatusCounts } from '../lab/summary';
import type { Report } from '../output/report';
import { describeChangedSinceScope } from './change';
import { describeLeftOutReason } from './checked';
import { isInterleaved } from './covered';
import { raceFindingsOf } from './findings';
import { shownStatusOf } from './status';
import { acceptedFailureLines, refusalLines } from './text';
import { describeBudgetCoverage } from './unfinished';

/** `known` means that the scenario failed, but a baseline, a comment or the configuration hides its finding. */
const statusOrder = ['failed', 'inconclusive', 'fixed', 'known', 'info', 'passed', 'not-run', 'skipped'] as const;

type ReportedScenario = Omit<ScenarioResult, 'status'> & { readonly status: (typeof statusOrder)[number] };

export interface RaceSummary {
  readonly race: RaceReport;
  readonly report: Report;
  readonly results: readonly ReportedScenario[];
}

export const maxRowsInFull = 10;

/**
 * Sorts the scenarios by status, and marks failed ones as `fixed` or `known` if `report` no longer has their finding. `unfixed` is the
 * report before any edit was applied.
 */
export function summarise(race: RaceReport, report: Report, unfixed: Report = report): RaceSummary {
  const idsIn = (some: Report) =>
    new Set(
      raceFindingsOf(some).flatMap(({ finding }) =>
        finding.occurrences.flatMap(({ failure, source }) => (failure.severity === 'info' ? [] : source.scenario.id)),
      ),
    );
  const [left, found] = [idsIn(report), idsIn(unfixed)];
  const results = race.results.map((result): ReportedScenario => {
    const { id } = result.scenario;
    if (result.status !== 'failed' || left.has(id)) return { ...result, status: shownStatusOf(result) };
    return { ...result, status: found.has(id) ? 'fixed' : 'known' };
  });
  return { race, report, results: results.sort((a, b) => statusOrder.indexOf(a.status) - statusOrder.indexOf(b.status)) };
}

/**
 * Returns a row per scenario, merging identical rows. A long list has only the scenarios that should have a result and lack one, with a row
 * for each reason. It is empty if no application code was checked.
 */
export function rowsOf({ race, results }: RaceSummary): readonly Row[] {
  const isLong = results.length > maxRowsInFull;
  const lacksResult = ({ status, scenario }: ReportedScenario) =>
    status === 'inconclusive' || (!scenario.optional && (status === 'skipped' || status === 'not-run'));
  const rows = results
    .filter((result) => !isLong || (lacksResult(result) && !race.checked.unchecked) || (result.status === 'passed' && isFor('assistant')))
    .map((result) => ({
      status: result.status,
      name: truncateLine(result.scenario.name, 120),
      remark: result.reason === race.checked.unchecked && result.reason ? undefined : remarkOn(result),
    }));
  return [...groupBy(rows, ({ status, name, remark }) => JSON.stringify([status, isLong || name, remark])).values()].flatMap((same) => {
    const others = isLong ? `and ${same.length - 1} more` : `(${same.length} races)`;
    return same.slice(0, 1).map((row) => (same.length > 1 ? { ...row, name: `${row.name} ${others}` } : row));
  });
}

export function remarkOn({ status, reason, scenario, schedules, crashes = 0, returned }: ReportedScenario): string | undefined {
  if (status === 'info') return 'it reproduced a failure of that severity';
  if (status !== 'passed') return reason?.split('\n')[0];
  return [
    scenario.crashes !== 'only' && countWithNoun(schedules, 'order'),
    crashes > 0
      ? `killed at ${countWithNoun(crashes, 'point')} and retried`
      : scenario.crashes === 'only' && 'it has no halfway point to be killed at',
    returned && (returned.a === returned.b ? `both calls returned ${returned.a}` : `the calls returned ${returned.a} and ${returned.b}`),
  ]
    .filter(Boolean)
    .join('; ');
}

/** Reasons that do not count as coverage gaps, because the user asked for them or cannot act on them. */
const nonGapReasons: readonly LeftOutReason[] = ['other-shard', 'unchanged', 'startup'];

const firstSentenceOf = (reason: string): string => reason.split(/\.(?:\s|$)/)[0] ?? '';

function describeUnracedFunctions({ unexercised = [], checked }: RaceReport, shown: PathFormatter): readonly string[] {
  const leftOut = (checked.writes?.leftOut ?? [])
    .filter(
      ({ reason, isOwnTable, name = '' }) => !nonGapReasons.includes(reason) && isOwnTable !== false && !checked.functions.includes(name),
    )
    .map((group) => ({
      name:
        group.name ??
        (group.place ? `${shown(group.place.path)}:${group.place.line}` : `writes to ${group.tables.join(' and ') || 'the database'}`),
      why: firstSentenceOf(group.detailForAnyCall ?? group.detail ?? '') || describeLeftOutReason(group, true),
    }));
  const all = [...unexercised.map(({ name }) => ({ name, why: 'no write in any test that ran' })), ...leftOut];
  return [...groupBy(all, ({ why }) => why)].map(
    ([why, own]) => `${abbreviateList([...new Set(own.map(({ name }) => truncateLine(name, 80)))], 3)} (${truncateLine(why, 160)})`,
  );
}

/** Joins the reasons if they are short. Otherwise each gets a line. */
function notRacedLines(reasons: readonly string[]): readonly string[] {
  const joined = reasons.join('; ');
  return (joined.length > 240 ? reasons : [joined]).filter(Boolean).map((text) => `Not raced: ${text}.`);
}

/** Returns the coverage gaps of this run that the user can act on. */
export function coverageGapsOf(race: RaceReport, shown: PathFormatter): readonly string[] {
  const missed = describeUnracedFunctions(race, shown);
  const passed = race.results.filter(({ status }) => status === 'passed');
  const unobserved = passed.filter(({ notCompared = [] }) => notCompared.some((path) => /^observe\b/.test(path)));
  return [
    ...(unobserved.length > 0
      ? [
          `Not compared: what differs from run to run in the \`observe\` of ${abbreviateList(
            unobserved.map(({ scenario }) => scenario.name),
            2,
          )}.`,
        ]
      : []),
    ...notRacedLines(missed),
    ...refusalLines(race.results),
    ...acceptedFailureLines(race.results),
    ...race.notes.filter((note) => !race.statistics?.includes(note)),
  ];
}

/** `problems` are those that keep the run from passing. */
export function whyInconclusive({ results }: RaceSummary, problems: readonly Problem[]): string | undefined {
  if (problems.length === 0 || results.some(({ status }) => status === 'failed')) return undefined;
  const reasons = sharedReasons(results.filter(({ status }) => status === 'inconclusive')).map(({ reason }) => reason);
  return abbreviateReasons(reasons.length > 0 ? reasons : problems.map(({ message }) => message));
}

export function verdictOf(summary: RaceSummary): string {
  const { race, report, results } = summary;
  const { change, unchecked } = race.checked;
  if (unchecked) return "The application's code went unchecked.";
  const rest = [
    describeStatusCounts(countByStatus(['inconclusive', 'not-run', 'skipped'], results)),
    change && describeChangedSinceScope(change, results.length > 0),
  ];
  return `${[outcomeOf(summary) + describeHiddenFindings(report), ...rest].filter(Boolean).join('; ')}.${describeSkipping(race)}${describeFunctionCoverage(race)}`;
}

/** Returns a sentence with the commonest reason for skipping, if some scenarios were judged but most of those that ran were skipped. */
function describeSkipping({ results }: RaceReport): string {
  const ran = results.filter(({ status }) => status !== 'not-run');
  const skipped = ran.filter(({ status }) => status === 'skipped');
  const [commonest] = sharedReasons(skipped);
  if (!commonest || skipped.length === ran.length || skipped.length <= ran.length / 2) return '';
  return ` In ${commonest.count} of the skipped, ${truncateLine(firstSentenceOf(commonest.reason), 200)}.`;
}

function outcomeOf({ race, results }: RaceSummary): string {
  // Do not claim "All" if a left-out group has no statements. Such a group is a request or event whose write was raced without the check
  // that precedes it.
  const isWhole = !race.checked.writes?.leftOut.some(({ reason, statements }) => statements === 0 && !nonGapReasons.includes(reason));
  const { failed = 0, info = 0, passed = 0, fixed = 0, known = 0 } = countByStatus(statusOrder, results);
  const kind = results.every(({ scenario }) => scenario.place?.path.endsWith('.race.exs')) ? 'saved race' : 'race';
  const share = (amount: number) =>
    results.length === 1
      ? `The ${kind}`
      : `${amount === results.length && isWhole ? 'All' : `${amount} of`} ${countWithNoun(results.length, kind)}`;
  if (failed > 0) return `${share(failed)} ${fixed > 0 ? 'failed and got no fix' : 'failed'}`;
  if (info > 0) return `${share(info)} reproduced a failure of severity \`info\``;
  if (fixed + known > 0) return `No ${fixed > 0 ? 'other' : 'new'} failure`;
  if (passed > 0) return `${share(passed)} passed`;
  return results.length === 0 ? 'No race ran' : 'No race has a result';
}

/** Returns a sentence on how many of the writing functions were raced. Only for `--from-tests`, which aims to race them all. */
function describeFunctionCoverage(race: RaceReport): string {
  const {
    writes,
    writers: { raced, total },
  } = race.checked;
  if (!writes || raced === 0 || describeBudgetCoverage(race) || !race.results.some(isInterleaved)) return '';
  if (raced === total && describeUnracedFunctions(race, String).length > 0) return '';
  const which = total === 1 ? 'the one function that writes' : `${raced === total ? 'all' : `${raced} of`} ${total} functions that write`;
  return ` ${capitalize(which)} ${raced === 1 ? 'was' : 'were'} raced, two calls at a time, with your tests' data.`;
}
