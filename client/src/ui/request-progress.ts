/** Shows the progress of a long request to the server. */

import type { CancellationToken, Progress } from 'vscode';
import { type BaseLanguageClient, WorkDoneProgress } from 'vscode-languageclient';

/** Sends a request that `token` cancels, and passes the server's progress messages to `progress`. */
export function sendWithProgress<Result>(
  client: BaseLanguageClient,
  method: string,
  params: object,
  progress: Progress<{ readonly message: string }>,
  token: CancellationToken,
): Promise<Result> {
  const workDoneToken = crypto.randomUUID();
  const listener = client.onProgress(WorkDoneProgress.type, workDoneToken, ({ message = '' }) => progress.report({ message }));
  return client.sendRequest<Result>(method, { ...params, workDoneToken }, token).finally(() => listener.dispose());
}
