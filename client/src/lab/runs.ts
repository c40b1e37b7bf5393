/** Orchestrates a test run: asks for consent, runs the jobs in sequence, and opens the result page. */
import {
  type CancellationToken,
  CancellationTokenSource,
  commands,
  type ExtensionContext,
  ProgressLocation,
  type TestController,
  type TestItem,
  TestRunProfileKind,
  TestRunRequest,
  type Uri,
  window,
} from 'vscode';
import { askForDeploy, type Deploy } from '../drill/deploy';
import { saveBeforeTest } from '../edits/before-reading';
import { onDidChangeFiles, whyOutdated } from '../ui/freshness';
import type { StepHost } from '../ui/next-step';
import { offerToAllow, type Proposal, saveProposal } from './blocked';
import { offerFor } from './blocked-offer';
import type { Invocation, LabCli } from './cli';
import { canRun, confirmRun } from './consent';
import { isDeploy, type Job, jobsOf, runKindOf, withDeploy } from './jobs';
import type { JobOutcome, ReportProgress, Runner } from './runner';
import { type RunKind, runKinds, tools } from './tools';
import { markStatus, rootOf, type TestTree } from './tree';

interface RunDependencies {
  readonly context: ExtensionContext;
  readonly cli: LabCli;
  readonly controller: TestController;
  readonly tree: TestTree;
  readonly runners: Readonly<Record<RunKind, Runner>>;
}

/** Follows a run of one job. It is not called if the run is refused, or the user does not consent. */
export interface RunWatcher extends StepHost {
  /** `roots` has the folder of the job's project. For an application of an umbrella, that is the umbrella. */
  begin(cancellation: CancellationTokenSource, roots: readonly Uri[]): void;
  readonly report: ReportProgress;
  /** Has no outcome if the job did not start. May be called again after a cancellation. */
  end(outcome?: JobOutcome): void;
  runAgain(proposal: Proposal): Promise<void>;
}

export interface RunOptions {
  /** Skips the questions of a deploy drill. */
  readonly deploy?: Deploy | undefined;
  /** Shows the progress and the result itself, so no page opens. */
  readonly watcher?: RunWatcher;
  readonly proposal?: Proposal | undefined;
}

/** Starts a run from a command. `choose` selects the test items once the tree is up to date. */
export type RunChosen = (tool: RunKind, choose: () => Promise<readonly TestItem[] | undefined>, options?: RunOptions) => Promise<void>;

export interface RunScheduler {
  readonly runChosen: RunChosen;
  /** Starts `run` when the runs before it have ended. */
  inTurn(run: () => Promise<void>): Promise<void>;
}

