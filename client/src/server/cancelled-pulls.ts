/**
 * The client library converts diagnostics in batches. If the pull is cancelled, it keeps the partial list under the result id of the full
 * list, which the server then reports as unchanged. This middleware therefore discards the result of a cancelled pull.
 */
import type { DiagnosticProviderMiddleware } from 'vscode-languageclient';

/**
 * `cancelled` creates the error that makes the client library pull again. `onReport` is called when a pull has been answered.
 */
export function discardCancelledPulls(cancelled: () => Error, onReport: () => void): Required<DiagnosticProviderMiddleware> {
  return {
    async provideDiagnostics(document, previous, token, next) {
      const report = await next(document, previous, token);
      if (token.isCancellationRequested) throw cancelled();
      onReport();
      return report;
    },
    async provideWorkspaceDiagnostics(previous, token, report, next) {
      const rest = await next(previous, token, (chunk) => {
        if (!token.isCancellationRequested) report(chunk);
      });
      if (!token.isCancellationRequested) onReport();
      return rest;
    },
  };
}
