/** Other threads parse the texts that this one is about to need. They know no project and no rule, so their number changes no finding. */
import { availableParallelism } from 'node:os';
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { PackedTree } from '../../core/elixir/read';

export interface Threads {
  /** The text will be asked for. */
  announce(text: string): void;
  /** `parse` is used where no thread has got to it. The tree is kept: it is small, and the IR is not. */
  treeOf(text: string, parse: (text: string) => PackedTree): PackedTree;
  /** Frees all trees. */
  forget(): void;
}

export interface Job {
  readonly id: number;
  readonly text: string;
  /** Shared by both threads: one of the three below. */
  readonly state: Int32Array;
}

export const [waiting, taken, done] = [0, 1, 2];

/** Characters for which another thread is worth its start. */
const worthwhile = 400_000;

/** Milliseconds after which a text that another thread has begun is parsed here: that thread may have died. */
const patience = 2_000;

/** `jobs` counts this thread too. By default there is one more at most: it parses faster than this one runs the rules. */
export function createThreads(program: string, jobs: number | undefined): Threads {
  const most = (jobs ?? Math.min(availableParallelism(), 2)) - 1;
  const ports: MessagePort[] = [];
  const announced = new Map<string, Job>();
  const received = new Map<number, PackedTree>();
  const trees = new Map<string, PackedTree>();
  let [count, size] = [0, 0];

  function resultOf({ id, state }: Job): PackedTree | undefined {
    if (Atomics.compareExchange(state, 0, waiting, done) === taken) Atomics.wait(state, 0, taken, patience);
    const port = ports[id % most] as MessagePort;
    for (let sent = receiveMessageOnPort(port); sent; sent = receiveMessageOnPort(port)) received.set(sent.message.id, sent.message.tree);
    return received.get(id);
  }

  return {
    announce(text) {
      size += text.length;
      if (most === 0 || announced.has(text) || trees.has(text) || (jobs === undefined && size < worthwhile)) return;
      const job = { id: count++, text, state: new Int32Array(new SharedArrayBuffer(4)) };
      announced.set(text, job);
      (ports[job.id % most] ??= start(program)).postMessage(job);
    },
    treeOf(text, parse) {
      const job = announced.get(text);
      const tree = trees.get(text) ?? (job && resultOf(job)) ?? parse(text);
      trees.set(text, tree);
      return tree;
    },
    forget() {
      announced.clear();
      received.clear();
      trees.clear();
    },
  };
}

function start(program: string): MessagePort {
  const { port1, port2 } = new MessageChannel();
  const worker = new Worker(program, { workerData: port2, transferList: [port2], resourceLimits: { maxYoungGenerationSizeMb: 4 } });
  // What it leaves undone is parsed here, where a failure is reported with its file.
  worker.on('error', () => undefined).unref();
  return port1;
}
