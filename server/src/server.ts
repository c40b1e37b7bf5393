/** The language server: its capabilities and message handlers. */

import {
  type CancellationToken,
  CodeActionKind,
  type Connection,
  DidChangeConfigurationNotification,
  DidChangeWatchedFilesNotification,
  ErrorCodes,
  FileChangeType,
  type FileEvent,
  type InitializeParams,
  type InitializeResult,
  LSPErrorCodes,
  PositionEncodingKind,
  ResponseError,
  type SemanticTokens,
  TextDocumentSyncKind,
  TextDocuments,
  type WorkDoneProgressParams,
} from 'vscode-languageserver';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { URI } from 'vscode-uri';
import { isFetchedOrBuilt } from '../../core/analysis/sources/file-role';
import { createExtractor, type Extract } from '../../core/elixir/extract';
import { isElixir as isElixirFile } from '../../core/project/manifests';
import { rules } from '../../core/rules/index';
import { isNotebook } from '../../core/text/livebook';
import { innermostFolderOf } from '../../core/workspace/ancestor-lookup';
import { configurationName } from '../../core/workspace/configurations';
import { type FileSystem, textOf } from '../../core/workspace/files';
import { pathWithin, placeIn } from '../../core/workspace/places';
import {
  type ClusterFacts,
  type ClusterFactsParams,
  clusterFactsRequest,
  drillsInFile,
  type EvidenceParams,
  evidenceRequest,
  type FileParams,
  fileContextRequest,
  fileStatus,
  lintWorkspace,
  type ProjectReview,
  type ProjectStatus,
  planRequest,
  racesInFile,
  reviewOfProject,
  scriptOutlineRequest,
  type TabsParams,
  tabClosed,
  tabsChanged,
  type WorkspaceSummary,
} from '../../core/workspace/protocol';
import { createWorkspace } from '../../core/workspace/workspace';
import type { createCachedPasses } from '../../host/cache/passes';
import { createConfigurationErrorPublisher } from './diagnostics/configuration-errors';
import { createDiagnosticsService } from './diagnostics/open-documents';
import { createPullRegistration, pullOptions } from './diagnostics/pull-registration';
import { createLintService } from './document/linting';
import { createDocumentHandlers, isElixir } from './document/requests';
import { semanticTokensOf } from './document/semantic-tokens';
import * as convert from './document/to-protocol';
import { createOverlayFileSystem } from './files/open-files';
import { changedFolders, watchers } from './files/watched-files';
import { createWorkspaceFiles } from './files/workspace-files';
import { outlineOf } from './lab-files/script-outline';
import { drillsIn, racesIn } from './lab-files/test-items';
import { clusterFactsAt } from './project/cluster-facts';
import { fileContextAt } from './project/file-context';
import { reviewAt } from './project/review';
import { createEvidenceHandler } from './project/rule-evidence';
import { supportOf } from './protocol/client-capabilities';
import { executeCommand, serverCommands } from './protocol/commands';
import { errorStackOrMessage, logRejection } from './protocol/logged-failures';
import { parseSettings, pulledSettings, pushedSettings, withUnknownRulesLogged } from './protocol/settings';
import { afterShutdownMethod } from './protocol/shutdown';
import { normalizedPathOf, uriOf } from './protocol/uris';

/** The version from package.json, substituted by the bundler. */
declare const NETSPLIT_VERSION: string;

/** The resources that the host, Node or a browser, provides to the server. */
export interface ServerHost {
  /** Absent in a browser. */
  readonly disk?: FileSystem;
  /** Absent in a browser, where each scan of the workspace lints every file. */
  readonly createCachedPasses?: typeof createCachedPasses;
  /** Lets the host manage its memory during a long analysis. */
  beforeParse?(): void;
  /** URI of the folder with the rules' pages, unless the client names another one. */
  readonly pages?: string;
}

/** Serves one client over `connection` until it sends `exit`. */
export function startServer(connection: Connection, place: ServerHost): void {
  const extractor = createExtractor((text, parse) => {
    place.beforeParse?.();
    return parse(text);
  });
  let session: Session | undefined;
  // The fallback for requests without a handler.
  connection.onRequest((method) =>
    session
      ? new ResponseError(ErrorCodes.MethodNotFound, `Netsplit does not support ${method}.`)
      : new ResponseError(ErrorCodes.ServerNotInitialized, 'The first request must be initialize.'),
  );
  connection.onRequest(afterShutdownMethod, () => new ResponseError(ErrorCodes.InvalidRequest, 'The server has been shut down.'));
  connection.onInitialize(async (params) => {
    session = startSession(connection, place, params, await extractor);
    return session.result;
  });
  connection.onInitialized(() => logRejection(connection, 'The start', session?.initialized()));
  connection.listen();
}

