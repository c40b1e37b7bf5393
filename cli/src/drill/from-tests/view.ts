/** The view of `netsplit drill --from-tests`: each failure with its steps by node, a row per store, the verdict, and the next step. */

import { command, isFor } from '../../../../core/lab/advice';
import type { FindingView, ResultView, Row, RunView } from '../../../../core/picture/view';
import { placeText } from '../../../../core/picture/view-lines';
import { countWithNoun, joinWithAnd } from '../../../../core/text/words';
import type { Place } from '../../../../lab/history/place';
import type { TestDrillReport } from '../../../../lab/two-nodes/result';
import type { PathFormatter } from '../../files/shown-paths';
import { findingViews } from '../../lab/findings';
import { sectionLines } from '../../lab/paint';
import { abbreviateReasons } from '../../lab/summary';
import { designCommandOf } from '../../output/design-command';
import type { Report } from '../../output/report';
import { failureView } from './failure';
import {
  hasTwoNodeVerdict,
  problemsOf,
  type ShownStore,
  type SummaryOptions,
  storesOf,
  type TwoNodeFinding,
  twoNodeFindingsOf,
} from './findings';
import { nextStep } from './next-command';
import { testNotes } from './test-notes';

const formatLocation = ({ path, line }: Place, shown: PathFormatter) => `${shown(path)}:${line}`;

export function testDrillView(report: Report, run: TestDrillReport, asked: SummaryOptions, shown: PathFormatter): RunView {
  const rank = ({ failure }: TwoNodeFinding) => [...run.crashes, ...run.failures].indexOf(failure);
  const findings = findingViews(
    twoNodeFindingsOf(report),
    (a, b) => rank(a) - rank(b),
    (finding) => findingParts(finding, shown),
  );
  const rows = storeRows(storesOf(report, run), shown);
  const notes = testNotes(run, shown, asked);
  const problems = problemsOf(run).map(({ message }) => message);
  const result: ResultView = {
    ...{ id: resultId, name: 'The tests on two nodes', durationMs: report.summary.durationMs, notes: [], tried: problems },
    status: findings.some(({ severity }) => severity !== 'info')
      ? 'failed'
      : problems.length > 0
        ? 'inconclusive'
        : isChecked(report, run)
          ? 'passed'
          : 'survived',
    reason: problems.join('\n') || undefined,
    failures: findings.map(({ failure }) => failure),
  };
  return {
    findings,
    sections: [{ rows }, { notes }],
    verdict: verdictOf(report, run, asked),
    whyInconclusive: whyInconclusive(report, run, asked),
    next: `${describeShare(run, asked)} ${nextStep(report, run, asked, shown)}`,
    coverage: isFor('editor')
      ? [...rows.map(({ status, name }) => `${status.replace('-', ' ')}: ${name}`), ...notes, describeShare(run, asked)]
      : coverageOf(report, run, asked, shown),
    results: [result],
  };
}

const resultId = 'twoNodes';

function findingParts(finding: TwoNodeFinding, shown: PathFormatter): Pick<FindingView, 'failure' | 'results' | 'sources'> {
  const { test, hasEdit = false } = finding.failure;
  const wizard = designCommandOf(finding);
  const design = wizard && isFor('assistant') ? { ...wizard, command: command('decide', '--kind', wizard.kind) } : wizard;
  const { store, ...view } = failureView(finding.failure, shown);
  return {
    failure: { ...view, severity: finding.severity, ...(store && { store: { ...store, hasEdit, design } }) },
    results: [resultId],
    sources: [
      ...(store?.declared ? [`store: ${store.name} (${placeText(store.declared)})`] : []),
      `test: ${test.name} (${formatLocation(test, shown)})`,
    ],
  };
}

const storeRows = (stores: readonly ShownStore[], shown: PathFormatter): readonly Row[] =>
  stores.map(({ status, name, reason, written, declared }) => {
    const place = written ?? declared;
    const why = reason ?? (status === 'not-crossed' ? 'a request changes it, and no tested request reads that change' : undefined);
    return { status, name: `${name}${place ? ` (${formatLocation(place, shown)})` : ''}${why ? `: ${why}` : ''}` };
  });

