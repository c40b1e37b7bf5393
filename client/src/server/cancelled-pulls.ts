/**
 * The client library converts diagnostics in batches. If the pull is cancelled, it keeps the partial list under the result id of the full
 * list, which the server then reports as unchanged. This middleware therefore discards the result of a cancelled pull.
 */
import type { DiagnosticProviderMiddleware } from 'vscode-languageclient';

/**
 * `cancelled` creates the error that makes the client library pull again. `onReport` is called when a document's diagnostics have arrived.
 */
export function discardCancelledPulls(cancelled: () => Error, onReport: () => void): Required<DiagnosticProviderMiddleware> {
  return {
    async provideDiagnostics(document, previous, token, next) {
      const report = await next(document, previous, token);
      if (token.isCancellationRequested) throw cancelled();
      onReport();
      return report;
    },
    provideWorkspaceDiagnostics: (previous, token, report, next) =>
      next(previous, token, (chunk) => {
        if (!token.isCancellationRequested) report(chunk);
      }),
  };
}
