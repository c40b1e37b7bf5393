/** The entry point of a parser thread. It parses its batch, then summarises the files that the main thread requests. */
import { workerData } from 'node:worker_threads';
import { hasUsingMacro, macrosIn, type UseArguments } from '../../../core/analysis/sources/macros';
import { summarise } from '../../../core/analysis/summaries/summary';
import { createExtractor, type Extract } from '../../../core/elixir/extract';
import { loadParser } from '../../../core/elixir/parser';
import type { PackedTree } from '../../../core/elixir/read';
import { withBudget } from '../../../core/elixir/step-budget';
import { useExpansionDigest } from '../../../host/cache/changes';
import { encode } from '../../../host/cache/encoding';
import { type Batch, type File, type SummaryRequest, stateDone, stateTaken, stateWaiting, type WorkerResult } from './thread-protocol';

const { files, parsing, summarising, port }: Batch = workerData;
const trees = new Map<string, PackedTree>();
const send = (result: WorkerResult): void => port.postMessage(result);

function parseAll(pack: (text: string) => PackedTree): void {
  for (const [index, { text }] of files.entries()) {
    if (Atomics.compareExchange(parsing, index, stateWaiting, stateTaken) !== stateWaiting) continue;
    const tree = pack(text);
    trees.set(text, tree);
    send({ index, tree });
    Atomics.store(parsing, index, stateDone);
    Atomics.notify(parsing, index);
  }
}

function summariseAll(wanted: SummaryRequest, extract: Extract): void {
  const macros = macrosIn(new Map(files.flatMap(({ path, text }) => (hasUsingMacro(text) ? [[path, text]] : []))), extract);
  for (const index of wanted) {
    const { path, text } = files[index] as File;
    if (!trees.has(text) || Atomics.compareExchange(summarising, index, stateWaiting, stateDone) !== stateWaiting) continue;
    const asked: UseArguments[] = [];
    const file = extract(path, text, {
      broughtBy(...use) {
        asked.push(use);
        return macros.broughtBy(...use);
      },
    });
    // The summary's own step limit applies only inside `withBudget`. A summary that hits it is left to the main thread.
    withBudget(1, () => {
      const summary = summarise(file);
      if (!summary.broken) send({ index, summary: encode(summary), uses: asked.map((use) => [use, useExpansionDigest(macros, use)]) });
    });
  }
}

void loadParser().then(async ({ pack }) => {
  parseAll(pack);
  const extract = await createExtractor((text, parse) => trees.get(text) ?? parse(text));
  port.once('message', (wanted: SummaryRequest) => summariseAll(wanted, extract));
});
