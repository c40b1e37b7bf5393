// npm test: builds the product, then runs the quick tests: the suites that need only npm's packages, without their `longFiles`.
// npm run test:all: every suite; with CI=true none may be skipped. With --rest, only what npm test leaves out.
// npm test -- FILTER…: the files of any suite whose path holds a filter: `unit`, `e2e/ui`. Options go to node: --test-name-pattern=….
// npm run test:hex: only test/hex, which all the others leave out.
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { buildProducts } from './bundling/products';
import { buildEditorTests, buildTests, bundleOf } from './bundling/tests';
import { packageExtension } from './bundling/vsix';
import { root } from './root';
import { measureIdling, runInLanes } from './testing/lanes';
import { nodeTest, type Outcome, v8Flags } from './testing/node-test';
import { flagsForLongRuns, shareProcesses } from './testing/shared-processes';
import { filesOf, hexSuite, longFiles, type Suite, suites } from './testing/suites';

interface TestFile {
  readonly file: string;
  readonly suite: Suite;
}

const runsAllSuites = process.argv.includes('--all');
const skipsQuickTests = process.argv.includes('--rest');
const runsHexSuite = process.argv.includes('--hex');
const options = process.argv.slice(2).filter((argument) => argument.startsWith('-') && !['--all', '--rest', '--hex'].includes(argument));
const filters = process.argv
  .slice(2)
  .filter((argument) => !argument.startsWith('-'))
  .map((filter) => filter.replaceAll(path.sep, '/'));

const cores = availableParallelism();

const selectedFiles = selectTestFiles();
const env = await build();
const [nodeOnlyFiles, filesNeedingTools] = [
  selectedFiles.filter(({ suite }) => !suite.missing),
  selectedFiles.filter(({ suite }) => suite.missing),
];
const outcomes = [...(nodeOnlyFiles.length > 0 ? [await runNodeOnly(nodeOnlyFiles)] : []), ...(await runWithTools(filesNeedingTools))];
if (outcomes.length > 1) {
  console.log('\nAll suites together:');
  for (const name of new Set(outcomes.flatMap(({ totals }) => [...totals.keys()])))
    console.log(`ℹ ${name} ${outcomes.reduce((sum, { totals }) => sum + (totals.get(name) ?? 0), 0)}`);
}
if (outcomes.some(({ hasPassed }) => !hasPassed)) process.exitCode = 1;

function selectTestFiles(): readonly TestFile[] {
  const stale = longFiles.find((file) => !existsSync(path.join(root, file)));
  if (stale) stop(`${stale} does not exist. Update longFiles in scripts/testing/suites.ts.`);
  const asked = runsHexSuite ? [hexSuite] : suites;
  const known = asked.flatMap(filesOf);
  const unmatched = filters.filter((filter) => !known.some((file) => file.includes(filter)));
  if (unmatched.length > 0) stop(`No test file matches ${unmatched.join(' ')}.`);
  let hasSkipped = false;
  const files = asked.flatMap((suite) => {
    const matching = filesOf(suite).filter((file) => isAskedFor({ file, suite }));
    const missing = matching.length > 0 ? suite.missing?.() : undefined;
    if (!missing) return matching.map((file) => ({ file, suite }));
    hasSkipped = true;
    console.log(`The suite test/${suite.name} is skipped: ${missing}.`);
    return [];
  });
  if (hasSkipped && process.env.CI === 'true') stop('With CI=true every suite has to run.');
  if (files.length === 0) stop('Nothing is left to run.');
  return files;
}

function isAskedFor({ file, suite }: TestFile): boolean {
  if (filters.length > 0 && !filters.some((filter) => file.includes(filter))) return false;
  const isQuick = !suite.missing && !longFiles.includes(file);
  return isQuick ? !skipsQuickTests : runsAllSuites || runsHexSuite || filters.length > 0;
}

/** Builds what the selected suites need. Returns the environment variables for the tests. */
async function build(): Promise<NodeJS.ProcessEnv> {
  const needs = new Set(selectedFiles.map(({ suite }) => suite.needs));
  if (needs.has('product') || needs.has('extension')) await buildProducts();
  if (needs.has('extension')) await Promise.all([packageExtension(path.join(root, 'out/netsplit.vsix')), buildEditorTests()]);
  await buildTests(selectedFiles.map(({ file }) => file));
  // Share one bytecode cache: many tests start with an empty cache, and each would otherwise recompile.
  return { NETSPLIT_BYTECODE_DIR: path.join(root, 'out/bytecode'), ...(filters.length === 0 && { NETSPLIT_TEST_BYTECODE: 'true' }) };
}

/** Runs the suites that need only Node. They are CPU-bound, so they get one process per core. */
async function runNodeOnly(some: readonly TestFile[]): Promise<Outcome> {
  const names = some.map(({ file }) => file);
  const longestFirst = new Set([...longFiles.filter((file) => names.includes(file)), ...names]);
  const files = [...longestFirst].map(bundleOf);
  // Share processes only if there are no options: each file becomes a suite there, so `--test-name-pattern` would also match file names.
  const shared = options.length === 0 && files.length > cores ? await shareProcesses(files, cores, 10 * 60_000) : undefined;
  const outcome = await nodeTest({
    files: shared?.files ?? files,
    options: [...v8Flags(shared && flagsForLongRuns), `--test-concurrency=${cores}`, ...options],
    env: { ...env, ...shared?.env },
    minutes: shared ? 30 : 10,
    downloads: false,
    isHeldBack: false,
  });
  const unfinished = shared?.finish() ?? [];
  if (unfinished.length > 0) console.error(`These files did not run to their end: ${unfinished.join(', ')}.`);
  return { ...outcome, hasPassed: outcome.hasPassed && unfinished.length === 0 };
}

async function runWithTools(some: readonly TestFile[]): Promise<readonly Outcome[]> {
  const isHeldBack = some.length > 1;
  const idling = measureIdling();
  const ended: (Outcome & { readonly file: string })[] = [];
  await runInLanes(some, async ({ file, suite }) => {
    const { minutes = 10, downloads = false } = suite;
    const start = performance.now();
    const outcome = await nodeTest({ files: [bundleOf(file)], options: [...v8Flags(), ...options], env, minutes, downloads, isHeldBack });
    ended.push({ ...outcome, file });
    if (!isHeldBack) return;
    console.log(`\n== ${file} (${Math.round((performance.now() - start) / 1000)} s)`);
    console.log(outcome.output.replace(/^ℹ \w+ [\d.]+\n/gm, '').trimEnd());
  });
  if (isHeldBack) console.log(`\nIdle cores during these suites, on average: ${idling().toFixed(2)}`);
  for (const { file, output } of isHeldBack ? ended.filter(({ hasPassed }) => !hasPassed) : [])
    console.log(`\n== ${file} failed\n${output.split('✖ failing tests:')[1]?.trim() ?? output}`);
  return ended;
}

function stop(message: string): never {
  console.error(message);
  process.exit(1);
}
