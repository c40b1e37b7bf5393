/**
 * Other threads parse the files that this one is about to need, and then summarise them. They know no rule, and a summary is taken only if it was made
 * under this thread's macros, so their number changes no finding.
 */
import { availableParallelism } from 'node:os';
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { Tuning } from '../../../core/analysis/sources/project-sources';
import { summarise } from '../../../core/analysis/summaries/summary';
import type { PackedTree } from '../../../core/elixir/read';
import { broughtBy } from '../cache/changes';
import { decode } from '../cache/encoding';
import { type Batch, done, type File, type Result, type Summarised, taken, type Wanted, waiting } from './thread-protocol';

export interface Threads {
  /** The files will probably be asked for, in about this order. */
  announce(files: readonly File[]): void;
  /** Of the files that were announced so far, these are worth a summary. Only the first call for them counts. */
  summarise(files: readonly File[]): void;
  /** `parse` is used where no thread has got to it. The tree is kept: it is small, and the IR is not. */
  treeOf(text: string, parse: (text: string) => PackedTree): PackedTree;
  /** Never waits: a summary that is not there yet is left to this thread. */
  readonly derivedAhead: NonNullable<Tuning['derivedAhead']>;
  /** Frees all results, and ends the work on those that nobody has asked for. */
  forget(): void;
}

/** Characters for which another thread is worth its start. */
const worthwhile = 200_000;

/** Milliseconds after which a text that another thread has begun is parsed here: that thread may have died. */
const patience = 2_000;

/** `jobs` counts this thread too. By default there is one more at most: each costs memory, and the rules keep this one busy for longer. */
export function createThreads(program: string, jobs: number | undefined): Threads {
  const most = (jobs ?? Math.min(availableParallelism(), 2)) - 1;
  const announced = new Map<string, Omit<Batch, 'port'> & { readonly index: number }>();
  const trees = new Map<string, PackedTree>();
  const summaries = new Map<string, Summarised>();
  const started: Batch[] = [];

  function indexIn({ files }: Batch, text: string): number | [] {
    const job = announced.get(text);
    return job?.files === files ? job.index : [];
  }

  function receive(): void {
    for (const { files, port } of started) {
      for (let sent = receiveMessageOnPort(port); sent; sent = receiveMessageOnPort(port)) {
        const result: Result = sent.message;
        const { text } = files[result.index] as File;
        if ('tree' in result) trees.set(text, result.tree);
        else summaries.set(text, result);
      }
    }
  }

  function parsedElsewhere(text: string): PackedTree | undefined {
    const job = announced.get(text);
    if (!job) return undefined;
    if (Atomics.compareExchange(job.parsing, job.index, waiting, done) === taken) Atomics.wait(job.parsing, job.index, taken, patience);
    receive();
    return trees.get(text);
  }

  return {
    announce(given) {
      const files = [...new Map(given.map((file) => [file.text, file])).values()].filter(
        ({ text }) => !announced.has(text) && !trees.has(text),
      );
      if (most === 0 || (jobs === undefined && files.reduce((size, { text }) => size + text.length, 0) < worthwhile)) return;
      const states = () => new Int32Array(new SharedArrayBuffer(4 * files.length));
      const work = { files, parsing: states(), summarising: states() };
      for (const [index, { text }] of files.entries()) announced.set(text, { ...work, index });
      for (let count = 0; count < Math.min(most, files.length); count++) started.push(start(program, work));
    },
    summarise(files) {
      for (const batch of started) batch.port.postMessage(files.flatMap(({ text }) => indexIn(batch, text)) satisfies Wanted);
    },
    treeOf(text, parse) {
      const tree = trees.get(text) ?? parsedElsewhere(text) ?? parse(text);
      trees.set(text, tree);
      return tree;
    },
    derivedAhead({ path, text }, derive, macros) {
      const job = derive === summarise ? announced.get(text) : undefined;
      if (job?.files[job.index]?.path !== path) return undefined;
      Atomics.store(job.summarising, job.index, done);
      receive();
      const made = summaries.get(text);
      summaries.delete(text);
      // Asking also records each `use` for the cache, as lowering the file would.
      return made?.uses.every(([use, brought]) => broughtBy(macros, use) === brought) ? decode(made.summary) : undefined;
    },
    forget() {
      for (const { parsing, summarising, port } of started.splice(0)) {
        parsing.fill(done);
        summarising.fill(done);
        port.close();
      }
      announced.clear();
      trees.clear();
      summaries.clear();
    },
  };
}

/** Returns the batch with this thread's end of the channel. */
function start(program: string, work: Omit<Batch, 'port'>): Batch {
  const { port1, port2 } = new MessageChannel();
  const workerData: Batch = { ...work, port: port2 };
  const worker = new Worker(program, { workerData, transferList: [port2], resourceLimits: { maxYoungGenerationSizeMb: 8 } });
  // What it leaves undone is done here, where a failure is reported with its file.
  worker.on('error', () => undefined).unref();
  return { ...work, port: port1 };
}
