import type { StatusLine } from './status-line';

/** A text output stream, such as stdout. */
export interface Output {
  readonly isTTY: boolean;
  /** The width of the terminal. */
  readonly columns?: number | undefined;
  write(text: string): unknown;
}

/** A command's interface to its process: working directory, environment and standard streams. */
export interface Host {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Directory of the running bundle. */
  readonly bundles: string;
  /** File of the running bundle. */
  readonly program: string;
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: Output;
  /** Used for interactive prompts, because stdout is reserved for the report. */
  readonly stderr: NodeJS.WriteStream;
  /** Reads standard input until it ends or exceeds `most` bytes. */
  readInput(most: number): Promise<Buffer>;
  /** Prints a note or an error on stderr. */
  note(message: string): void;
  /** The progress line, present if stderr is a terminal other than a dumb one. `stdout` and `note` erase it before they write. */
  readonly statusLine?: StatusLine | undefined;
}

/** 0: nothing at or above `--fail-on`; 1: findings; 2: what was asked could not be done. */
export type ExitStatus = 0 | 1 | 2;
