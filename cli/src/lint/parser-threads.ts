/** Other threads parse the texts that this one is about to need. They know no project and no rule, so their number changes no finding. */
import { availableParallelism } from 'node:os';
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { PackedTree } from '../../../core/elixir/read';

export interface Threads {
  /** The texts will probably be asked for, in about this order. */
  announce(texts: readonly string[]): void;
  /** `parse` is used where no thread has got to it. The tree is kept: it is small, and the IR is not. */
  treeOf(text: string, parse: (text: string) => PackedTree): PackedTree;
  /** Frees all trees, and ends the work on those that nobody has asked for. */
  forget(): void;
}

/** What a thread is started with. It ends when no text is left, which frees its memory. */
export interface Batch {
  readonly texts: readonly string[];
  /** Of each text, shared by all threads: one of the three below. */
  readonly states: Int32Array;
  /** Where it sends each `Parsed`. */
  readonly port: MessagePort;
}

export interface Parsed {
  readonly index: number;
  readonly tree: PackedTree;
}

export const [waiting, taken, done] = [0, 1, 2];

/** Characters for which another thread is worth its start. */
const worthwhile = 200_000;

/** Milliseconds after which a text that another thread has begun is parsed here: that thread may have died. */
const patience = 2_000;

/** `jobs` counts this thread too. By default there is one more at most: it parses faster than this one runs the rules. */
export function createThreads(program: string, jobs: number | undefined): Threads {
  const most = (jobs ?? Math.min(availableParallelism(), 2)) - 1;
  const announced = new Map<string, { readonly states: Int32Array; readonly index: number }>();
  const trees = new Map<string, PackedTree>();
  const started: Batch[] = [];

  function resultOf(text: string): PackedTree | undefined {
    const job = announced.get(text);
    if (!job) return undefined;
    if (Atomics.compareExchange(job.states, job.index, waiting, done) === taken) Atomics.wait(job.states, job.index, taken, patience);
    for (const { texts, port } of started) {
      for (let sent = receiveMessageOnPort(port); sent; sent = receiveMessageOnPort(port)) {
        const { index, tree }: Parsed = sent.message;
        trees.set(texts[index] as string, tree);
      }
    }
    return trees.get(text);
  }

  return {
    announce(given) {
      const texts = [...new Set(given)].filter((text) => !announced.has(text) && !trees.has(text));
      if (most === 0 || (jobs === undefined && texts.reduce((size, text) => size + text.length, 0) < worthwhile)) return;
      const states = new Int32Array(new SharedArrayBuffer(4 * texts.length));
      for (const [index, text] of texts.entries()) announced.set(text, { states, index });
      for (let count = 0; count < Math.min(most, texts.length); count++) started.push(start(program, texts, states));
    },
    treeOf(text, parse) {
      const tree = trees.get(text) ?? resultOf(text) ?? parse(text);
      trees.set(text, tree);
      return tree;
    },
    forget() {
      for (const { states, port } of started.splice(0)) {
        states.fill(done);
        port.close();
      }
      announced.clear();
      trees.clear();
    },
  };
}

/** Returns the batch with this thread's end of the channel. */
function start(program: string, texts: readonly string[], states: Int32Array): Batch {
  const { port1, port2 } = new MessageChannel();
  const workerData: Batch = { texts, states, port: port2 };
  const worker = new Worker(program, { workerData, transferList: [port2], resourceLimits: { maxYoungGenerationSizeMb: 4 } });
  // What it leaves undone is parsed here, where a failure is reported with its file.
  worker.on('error', () => undefined).unref();
  return { texts, states, port: port1 };
}
