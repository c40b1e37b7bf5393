/** Waits for terminals and for the user. */
import { CancellationError, type CancellationToken, type Terminal, window } from 'vscode';

/** Resolves when the terminal has closed. */
export function closing(terminal: Terminal): Promise<undefined> {
  return new Promise((resolve) => {
    const listener = window.onDidCloseTerminal((closed) => {
      if (closed !== terminal) return;
      listener.dispose();
      resolve(undefined);
    });
  });
}

/** Returns the first result, or throws a `CancellationError`. */
export function firstOf<T>(token: CancellationToken, ...results: readonly PromiseLike<T>[]): Promise<T> {
  const cancelled = new Promise<never>((_resolve, reject) => token.onCancellationRequested(() => reject(new CancellationError())));
  return Promise.race([cancelled, ...results]);
}
