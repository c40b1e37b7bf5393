/**
 * Presents `drill --from-tests`, which runs the tests on two nodes, as one result in the Testing view. Its findings open in the race panel.
 * See docs/lab/drill.md.
 */
import type { Place } from '../../../core/picture/types';
import { type Failure, isShownRace, pageStateVersion, type ShownRace, type Step } from '../../webview/race/messages';
import type { Finding, Report, ScenarioResult } from '../lab/cli';
import type { Presenter, ResultOrigin } from '../lab/presenter';
import { tools } from '../lab/tools';
import type { RacePanel } from '../race/panel';

export const showTwoNodesCommand = 'netsplit.showTwoNodes';

/** A finding in the JSON of `drill --from-tests`. See docs/lab/json.md. */
interface StoreFinding extends Finding {
  readonly design?: NonNullable<Failure['store']>['design'];
  readonly twoNodes: Place & {
    readonly store: { readonly name: string; readonly declared?: Place };
    readonly test: Place & { readonly name: string };
    readonly steps: readonly (Partial<Place> & Pick<Step, 'role'> & { readonly node?: Step['side']; readonly text: string })[];
    readonly details: readonly string[];
    readonly remedy: string;
    readonly hasEdit?: boolean;
  };
}

interface TwoNodesReport extends Report {
  readonly findings: readonly StoreFinding[];
  readonly coverage: readonly string[];
  readonly verdict: string;
  /** The verdict, after the reason why the run is inconclusive. */
  readonly conclusion?: string;
  readonly summary: { readonly durationMs: number; readonly crossed: number };
}

type TestFailure = Failure & Pick<StoreFinding['twoNodes'], 'test'>;

interface TwoNodesResult extends ScenarioResult {
  readonly failures: readonly TestFailure[];
  readonly report: TwoNodesReport;
}

const scenario = { id: 'twoNodes', name: tools.twoNodes.unwritten.label };

export function createTwoNodesPresenter({ show, update, track }: RacePanel): Presenter<TwoNodesResult, TwoNodesReport, ShownRace> {
  return {
    tool: 'twoNodes',
    showCommand: showTwoNodesCommand,
    nothingToShow: 'No test has failed on two nodes in this window. Run them from the Testing view.',
    resultOf: (report) => ({ ...scenario, status: statusOf(report), failures: report.findings.map(failureOf), report }),
    reasonOf: ({ report }) => report.problems?.join('\n'),
    durationOf: ({ report }) => report.summary.durationMs,
    linesOf: ({ report, failures }) => [
      report.conclusion ?? report.verdict,
      ...failures.flatMap((failure) => [failure.message, ...detailsOf(failure)]),
    ],
    detailsOf,
    summaryOf: ({ coverage }) => coverage,
    causeOf: (finding) => ({ failure: failureOf(finding), scenarios: [scenario.id] }),
    pageOfFailure: (origin, _, failure) => pageOfFailure(origin, failure),
    isShown: isShownRace,
    choiceOf: ({ failure }) => ({ label: `${failure?.path}:${failure?.line}`, detail: failure?.message ?? '' }),
    show,
    update,
    track,
    nameOf: () => scenario.name,
    pageAfter(shown, origin, { status, failures, report: { verdict, conclusion = verdict, problems = [], coverage } }) {
      if (status !== 'failed') {
        const outcome = {
          status,
          verdict: conclusion,
          tried: problems,
          coverage: coverage.map((line) => line.trim().replace(/ {2,}/, ': ')),
        };
        return { ...pageOf(origin, { name: 'The tests on two nodes' }), outcome };
      }
      const ofStore = failures.filter(({ store }) => store?.name === shown.failure?.store?.name);
      const failure = ofStore.find(({ line }) => line === shown.failure?.line) ?? ofStore[0] ?? failures[0];
      return failure ? pageOfFailure(origin, failure) : shown;
    },
  };
}

function statusOf({ findings, problems, summary }: TwoNodesReport): ScenarioResult['status'] {
  if (findings.some(({ severity }) => severity !== 'info')) return 'failed';
  if (problems) return 'inconclusive';
  return summary.crossed > 0 ? 'passed' : 'survived';
}

function failureOf({ rule, severity, message, design, twoNodes }: StoreFinding): TestFailure {
  const { path, line, store, test, steps, details, remedy, hasEdit = false } = twoNodes;
  return {
    ...{ rule, severity, message, path, line, test, remedy },
    nodes: 2,
    calls: { a: '', b: '' },
    steps: steps.map(({ node, text, ...step }) => ({
      ...step,
      side: node ?? 'a',
      node: node ?? 'a',
      label: text,
      ...(!node && { isRestart: true }),
    })),
    differences: details,
    store: { ...store, hasEdit, ...(design && { design }) },
  };
}

function pageOf({ root, item }: ResultOrigin, test: Omit<ShownRace['scenario'], 'notes'>): ShownRace {
  return { format: pageStateVersion, root, item, scenario: { ...test, notes: [] }, isSaved: true, isTwoNodes: true };
}

const pageOfFailure = (origin: ResultOrigin, { test, ...failure }: TestFailure): ShownRace => ({ ...pageOf(origin, test), failure });

function detailsOf({ steps, differences, remedy }: Failure): readonly string[] {
  const lines = steps.map(
    ({ node, label, isRestart, path, line }, index) =>
      `${index + 1}. ${isRestart ? '' : `node ${node}: `}${label}${path ? `  ${path}:${line}` : ''}`,
  );
  return [...lines, ...differences, `Remedy: ${remedy}`];
}
