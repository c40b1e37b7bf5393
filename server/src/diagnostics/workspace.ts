/** Diagnostics of files that are not open, for clients that pull those of the whole workspace. */
import {
  type CancellationToken,
  CancellationTokenSource,
  type Connection,
  type Diagnostic,
  type ProgressToken,
  type ResultProgressReporter,
  type TextDocuments,
  type WorkDoneProgressReporter,
  type WorkspaceDiagnosticParams,
  type WorkspaceDiagnosticReport,
  type WorkspaceDiagnosticReportPartialResult,
  type WorkspaceDocumentDiagnosticReport,
} from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { URI } from 'vscode-uri';
import { textOf } from '../../../core/workspace/files';
import type { WorkspaceSummary } from '../../../core/workspace/protocol';
import type { CachedPass } from '../../../host/cache/passes';
import type { OverlayFileSystem } from '../files/open-files';
import type { FoundFiles, WorkspaceFiles } from '../files/workspace-files';
import { createFileProgress } from '../protocol/file-progress';
import { logRejection } from '../protocol/logged-failures';
import { normalizedPathOf } from '../protocol/uris';
import type { ReportCache } from './result-ids';

/** The number of file reports in one partial result. */
const reportBatchSize = 20;

/** A workspace scan shows its progress once it has run this long. */
const progressDelayMs = 500;

const progressTitle = 'Netsplit: linting the workspace';

export interface WorkspaceDiagnostics {
  pull(
    params: WorkspaceDiagnosticParams,
    token: CancellationToken,
    progress: ResultProgressReporter<WorkspaceDiagnosticReportPartialResult> | undefined,
  ): Promise<WorkspaceDiagnosticReport>;
  /** Forces a rescan on the next pull, and resolves with its summary. Cancelling stops scans until something changes. */
  next(token: CancellationToken, workDoneToken?: ProgressToken): Promise<WorkspaceSummary>;
  /** The files that scans have reported. */
  files(): readonly string[];
  /** Marks the results as stale, and wakes any waiting pull. */
  invalidate(): void;
  /** Repeats the file's last report without linting, because a client may drop the diagnostics of a document that it closes. */
  closedUnchanged(uri: string): Promise<void>;
  /** What the last scan found in a file; nothing if that scan is stale. */
  diagnosticsOf(uri: string): readonly Diagnostic[];
  /** Releases all pending requests. */
  stop(): void;
}

export interface WorkspaceOptions {
  readonly connection: Connection;
  readonly documents: TextDocuments<TextDocument>;
  readonly files: OverlayFileSystem;
  /** Lints `text` as the content of `uri`. With the effort `complete`, waits for the project to load. */
  diagnose(uri: string, text: () => string, effort?: 'complete' | 'quick', includeBaseline?: boolean): Promise<readonly Diagnostic[]>;
  diagnoseClosed(uri: string, text: string, pass: CachedPass | undefined): Promise<readonly Diagnostic[]>;
  /** Undefined if the host has no cache. */
  readonly startPass: (() => CachedPass) | undefined;
  readonly workspaceFiles: WorkspaceFiles;
}

/** The state of one pass over the workspace's files. */
interface Scan {
  readonly token: CancellationToken;
  /** Resolves when the token is cancelled. */
  readonly cancelled: Promise<undefined>;
  cancel(): void;
  readonly pass: CachedPass | undefined;
  files: number;
  findings: number;
  ended: WorkspaceSummary['ended'];
  over?: boolean;
  progress?: WorkDoneProgressReporter;
}

/** A request that waits for a scan of the generation `since` or later. */
interface Question {
  readonly since: number;
  readonly progress: WorkDoneProgressReporter | undefined;
  answer(summary: WorkspaceSummary): void;
}

