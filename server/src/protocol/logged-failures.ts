/** Failures that nobody waits for are told in the log. */
import type { Connection } from 'vscode-languageserver';

/** Lets a promise that nobody waits for fail into the log. */
export function guard(connection: Connection, what: string, pending: Promise<unknown> | undefined): void {
  pending?.catch((error: unknown) => connection.console.error(`${what} failed: ${detailOf(error)}`));
}

/** An error as the log shows it. */
export function detailOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
