/** Requests to the language server for features that work on without an answer. */
import type { BaseLanguageClient } from 'vscode-languageclient';

let server: BaseLanguageClient | undefined;

export function connectServer(client: BaseLanguageClient): void {
  server = client;
}

/** Waits for a server that is starting. Undefined if it is down, or fails. */
export const askServer = async <Answer>(request: string, params: object): Promise<Answer | undefined> =>
  server?.sendRequest<Answer>(request, params).catch(() => undefined);
