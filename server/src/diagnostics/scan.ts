/** One pass over the files of the workspace: lints each, and decides what it shows while it is open and while it is closed. */
import { type CancellationToken, type Diagnostic, DiagnosticSeverity } from 'vscode-languageserver';
import { URI } from 'vscode-uri';
import type { ReadResult } from '../../../core/workspace/files';
import { pathWithin } from '../../../core/workspace/places';
import type { ProjectStatus, UncheckedFile } from '../../../core/workspace/protocol';
import type { CachedPass } from '../../../host/cache/passes';
import type { ShownFile } from '../document/hide-baseline';
import type { LintService } from '../document/linting';
import type { DocumentHandlers } from '../document/requests';
import type { OverlayFileSystem } from '../files/open-files';
import { errorStackOrMessage } from '../protocol/logged-failures';
import { normalizedPathOf } from '../protocol/uris';
import { hasSharedFault, mergeSharedFaults } from './shared-faults';
import { createGapFinder } from './unchecked';

export interface ScanOptions extends Pick<DocumentHandlers, 'linterInPass' | 'toDiagnostics'> {
  readonly files: OverlayFileSystem;
  readonly linting: LintService;
  log(message: string): void;
}

export interface ScanControl {
  readonly token: CancellationToken;
  /** Resolves when the token is cancelled. */
  readonly cancelled: Promise<undefined>;
  readonly pass: CachedPass | undefined;
  /** Whether a closed file lists only the errors and warnings of `netsplit check`. */
  readonly isBrief: boolean;
  /** Resolves when the next file may be linted. */
  nextTurn(): Promise<void>;
}

export interface ScannedFile {
  /** The normalised path. */
  readonly file: string;
  readonly uri: string;
  /** The version of the open document that was linted. */
  readonly version: number | null;
  readonly whileOpen: readonly Diagnostic[];
  readonly whileClosed: readonly Diagnostic[];
  /** Set if findings may be missing. */
  readonly unchecked: UncheckedFile | undefined;
}

const isErrorOrWarning = ({ severity }: Diagnostic): boolean =>
  severity === DiagnosticSeverity.Error || severity === DiagnosticSeverity.Warning;

export async function* scanFiles(uris: Iterable<string>, scan: ScanControl, options: ScanOptions): AsyncGenerator<ScannedFile> {
  const { files, linterInPass, toDiagnostics, linting, log } = options;
  const findGap = createGapFinder(linting, scan.pass);

  async function check(uri: string, file: string): Promise<{ readonly linted?: ShownFile | undefined } & Pick<ScannedFile, 'unchecked'>> {
    try {
      const linter = await linterInPass(uri, scan.pass);
      if (!linter) return { unchecked: undefined };
      const saved = files.document(file) ? undefined : scan.pass?.savedTextOf(linter.settings);
      const source: ReadResult = saved === undefined ? await files.read(file) : { kind: 'text', text: saved };
      const linted = source.kind === 'text' ? linter.lint(source.text) : undefined;
      return { linted, unchecked: findGap(uri, linter.settings, source, linted?.result) };
    } catch (error) {
      // A failed pull is repeated at once, so one bad file must not fail the scan.
      log(`${uri} could not be linted: ${errorStackOrMessage(error)}`);
      return { unchecked: { uri, line: 1, cause: 'an internal error; see the log' } };
    }
  }

  /** The files with a shared fault wait until all are known. */
  const sharing = new Map<ShownFile, ScannedFile>();
  for (const found of uris) {
    await scan.nextTurn();
    if (scan.token.isCancellationRequested) return;
    const file = normalizedPathOf(URI.parse(found));
    const { uri = found, version = null } = files.document(file) ?? {};
    // The first load of a large project is slow, so stop waiting for it on cancellation.
    const checked = await Promise.race([check(uri, file), scan.cancelled]);
    if (!checked || scan.token.isCancellationRequested) return;
    const { linted, unchecked } = checked;
    const whileOpen = linted ? toDiagnostics(uri, linted) : [];
    const whileClosed = scan.isBrief ? whileOpen.filter(isErrorOrWarning) : whileOpen;
    const scanned = { file, uri, version, whileOpen, whileClosed, unchecked };
    if (scan.isBrief && linted && hasSharedFault(linted)) sharing.set(linted, scanned);
    else yield scanned;
  }
  const merged = mergeSharedFaults([...sharing.keys()]);
  for (const [linted, scanned] of sharing)
    yield { ...scanned, whileClosed: toDiagnostics(scanned.uri, merged.get(linted) ?? linted).filter(isErrorOrWarning) };
}

/** Counts what a brief scan has found in the project at `root`. */
export function statusBelow(root: string, all: readonly ScannedFile[], state: ProjectStatus['state']): ProjectStatus {
  const own = all.filter(({ file }) => pathWithin(root, file) !== undefined);
  const listed = own.flatMap(({ whileClosed }) => whileClosed);
  const errors = listed.filter(({ severity }) => severity === DiagnosticSeverity.Error).length;
  return { state, files: own.length, errors, warnings: listed.length - errors, unchecked: own.flatMap(({ unchecked }) => unchecked ?? []) };
}
