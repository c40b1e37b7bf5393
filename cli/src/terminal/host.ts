import type { StatusLine } from './status-line';

/** Where text goes. */
export interface Output {
  readonly isTTY: boolean;
  /** The width of the terminal. */
  readonly columns?: number | undefined;
  write(text: string): unknown;
}

/** What a command needs of the process that runs it. */
export interface Host {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Directory of the running bundle. */
  readonly bundles: string;
  /** File of the running bundle. */
  readonly program: string;
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: Output;
  /** Where questions are asked: standard output is the report only. */
  readonly stderr: NodeJS.WriteStream;
  /** Everything that has come in on standard input, once it has ended or has more than `most` bytes. */
  readInput(most: number): Promise<Buffer>;
  /** A line on stderr: notes and errors. */
  note(message: string): void;
  /** On stderr, if that is a terminal. `stdout` and `note` erase it before they write. */
  readonly statusLine?: StatusLine | undefined;
}

/** 0: nothing at or above `--fail-on`; 1: findings; 2: what was asked could not be done. */
export type ExitStatus = 0 | 1 | 2;
