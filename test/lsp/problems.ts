/** A client's list of all problems, which it keeps up to date by pulling workspace diagnostics. */
import { type Diagnostic, type WorkspaceDiagnosticReport, WorkspaceDiagnosticRequest } from 'vscode-languageserver/node';
import type { Editor } from './editor';

export function problemsOf(editor: Editor) {
  const reports = new Map<string, { readonly resultId?: string; readonly items: readonly Diagnostic[] }>();

  function keep({ items }: WorkspaceDiagnosticReport): void {
    for (const report of items) if (report.kind === 'full') reports.set(report.uri, report);
  }

  async function pull(partialResultToken?: string): Promise<readonly string[]> {
    const previousResultIds = [...reports].map(([uri, { resultId }]) => ({ uri, value: resultId }));
    const params = { previousResultIds, partialResultToken };
    const answer: WorkspaceDiagnosticReport = await editor.connection.sendRequest('workspace/diagnostic', params);
    keep(answer);
    return answer.items.map(({ uri }) => uri);
  }

  return {
    /** Waits for the server's next answer, and returns the URIs in it. */
    pull: () => pull(),
    /** Pulls with partial results. `begun` resolves with the first of them, while the scan goes on. */
    pullInParts() {
      const begun = new Promise<void>((resolve) => {
        editor.connection.onProgress(WorkspaceDiagnosticRequest.partialResult, 'parts', (part) => resolve(keep(part)));
      });
      return { begun, ended: pull('parts') };
    },
    /** The diagnostics of the files that have any, by URI. */
    all: () => Object.fromEntries([...reports].flatMap(([uri, { items }]) => (items.length > 0 ? [[uri, items] as const] : []))),
  };
}
