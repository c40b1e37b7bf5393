/**
 * The text report of `netsplit drill --from-tests`: each failure with its steps by node, a line per store, the verdict, and the next step.
 */
import { groupBy } from '../../../../core/elixir/facts';
import { countWithNoun, truncateLine } from '../../../../core/text/words';
import type { Place } from '../../../../lab/history/place';
import type { ShownStep, TestDrillReport, TestWithReason } from '../../../../lab/two-nodes/result';
import type { PathFormatter } from '../../files/shown-paths';
import { namesAllowFlag } from '../../lab/blocked';
import { abbreviateReasons } from '../../lab/summary';
import { findingHead } from '../../lab/text';
import { designCommandOf } from '../../output/design-command';
import type { Report } from '../../output/report';
import { type Colours, noColours, oneLine } from '../../terminal/text';
import { adviceForStore } from './advice';
import {
  hasTwoNodeVerdict,
  problemsOf,
  type ShownStore,
  type StoreFinding,
  type SummaryOptions,
  storeFindingsOf,
  storesOf,
} from './findings';
import { nextStep } from './next-command';

const formatLocation = ({ path, line }: Place, shown: PathFormatter) => `${shown(path)}:${line}`;

export function formatTestDrill(
  report: Report,
  run: TestDrillReport,
  asked: SummaryOptions,
  shown: PathFormatter,
  colours: Colours,
  width: number,
): string {
  const rank = ({ failure }: StoreFinding) => run.failures.indexOf(failure);
  const findings = [...storeFindingsOf(report)].sort((a, b) => rank(a.finding) - rank(b.finding));
  const blocks = [
    ...findings.flatMap(({ path, finding }) => [
      findingHead(report, path, finding, colours),
      ...failureDetailBlocks(finding, shown, colours, width),
    ]),
    storeLines(storesOf(report, run), shown, colours),
    coverageGapLines(run, shown, asked.isVerbose ? Infinity : undefined),
    [colours.bold(report.conclusion ?? ''), oneLine(nextStep(report, run, asked, shown))],
  ];
  return `${blocks.flatMap((lines) => lines.join('\n') || []).join('\n\n')}\n`;
}

function failureDetailBlocks(finding: StoreFinding, shown: PathFormatter, colours: Colours, width: number): readonly (readonly string[])[] {
  const { failure } = finding;
  const { store, test, details } = failure;
  const design = designCommandOf(finding);
  const lines = [...details, `remedy: ${adviceForStore(failure)}`, ...(design ? [`design: ${design.command}`] : [])];
  const places = [
    ...(store.declared ? [`store: ${store.name} (${formatLocation(store.declared, shown)})`] : []),
    `test: ${test.name} (${formatLocation(test, shown)})`,
  ];
  return [
    stepLines(failure.steps, shown, colours, width),
    [...lines.map((text) => `  ${oneLine(text)}`), ...places.map((text) => colours.dim(`  ${oneLine(text)}`))],
  ];
}

/** Lays out the steps in one column per node, wrapping each within its column. */
function stepLines(steps: readonly ShownStep[], shown: PathFormatter, colours: Colours, width: number): readonly string[] {
  const gutter = String(steps.length).length + 2;
  const most = Math.max(20, Math.floor((Math.min(width, 120) - gutter - 5) / 2));
  const piece = new RegExp(String.raw`\S.{0,${most - 1}}(?= |$)|\S+`, 'g');
  const rows = steps.flatMap(({ node, text, place }, index) => {
    const where = place ? oneLine(formatLocation(place, shown)) : '';
    const lines = node ? (`${oneLine(text)}  ${where}`.match(piece) ?? []) : [`── ${oneLine(text)} ──`];
    return lines.map((line, row) => ({ number: row === 0 ? String(index + 1) : '', node, line: line.trimEnd(), where }));
  });
  const indent = Math.max('node a'.length, ...rows.map(({ node, line }) => (node === 'a' ? Math.min(line.length, most) : 0))) + 3;
  return [
    colours.bold(`${' '.repeat(gutter + 2)}${'node a'.padEnd(indent)}node b`),
    ...rows.map(
      ({ number, node, line, where }) =>
        `${colours.dim(number.padStart(gutter))}  ${' '.repeat(node === 'b' ? indent : 0)}${line.replace(where, (text) => colours.dim(text))}`,
    ),
  ];
}

function storeLines(stores: readonly ShownStore[], shown: PathFormatter, colours: Colours): readonly string[] {
  const paints: Partial<Record<ShownStore['status'], Colours['dim']>> = {
    failed: colours.red,
    passed: colours.green,
    inconclusive: colours.yellow,
  };
  const width = Math.max(0, ...stores.map(({ status }) => status.length));
  return stores.map(({ status, name, reason, written, declared }) => {
    const place = written ?? declared;
    const why = reason ?? (status === 'not-crossed' ? 'a request changes it, and no tested request reads that change' : undefined);
    const word = (paints[status] ?? String)(status.replace('-', ' ').padEnd(width));
    return `  ${word}  ${oneLine(`${name}${place ? ` (${formatLocation(place, shown)})` : ''}${why ? `: ${why}` : ''}`)}`;
  });
}