export function createRunScheduler({ context, cli, controller, tree, runners }: RunDependencies): RunScheduler {
  const profile = controller.createRunProfile('Run races and drills', TestRunProfileKind.Run, start, true);
  /** The tail of the run queue. Runs are serialised because each needs several nodes and would slow down the others. */
  let previous: Promise<unknown> = Promise.resolve();

  /** When each project's last run began. */
  const startedAt = new Map<TestItem, number>();
  context.subscriptions.push(onDidChangeFiles(retireResults));

  /** Dims the results in the Testing view. */
  function retireResults(): void {
    for (const [project, at] of startedAt)
      if (whyOutdated({ roots: [rootOf(project)], at, kind: 'run' })) controller.invalidateTestResults(project);
  }

  function inTurn(run: () => Promise<void>): Promise<void> {
    const running = previous.then(run);
    previous = running.catch(() => undefined);
    return running;
  }

  /** Starts a test run. Commands pass `opensPage` to show progress in the panel; the Testing view shows progress itself. */
  async function start(
    request: TestRunRequest,
    requestToken: CancellationToken | undefined,
    { deploy: given, watcher, opensPage, proposal }: RunOptions & { opensPage?: true } = {},
  ): Promise<void> {
    const { include, exclude } = request;
    // Run All Tests has no `include`. It is meant for ExUnit, and must not start nodes and inject faults.
    if (!include)
      return void window.setStatusBarMessage('Races and drills run only when chosen: run a project or a file in the Testing view.', 10_000);
    if (!canRun(cli)) return;
    await tree.settled();
    const jobsNow = () => jobsOf(include, exclude);
    if (jobsNow().length === 0)
      void window.showInformationMessage(
        'There are no race files or drill files in test/netsplit. Expand the project, and run one of its entries.',
      );
    const keyOf = (job: Job) => `${runKindOf(job)} ${job.project.id}`;
    const invocations = new Map<string, Invocation>();
    for (const [key, job] of new Map(jobsNow().map((job) => [keyOf(job), job]))) {
      const invocation = await confirmRun(context, cli, runKindOf(job), rootOf(job.project), requestToken, proposal);
      if (!invocation) return;
      invocations.set(key, invocation);
    }
    if (invocations.size === 0) return;
    const deploys = new Map<TestItem, Deploy>();
    for (const { project } of jobsNow().filter(isDeploy)) {
      const deploy = given ?? (await askForDeploy(cli, rootOf(project), project.label));
      if (!deploy) return;
      deploys.set(project, deploy);
    }

    await saveBeforeTest();
    await tree.settled();
    const run = controller.createTestRun(request);
    for (const item of jobsNow().flatMap(({ targets }) => targets)) {
      markStatus(item, 'not-run');
      run.enqueued(item);
    }
    const endings: Record<RunKind, JobOutcome[]> = { race: [], drill: [], twoNodes: [] };
    // An extension cannot cancel a test run's own token, so the page's Cancel button needs a second token.
    const cancellation = new CancellationTokenSource();
    const { token } = cancellation;
    run.token.onCancellationRequested(() => cancellation.cancel());
    const pages = new Map(
      [...new Set(jobsNow().map(runKindOf))].map((kind) => {
        const projects = [...new Set(jobsNow().flatMap((job) => (runKindOf(job) === kind ? job.project : [])))];
        const name = `${tools[kind].plural} in ${projects.map(({ label }) => label).join(', ')}`;
        return [kind, runners[kind].track({ name, roots: projects.map(rootOf), tab: opensPage && tools[kind].tab, cancellation })];
      }),
    );
    watcher?.begin(
      cancellation,
      jobsNow().map(({ project }) => rootOf(project)),
    );
    const cancelWhileQueued = token.onCancellationRequested(() => {
      for (const page of pages.values()) page.end();
      watcher?.end();
    });
    try {
      await inTurn(async () => {
        cancelWhileQueued.dispose();
        for (const job of jobsNow()) {
          const invocation = invocations.get(keyOf(job));
          if (!invocation || token.isCancellationRequested) continue;
          // Mark the items as started now: recording takes as long as the tests, and no scenario exists until it ends.
          if (job.unwritten) for (const item of job.targets) run.started(item);
          const kind = runKindOf(job);
          startedAt.set(job.project, Date.now());
          pages.get(kind)?.report('Starting');
          watcher?.report('Starting', []);
          const ending = await window.withProgress({ location: ProgressLocation.Window, title: tools[kind].plural }, async (progress) => {
            const outcome = await runners[kind].run(
              withDeploy(job, deploys.get(job.project)),
              invocation,
              run,
              token,
              (message, results, early = []) => {
                progress.report({ message: early.some(({ isFailure }) => isFailure) ? `Failing so far. ${message}` : message });
                pages.get(kind)?.report(message, early);
                watcher?.report([message, ...early.map(({ text }) => text)].join('\n'), results);
              },
            );
            if (!outcome.isCancelled) await saveProposal(rootOf(job.project), proposal);
            return outcome;
          });
          endings[kind].push(ending);
          const again = new TestRunRequest(job.targets, undefined, profile);
          void offerToAllow(
            ending.blocked,
            watcher ?? pages.get(kind),
            (proposed) =>
              watcher?.runAgain(proposed) ??
              start(again, undefined, { deploy: deploys.get(job.project), opensPage: true, proposal: proposed }),
          );
        }
      });
      if (!watcher) for (const tool of runKinds) showJobOutcomes(tool, endings[tool]);
    } finally {
      for (const [kind, page] of pages) page.end(token.isCancellationRequested ? undefined : summaryOf(endings[kind]));
      watcher?.end(Object.values(endings).flat()[0]);
      run.end();
      retireResults();
    }
  }

  const runChosen: RunChosen = async (tool, choose, options) => {
    if (!canRun(cli, tool)) return;
    await tree.settled();
    if (tree.mixProjects().length === 0)
      return void window.showErrorMessage(`${tools[tool].plural} need a Mix project, and this workspace has no mix.exs.`);
    const items = await choose();
    if (!items) return;
    await start(new TestRunRequest(items, undefined, profile), undefined, { ...options, ...(!options?.watcher && { opensPage: true }) });
  };
  return { runChosen, inTurn };
}

/** The text for a run that has no result page, such as a race that passed or a project that did not compile. */
function summaryOf(endings: readonly JobOutcome[]): string | undefined {
  if (endings.some(({ showPage }) => showPage)) return undefined;
  return endings.flatMap(({ error, summary }) => (error === undefined ? (summary ?? []) : `Could not run: ${error}`)).join('\n\n');
}

function showJobOutcomes(tool: RunKind, endings: readonly JobOutcome[]): void {
  (endings.find(({ hasFinding }) => hasFinding) ?? endings.find(({ showPage }) => showPage))?.showPage?.();
  // What the fence blocked may be the cause, and has its own message.
  const [error] = endings.flatMap(({ error, blocked }) => (offerFor(blocked) ? [] : (error ?? [])));
  if (error !== undefined)
    void window
      .showErrorMessage(`The ${tools[tool].plural.toLowerCase()} could not run: ${error.split('\n')[0]}`, 'Show Output')
      .then((choice) => choice && commands.executeCommand('testing.showMostRecentOutput'));
}
