/** The shared state and messages between the main thread and the parser threads. */
import type { MessagePort } from 'node:worker_threads';
import type { UseArguments } from '../../../core/analysis/sources/macros';
import type { PackedTree } from '../../../core/elixir/read';

export interface File {
  /** Relative to its project. */
  readonly path: string;
  readonly text: string;
}

/**
 * A parser thread's `workerData`. The thread exits after it has parsed the files and served one summary request, which frees its memory.
 */
export interface Batch {
  readonly files: readonly File[];
  /** The state of each file's parse, shared by all threads: `stateWaiting`, `stateTaken` or `stateDone`. */
  readonly parsing: Int32Array;
  /** The state of each file's summary: `stateWaiting`, or `stateDone` once a thread has claimed it. */
  readonly summarising: Int32Array;
  /** The worker sends each `WorkerResult` on this port, and receives a `SummaryRequest`. */
  readonly port: MessagePort;
}

export const [stateWaiting, stateTaken, stateDone] = [0, 1, 2];

/** The indexes of the files to summarise. */
export type SummaryRequest = readonly number[];

export type WorkerResult = { readonly index: number } & ({ readonly tree: PackedTree } | WorkerSummary);

export interface WorkerSummary {
  /** Encoded as the cache stores it, so that a summary which nobody asks for is never decoded. */
  readonly summary: Uint8Array;
  /** The expansion that the worker assumed for each `use`. It may be wrong, because a worker knows only the macros in its batch. */
  readonly uses: readonly (readonly [use: UseArguments, brought: string])[];
}