/** Lists the tests that gave no result (already failing, inconclusive or not run), followed by the run's notes. */
function coverageGapLines(
  { tests: { ran, failing, inconclusive, notRun }, notes, stopped }: TestDrillReport,
  shown: PathFormatter,
  mostReasons = 3,
): readonly string[] {
  const byReason = (title: string, tests: readonly TestWithReason[]) => {
    const lineOf = ({ reason }: TestWithReason) =>
      namesAllowFlag(reason) ? reason : truncateLine(reason.trim().split('\n')[0] ?? '', 200);
    const groups = [...groupBy(tests, lineOf)].sort(([, a], [, b]) => b.length - a.length);
    const more = groups.slice(mostReasons).flatMap(([, own]) => own).length;
    return [
      ...(tests.length > 0 ? [title] : []),
      ...groups
        .slice(0, mostReasons)
        .map(
          ([reason, [first, ...others]]) =>
            `  ${oneLine(`${first && formatLocation(first, shown)}${others.length > 0 ? ` and ${others.length} more` : ''}: ${reason}`)}`,
        ),
      ...(more > 0 ? [`  … and ${more} more, which --verbose lists.`] : []),
    ];
  };
  return [
    ...byReason(
      `Left out: ${failing.length} of ${countWithNoun(ran, 'test')}, which already ${failing.length === 1 ? 'fails' : 'fail'} on one node.`,
      failing,
    ),
    ...byReason(`Inconclusive on two nodes: ${countWithNoun(inconclusive.length, 'test')}.`, inconclusive),
    ...(notRun > 0
      ? [oneLine(`Not run on two nodes: ${countWithNoun(notRun, 'test')}${stopped ? `, because ${stopped.message}` : '.'}`)]
      : []),
    ...notes.map(oneLine),
  ];
}

/** Returns the summary's lines on stores and coverage gaps, without the verdict. */
export function coverageOf(report: Report, run: TestDrillReport, shown: PathFormatter): readonly string[] {
  return [...storeLines(storesOf(report, run), shown, noColours), ...coverageGapLines(run, shown)];
}

export function verdictOf(report: Report, run: TestDrillReport, asked: SummaryOptions): string {
  const stores = storesOf(report, run);
  const amount = (wanted: ShownStore['status']) => stores.filter(({ status }) => status === wanted).length;
  const [failed, passed, crossed] = [amount('failed'), amount('passed'), stores.filter(hasTwoNodeVerdict).length];
  const { ran, onTwoNodes } = run.tests;
  const where = (word: string) => `on two nodes${asked.rolling ? ` ${word} across a deploy` : ''}`;
  const share = onTwoNodes > 0 ? ` ${onTwoNodes} of ${countWithNoun(ran, 'test')} ran there${asked.isShard ? ' in this shard' : ''}.` : '';
  if (failed > 0) return `${failed < crossed ? `${failed} of ` : ''}${countWithNoun(crossed, 'store')} failed ${where('or')}.${share}`;
  if (passed < crossed) return `No ${amount('fixed') > 0 ? 'other' : 'new'} failure ${where('or')}.${share}`;
  if (passed > 0) return `${countWithNoun(passed, 'store')} passed ${where('and')}${run.stopped ? ' before the run stopped' : ''}.${share}`;
  return `Nothing was checked on two nodes: ${whyUnchecked(run, stores, asked)}.`;
}

/** A run for which `--changed-since` selects no test has nothing to tell, and is not inconclusive. */
export function whyInconclusive(report: Report, run: TestDrillReport, asked: SummaryOptions): string | undefined {
  const stores = storesOf(report, run);
  if (stores.some(({ status }) => status === 'failed')) return undefined;
  const isUnchecked = !stores.some(hasTwoNodeVerdict) && (run.tests.ran > 0 || asked.since === undefined);
  return abbreviateReasons(problemsOf(run).map(({ message }) => message)) ?? (isUnchecked ? 'no store has a result' : undefined);
}

function whyUnchecked({ stopped, tests }: TestDrillReport, stores: readonly ShownStore[], { since, isShard }: SummaryOptions): string {
  const has = (wanted: ShownStore['status']) => stores.some(({ status }) => status === wanted);
  if (stopped) return 'the run stopped early';
  if (tests.ran === 0) return since === undefined ? 'no test ran' : `no test reaches what has changed since ${since}`;
  if (tests.failing.length === tests.ran) return 'every test already fails on one node';
  if (has('inconclusive') || tests.inconclusive.length > 0) return 'the tests that use node-local state were inconclusive';
  if (stores.some(({ status, reason }) => status === 'not-crossed' && reason))
    return 'the tests read node-local state back only in the LiveView or channel that wrote it';
  if (has('local')) return 'the tests use only state that is local on purpose';
  return `no test${isShard ? ' of this shard' : ''} was seen to write node-local state in one step and read it in another`;
}
