/** Assigns result ids to diagnostic reports, so that a client that already has the same diagnostics gets an "unchanged" report. */
import {
  type Diagnostic,
  DocumentDiagnosticReportKind,
  type FullDocumentDiagnosticReport,
  type UnchangedDocumentDiagnosticReport,
} from 'vscode-languageserver';

export type Report = FullDocumentDiagnosticReport | UnchangedDocumentDiagnosticReport;

export interface ReportCache {
  /** Records the diagnostics and returns their report. It is "unchanged" if `previous`, the client's result id, is still current. */
  of(uri: string, diagnostics: readonly Diagnostic[], previous: string | undefined): Report;
  /** Like `of`, for the diagnostics last recorded. Undefined if there are none. */
  last(uri: string, previous: string | undefined): Report | undefined;
  hasFindings(uri: string): boolean;
  forget(uri: string): void;
}

/** Makes result ids unique across restarts: the client may still hold one from the previous server. */
const epoch = Date.now().toString(36);
/** Shared by all caches, because a client may send the id of a document's report with a pull of the workspace. */
let count = 0;

export function createReportCache(): ReportCache {
  const sent = new Map<string, { readonly resultId: string; readonly diagnostics: readonly Diagnostic[]; readonly json: string }>();

  function last(uri: string, previous: string | undefined): Report | undefined {
    const known = sent.get(uri);
    if (!known) return undefined;
    const { resultId, diagnostics } = known;
    return resultId === previous
      ? { kind: DocumentDiagnosticReportKind.Unchanged, resultId }
      : { kind: DocumentDiagnosticReportKind.Full, resultId, items: [...diagnostics] };
  }

  return {
    last,
    of(uri, diagnostics, previous) {
      const json = JSON.stringify(diagnostics);
      if (sent.get(uri)?.json !== json) sent.set(uri, { resultId: `${epoch}-${++count}`, diagnostics, json });
      return last(uri, previous) ?? { kind: DocumentDiagnosticReportKind.Full, items: [...diagnostics] };
    },
    hasFindings: (uri) => !!sent.get(uri)?.diagnostics.length,
    forget: (uri) => void sent.delete(uri),
  };
}
