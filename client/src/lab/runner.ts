/** Runs the jobs of one tool, keeps the resulting squiggles and pages, and registers the command that opens a page. */

import { type CancellationToken, commands, Disposable, type TestRun, window } from 'vscode';
import type { EarlyLine, ResultOrigin } from '../../webview/messages';
import type { ConfirmCalls } from '../drill/explore-consent';
import type { Blocked, Invocation, LabCli } from './cli';
import type { Job } from './jobs';
import type { TrackRun } from './panel';
import type { Presenter } from './presenter';
import { createRunEventHandler, type ResultViews } from './results';
import { mergeJobAndSettingArguments } from './settings';
import type { Squiggles } from './squiggles';
import { exploreFlag } from './tools';
import type { TestTree } from './tree';

export interface JobOutcome {
  /** Opens the page of the first finding, or else of the first result that has one. */
  readonly showPage: (() => void) | undefined;
  readonly pages: readonly ResultOrigin[];
  readonly hasFinding: boolean;
  /** Also true if the user declined the functions to explore. */
  readonly isCancelled: boolean;
  readonly blocked: readonly Blocked[];
  readonly error: string | undefined;
  readonly summary: string | undefined;
}

/** `pages` are those of the results so far. */
export type ReportProgress = (message: string, pages: readonly ResultOrigin[], early?: readonly EarlyLine[]) => void;

export interface Runner extends Disposable {
  run(job: Job, settings: Invocation, run: TestRun, token: CancellationToken, progress: ReportProgress): Promise<JobOutcome>;
  readonly track: TrackRun;
  /** Forgets the results of the items whose id matches. */
  forget(matches: (id: string) => boolean): void;
}

export function createRunner<Shown extends ResultOrigin>(
  presenter: Presenter<Shown>,
  squiggles: Squiggles<Shown>,
  cli: LabCli,
  tree: TestTree,
  confirmCalls: ConfirmCalls,
): Runner {
  const { tool, nothingToShow } = presenter;
  const views: ResultViews<Shown> = { tree, squiggles, messages: new Map(), pages: new Map() };

  /**
   * Opens a result page. The argument comes from a code action, a test message's button or an item's menu. Without one, the user picks a
   * page.
   */
  async function show(argument: unknown): Promise<void> {
    const { message, id } = Object(argument);
    const given = presenter.isShown(argument) ? argument : (views.messages.get(message?.contextValue) ?? views.pages.get(id));
    if (given) return presenter.show(given);
    if (typeof id === 'string' && tool === 'drill') return void window.showInformationMessage('It has not run in this window.');
    const all = tool === 'drill' ? [...views.pages.values()] : squiggles.failures();
    const choices = all.map((shown) => ({ ...presenter.choiceOf(shown), shown }));
    if (choices.length === 0) return void window.showInformationMessage(nothingToShow);
    const chosen =
      choices.length === 1
        ? choices[0]
        : await window.showQuickPick(choices, {
            placeHolder: `Show which ${tool === 'twoNodes' ? 'finding' : tool}?`,
            matchOnDetail: true,
          });
    if (chosen) presenter.show(chosen.shown);
  }

  const parts = Disposable.from(squiggles, commands.registerCommand(presenter.showCommand, show));
  return {
    dispose: () => parts.dispose(),
    track: presenter.track,
    async run(job, settings, run, token, report) {
      const progress = (message: string): void => report(message, outcome.pages, outcome.early);
      const { handle, outcome } = createRunEventHandler(presenter, job, run, token, views, progress);
      const invocation = { ...settings, args: mergeJobAndSettingArguments(job.tool, job.args, settings.args) };
      const explores = job.args.includes(exploreFlag);
      if (explores) progress('Finding the functions to call');
      const consent = !explores || (await confirmCalls(invocation, token));
      if (consent === true) await cli.run(invocation, handle, token);
      else if (consent) handle({ type: 'error', message: consent.error });
      else for (const item of job.targets) run.skipped(item);
      // A run that was cancelled opens a page only for a finding.
      const [page] = [...outcome.findings, ...(token.isCancellationRequested ? [] : outcome.pages)];
      const showPage = page && (() => presenter.show(page, { preserveFocus: true }));
      const { pages, findings, blocked, error, summary } = outcome;
      const isCancelled = consent === false || token.isCancellationRequested;
      return { showPage, pages, hasFinding: findings.length > 0, isCancelled, blocked, error, summary };
    },
    forget(matches) {
      squiggles.clear(matches);
      for (const id of views.pages.keys()) if (matches(id)) views.pages.delete(id);
    },
  };
}