interface Session {
  readonly result: InitializeResult;
  /** Handles the `initialized` notification, before which the server may not register capabilities or send requests. */
  initialized(): Promise<void>;
}

function startSession(connection: Connection, place: ServerHost, params: InitializeParams, extract: Extract): Session {
  const support = supportOf(params);
  const log = (message: string): void => connection.console.warn(message);
  let folders = foldersOf(params);

  const documents = new TextDocuments(TextDocument);
  const files = createOverlayFileSystem({
    connection,
    documents,
    hasClientFiles: support.options.files === true,
    ...(place.disk && { disk: place.disk }),
  });
  const errors = createConfigurationErrorPublisher(connection, files);
  const givenSettings = support.configuration ? pulledSettings(connection) : pushedSettings(support.options.settings);
  const settings = withUnknownRulesLogged(givenSettings, rules, connection);
  const settingsOf = (uri: string) => settings.of(uri);
  const workspace = createWorkspace({
    files,
    folders: () => folders,
    extract,
    rules,
    maxFiles: async (root) => (await settings.of(uriOf(root).toString())).maxFiles,
    onTooLarge: (root, limit) =>
      log(`${root} has more than ${limit} files, so rules that look at the whole project do not run (netsplit.maxFiles).`),
    onConfiguration: errors.publish,
  });
  const { projects, configurations } = workspace;
  const lintingOptions = { rules, workspace, settingsOf, folders: () => folders, log };
  const linting = createLintService({ ...lintingOptions, onLate: () => diagnostics.refresh() });
  const { documentSettingsOf } = linting;
  const workspaceFiles = createWorkspaceFiles({
    ...lintingOptions,
    documents,
    settings,
    documentSettingsOf,
    hasDisk: place.disk !== undefined,
  });
  const evidenceOf = createEvidenceHandler({ linting: lintingOptions, filesBelow: workspaceFiles.findBelow });
  const answers = createDocumentHandlers({
    rules,
    documents,
    files,
    linting,
    workspace,
    support,
    pages: support.options.pages ?? place.pages,
    onOutdated: (uri) => fileChanged(uri) && diagnostics.refresh(),
    projectStatusOf: (root): Promise<ProjectStatus | undefined> => diagnostics.workspace.statusOf(root),
    log,
  });
  const { diagnose, linterInPass, toDiagnostics } = answers;
  const startPass = place.createCachedPasses?.(rules, projects);
  const diagnostics = createDiagnosticsService({
    connection,
    support,
    documents,
    files,
    diagnose,
    linterInPass,
    toDiagnostics,
    linting,
    log,
    startPass,
    settingsOf,
    workspaceFiles,
  });
  const { yieldTo } = diagnostics.workspace;
  const updatePullRegistration = createPullRegistration(connection, async () => (await workspaceFiles.scope()) !== 'off');
  const registerPull = async () => (support.dynamicPull ? updatePullRegistration() : undefined);

  /** Invalidates the caches for a file that changed on disk or in the editor. Returns whether other diagnostics may need a refresh. */
  function fileChanged(uri: string): boolean {
    const file = normalizedPathOf(URI.parse(uri));
    const folder = innermostFolderOf(folders, file);
    if (folder !== undefined && isFetchedOrBuilt(pathWithin(folder, file) ?? '')) return false;
    const affected = configurations.affectedBy(file);
    for (const each of affected) logRejection(connection, `Reading ${each}`, configurations.reload(each));
    // An Elixir file outside all loaded projects can still be part of the workspace diagnostics.
    return affected.length > 0 || projects.changed(file) || isElixirFile(file) || isNotebook(file);
  }

  async function followFolders(events: readonly FileEvent[]): Promise<void> {
    const knownFiles = () => [...projects.files(), ...diagnostics.workspace.files()];
    const changed = await changedFolders(events, { files, workspace, folders, knownFiles });
    if (changed.length === 0) return;
    projects.forget();
    await Promise.all(changed.flatMap(configurations.below).map(configurations.reload));
    diagnostics.refresh();
  }

  /**
   * Relints if a document was closed without saving. Compares texts, not versions, because an editor may open a document with restored
   * unsaved changes.
   */
  async function refreshIfDiscarded(closed: TextDocument): Promise<void> {
    if ((await textOf(files, normalizedPathOf(URI.parse(closed.uri)))) !== closed.getText()) diagnostics.refresh();
  }

  documents.onDidOpen(({ document }) => diagnostics.opened(document));
  documents.onDidChangeContent(({ document }) => {
    if (fileChanged(document.uri) && !isElixir(document)) diagnostics.refreshOpen();
    diagnostics.changed(document);
  });
  documents.onDidSave(({ document }) => {
    diagnostics.saved(document);
    if (!support.watchedFiles) {
      projects.forget();
      configurations.forget();
    }
    diagnostics.refresh();
  });
  documents.onDidClose(({ document }) => {
    if (fileChanged(document.uri)) logRejection(connection, `Closing ${document.uri}`, refreshIfDiscarded(document));
    diagnostics.closed(document);
  });
  documents.listen(connection);

  connection.onDidChangeWatchedFiles(({ changes }) => {
    for (const { uri, type } of changes) if (type === FileChangeType.Deleted) files.deleted(normalizedPathOf(URI.parse(uri)));
    const concerned = changes.map(({ uri }) => fileChanged(uri));
    if (concerned.includes(true)) diagnostics.refresh();
    logRejection(connection, 'Following changed folders', followFolders(changes));
  });
  connection.onDidChangeConfiguration(({ settings: pushed }) => {
    settings.changed(pushed);
    diagnostics.refresh();
    logRejection(connection, 'Offering diagnostics', registerPull());
  });
  connection.onCodeAction((request, token) =>
    respondWithFallback(connection, 'textDocument/codeAction', token, [], yieldTo(answers.codeActions(request, token))),
  );
  connection.onExecuteCommand((request) => executeCommand(connection, support, request));
  connection.onHover((request, token) =>
    respondWithFallback(connection, 'textDocument/hover', token, null, yieldTo(answers.hover(request))),
  );
  connection.languages.semanticTokens.on(({ textDocument }, token) =>
    respondWithFallback<SemanticTokens, void>(
      connection,
      'textDocument/semanticTokens/full',
      token,
      { data: [] },
      semanticTokensOf(documents.get(textDocument.uri)),
    ),
  );
  connection.languages.diagnostics.on((request, token) =>
    respondWithFallback(connection, 'textDocument/diagnostic', token, { kind: 'full', items: [] }, diagnostics.pull(request)),
  );
  connection.languages.diagnostics.onWorkspace((request, token, _workDone, progress) =>
    respondWithFallback(connection, 'workspace/diagnostic', token, { items: [] }, diagnostics.workspace.pull(request, token, progress)),
  );
  connection.onRequest(fileStatus, ({ uri }: FileParams) => answers.status(uri));
  connection.onNotification(tabClosed, ({ uri }: FileParams) => diagnostics.tabClosed(uri));
  connection.onNotification(tabsChanged, ({ uris }: TabsParams) => {
    workspaceFiles.setTabs(uris);
    logRejection(connection, 'Following the tabs', diagnostics.workspace.followRoots());
  });
  connection.onRequest(fileContextRequest, ({ uri }: FileParams) => fileContextAt(uri, workspace, linting));
  connection.onRequest(scriptOutlineRequest, ({ text }: { readonly text: string }) => outlineOf(extract('mix.exs', text)));
  connection.onRequest(racesInFile, ({ text }: { readonly text: string }) => racesIn(extract('test/netsplit/a.race.exs', text)));
  connection.onRequest(drillsInFile, ({ text }: { readonly text: string }) => drillsIn(extract('test/netsplit/a.drill.exs', text)));
  connection.onRequest<ProjectReview, void>(reviewOfProject, (request: FileParams & WorkDoneProgressParams, token: CancellationToken) => {
    const progress = connection.window.attachWorkDoneProgress(request.workDoneToken);
    return reviewAt(request.uri, { workspace, linting, pass: startPass?.(), progress, token });
  });
  connection.onRequest<WorkspaceSummary, void>(lintWorkspace, async (request: WorkDoneProgressParams | null, token: CancellationToken) => {
    if (!support.dynamicPull) return new ResponseError(LSPErrorCodes.RequestFailed, 'The client does not support workspace diagnostics.');
    // A token that is cancelled already never calls its listeners.
    if (token.isCancellationRequested) return { files: 0, findings: 0, ended: 'cancelled' };
    workspaceFiles.askForAll();
    const [summary] = await Promise.all([diagnostics.workspace.next(token, request?.workDoneToken), registerPull()]);
    return summary;
  });
  // Let errors reach the client here: an empty result would look as if nothing was found.
  connection.onRequest(evidenceRequest, (request: EvidenceParams, token: CancellationToken) =>
    evidenceOf(request, () => token.isCancellationRequested),
  );
  connection.onRequest<ClusterFacts, void>(clusterFactsRequest, (request: ClusterFactsParams, token: CancellationToken) =>
    clusterFactsAt(request, workspace, evidenceOf, token),
  );
  connection.onRequest(planRequest, async ({ call }: { call: string }) =>
    (await import('./project/plan')).answerPlan(call, workspace, files, extract),
  );
  connection.onShutdown(() => diagnostics.stop());

  /** Loads the `.netsplit.json` at the root of each folder, so that its errors show before any file is opened. */
  async function readConfigurations(of: readonly string[]): Promise<void> {
    for (const folder of of) await configurations.reload(placeIn(folder, configurationName));
  }

  function changeFolders(added: readonly string[], removed: readonly string[]): void {
    folders = [...folders.filter((folder) => !removed.includes(folder)), ...added];
    for (const folder of removed) {
      if (innermostFolderOf(folders, folder) !== undefined) continue;
      projects.drop(folder);
      errors.clearBelow(folder);
    }
    configurations.forget();
    logRejection(connection, 'Reading configurations', readConfigurations(added));
    diagnostics.refresh();
  }

  return {
    result: {
      serverInfo: { name: 'netsplit', version: NETSPLIT_VERSION },
      capabilities: {
        positionEncoding: PositionEncodingKind.UTF16,
        textDocumentSync: { openClose: true, change: TextDocumentSyncKind.Incremental, save: { includeText: false } },
        codeActionProvider: { codeActionKinds: [CodeActionKind.QuickFix, convert.fixAllKind] },
        executeCommandProvider: { commands: serverCommands },
        hoverProvider: true,
        ...(support.folders && { workspace: { workspaceFolders: { supported: true, changeNotifications: true } } }),
        ...(support.pull &&
          !support.dynamicPull && {
            diagnosticProvider: pullOptions(workspaceFiles.scopeFor(parseSettings(support.options.settings)) !== 'off'),
          }),
      },
    },
    async initialized() {
      const { client, workspace } = connection;
      if (support.folders) {
        workspace.onDidChangeWorkspaceFolders(({ added, removed }) => changeFolders(placesOf(added), placesOf(removed)));
      }
      if (support.dynamicConfiguration) await client.register(DidChangeConfigurationNotification.type, { section: 'netsplit' });
      if (support.watchedFiles) {
        await client.register(DidChangeWatchedFilesNotification.type, { watchers });
      }
      await registerPull();
      await readConfigurations(folders);
    },
  };
}

const placesOf = (folders: readonly { readonly uri: string }[]): readonly string[] =>
  folders.map(({ uri }) => normalizedPathOf(URI.parse(uri)));

function foldersOf({ workspaceFolders, rootUri }: InitializeParams): readonly string[] {
  return placesOf(workspaceFolders ?? (rootUri ? [{ uri: rootUri }] : []));
}

/**
 * Awaits a handler's result, or returns an error if the request was cancelled. On failure, logs it and returns `otherwise`: an error
 * response would pop up on every keystroke.
 */
async function respondWithFallback<Result, Data>(
  connection: Connection,
  method: string,
  token: { readonly isCancellationRequested: boolean },
  otherwise: Result,
  pending: Promise<Result>,
): Promise<Result | ResponseError<Data>> {
  const result = await pending.catch((error: unknown) => {
    connection.console.error(`${method} failed: ${errorStackOrMessage(error)}`);
    return otherwise;
  });
  return token.isCancellationRequested ? new ResponseError(LSPErrorCodes.RequestCancelled, 'Cancelled') : result;
}
