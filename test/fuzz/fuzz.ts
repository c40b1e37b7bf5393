// npm run fuzz [-- SECONDS|PATH…]: mutates real code at random, and looks for exceptions, hangs and oversized IR.
// npm run fuzz -- --seed N PATH…: replays one input.
// Local runs start at a random seed. CI uses fixed seeds, so that only a commit can make it fail.
/**
 * The inputs are the rules' examples, `examples/` and the given folders. Each seed yields one mutated text, which is lowered, linted and
 * reviewed. A worker thread does this and announces each input, so that the main thread knows which one hangs.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { createExtractor, type Extract } from '../../core/elixir/extract';
import { OutOfSteps } from '../../core/elixir/step-budget';
import { lint } from '../../core/lint/linter';
import { reviewProject } from '../../core/review/review';
import { rules } from '../../core/rules/index';
import { randomFrom } from '../../design/simulate/random';
import { withoutCarets } from '../support/carets';
import { elixirFilesAt } from '../support/elixir-files';
import { parsedProject } from '../support/project';
import { inManyFunctions, inOneFunction } from '../support/repeat';
import { casesOf } from '../support/rule-cases';

interface FuzzJob {
  readonly paths: readonly string[];
  readonly first: number;
  /** The number of seeds to try, starting at `first`. If undefined, the worker runs until it is terminated. */
  readonly count?: number;
}

/** A message from the worker. Without `defect` it reports progress: mutation starts (no `text`), or analysis starts (with `text`). */
type Report = { readonly seed: number; readonly defect?: string; readonly text?: string };

/** An input counts as a hang if the worker sends no message for this long. */
const hangTimeoutSeconds = 60;
const textsInCi = 60;
const maxTextLength = 200_000;
/** A rule that exhausts its step budget on a text shorter than this has a defect. On longer texts that is expected. */
const ordinaryTextLength = 50_000;

/** Returns the exit status: 1 if a defect was found. */
async function fuzz(args: readonly string[]): Promise<number> {
  const at = args.indexOf('--seed');
  const seed = at < 0 ? undefined : Number(args[at + 1]);
  const others = args.filter((_, index) => at < 0 || (index !== at && index !== at + 1));
  const seconds = Number(others.find((arg) => /^\d+$/.test(arg)) ?? 60);
  const paths = others.filter((arg) => !/^\d+$/.test(arg));
  const first = seed ?? (process.env.CI ? 0 : Math.floor(Math.random() * 1e9));
  const count = seed === undefined ? (process.env.CI ? textsInCi : undefined) : 1;
  const work: FuzzJob = { paths, first, ...(count && { count }) };
  const defects = new Map<string, Report>();
  let running: Report = { seed: first };
  let tried = 0;
  const worker = new Worker(new URL(import.meta.url), { workerData: work, resourceLimits: { maxOldGenerationSizeMb: 2000 } });
  const reason = await new Promise<string | undefined>((resolve) => {
    let waiting: ReturnType<typeof setTimeout> | undefined;
    const deadline = count === undefined ? performance.now() + seconds * 1000 : Number.POSITIVE_INFINITY;
    const end = (why?: string): void => {
      clearTimeout(waiting);
      resolve(why);
    };
    worker.on('message', (report: Report) => {
      const begins = report.text === undefined;
      // Stop only between inputs. Otherwise an input that hangs at the deadline would count as passed.
      if (begins && performance.now() > deadline) return end();
      clearTimeout(waiting);
      waiting = setTimeout(end, hangTimeoutSeconds * 1000, 'hangs');
      running = report;
      if (begins) tried++;
      else if (report.defect !== undefined && !defects.has(report.defect)) defects.set(report.defect, report);
    });
    worker.on('error', (error) => end(`ends the process: ${errorSignature(error)}`));
    worker.on('exit', () => end());
  });
  await worker.terminate();
  if (reason) defects.set(reason, { ...running, defect: reason });
  for (const { seed, defect, text } of defects.values()) {
    console.log(`${defect}\n  again: npm run fuzz -- --seed ${[seed, ...paths].join(' ')}`);
    if (text === undefined) continue;
    mkdirSync('out/fuzz', { recursive: true });
    writeFileSync(`out/fuzz/${seed}.ex`, text);
    console.log(`  text:  out/fuzz/${seed}.ex`);
  }
  console.log(
    `${tried} texts from seed ${first} on: ${defects.size === 0 ? 'nothing throws, hangs or grows' : `${defects.size} defects`}.`,
  );
  return defects.size > 0 ? 1 : 0;
}

