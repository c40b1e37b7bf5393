/** Keeps the diagnostics of open documents up to date: by pull if the client supports it, otherwise by publishing. */
import type { DocumentDiagnosticParams, DocumentDiagnosticReport, TextDocuments } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { BaselineParams } from '../../../core/workspace/protocol';
import type { DocumentHandlers } from '../document/requests';
import type { ClientSupport } from '../protocol/client-capabilities';
import { logRejection } from '../protocol/logged-failures';
import type { Settings } from '../protocol/settings';
import { createReportCache } from './result-ids';
import { createWorkspaceDiagnostics, type WorkspaceDiagnostics, type WorkspaceOptions } from './workspace';

/** The delay before linting a changed document, so that a burst of changes is linted once. */
const debounceMs = 100;

/** Milliseconds without a change after which the other open documents are linted again. */
const typingPauseMs = 500;

/** Milliseconds without an edit, a save or a change on disk, after which a scan goes on. Longer than the delay of auto save. */
const scanPauseMs = 2000;

/** A document with more characters gets a quick lint during typing, and a full one when typing pauses. */
const quickLintThreshold = 30_000;

export interface DiagnosticsService {
  pull(params: DocumentDiagnosticParams & BaselineParams): Promise<DocumentDiagnosticReport>;
  readonly workspace: WorkspaceDiagnostics;
  opened(document: TextDocument): void;
  changed(document: TextDocument): void;
  saved(document: TextDocument): void;
  closed(document: TextDocument): void;
  /** The document may stay open for a while after its last tab has closed. */
  tabClosed(uri: string): void;
  /** Relints everything, after a change outside the open documents that can affect findings. */
  refresh(): void;
  /** Like `refresh`, but only for open documents. Used for unsaved changes. */
  refreshOpen(): void;
  /** Cancels the timers and releases pending requests. */
  stop(): void;
}

export interface DiagnosticsOptions extends WorkspaceOptions, Pick<DocumentHandlers, 'diagnose'> {
  readonly documents: TextDocuments<TextDocument>;
  readonly support: ClientSupport;
  settingsOf(uri: string): Promise<Settings>;
}

