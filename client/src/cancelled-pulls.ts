/**
 * The client library converts diagnostics in batches, stops when the pull is cancelled, and keeps the partial list under the result id of the whole
 * one. The server would then call that list unchanged. This middleware discards whatever a cancelled pull returns.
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
