import { type CancellationToken, type Progress, ProgressLocation, window } from 'vscode';
import { showOutcome } from '../ui/outcome';

export type ProgressReporter = Progress<{ readonly message?: string; readonly increment?: number }>;

/** Runs `work` with a cancellable progress notification. Returns undefined if the user cancels, or after showing a thrown error. */
export async function withProgress<Result>(
  title: string,
  work: (progress: ProgressReporter, token: CancellationToken) => Promise<Result>,
): Promise<Result | undefined> {
  return window.withProgress({ location: ProgressLocation.Notification, title, cancellable: true }, async (progress, token) => {
    try {
      const result = await work(progress, token);
      return token.isCancellationRequested ? undefined : result;
    } catch (error) {
      if (!token.isCancellationRequested) await showOutcome({ done: false, text: error instanceof Error ? error.message : String(error) });
      return undefined;
    }
  });
}
