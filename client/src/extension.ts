/** Starts the language server and registers the commands. Shared by the desktop and browser entry points. */

import { CancellationError, commands, EventEmitter, type ExtensionContext, window } from 'vscode';
import { type BaseLanguageClient, type CodeAction, type LanguageClientOptions, RevealOutputChannelOn } from 'vscode-languageclient';
import {
  type ConfigureArguments,
  configureCommand,
  designCommand,
  drillFindingCommand,
  explainCommand,
  type FixArguments,
  fixCommand,
  type InitializationOptions,
  lintedDocuments,
  reproduceCommand,
  simulateCommand,
} from '../../core/workspace/protocol';
import { registerChat } from './chat/investigate';
import { registerAssistantReviews } from './chat/review-commands';
import type { FindChange } from './chat/review-prompt';
import { localClusterCommand } from './cluster/offer';
import { writeBaseline } from './configuration/baseline';
import { createConfiguration } from './configuration/configuration';
import { configure } from './configuration/configure';
import { design } from './design/design';
import { registerDesignPage } from './design/design-page';
import { investigate } from './design/investigate';
import { learn } from './design/learn';
import { simulate } from './design/simulate';
import { registerDiagnose } from './diagnosis/diagnose';
import type { StreamFile } from './diagnosis/input';
import { createDiagnosisPanel } from './diagnosis/panel';
import { createCodeActionMiddleware, registerActionPreview } from './findings/code-actions';
import { createConfirmedFindingFilter } from './findings/confirmed';
import { applyFix, chooseAction, registerFixAll } from './findings/fixes';
import { chooseActionCommand } from './findings/light-bulb';
import { showFullMessage } from './findings/messages';
import { provideTasks } from './findings/tasks';
import { lintWorkspace } from './findings/workspace';
import { explainRule, ruleDocsFolder } from './help/pages';
import { registerWalkthrough } from './help/walkthrough';
import type { LabCli } from './lab/cli';
import { canRunApplication, refusalOf } from './lab/consent';
import { registerLab } from './lab/lab';
import { configureLanguage } from './language/language';
import { detectPastedModules } from './language/pasted-module';
import { provideSemanticTokens } from './language/semantic-tokens';
import { registerPreview } from './preview/preview';
import { registerReview } from './review';
import { offerReview } from './review-offer';
import { discardCancelledPulls } from './server/cancelled-pulls';
import { createCrashHandler, showServerError } from './server/crashes';
import { copyDebugInfo } from './server/debug-info';
import { connectServer } from './server/requests';
import { showStatus } from './server/status';
import { reportClosedTabs, reportOpenTabs } from './server/tabs';
import { createTrace } from './server/trace';
import { troubleshoot } from './server/troubleshoot';
import { provideSnippets } from './snippets/snippets';
import { registerSuspicionTool } from './suspicions/tool';
import { followFiles } from './ui/freshness';
import { answerFileRequests } from './workspace/files';

/** Creates the language client for the host (desktop or browser), without starting it. */
export type CreateClient = (options: LanguageClientOptions) => BaseLanguageClient;

let client: BaseLanguageClient | undefined;

