/** The short summary of `netsplit race`. The long one is in `text.ts`. */
import { groupBy } from '../../../core/elixir/facts';
import { sharedReasons, withoutCallName } from '../../../core/lab/race-reasons';
import { capitalize, countWithNoun, truncateLine } from '../../../core/text/words';
import type { RaceReport, ScenarioResult } from '../../../lab/race/result';
import type { LeftOutReason } from '../../../lab/race/scenario';
import type { PathFormatter } from '../files/shown-paths';
import type { Problem } from '../lab/command';
import { abbreviateList, abbreviateReasons, describeHiddenFindings, joinParagraphs, rowLines, type SummaryRow } from '../lab/summary';
import { countByStatus, describeStatusCounts } from '../lab/text';
import type { Report } from '../output/report';
import { type Colours, oneLine } from '../terminal/text';
import { describeChangedSinceScope } from './change';
import { describeLeftOutReason } from './checked';
import { isInterleaved } from './covered';
import { mostSeriousFirst, raceFindingsOf } from './findings';
import { overviewLines } from './overview';
import { shownStatusOf } from './status';
import { acceptedFailureLines, findingTexts, refusalLines } from './text';
import { describeBudgetCoverage } from './unfinished';

/** `known` means that the scenario failed, but a baseline, a comment or the configuration hides its finding. */
const statusOrder = ['failed', 'inconclusive', 'fixed', 'known', 'info', 'passed', 'not-run', 'skipped'] as const;

type ReportedScenario = Omit<ScenarioResult, 'status'> & { readonly status: (typeof statusOrder)[number] };

export interface RaceSummary {
  readonly race: RaceReport;
  readonly report: Report;
  readonly results: readonly ReportedScenario[];
}

const maxRowsInFull = 10;
/** If the findings take more lines than this, only the first `findingsInFull` are printed with their steps. */
const maxLinesInFull = 200;
const findingsInFull = 3;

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

/** `keepFullReport` saves the whole report and returns its path. Findings lose their steps only if that succeeds. */
export function formatSummary(
  summary: RaceSummary,
  shown: PathFormatter,
  colours: Colours,
  width: number,
  keepFullReport?: () => string | undefined,
): string {
  const { race, report, results } = summary;
  const findings = mostSeriousFirst(report);
  const texts = findingTexts(report, shown, colours, width);
  const file = texts.length > findingsInFull && texts.join('\n').split('\n').length > maxLinesInFull ? keepFullReport?.() : undefined;
  const rows = rowLines(rowsOf(summary), colours);
  const gaps = coverageGapsOf(race, shown).map(oneLine);
  const verdict = colours.bold(oneLine(report.conclusion ?? ''));
  const coverage = describeBudgetCoverage(race);
  // After a failure, the last line is about that failure. Otherwise it says how to go on.
  const hasFailure = results.some(({ status }) => status === 'failed' || status === 'fixed');
  const goOn = hasFailure && report.howToGoOn ? [oneLine(report.howToGoOn)] : [];
  if (coverage && findings.length === 0) return joinParagraphs([[verdict], rows, [...gaps, ...goOn]]);

  const opening = [
    coverage ? [colours.bold(coverage)] : [],
    ...(file ? texts.slice(0, findingsInFull) : texts).map((text) => [text]),
    rows,
  ];
  const listed = findings.filter(({ finding }) => file || finding.severity !== 'info' || finding.failure.severity !== 'info');
  if (listed.length < (results.length > maxRowsInFull ? 1 : 2)) return joinParagraphs([...opening, [...gaps, verdict, ...goOn]]);
  const heading = listed.length > 1 ? [colours.bold(`${listed.length} findings, the most serious first:`)] : [];
  return joinParagraphs([
    ...opening,
    [...gaps, ...(file ? [oneLine(`The steps of all ${findings.length} findings, and the full coverage, are in ${file}`)] : [])],
    [...heading, ...overviewLines(listed, colours)],
    [verdict, ...goOn],
  ]);
}

/**
 * Returns a row per scenario, merging identical rows. A long list has only the scenarios that should have a result and lack one, with a row
 * for each reason. It is empty if no application code was checked.
 */
function rowsOf({ race, results }: RaceSummary): readonly SummaryRow[] {
  const isLong = results.length > maxRowsInFull;
  const lacksResult = ({ status, scenario }: ReportedScenario) =>
    status === 'inconclusive' || (!scenario.optional && (status === 'skipped' || status === 'not-run'));
  const rows = results
    .filter((result) => !isLong || (lacksResult(result) && !race.checked.unchecked))
    .map((result) => ({ status: result.status, name: truncateLine(result.scenario.name, 120), remark: remarkOn(result, race) }));
  return [...groupBy(rows, ({ status, name, remark }) => JSON.stringify([status, isLong || name, remark])).values()].flatMap((same) => {
    const others = isLong ? `and ${same.length - 1} more` : `(${same.length} races)`;
    return same.slice(0, 1).map((row) => (same.length > 1 ? { ...row, name: `${row.name} ${others}` } : row));
  });
}

function remarkOn(
  { status, reason, scenario, schedules, crashes = 0, returned }: ReportedScenario,
  { checked }: RaceReport,
): string | undefined {
  if (status === 'info') return 'it reproduced a failure of that severity';
  if (status !== 'passed') return reason === checked.unchecked ? undefined : reason?.split('\n')[0];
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
      why:
        firstSentenceOf(withoutCallName(group.detail ?? '')) ||
        describeLeftOutReason(group)
          .replace(/^they /, 'the writes ')
          .replace(/^their scenario/, 'the race')
          .replace(/^their /, 'the '),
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
