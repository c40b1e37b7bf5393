/** Restarts the language server after a crash, unless it crashes too often. */
import { commands, window } from 'vscode';
import { CloseAction, ErrorAction, type ErrorHandler } from 'vscode-languageclient';

/** After this many crashes within `crashWindowMs`, the server is not restarted. */
const maxCrashes = 5;
const crashWindowMs = 3 * 60 * 1000;

export interface CrashHandler extends ErrorHandler {
  /** Resets the crash count, for a manual restart. */
  forget(): void;
  /** Whether the server has crashed since the last reset. If so, this handler restarts it or reports the error. */
  hasCrashed(): boolean;
}

export function createCrashHandler(): CrashHandler {
  let ends: readonly number[] = [];
  return {
    forget: () => {
      ends = [];
    },
    hasCrashed: () => ends.length > 0,
    // A write error means that the connection is about to close, which `closed` handles.
    error: () => ({ action: ErrorAction.Continue, handled: true }),
    closed() {
      const now = performance.now();
      ends = [...ends.filter((end) => now - end < crashWindowMs), now];
      if (ends.length < maxCrashes) {
        return { action: CloseAction.Restart, handled: true, message: 'The server stopped unexpectedly. Restarting it.' };
      }
      void showServerError(`The Netsplit server stopped ${maxCrashes} times in 3 minutes and is not restarted. See the log for details.`);
      return { action: CloseAction.DoNotRestart, handled: true, message: `The server stopped ${maxCrashes} times in 3 minutes.` };
    },
  };
}

/** Shows an error with the buttons "Show Log" and "Restart Server". */
export async function showServerError(message: string): Promise<void> {
  const log = 'Show Log';
  const restart = 'Restart Server';
  const chosen = await window.showErrorMessage(message, log, restart);
  if (chosen === log) await commands.executeCommand('netsplit.showLog');
  if (chosen === restart) await commands.executeCommand('netsplit.restartServer');
}
