/** Diagnostics of files that are not open, for clients that pull those of the whole workspace. */
import {
  type CancellationToken,
  CancellationTokenSource,
  type Connection,
  type Diagnostic,
  type ProgressToken,
  type ResultProgressReporter,
  type WorkDoneProgressReporter,
  type WorkspaceDiagnosticParams,
  type WorkspaceDiagnosticReport,
  type WorkspaceDiagnosticReportPartialResult,
  type WorkspaceDocumentDiagnosticReport,
} from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { URI } from 'vscode-uri';
import type { ProjectStatus, WorkspaceSummary } from '../../../core/workspace/protocol';
import type { CachedPass } from '../../../host/cache/passes';
import type { FoundFiles, WorkspaceFiles } from '../files/workspace-files';
import { createFileProgress } from '../protocol/file-progress';
import { logRejection } from '../protocol/logged-failures';
import { normalizedPathOf } from '../protocol/uris';
import { createHolds, type Holds } from './holds';
import { createReportCache } from './result-ids';
import { type ScanControl, type ScannedFile, type ScanOptions, scanFiles, statusBelow } from './scan';

/** The number of file reports in one partial result. */
const reportBatchSize = 20;

/** A workspace scan shows its progress once it has run this long. */
const progressDelayMs = 500;

const progressTitle = 'Netsplit: linting the workspace';

export interface WorkspaceDiagnostics extends Pick<Holds, 'yieldTo' | 'pause'> {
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
  /** Starts a scan if the open documents have changed which projects are covered. */
  followRoots(): Promise<void>;
  /** Reports a closed file again without linting: a client keeps or drops what the open document had. */
  closed(uri: string): Promise<void>;
  /** Sets whether a tab shows an open document. Without one, its file is reported as a closed one. */
  setTab(uri: string, hasTab: boolean): void;
  /** Undefined unless a scan covers the project at `root`. Scopes other than `project` have a status only if a file is not fully checked. */
  statusOf(root: string): Promise<ProjectStatus | undefined>;
  /** What the last scan found in a file; nothing if that scan is stale. */
  diagnosticsOf(uri: string): readonly Diagnostic[];
  /** Releases all pending requests. */
  stop(): void;
}

export interface WorkspaceOptions extends ScanOptions {
  readonly connection: Connection;
  /** Undefined if the host has no cache. */
  readonly startPass: (() => CachedPass) | undefined;
  readonly workspaceFiles: WorkspaceFiles;
}