export function createWorkspaceDiagnostics(options: WorkspaceOptions, reports: ReportCache): WorkspaceDiagnostics {
  const { connection, documents, files, diagnose, diagnoseClosed, startPass, workspaceFiles } = options;
  /** Incremented on every change. `scanned` is the generation last linted, and `givenUp` the one whose scan the user cancelled. */
  let generation = 0;
  let scanned = -1;
  let givenUp = -1;
  const waiting = new Set<() => void>();
  const asked = new Set<Question>();
  let running: Scan | undefined;
  let stopped = false;
  let scannedRoots: readonly string[] = [];
  /** What scans last reported, by normalised path. */
  const results = new Map<string, { readonly uri: string; readonly diagnostics: readonly Diagnostic[] }>();
  /** The paths of the reported files whose result ids have not yet been compared with the client's. */
  const unconfirmed = new Set<string>();

  /**
   * Returns the reports that the client lacks, because cancelling a pull discards those in transit. Each is resent only once, so a client
   * that keeps no result ids cannot cause a loop.
   */
  function lostReports(previous: ReadonlyMap<string, string>): WorkspaceDocumentDiagnosticReport[] {
    const closed = [...unconfirmed].flatMap((file) => (files.document(file) ? [] : (results.get(file) ?? [])));
    unconfirmed.clear();
    return closed.flatMap(({ uri, diagnostics }) => {
      const report = reports.of(uri, diagnostics, previous.get(uri));
      return report.kind === 'full' ? { ...report, uri, version: null } : [];
    });
  }

  function touched(): void {
    generation++;
    wake();
  }

  function wake(): void {
    for (const resume of waiting) resume();
    waiting.clear();
  }

  async function* workspaceReports(
    scan: Scan,
    { uris, complete }: FoundFiles,
    previous: ReadonlyMap<string, string>,
  ): AsyncGenerator<WorkspaceDocumentDiagnosticReport> {
    const seen = new Set<string>();
    const countFile = createFileProgress(uris.length, () => [scan, ...asked].map(({ progress }) => progress));
    // Lint the files with findings first, so that fixed findings disappear quickly.
    for (const uri of new Set([...uris.filter(reports.hasFindings), ...uris])) {
      if (scan.token.isCancellationRequested) return;
      const file = normalizedPathOf(URI.parse(uri));
      const document = files.document(file);
      const name = document?.uri ?? uri;
      seen.add(name);
      const text = await textOf(files, file);
      const linting =
        text === undefined ? [] : document ? diagnose(name, () => document.getText(), 'complete') : diagnoseClosed(name, text, scan.pass);
      // The first load of a large project is slow, so stop waiting for it on cancellation.
      const diagnostics = await Promise.race([linting, scan.cancelled]);
      if (diagnostics === undefined) return;
      results.set(file, { uri: name, diagnostics });
      unconfirmed.add(file);
      scan.files++;
      scan.findings += diagnostics.length;
      yield { ...reports.of(name, diagnostics, previous.get(name)), uri: name, version: document?.version ?? null };
      await countFile();
    }
    if (scan.token.isCancellationRequested) return;
    for (const [file, { uri }] of results) if (!seen.has(uri)) results.delete(file);
    for (const uri of previous.keys()) {
      if (!seen.has(uri) && !documents.get(uri)) yield { ...reports.of(uri, [], previous.get(uri)), uri, version: null };
    }
    scan.ended = complete ? 'complete' : 'maxFiles';
  }

  async function scanWorkspace(
    previous: ReadonlyMap<string, string>,
    token: CancellationToken,
    report: (report: WorkspaceDocumentDiagnosticReport) => void,
  ): Promise<void> {
    const started = generation;
    const cancellation = new CancellationTokenSource();
    const scan: Scan = {
      token: cancellation.token,
      cancelled: new Promise((resolve) => cancellation.token.onCancellationRequested(() => resolve(undefined))),
      cancel: () => cancellation.cancel(),
      pass: startPass?.(),
      files: 0,
      findings: 0,
      ended: 'cancelled',
    };
    running = scan;
    const cancelling = token.onCancellationRequested(() => cancellation.cancel());
    if (token.isCancellationRequested) cancellation.cancel();
    const tell = () => logRejection(connection, 'Showing the progress', show(scan));
    const showing = asked.size > 0 ? undefined : setTimeout(() => void tell(), progressDelayMs);
    try {
      if (!showing) await tell();
      const roots = await workspaceFiles.roots();
      if (!scan.token.isCancellationRequested) scannedRoots = roots;
      const files = await workspaceFiles.findBelow(roots, () => scan.token.isCancellationRequested);
      for await (const item of workspaceReports(scan, files, previous)) report(item);
    } finally {
      clearTimeout(showing);
      cancelling.dispose();
      scan.over = true;
      if (running === scan) running = undefined;
      scan.progress?.done();
      scan.pass?.end(scan.ended === 'complete');
    }
    // If the client cancelled, it may pull again at once, so do not mark the scan as done. A scan that the user cancelled does count as
    // done.
    if (token.isCancellationRequested) return;
    scanned = Math.max(scanned, started);
    if (scan.ended === 'cancelled') givenUp = scanned;
    const { files, findings, ended } = scan;
    for (const question of asked) {
      if (question.since > started) continue;
      asked.delete(question);
      question.answer({ files, findings, ended });
    }
  }

  /** Shows a cancellable progress indicator for the scan, unless a request has its own. */
  async function show(scan: Scan): Promise<void> {
    if ([...asked].some(({ progress }) => progress)) return;
    const progress = await connection.window.createWorkDoneProgress();
    if (scan.over) return;
    progress.begin(progressTitle, 0, undefined, true);
    progress.token.onCancellationRequested(scan.cancel);
    scan.progress = progress;
  }

  return {
    invalidate: touched,
    async closedUnchanged(uri) {
      const roots = await workspaceFiles.roots();
      // The scope `open` depends on which documents are open.
      if (roots.length !== scannedRoots.length || roots.some((root) => !scannedRoots.includes(root))) return touched();
      const file = normalizedPathOf(URI.parse(uri));
      if (results.has(file)) unconfirmed.add(file);
      wake();
    },
    diagnosticsOf: (uri) => (scanned === generation ? (results.get(normalizedPathOf(URI.parse(uri)))?.diagnostics ?? []) : []),
    async pull({ previousResultIds }, token, progress) {
      // Long poll: the client pulls again as soon as it is answered, so wait until something changes. Do not wait if:
      // - the token is already cancelled, because its listeners would never fire;
      // - the client has no results yet, unless the user cancelled the scan.
      const isKnown = () => scanned === generation && (previousResultIds.length > 0 || givenUp === generation);
      const previous = new Map(previousResultIds.map(({ uri, value }) => [uri, value]));
      while (isKnown() && !stopped && !token.isCancellationRequested) {
        const lost = lostReports(previous);
        if (lost.length > 0) return { items: lost };
        await new Promise<void>((resume) => {
          waiting.add(resume);
          token.onCancellationRequested(() => resume());
        });
      }
      if (stopped) return { items: [] };
      const items: WorkspaceDocumentDiagnosticReport[] = [];
      await scanWorkspace(previous, token, (report) => {
        items.push(report);
        if (progress && items.length >= reportBatchSize) progress.report({ items: items.splice(0) });
      });
      return { items };
    },
    files: () => [...results.keys()],
    next(token, workDoneToken) {
      touched();
      const progress = workDoneToken === undefined ? undefined : connection.window.attachWorkDoneProgress(workDoneToken);
      progress?.begin(progressTitle, 0);
      return new Promise<WorkspaceSummary>((answer) => {
        const question = { since: generation, progress, answer };
        asked.add(question);
        token.onCancellationRequested(() => {
          asked.delete(question);
          answer({ files: running?.files ?? 0, findings: running?.findings ?? 0, ended: 'cancelled' });
          if (asked.size > 0) return;
          scanned = givenUp = generation;
          running?.cancel();
        });
      }).finally(() => progress?.done());
    },
    stop() {
      stopped = true;
      for (const resume of waiting) resume();
      for (const { answer } of asked) answer({ files: 0, findings: 0, ended: 'cancelled' });
    },
  };
}