async function run({ paths, first, count = Number.POSITIVE_INFINITY }: FuzzJob): Promise<void> {
  const extract = await createExtractor();
  const examples = rules.flatMap(casesOf).flatMap(({ bad, good }) => [bad, good].filter((text) => text !== undefined));
  const files = (await Promise.all(['examples', ...paths].map(elixirFilesAt))).flat();
  const written = files.map(({ text }) => text).filter((text) => text.length < maxTextLength);
  const texts = [...examples.map(withoutCarets), ...written];
  for (let seed = first; seed < first + count; seed++) {
    parentPort?.postMessage({ seed } satisfies Report);
    const text = mutatedText(texts, seed, extract);
    // Send the text before analysing it: a hung worker cannot send it later, and the seed stops reproducing it once an example changes.
    parentPort?.postMessage({ seed, text } satisfies Report);
    for (const defect of defectsOf(text, extract)) parentPort?.postMessage({ seed, defect, text } satisfies Report);
  }
}

/** Fragments to insert: half-typed syntax, and code that can blow up the data-flow analysis. */
const insertedFragments = [
  ...['if ', 'case ', 'with ', 'fn x -> ', 'do\n', 'end\n', 'end)', 'defmodule A do\n', '@a '],
  ...['(', ')', '[', ']', '{', '}', '%{', '"', '"""\n', '#{', '&', '\\\\', '\n', ' = ', ', ', ' |> ', ' | '],
  ...['x = x + x\n', '4_000_000_000_000', ':rpc.call('],
];

function mutatedText(texts: readonly string[], seed: number, extract: Extract): string {
  const random = randomFrom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const one = <Item>(items: readonly Item[]): Item => items[below(items.length)] as Item;
  let text = one(texts);
  for (let changes = 1 + below(5); changes > 0; changes--) {
    const parts = text.split(/(?<=\n)|(?=[^\w])|(?<=[^\w])/);
    const [from, length] = [below(parts.length), 1 + below(20)];
    const [before, part, after] = [parts.slice(0, from), parts.slice(from, from + length), parts.slice(from + length)].map((p) =>
      p.join(''),
    );
    const times = Math.min(one([2, 10, 100, 1000]), Math.ceil(maxTextLength / text.length));
    switch (below(7)) {
      case 0:
        text = `${before}${after}`;
        break;
      case 1:
        text = `${before}${part?.repeat(times)}${after}`;
        break;
      case 2:
        text = `${before}${one(insertedFragments).repeat(one([1, 1, 1, times]))}${part}${after}`;
        break;
      case 3:
        text = `${before}${one(texts)}${after}`;
        break;
      case 4:
        text = `${before}${part}`;
        break;
      case 5:
        text = inOneFunction(text, times, extract);
        break;
      default:
        text = inManyFunctions(text, times, extract);
    }
    text = text.slice(0, maxTextLength);
  }
  return text;
}

const mix = 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:horde, "~> 0.9"}]]\nend\n';

/**
 * Analyses the text, and returns its defects: exceptions or oversized IR. An error is identified by its message and top stack frame, for
 * deduplication.
 */
function defectsOf(text: string, extract: Extract): readonly string[] {
  try {
    const file = extract('lib/shop/a.ex', text);
    if (file.exprs.length > 4 * text.length + 1000) return ['lowering grows'];
    const project = parsedProject({ texts: new Map([['mix.exs', mix]]), facts: [file] });
    const { failures, findings } = lint(file, { rules, context: { rpcWrappers: [], project }, levelOf: (rule) => rule.severity });
    for (const finding of findings.slice(0, 5)) finding.suggestions?.();
    reviewProject({ project, name: 'shop', findings: [], textOf: () => text });
    // A string names a cap that the rule reached on purpose.
    return failures
      .filter(({ error }) => typeof error !== 'string')
      .filter(({ error }) => text.length < ordinaryTextLength || !(error instanceof OutOfSteps))
      .map(({ rule, error }) => `${rule.id}: ${errorSignature(error)}`);
  } catch (error) {
    return [errorSignature(error)];
  }
}

function errorSignature(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message).split('\n').slice(0, 2).join('') : String(error);
}

if (isMainThread) process.exitCode = await fuzz(process.argv.slice(2));
else await run(workerData as FuzzJob);
