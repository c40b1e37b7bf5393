/**
 * Worker threads parse and summarise files before the main thread needs them. They run no rules, and a summary is used only if its `use`
 * expansions match the main thread's, so the number of threads never changes a finding.
 */
import { availableParallelism } from 'node:os';
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { PerformanceOptions } from '../../../core/analysis/sources/project-sources';
import { summarise } from '../../../core/analysis/summaries/summary';
import type { PackedTree } from '../../../core/elixir/read';
import { getOrCreate } from '../../../core/text/collections';
import { useExpansionDigest } from '../../../host/cache/changes';
import { decode } from '../../../host/cache/encoding';
import { addressLimit } from '../process/memory-limit';
import {
  type Batch,
  type File,
  type SummaryRequest,
  stateDone,
  stateTaken,
  stateWaiting,
  type WorkerResult,
  type WorkerSummary,
} from './thread-protocol';

export interface ParserThreads {
  /** Starts parsing, in the background, files that will probably be needed in roughly this order. */
  announce(files: readonly File[]): void;
  /** Asks the workers to summarise these announced files. Each worker acts only on the first request that it gets. */
  summarise(files: readonly File[]): void;
  /**
   * Returns a worker's parse tree, or calls `parse` if no worker has started on the text. Trees are cached: unlike the IR, they are small.
   */
  treeOf(text: string, parse: (text: string) => PackedTree): PackedTree;
  /** Returns a worker's summary if it is ready. Never blocks: otherwise the main thread computes it. */
  readonly derivedAhead: NonNullable<PerformanceOptions['derivedAhead']>;
  /** Frees all results, and cancels the work that has not started. */
  forget(): void;
}

/** Below this many characters to parse, a worker is not worth its startup cost. */
const minCharactersForWorker = 200_000;

/** How long to wait for a worker's parse before parsing on the main thread, in case the worker has died. */
const workerTimeoutMs = 2_000;

/**
 * `jobs` includes the main thread. The default is at most one worker: each costs memory, and the main thread's rules take longer than the
 * parsing anyway. Under `ulimit -v` there is none, because V8 aborts the process if a thread finds no address space.
 */
export function createParserThreads(program: string, jobs: number | undefined): ParserThreads {
  const most = addressLimit() === undefined ? (jobs ?? Math.min(availableParallelism(), 2)) - 1 : 0;
  const announced = new Map<string, Omit<Batch, 'port'> & { readonly index: number }>();
  const trees = new Map<string, PackedTree>();
  const summaries = new Map<string, WorkerSummary>();
  const started: Batch[] = [];

  function indexIn({ files }: Batch, text: string): number | [] {
    const job = announced.get(text);
    return job?.files === files ? job.index : [];
  }

  function receive(): void {
    for (const { files, port } of started) {
      for (let sent = receiveMessageOnPort(port); sent; sent = receiveMessageOnPort(port)) {
        const result: WorkerResult = sent.message;
        const { text } = files[result.index] as File;
        if ('tree' in result) trees.set(text, result.tree);
        else summaries.set(text, result);
      }
    }
  }

  function parsedElsewhere(text: string): PackedTree | undefined {
    const job = announced.get(text);
    if (!job) return undefined;
    if (Atomics.compareExchange(job.parsing, job.index, stateWaiting, stateDone) === stateTaken)
      Atomics.wait(job.parsing, job.index, stateTaken, workerTimeoutMs);
    receive();
    return trees.get(text);
  }

  return {
    announce(given) {
      const files = [...new Map(given.map((file) => [file.text, file])).values()].filter(
        ({ text }) => !announced.has(text) && !trees.has(text),
      );
      if (most === 0 || (jobs === undefined && files.reduce((size, { text }) => size + text.length, 0) < minCharactersForWorker)) return;
      const states = () => new Int32Array(new SharedArrayBuffer(4 * files.length));
      const work = { files, parsing: states(), summarising: states() };
      for (const [index, { text }] of files.entries()) announced.set(text, { ...work, index });
      for (let count = 0; count < Math.min(most, files.length); count++) started.push(startWorker(program, work));
    },
    summarise(files) {
      for (const batch of started) batch.port.postMessage(files.flatMap(({ text }) => indexIn(batch, text)) satisfies SummaryRequest);
    },
    treeOf: (text, parse) => getOrCreate(trees, text, () => parsedElsewhere(text) ?? parse(text)),
    derivedAhead({ path, text }, derive, macros) {
      const job = derive === summarise ? announced.get(text) : undefined;
      if (job?.files[job.index]?.path !== path) return undefined;
      Atomics.store(job.summarising, job.index, stateDone);
      receive();
      const made = summaries.get(text);
      summaries.delete(text);
      // A thread does not know the project's Repos.
      if (macros.repos.isNamedIn(text)) return undefined;
      // Comparing the expansions also records each `use` for the cache, as lowering the file would.
      return made?.uses.every(([use, brought]) => useExpansionDigest(macros, use) === brought) ? decode(made.summary) : undefined;
    },
    forget() {
      for (const { parsing, summarising, port } of started.splice(0)) {
        parsing.fill(stateDone);
        summarising.fill(stateDone);
        port.close();
      }
      announced.clear();
      trees.clear();
      summaries.clear();
    },
  };
}

/** Starts a worker, and returns its batch with the main thread's end of the channel. */
function startWorker(program: string, work: Omit<Batch, 'port'>): Batch {
  const { port1, port2 } = new MessageChannel();
  const workerData: Batch = { ...work, port: port2 };
  const worker = new Worker(program, { workerData, transferList: [port2], resourceLimits: { maxYoungGenerationSizeMb: 8 } });
  // Ignore a worker's crash: the main thread does the remaining work, and reports any failure with its file.
  worker.on('error', () => undefined).unref();
  return { ...work, port: port1 };
}
