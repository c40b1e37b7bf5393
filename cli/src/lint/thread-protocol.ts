/** What the main thread and the parser threads share and send. */
import type { MessagePort } from 'node:worker_threads';
import type { Use } from '../../../core/analysis/sources/macros';
import type { PackedTree } from '../../../core/elixir/read';

export interface File {
  /** Relative to its project. */
  readonly path: string;
  readonly text: string;
}

/** What a thread is started with. It ends when no file is left, which frees its memory. */
export interface Batch {
  readonly files: readonly File[];
  /** The state of each file's parse, shared by all threads: `waiting`, `taken` or `done`. */
  readonly parsing: Int32Array;
  /** The state of each file's summary: `waiting`, or `done` once a thread has begun it. */
  readonly summarising: Int32Array;
  /** Where it sends each `Result`, and receives what is `Wanted`. */
  readonly port: MessagePort;
}

export const [waiting, taken, done] = [0, 1, 2];

/** The indexes of the files to summarise. */
export type Wanted = readonly number[];

export type Result = { readonly index: number } & ({ readonly tree: PackedTree } | Summarised);

export interface Summarised {
  /** Encoded as the cache stores it, so that a summary which nobody asks for is never decoded. */
  readonly summary: Uint8Array;
  /** What each `use` in the file brought. The thread knows only the macros of its batch. */
  readonly uses: readonly (readonly [use: Use, brought: string])[];
}
