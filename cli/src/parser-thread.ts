/** What another thread runs: the parser, and nothing else of the program. */
import { type MessagePort, workerData } from 'node:worker_threads';
import { loadParser } from '../../core/elixir/parser';
import { done, type Job, taken, waiting } from './threads';

const port = workerData as MessagePort;

void loadParser().then(({ pack }) => {
  port.on('message', ({ id, text, state }: Job) => {
    if (Atomics.compareExchange(state, 0, waiting, taken) !== waiting) return;
    const tree = pack(text);
    port.postMessage({ id, tree }, [tree.nodes.buffer]);
    Atomics.store(state, 0, done);
    Atomics.notify(state, 0);
  });
});
