import type { Connection } from 'vscode-languageserver';

/** Logs the error if a fire-and-forget promise rejects. */
export function logRejection(connection: Connection, what: string, pending: Promise<unknown> | undefined): void {
  pending?.catch((error: unknown) => connection.console.error(`${what} failed: ${errorStackOrMessage(error)}`));
}

/** Formats an error for the log, with its stack if it has one. */
export function errorStackOrMessage(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