export function createDiagnosticsService(options: DiagnosticsOptions): DiagnosticsService {
  const { connection, support, documents, files, diagnose, settingsOf } = options;
  const reports = createReportCache();
  const workspace = createWorkspaceDiagnostics(options);
  /** The version of each document when it was last opened, saved or reverted. */
  const clean = new Map<string, number>();
  const timers = new Map<string, ReturnType<typeof setTimeout>>();
  let refreshing: ReturnType<typeof setTimeout> | undefined;
  let isWorkspaceStale = false;

  let typing: ReturnType<typeof setTimeout> | undefined;
  const edited = new Set<TextDocument>();

  const isDirty = (document: TextDocument): boolean => clean.get(document.uri) !== document.version;

  /** The documents whose last lint was a quick one, and which still need a full one. */
  const quickLinted = new WeakSet<TextDocument>();

  function effortFor(document: TextDocument): 'quick' | undefined {
    const isQuick =
      edited.has(document) && isDirty(document) && document.getText().length > quickLintThreshold && (!support.pull || support.refresh);
    quickLinted[isQuick ? 'add' : 'delete'](document);
    return isQuick ? 'quick' : undefined;
  }

  function schedule(uri: string, delay: number): void {
    clearTimeout(timers.get(uri));
    timers.set(
      uri,
      setTimeout(() => {
        timers.delete(uri);
        logRejection(connection, `Publishing the diagnostics of ${uri}`, publish(uri));
      }, delay),
    );
  }

  async function publish(uri: string): Promise<void> {
    const { run } = await settingsOf(uri);
    const document = documents.get(uri);
    if (!document || (run === 'onSave' && isDirty(document))) return;
    const { version, diagnostics } = await diagnose(document, effortFor(document));
    // Drop a stale result: the change that outdated it has already scheduled another lint.
    if (documents.get(uri)?.version === version) await connection.sendDiagnostics({ uri, version, diagnostics });
  }

  /** The URI of the document last opened or changed, which the user is probably viewing. */
  let current: string | undefined;
  const turns: { readonly uri: string; start(): void }[] = [];

  /** Resolves when the document may be linted. Pending messages are handled first, and the `current` document jumps the queue. */
  function turnOf(uri: string): Promise<void> {
    return new Promise((start) => {
      if (turns.push({ uri, start }) === 1) setTimeout(nextTurn);
    });
  }

  function nextTurn(): void {
    const first = Math.max(
      0,
      turns.findIndex(({ uri }) => uri === current),
    );
    for (const { start } of turns.splice(first, 1)) start();
    if (turns.length > 0) setTimeout(nextTurn);
  }

  async function pull({
    textDocument: { uri },
    previousResultId,
    includeBaseline,
  }: DocumentDiagnosticParams & BaselineParams): Promise<DocumentDiagnosticReport> {
    if (!includeBaseline) workspace.setTab(uri, true);
    await turnOf(uri);
    const { run } = await settingsOf(uri);
    const document = documents.get(uri);
    // The client does not show this answer, so it must not become the document's last report.
    if (includeBaseline && document) return { kind: 'full', items: (await diagnose(document, 'complete', true)).diagnostics };
    const last = run === 'onSave' && document && isDirty(document) ? reports.last(uri, previousResultId) : undefined;
    if (last) return last;
    const diagnostics = document ? (await diagnose(document, effortFor(document))).diagnostics : workspace.diagnosticsOf(uri);
    return reports.of(uri, diagnostics, previousResultId);
  }

  function lintOpenDocuments(except?: TextDocument): void {
    if (!support.pull) for (const { uri } of documents.all().filter((other) => other !== except)) schedule(uri, 0);
    else if (support.refresh)
      logRejection(connection, 'Asking the client to refresh its diagnostics', connection.languages.diagnostics.refresh());
  }

  /** Relints the open documents after an edit. Closed files wait for the save, because linting them takes seconds in a large project. */
  async function relintAfterEdit(document: TextDocument): Promise<void> {
    if (isDirty(document) && (await files.isAsStored(document))) return reverted(document);
    if ((await settingsOf(document.uri)).run === 'onSave') return;
    if (quickLinted.has(document)) lintOpenDocuments();
    else if (documents.keys().length > 1) lintOpenDocuments(document);
  }

  /** A revert or an undo counts as a save, because a scan may have seen the unsaved text. LSP reports it as an ordinary edit. */
  function reverted(document: TextDocument): void {
    clean.set(document.uri, document.version);
    refresh();
  }

  function refresh(): void {
    isWorkspaceStale = true;
    workspace.pause(scanPauseMs);
    scheduleRefresh();
  }

  /** Debounced, because many files change at once when a branch is checked out. */
  function scheduleRefresh(): void {
    clearTimeout(refreshing);
    refreshing = setTimeout(() => {
      if (isWorkspaceStale) workspace.invalidate();
      isWorkspaceStale = false;
      lintOpenDocuments();
    }, debounceMs);
  }

  function pausedTyping(): void {
    for (const document of edited) logRejection(connection, `Following an edit of ${document.uri}`, relintAfterEdit(document));
    edited.clear();
  }

  function reportAsClosed(uri: string, document: TextDocument | undefined): void {
    // A scan may have seen an unsaved edit, even one that was undone since.
    if (document && isDirty(document)) workspace.invalidate();
    logRejection(connection, `Closing ${uri}`, workspace.closed(uri));
  }

  return {
    pull: (params) => workspace.yieldTo(pull(params)),
    workspace,
    opened(document) {
      clean.set(document.uri, document.version);
      // The client is about to pull the document.
      workspace.pause(debounceMs);
      logRejection(connection, `Opening ${document.uri}`, workspace.followRoots());
    },
    changed(document) {
      current = document.uri;
      if (!support.pull) schedule(document.uri, isDirty(document) ? debounceMs : 0);
      if (!isDirty(document)) return;
      workspace.pause(scanPauseMs);
      edited.add(document);
      clearTimeout(typing);
      typing = setTimeout(pausedTyping, typingPauseMs);
    },
    saved(document) {
      clean.set(document.uri, document.version);
    },
    closed(document) {
      const { uri } = document;
      reports.forget(uri);
      reportAsClosed(uri, document);
      clean.delete(uri);
      edited.delete(document);
      if (support.pull) return;
      clearTimeout(timers.get(uri));
      timers.delete(uri);
      logRejection(connection, `Clearing the diagnostics of ${uri}`, connection.sendDiagnostics({ uri, diagnostics: [] }));
    },
    tabClosed(uri) {
      workspace.setTab(uri, false);
      reportAsClosed(uri, documents.get(uri));
    },
    refresh,
    refreshOpen: scheduleRefresh,
    stop() {
      clearTimeout(typing);
      clearTimeout(refreshing);
      for (const timer of timers.values()) clearTimeout(timer);
      workspace.stop();
    },
  };
}