/** The state of one pass over the workspace's files. */
interface Scan extends ScanControl {
  cancel(): void;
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

export function createWorkspaceDiagnostics(options: WorkspaceOptions): WorkspaceDiagnostics {
  const { connection, files, startPass, workspaceFiles } = options;
  const reports = createReportCache();
  /** Incremented on every change. `scanned` is the generation last linted, and `givenUp` the one whose scan the user cancelled. */
  let generation = 0;
  let scanned = -1;
  let givenUp = -1;
  const waiting = new Set<() => void>();
  const asked = new Set<Question>();
  let running: Scan | undefined;
  let stopped = false;
  let pulls = 0;
  let scannedRoots: readonly string[] = [];
  /** What scans last reported, by normalised path. */
  const results = new Map<string, ScannedFile>();
  /** The URIs of the reported or closed files whose result ids have not yet been compared with the client's. */
  const unconfirmed = new Set<string>();
  /** The documents that are still open, although no tab shows them. */
  const hidden = new WeakSet<TextDocument>();
  const holds = createHolds(wake);
  const statuses = new Map<string, ProjectStatus>();

  const resultOf = (uri: string): ScannedFile | undefined => results.get(normalizedPathOf(URI.parse(uri)));

  function isShown(uri: string): boolean {
    const document = files.document(normalizedPathOf(URI.parse(uri)));
    return document !== undefined && !hidden.has(document);
  }

  /**
   * Returns the reports that the client lacks, because cancelling a pull discards those in transit. Each is resent only once, so a client
   * that keeps no result ids cannot cause a loop.
   */
  function lostReports(previous: ReadonlyMap<string, string>): WorkspaceDocumentDiagnosticReport[] {
    const closed = [...unconfirmed].filter((uri) => !isShown(uri));
    unconfirmed.clear();
    return closed.flatMap((uri) => {
      const report = reports.of(uri, resultOf(uri)?.whileClosed ?? [], previous.get(uri));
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

  async function followRoots(): Promise<void> {
    const roots = await workspaceFiles.roots();
    if (roots.length !== scannedRoots.length || roots.some((root) => !scannedRoots.includes(root))) touched();
  }

  function nextWake(token: CancellationToken): Promise<void> {
    return new Promise((resume) => {
      const cancelling = token.onCancellationRequested(() => resume());
      waiting.add(() => {
        cancelling.dispose();
        resume();
      });
    });
  }

  /** Resolves when a scan may go on. Only the scope `project` waits, since the user has not asked for its scans. */
  async function untilIdle(token: CancellationToken): Promise<void> {
    while ((await workspaceFiles.scope()) === 'project' && holds.isHeld() && !stopped && !token.isCancellationRequested)
      await nextWake(token);
  }

  async function* workspaceReports(
    scan: Scan,
    { uris, complete }: FoundFiles,
    previous: ReadonlyMap<string, string>,
  ): AsyncGenerator<WorkspaceDocumentDiagnosticReport> {
    const seen = new Set<string>();
    const countFile = createFileProgress(uris.length, () => [scan, ...asked].map(({ progress }) => progress));
    // Lint the files with findings first, so that fixed findings disappear quickly.
    for await (const result of scanFiles(new Set([...uris.filter(reports.hasFindings), ...uris]), scan, options)) {
      const { file, uri, version } = result;
      const diagnostics = isShown(uri) ? result.whileOpen : result.whileClosed;
      seen.add(uri);
      results.set(file, result);
      unconfirmed.add(uri);
      scan.files++;
      scan.findings += diagnostics.length;
      yield { ...reports.of(uri, diagnostics, previous.get(uri)), uri, version };
      await countFile();
    }
    if (scan.token.isCancellationRequested) return;
    for (const [file, { uri }] of results) if (!seen.has(uri)) results.delete(file);
    for (const uri of previous.keys()) {
      if (seen.has(uri) || isShown(uri)) continue;
      unconfirmed.add(uri);
      yield { ...reports.of(uri, [], previous.get(uri)), uri, version: null };
    }
    scan.ended = complete ? 'complete' : 'maxFiles';
  }

  /** Looks again after a change meanwhile, such as the opening of the first document, which would otherwise cost a second scan. */
  async function planScan(): Promise<{ readonly started: number; readonly roots: readonly string[]; readonly isBrief: boolean }> {
    const started = generation;
    const [roots, scope] = [await workspaceFiles.roots(), await workspaceFiles.scope()];
    return started === generation ? { started, roots, isBrief: scope === 'project' } : planScan();
  }

  async function scanWorkspace(
    previous: ReadonlyMap<string, string>,
    token: CancellationToken,
    report: (report: WorkspaceDocumentDiagnosticReport) => void,
  ): Promise<void> {
    const { started, roots, isBrief } = await planScan();
    if (!isBrief) statuses.clear();
    const cancellation = new CancellationTokenSource();
    const scan: Scan = {
      token: cancellation.token,
      cancelled: new Promise((resolve) => cancellation.token.onCancellationRequested(() => resolve(undefined))),
      cancel: () => cancellation.cancel(),
      pass: startPass?.(),
      isBrief,
      nextTurn: () => untilIdle(cancellation.token),
      files: 0,
      findings: 0,
      ended: 'cancelled',
    };
    running = scan;
    const cancelling = token.onCancellationRequested(() => cancellation.cancel());
    if (token.isCancellationRequested || stopped) cancellation.cancel();
    const tell = () => logRejection(connection, 'Showing the progress', show(scan));
    const showing = asked.size > 0 || isBrief ? undefined : setTimeout(() => void tell(), progressDelayMs);
    try {
      if (asked.size > 0 && !showing) await tell();
      if (!scan.token.isCancellationRequested) scannedRoots = roots;
      for (const root of isBrief ? roots : []) if (!statuses.has(root)) statuses.set(root, statusBelow(root, [], 'checking'));
      const files = await workspaceFiles.findBelow(roots, () => scan.token.isCancellationRequested);
      for await (const item of workspaceReports(scan, files, previous)) report(item);
      if (isBrief && scan.ended !== 'cancelled') {
        statuses.clear();
        const state = scan.ended === 'complete' ? 'checked' : 'maxFiles';
        for (const root of roots) statuses.set(root, statusBelow(root, [...results.values()], state));
      }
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
    const unchecked = [...results.values()].flatMap((result) => result.unchecked ?? []);
    for (const question of asked) {
      if (question.since > started) continue;
      asked.delete(question);
      question.answer({ files, findings, ended, ...(unchecked.length > 0 && { unchecked }) });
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
    yieldTo: holds.yieldTo,
    pause: holds.pause,
    followRoots,
    async closed(uri) {
      await followRoots();
      reports.forget(uri);
      if (!uri.startsWith('untitled:')) unconfirmed.add(uri);
      wake();
    },
    setTab(uri, hasTab) {
      const document = files.document(normalizedPathOf(URI.parse(uri)));
      if (document) hidden[hasTab ? 'delete' : 'add'](document);
    },
    async statusOf(root) {
      const scope = await workspaceFiles.scope();
      if (scope === 'project') return statuses.get(root);
      const status = statusBelow(root, [...results.values()], 'checked');
      return scope !== 'off' && status.unchecked.length > 0 ? status : undefined;
    },
    diagnosticsOf: (uri) => (scanned === generation ? (resultOf(uri)?.whileClosed ?? []) : []),
    async pull({ previousResultIds }, token, progress) {
      // A client may pull at each refresh without cancelling, so a pull that still waits gives way to the next.
      const own = ++pulls;
      const isWanted = () => !stopped && own === pulls;
      wake();
      // Long poll: the client pulls again as soon as it is answered, so wait until something changes. Do not wait if:
      // - the token is already cancelled, because its listeners would never fire;
      // - the client has no results yet, unless there are none or the user cancelled the scan.
      const isKnown = () => scanned === generation && (previousResultIds.length > 0 || results.size === 0 || givenUp === generation);
      const previous = new Map(previousResultIds.map(({ uri, value }) => [uri, value]));
      while (isKnown() && isWanted() && !token.isCancellationRequested) {
        const lost = lostReports(previous);
        if (lost.length > 0) return { items: lost };
        await nextWake(token);
      }
      if (isWanted()) await untilIdle(token);
      if (!isWanted()) return { items: [] };
      const items: WorkspaceDocumentDiagnosticReport[] = [];
      let isInParts = false;
      await scanWorkspace(previous, token, (report) => {
        items.push(report);
        if (!progress || items.length < reportBatchSize) return;
        isInParts = true;
        progress.report({ items: items.splice(0) });
      });
      // After a partial result, LSP requires an empty response.
      if (isInParts && items.length > 0) progress?.report({ items: items.splice(0) });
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
      holds.stop();
      running?.cancel();
      wake();
      for (const { answer } of asked) answer({ files: 0, findings: 0, ended: 'cancelled' });
    },
  };
}
