/** The short summary of `netsplit race`. The long one is in `text.ts`. */
import { groupBy } from '../../../core/elixir/facts';
import { capital, counted, shortened } from '../../../core/text/words';
import type { RaceReport, ScenarioResult } from '../../../lab/race/result';
import type { LeftOutReason } from '../../../lab/race/scenario';
import type { Shown } from '../files/shown-paths';
import { firstOf, hiddenIn, paragraphs, type Row, rowLines } from '../lab/summary';
import { amountsOf, describeAmounts } from '../lab/text';
import type { Report } from '../output/report';
import { type Colours, oneLine } from '../terminal/text';
import { describeChange } from './change';
import { because } from './checked';
import { isInterleaved } from './covered';
import { raceFindingsOf } from './findings';
import { acceptedLines, findingTexts, maskedPrefix } from './text';

/** `known` means that the scenario failed, but a baseline, a comment or the configuration hides its finding. */
const order = ['failed', 'inconclusive', 'fixed', 'known', 'passed', 'not-run', 'skipped'] as const;

type Judged = Omit<ScenarioResult, 'status'> & { readonly status: (typeof order)[number] };

export interface RaceSummary {
  readonly race: RaceReport;
  readonly report: Report;
  readonly results: readonly Judged[];
}

const mostRows = 10;

/** `unfixed` is the report before any edit was applied. */
export function summarise(race: RaceReport, report: Report, unfixed: Report = report): RaceSummary {
  const idsIn = (some: Report) =>
    new Set(
      raceFindingsOf(some).flatMap(({ finding }) =>
        finding.occurrences.flatMap(({ failure, source }) => (failure.severity === 'info' ? [] : source.scenario.id)),
      ),
    );
  const [left, found] = [idsIn(report), idsIn(unfixed)];
  const results = race.results.map((result): Judged => {
    const { id } = result.scenario;
    return result.status !== 'failed' || left.has(id) ? result : { ...result, status: found.has(id) ? 'fixed' : 'known' };
  });
  return { race, report, results: results.sort((a, b) => order.indexOf(a.status) - order.indexOf(b.status)) };
}

export function formatSummary(summary: RaceSummary, shown: Shown, colours: Colours, width: number): string {
  const { race, report } = summary;
  return paragraphs([
    ...findingTexts(report, shown, colours, width).map((text) => [text]),
    rowLines(rowsOf(summary), colours),
    [...gapsOf(race, shown).map(oneLine), colours.bold(oneLine(report.conclusion ?? ''))],
  ]);
}

/** Returns a row per scenario. A long run omits passes, known failures, and optional scenarios without a result. */
function rowsOf({ race, results }: RaceSummary): readonly Row[] {
  const isMinor = ({ status, scenario }: Judged) =>
    status === 'passed' ||
    status === 'known' ||
    race.checked.unchecked ||
    (scenario.optional && (status === 'skipped' || status === 'not-run'));
  const rows = results
    .filter((result) => results.length <= mostRows || !isMinor(result))
    .map((result) => ({ status: result.status, name: shortened(result.scenario.name, 120), remark: remarkOn(result, race) }));
  return [...groupBy(rows, (row) => JSON.stringify(row)).values()].flatMap((same) =>
    same.slice(0, 1).map((row) => (same.length > 1 ? { ...row, name: `${row.name} (${same.length} races)` } : row)),
  );
}

function remarkOn({ status, reason, scenario, schedules, crashes = 0, returned }: Judged, { checked }: RaceReport): string | undefined {
  if (status !== 'passed') return reason === checked.unchecked ? undefined : reason?.split('\n')[0];
  return [
    scenario.crashes !== 'only' && counted(schedules, 'order'),
    crashes > 0
      ? `killed at ${counted(crashes, 'point')} and retried`
      : scenario.crashes === 'only' && 'it has no halfway point to be killed at',
    returned && (returned.a === returned.b ? `both calls returned ${returned.a}` : `the calls returned ${returned.a} and ${returned.b}`),
  ]
    .filter(Boolean)
    .join('; ');
}

/** Reasons that do not count as coverage gaps, because the user asked for them or cannot act on them. */
const noGaps: readonly LeftOutReason[] = ['other-shard', 'unchanged', 'startup'];

/** Matches notes that are only statistics of the run, which the short summary omits. */
const routineNote = /^(?:Recorded .* tests?\.$|Of \d+ pairs? |Not crashed: )/;