/** Returns the summary's lines on stores and coverage gaps, without the verdict. */
export function coverageOf(report: Report, run: TestDrillReport, asked: SummaryOptions, shown: PathFormatter): readonly string[] {
  return sectionLines({
    rows: storeRows(storesOf(report, run), shown),
    notes: [...testNotes(run, shown, { ...asked, isVerbose: false }), describeShare(run, asked)],
  });
}

function describeShare({ tests: { ran, onTwoNodes } }: TestDrillReport, { isShard }: SummaryOptions): string {
  const subject = onTwoNodes > 0 ? `${onTwoNodes} of ${countWithNoun(ran, 'test')}` : 'No test';
  return `${subject} ran on two nodes${isShard ? ' in this shard' : ''}.`;
}

/** A test that passes although it misses a store's write has checked nothing. */
function isChecked(report: Report, run: TestDrillReport): boolean {
  const stores = storesOf(report, run);
  const hasPassedTests = run.tests.passed > 0 && !stores.some(({ status }) => status === 'inconclusive');
  return stores.some(hasTwoNodeVerdict) || run.crashes.length > 0 || hasPassedTests;
}

export function verdictOf(report: Report, run: TestDrillReport, asked: SummaryOptions): string {
  const stores = storesOf(report, run);
  const amount = (wanted: ShownStore['status']) => stores.filter(({ status }) => status === wanted).length;
  const [failed, passed, crossed] = [amount('failed'), amount('passed'), stores.filter(hasTwoNodeVerdict).length];
  const where = (word: string) => `on two nodes${asked.rolling ? ` ${word} across a deploy` : ''}`;
  const crashes = twoNodeFindingsOf(report).flatMap(({ finding }) => (finding.failure.store ? [] : finding.occurrences));
  const tests = crashes.length + run.unexplained.filter(({ blame }) => blame === 'unknown').length;
  const failures = [
    ...(failed > 0 ? [`${failed < crossed ? `${failed} of ` : ''}${countWithNoun(crossed, 'store')}`] : []),
    ...(tests > 0 ? [countWithNoun(tests, failed > 0 ? 'other test' : 'test')] : []),
  ];
  if (failures.length > 0) return `${joinWithAnd(failures)} failed ${where('or')}.`;
  if (passed < crossed || run.crashes.length > 0) return `No ${amount('fixed') > 0 ? 'other' : 'new'} failure ${where('or')}.`;
  const early = run.stopped ? ' before the run stopped' : '';
  if (passed > 0) return `${countWithNoun(passed, 'store')} passed ${where('and')}${early}.`;
  if (isChecked(report, run)) return `${countWithNoun(run.tests.passed, 'test')} passed on two nodes${early}.`;
  return `Nothing was checked on two nodes: ${whyUnchecked(run, stores, asked)}.`;
}

/** A run for which `--changed-since` selects no test has nothing to tell, and is not inconclusive. */
function whyInconclusive(report: Report, run: TestDrillReport, asked: SummaryOptions): string | undefined {
  const hasCrash = twoNodeFindingsOf(report).some(({ finding }) => !finding.failure.store);
  if (hasCrash || storesOf(report, run).some(({ status }) => status === 'failed')) return undefined;
  const isUnchecked = !isChecked(report, run) && (run.tests.ran > 0 || asked.since === undefined);
  return abbreviateReasons(problemsOf(run).map(({ message }) => message)) ?? (isUnchecked ? 'no store has a result' : undefined);
}

function whyUnchecked(
  { stopped, tests, unexplained }: TestDrillReport,
  stores: readonly ShownStore[],
  { since, isShard }: SummaryOptions,
): string {
  const has = (wanted: ShownStore['status']) => stores.some(({ status }) => status === wanted);
  if (stopped) return 'the run stopped early';
  if (tests.ran === 0) return since === undefined ? 'no test ran' : `no test reaches what has changed since ${since}`;
  if (tests.failing.length === tests.ran) return 'every test already fails on one node';
  if (unexplained.length > 0) return 'the tests that ran there depend on one node themselves';
  if (has('inconclusive') || tests.inconclusive.length > 0) return 'the tests that use node-local state were inconclusive';
  if (stores.some(({ status, reason }) => status === 'not-crossed' && reason))
    return 'no test reads on one node what the other has changed';
  if (has('local')) return 'the tests use only state that is local on purpose';
  return `no test${isShard ? ' of this shard' : ''} was seen to share state or a cluster-wide process between two steps`;
}