export async function activate(
  context: ExtensionContext,
  createClient: CreateClient,
  streamFile?: StreamFile,
  labCli?: LabCli,
  startLocalCluster?: (folder: unknown) => Promise<void>,
  findChange?: FindChange,
): Promise<void> {
  const log = window.createOutputChannel('Netsplit', { log: true });
  const trace = createTrace(log);
  const crashes = createCrashHandler();
  const confirmed = createConfirmedFindingFilter();
  const linted = new EventEmitter<void>();
  const initializationOptions: InitializationOptions = {
    pages: ruleDocsFolder(context).toString(),
    commands: [explainCommand, simulateCommand, designCommand, reproduceCommand, drillFindingCommand, configureCommand],
    commandLinks: true,
    previewsConflicts: true,
    files: true,
  };
  const started: BaseLanguageClient = createClient({
    // Do not filter by URI scheme: documents on vscode.dev are not `file:`.
    documentSelector: [...lintedDocuments],
    outputChannel: log,
    traceOutputChannel: trace,
    // Log errors without interrupting the user.
    revealOutputChannelOn: RevealOutputChannelOn.Never,
    errorHandler: crashes,
    initializationFailedHandler: () => false,
    initializationOptions,
    markdown: { isTrusted: { enabledCommands: [explainCommand, fixCommand] } },
    diagnosticPullOptions: { onChange: true, onSave: true },
    diagnosticCollectionProvider: confirmed.collections,
    middleware: {
      provideCodeActions: createCodeActionMiddleware(() => started, confirmed),
      executeCommand: showFullMessage,
      ...reportClosedTabs(
        () => started,
        discardCancelledPulls(
          () => new CancellationError(),
          () => linted.fire(),
        ),
      ),
    },
  });

  const writeError = started.error.bind(started);
  started.error = (message, data) => writeError(message, data, false);

  async function start(): Promise<void> {
    try {
      await started.start();
    } catch {
      // The client has already logged the cause. After a crash, the crash handler restarts the server or reports the error.
      if (!crashes.hasCrashed()) void showServerError('The Netsplit server failed to start. See the log for details.');
    }
  }

  // package.json uses this context key to show menu items and assistant tools only in windows with Elixir.
  void commands.executeCommand('setContext', 'netsplit.active', true);
  connectServer(started);
  const lab = registerLab(context, started, labCli, confirmed);
  registerDesignPage(context, lab);
  const diagnosisPanel = createDiagnosisPanel(context);
  context.subscriptions.push(
    log,
    trace,
    linted,
    followFiles(),
    configureLanguage(),
    detectPastedModules(),
    provideSemanticTokens(started, context.extensionUri),
    showStatus(started, linted.event),
    reportOpenTabs(started),
    provideSnippets(context),
    provideTasks(),
    registerChat(() => refusalOf(labCli) === undefined),
    registerAssistantReviews(started, findChange),
    registerSuspicionTool(),
    answerFileRequests(started),
    registerReview(context, started),
    offerReview(context.workspaceState, started, linted.event),
    lab,
    commands.registerCommand(designCommand, (argument?: unknown) => design(context, argument)),
    commands.registerCommand('netsplit.simulate', (argument?: unknown) => simulate(context, argument)),
    commands.registerCommand('netsplit.investigate', (argument?: unknown) => investigate(started, diagnosisPanel, argument)),
    registerDiagnose(started, diagnosisPanel, streamFile),
    commands.registerCommand('netsplit.learn', (argument?: unknown) => learn(context, started, argument)),
    commands.registerCommand('netsplit.explainRule', (rule?: unknown, heading?: unknown) => explainRule(context, rule, heading)),
    commands.registerCommand(
      localClusterCommand,
      (folder?: unknown) => canRunApplication(labCli, 'Local nodes') && startLocalCluster?.(folder),
    ),
    registerWalkthrough(started),
    registerFixAll(started),
    registerActionPreview(started),
    commands.registerCommand(chooseActionCommand, (...actions: CodeAction[]) => chooseAction(started, actions)),
    commands.registerCommand(fixCommand, (fix: FixArguments) => applyFix(started, fix)),
    commands.registerCommand(configureCommand, (given: ConfigureArguments) => configure(started, given)),
    registerPreview(),
    commands.registerCommand('netsplit.writeBaseline', () => writeBaseline(started, labCli)),
    commands.registerCommand('netsplit.createConfig', () => createConfiguration()),
    commands.registerCommand('netsplit.lintWorkspace', () => lintWorkspace(started)),
    commands.registerCommand('netsplit.restartServer', async () => {
      crashes.forget();
      // Restart even if the server does not respond to the stop request.
      if (started.isRunning()) await started.stop().catch(() => undefined);
      await start();
    }),
    commands.registerCommand('netsplit.troubleshoot', troubleshoot),
    commands.registerCommand('netsplit.showLog', () => log.show()),
    commands.registerCommand('netsplit.copyDebugInfo', () => copyDebugInfo(context, started)),
  );
  client = started;
  await start();
}

/** Stops the server. VS Code awaits the returned promise. */
export async function deactivate(): Promise<void> {
  await client?.dispose();
  client = undefined;
}
