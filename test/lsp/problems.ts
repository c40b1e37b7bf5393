/** A client's list of all problems, which it keeps up to date by pulling workspace diagnostics. */
import type { Diagnostic, WorkspaceDiagnosticReport } from 'vscode-languageserver/node';
import type { Editor } from './editor';

export function problemsOf(editor: Editor) {
  const reports = new Map<string, { readonly resultId?: string; readonly items: readonly Diagnostic[] }>();
  return {
    /** Waits for the server's next answer, and returns the URIs in it. */
    async pull(): Promise<readonly string[]> {
      const previousResultIds = [...reports].map(([uri, { resultId }]) => ({ uri, value: resultId }));
      const { items }: WorkspaceDiagnosticReport = await editor.connection.sendRequest('workspace/diagnostic', { previousResultIds });
      for (const report of items) if (report.kind === 'full') reports.set(report.uri, report);
      return items.map(({ uri }) => uri);
    },
    /** The diagnostics of the files that have any, by URI. */
    all: () => Object.fromEntries([...reports].flatMap(([uri, { items }]) => (items.length > 0 ? [[uri, items] as const] : []))),
  };
}