function notRaced({ unexercised = [], checked }: RaceReport, shown: Shown): readonly string[] {
  const leftOut = (checked.writes?.leftOut ?? [])
    .filter(({ reason, isOwnTable, name = '' }) => !noGaps.includes(reason) && isOwnTable !== false && !checked.functions.includes(name))
    .map((group) => ({
      name:
        group.name ??
        (group.place ? `${shown(group.place.path)}:${group.place.line}` : `writes to ${group.tables.join(' and ') || 'the database'}`),
      why:
        group.detail?.split(/\.(?: |$)/)[0] ||
        because(group)
          .replace(/^they /, 'the writes ')
          .replace(/^their scenario/, 'the race')
          .replace(/^their /, 'the '),
    }));
  const all = [...unexercised.map(({ name }) => ({ name, why: 'no write in any test that ran' })), ...leftOut];
  return [...groupBy(all, ({ why }) => why)].map(
    ([why, own]) => `${firstOf([...new Set(own.map(({ name }) => shortened(name, 80)))], 3)} (${shortened(why, 100)})`,
  );
}

/** Returns the coverage gaps of this run that the user can act on. */
export function gapsOf(race: RaceReport, shown: Shown): readonly string[] {
  const missed = notRaced(race, shown);
  const passed = race.results.filter(({ status }) => status === 'passed');
  const unobserved = passed.filter(({ notes }) => notes.some((note) => note.startsWith(maskedPrefix) && / observe\b/.test(note)));
  return [
    ...(unobserved.length > 0
      ? [
          `Not compared: what differs from run to run in the \`observe\` of ${firstOf(
            unobserved.map(({ scenario }) => scenario.name),
            2,
          )}.`,
        ]
      : []),
    ...(missed.length > 0 ? [`Not raced: ${missed.slice(0, 4).join('; ')}${missed.length > 4 ? '; and others' : ''}.`] : []),
    ...acceptedLines(race.results),
    ...race.notes.filter((note) => !routineNote.test(note)),
  ];
}

export function verdictOf(summary: RaceSummary): string {
  const { race, report, results } = summary;
  const { change, unchecked } = race.checked;
  if (unchecked) return "Inconclusive: the application's code went unchecked.";
  const rest = [
    describeAmounts(amountsOf(['inconclusive', 'not-run', 'skipped'], results)),
    change && describeChange(change, results.length > 0),
  ];
  return `${[outcomeOf(summary) + hiddenIn(report), ...rest].filter(Boolean).join('; ')}.${reachOf(race)}`;
}

function outcomeOf({ race, results }: RaceSummary): string {
  // A left-out group with no statements is a request or event whose write was raced without the check before it, so "All" would overstate.
  const isWhole = !race.checked.writes?.leftOut.some(({ reason, statements }) => statements === 0 && !noGaps.includes(reason));
  const { failed = 0, passed = 0, fixed = 0, known = 0 } = amountsOf(order, results);
  const kind = results.every(({ scenario }) => scenario.place?.path.endsWith('.race.exs')) ? 'saved race' : 'race';
  const share = (amount: number) =>
    results.length === 1
      ? `The ${kind}`
      : `${amount === results.length && isWhole ? 'All' : `${amount} of`} ${counted(results.length, kind)}`;
  if (failed > 0) return `${share(failed)} ${fixed > 0 ? 'failed and got no fix' : 'failed'}`;
  if (fixed + known > 0) return `No ${fixed > 0 ? 'other' : 'new'} failure`;
  if (passed > 0) return `${share(passed)} passed`;
  return results.length === 0 ? 'No race ran' : 'No race has a result';
}

/** Returns a sentence on how many of the writing functions were raced. Only for `--from-tests`, which aims to race them all. */
function reachOf(race: RaceReport): string {
  const {
    writes,
    writers: { raced, total },
  } = race.checked;
  if (!writes || raced === 0 || !race.results.some(isInterleaved)) return '';
  if (raced === total && notRaced(race, String).length > 0) return '';
  const which = total === 1 ? 'the one function that writes' : `${raced === total ? 'all' : `${raced} of`} ${total} functions that write`;
  return ` ${capital(which)} ${raced === 1 ? 'was' : 'were'} raced, two calls at a time, with your tests' data.`;
}
