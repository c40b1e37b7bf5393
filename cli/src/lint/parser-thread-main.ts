/** What another thread runs: the parser, and nothing else of the program. */
import { workerData } from 'node:worker_threads';
import { loadParser } from '../../../core/elixir/parser';
import { type Batch, done, type Parsed, taken, waiting } from './parser-threads';

const { texts, states, port }: Batch = workerData;

void loadParser().then(({ pack }) => {
  for (const [index, text] of texts.entries()) {
    if (Atomics.compareExchange(states, index, waiting, taken) !== waiting) continue;
    const parsed: Parsed = { index, tree: pack(text) };
    port.postMessage(parsed, [parsed.tree.nodes.buffer]);
    Atomics.store(states, index, done);
    Atomics.notify(states, index);
  }
});
