/** Presents the results of `netsplit drill` as text and in the drill panel. See docs/lab/drill.md. */
import type { ExtensionContext } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import type { Place } from '../../../core/picture/types';
import type { LabFile } from '../../../core/workspace/protocol';
import { isShownDrill, type Picture, pageStateVersion, type ShownDrill } from '../../webview/drill/messages';
import type { Failure, Finding, Report, ScenarioResult } from '../lab/cli';
import type { Presenter, ResultOrigin, RunAgain } from '../lab/presenter';
import { createDrillPanel } from './panel';

export const showDrillCommand = 'netsplit.showDrill';

interface Step extends Partial<Place> {
  readonly at: number;
  readonly text: string;
  readonly node?: string;
}

interface DrillFailure extends Failure {
  readonly scenario: string;
  readonly steps: readonly Step[];
  readonly details: readonly string[];
  readonly possibleCauses?: readonly (Place & { readonly rule: string; readonly message: string })[];
}

interface DrillScenarioOutcome {
  readonly scenario: string;
  readonly status: ScenarioResult['status'];
  readonly reason?: string;
  readonly runs: Readonly<Record<'failed' | 'of', number>>;
  readonly notes: readonly string[];
  readonly durationMs: number;
}

export interface DrillResult extends ScenarioResult {
  readonly scenarios: readonly DrillScenarioOutcome[];
  readonly failures: readonly DrillFailure[];
  readonly coverage: readonly string[];
  readonly caveat?: string;
  readonly picture: Picture;
}

export interface DrillReport extends Report {
  readonly findings: readonly (Finding & { readonly drill: DrillFailure & { readonly drills: readonly string[] } })[];
  readonly drills: readonly DrillResult[];
  readonly drillFile?: LabFile;
}

const unsavedDrillFileKey = (item: string): string => `drill.file:${item}`;

/**
 * Returns the drill file generated from the last failed run of a test item that has no file. Like the result page, it survives a window
 * reload.
 */
export const unsavedDrillFile = ({ workspaceState }: ExtensionContext, item: string): LabFile | undefined =>
  workspaceState.get(unsavedDrillFileKey(item));

export type DrillPresenter = Presenter<DrillResult, DrillReport, ShownDrill>;

export const pageOf = (origin: ResultOrigin, { picture }: DrillResult): ShownDrill => ({ format: pageStateVersion, ...origin, picture });

export function createDrillPresenter(context: ExtensionContext, client: BaseLanguageClient, runAgain: RunAgain): DrillPresenter {
  const { show, update, track } = createDrillPanel(context, client, runAgain);
  return {
    tool: 'drill',
    showCommand: showDrillCommand,
    nothingToShow: 'No drill has run in this window. Run one from the Testing view, or open a saved history.',
    onBuiltInReport(item, { drills, drillFile }) {
      if (drills.some(({ status }) => status === 'failed')) void context.workspaceState.update(unsavedDrillFileKey(item), drillFile);
    },
    reasonOf: ({ status, scenarios }) =>
      (scenarios.find((each) => each.status === status) ?? scenarios.find(({ reason }) => reason))?.reason,
    durationOf: ({ scenarios }) => scenarios.reduce((sum, { durationMs }) => sum + durationMs, 0),
    linesOf: ({ name, scenarios, failures, coverage }) => [
      name,
      ...coverage,
      ...scenarios.flatMap((outcome) => [
        outcomeLine(outcome),
        ...failures.flatMap(({ scenario, message }) => (scenario === outcome.scenario ? `  ${message}` : [])),
        ...outcome.notes.map((note) => `  ${note}`),
      ]),
    ],
    detailsOf: ({ details, steps }) => [
      ...(details.length > 0 ? [...details, ''] : []),
      ...steps.map((step) => `${stepText(step)}${step.path === undefined ? '' : `  ${step.path}:${step.line}`}`),
    ],
    summaryOf: ({ drills }) => drills.map(verdictLine),
    causeOf: ({ drill }) => ({ failure: drill, scenarios: drill.drills }),
    // An injected fault has no source location. It led to the failure, so list it anyway, at the finding's own line.
    relatedOf: ({ drill, path, range }) => [
      ...drill.steps.map((step) => {
        const start = { line: step.line ?? 1, column: 1 };
        return {
          message: stepText(step),
          ...(step.path === undefined ? { path, range } : { path: step.path, range: { start, end: start } }),
        };
      }),
      ...(drill.possibleCauses ?? []).map((cause) => {
        const start = { line: cause.line, column: 1 };
        return { message: `Possible cause (${cause.rule}): ${cause.message}`, path: cause.path, range: { start, end: start } };
      }),
    ],
    pageOfFailure: pageOf,
    pageOfResult: (origin, result) => (result.scenarios.some(({ status }) => status !== 'not-run') ? pageOf(origin, result) : undefined),
    isShown: isShownDrill,
    choiceOf: ({ picture }) => ({ label: picture.name, detail: picture.status.replace('-', ' ') }),
    show,
    update,
    track,
    nameOf: ({ picture }) => picture.name,
    pageAfter: (_, origin, result) => pageOf(origin, result),
  };
}

const stepText = ({ at, node, text }: Step): string =>
  `At ${(at / 1000).toFixed(1)} s${node === undefined ? '' : ` on node ${node}`}: ${text}`;

function verdictLine({ name, status, caveat }: DrillResult): string {
  const unchecked = caveat ? 'exploring wrote nothing' : 'no name, group or state of your own was checked';
  return `${name}: ${status === 'survived' ? `survived, but ${unchecked}` : status.replace('-', ' ')}`;
}

function outcomeLine({ scenario, status, reason, runs }: DrillScenarioOutcome): string {
  const often = status === 'failed' && runs.of > 1 ? ` in ${runs.failed} of ${runs.of} runs` : '';
  return `${scenario}: ${status.replace('-', ' ')}${often}${reason === undefined ? '' : `: ${reason}`}`;
}
