/** Waits for the path of the user's default shell. */
import type { env } from 'vscode';

/** `env.shell` is empty until VS Code has detected its terminal profiles, which can take many seconds in a new window. */
export function knownShell(host: Pick<typeof env, 'shell' | 'onDidChangeShell'>): Promise<string> {
  return new Promise((resolve) => {
    if (host.shell) return resolve(host.shell);
    const listener = host.onDidChangeShell((shell) => {
      if (!shell) return;
      listener.dispose();
      resolve(shell);
    });
  });
}
