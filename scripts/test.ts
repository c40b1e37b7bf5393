// npm test: builds the product, then runs the quick tests: the suites that need only npm's packages, without their `longFiles`.
// npm run test:all: every suite; with CI=true none may be skipped. With --rest, only what npm test leaves out.
// npm test -- FILTER…: the files of any suite whose path holds a filter: `unit`, `e2e/ui`. Options go to node: --test-name-pattern=….
// npm run test:hex: only test/hex, which all the others leave out.
// --failed: the files whose last run failed. --since=REF: those that the changes are likely to affect. --verbose: lists every test.
// --repeat=N: runs the selected files N times under load.
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { readSources } from '../test/support/imports';
import { buildProducts, buildSnippets } from './bundling/products';
import { buildEditorTests, buildTests, bundleOf } from './bundling/tests';
import { packageExtension } from './bundling/vsix';
import { root } from './root';
import { stop } from './stop';
import { affectedBy } from './testing/affected';
import { changedSince, commitOf } from './testing/changed';
import { recordCost } from './testing/costs';
import { forgetFailure, hasFailed, rememberFailure } from './testing/failed';
import { runInLanes } from './testing/lanes';
import { v8Flags } from './testing/node-test';
import { repeatUnderLoad } from './testing/repeat';
import { Results } from './testing/results';
import { createQueue, flagsForLongRuns } from './testing/shared-processes';
import { filesOf, hexSuite, longFiles, type Suite, suites } from './testing/suites';

interface TestFile {
  readonly file: string;
  readonly suite: Suite;
}

const runsAllSuites = process.argv.includes('--all');
const skipsQuickTests = process.argv.includes('--rest');
const runsHexSuite = process.argv.includes('--hex');
const rerunsFailed = process.argv.includes('--failed');
const isVerbose = process.argv.includes('--verbose');
const since = resolveSince();
const rounds = resolveRounds();
const ownOption = /^--(?:all|rest|hex|failed|verbose|(?:since|repeat)=.*)$/;
const options = process.argv.slice(2).filter((argument) => argument.startsWith('-') && !ownOption.test(argument));
const filters = process.argv
  .slice(2)
  .filter((argument) => !argument.startsWith('-'))
  .map((filter) => filter.replaceAll(path.sep, '/'));

const cores = availableParallelism();

const { selectedFiles, leftOut } = selectTestFiles();
const env = selectedFiles.length > 0 ? await build() : {};
const hasPassed = await (rounds ? repeatUnderLoad(rounds, runSelected, console.log) : runSelected());
if (!hasPassed) process.exitCode = 1;

/** The files that need only Node come first: they are cheap, and fail the same way each time. Returns whether all passed. */
async function runSelected(): Promise<boolean> {
  const results = new Results(
    selectedFiles.map(({ file }) => file),
    console.log,
    remember,
  );
  const slow = selectedFiles.filter(({ suite }) => suite.missing);
  await runNodeOnly(
    selectedFiles.filter(({ suite }) => !suite.missing),
    results,
  );
  if (results.hasFailures && slow.length > 0) {
    results.leaveOut(slow.map(({ file }) => file));
    return results.finish([...leftOut, leftOutLine(slow.length, 'a test that needs only Node failed')]);
  }
  await runInLanes(slow, (file) => runAlone(file, results));
  return results.finish(leftOut);
}

function leftOutLine(count: number, reason: string): string {
  return `Left out ${count} ${count === 1 ? 'file' : 'files'}: ${reason}.`;
}

function resolveRounds(): number | undefined {
  const option = process.argv.find((argument) => /^--repeat(?:=|$)/.test(argument));
  if (option === undefined) return undefined;
  if (!/^--repeat=[1-9]\d*$/.test(option)) stop('--repeat needs a number of rounds, as in --repeat=20.');
  return Number(option.slice('--repeat='.length));
}

function resolveSince(): string | undefined {
  const ref = process.argv.find((argument) => /^--since(?:=|$)/.test(argument))?.slice('--since='.length);
  if (ref === undefined) return undefined;
  if (ref === '') stop('--since needs a branch, tag or commit, as in --since=main.');
  return (
    commitOf(ref, root) ?? stop(`--since=${ref}: git finds no such commit in ${root}. Name a branch, tag or commit, as in --since=main.`)
  );
}

/** Returns the files to run, and a line for each reason why others are left out. */
function selectTestFiles(): { readonly selectedFiles: readonly TestFile[]; readonly leftOut: readonly string[] } {
  const stale = longFiles.find((file) => !existsSync(path.join(root, file)));
  if (stale) stop(`${stale} does not exist. Update longFiles in scripts/testing/suites.ts.`);
  let files = [...suites, hexSuite].flatMap((suite) => filesOf(suite).map((file) => ({ file, suite })));
  const leftOut: string[] = [];
  const keep = (isKept: (file: TestFile) => boolean, reason: string): void => {
    const kept = files.filter(isKept);
    const count = files.length - kept.length;
    if (count > 0) leftOut.push(leftOutLine(count, reason));
    files = kept;
  };

  keep(({ suite }) => (suite === hexSuite) === runsHexSuite, `run by npm run ${runsHexSuite ? 'test:all' : 'test:hex'}`);
  const unmatched = filters.filter((filter) => !files.some(({ file }) => file.includes(filter)));
  if (unmatched.length > 0) stop(`No test file matches ${unmatched.join(' ')}.`);
  if (filters.length > 0) keep(({ file }) => filters.some((filter) => file.includes(filter)), `no match for ${filters.join(' ')}`);
  else if (!runsAllSuites && !runsHexSuite && !rerunsFailed) keep(isQuick, 'run by npm run test:all');
  if (skipsQuickTests) keep((file) => !isQuick(file), 'run by npm test');
  if (files.length === 0) stop('Nothing is left to run.');
  if (rerunsFailed) keep(({ file }) => hasFailed(file), 'no recorded failure');
  if (since) {
    const sources = readSources(['core', 'design', 'doctor', 'host', 'lab', 'server', 'cli', 'client', 'scripts', 'test']);
    const isAffected = affectedBy(changedSince(since, root), sources);
    keep(({ file }) => isAffected(file), `not likely to be affected by the changes since ${since.slice(0, 8)}`);
  }

  const wanted = files.length;
  for (const suite of new Set(files.map((file) => file.suite))) {
    const missing = suite.missing?.();
    if (missing) keep((file) => file.suite !== suite, `test/${suite.name} cannot run, because ${missing}`);
  }
  if (files.length < wanted && process.env.CI === 'true') stop([...leftOut, 'With CI=true every suite has to run.'].join('\n'));
  if (files.length === 0 && wanted > 0) stop([...leftOut, 'Nothing is left to run.'].join('\n'));
  return { selectedFiles: files, leftOut };
}

function isQuick({ file, suite }: TestFile): boolean {
  return !suite.missing && !longFiles.includes(file);
}

/** A pass clears a file's failure only if all its tests were selected. */
function remember(file: string, hasPassed: boolean): void {
  const selectsCases = /^test\/(?:hex\/)?generated\b/.test(file) && (since || process.env.ONLY || process.env.MUTANTS);
  const selectsTests = options.some((option) => /^--test-(?:name-pattern|skip-pattern|only)/.test(option));
  if (!hasPassed) rememberFailure(file);
  else if (!selectsCases && !selectsTests) forgetFailure(file);
}

/** Builds what the selected suites need. Returns the environment variables for the tests. */
async function build(): Promise<NodeJS.ProcessEnv> {
  const needs = new Set(selectedFiles.map(({ suite }) => suite.needs));
  if (needs.has('product') || needs.has('extension')) await buildProducts();
  else buildSnippets(root);
  if (needs.has('extension')) await Promise.all([packageExtension(path.join(root, 'out/netsplit.vsix')), buildEditorTests()]);
  await buildTests(selectedFiles.map(({ file }) => file));
  // Share one bytecode cache: many tests start with an empty cache, and each would otherwise recompile.
  return {
    NETSPLIT_BYTECODE_DIR: path.join(root, 'out/bytecode'),
    ...(filters.length === 0 && { NETSPLIT_TEST_BYTECODE: 'true' }),
    NETSPLIT_SINCE: since,
  };
}

/** Runs files that need only Node. They are CPU-bound, so there is one process for each core. */
async function runNodeOnly(some: readonly TestFile[], results: Results): Promise<void> {
  const longestFirst = [...new Set([...longFiles.flatMap((long) => some.filter(({ file }) => file === long)), ...some])];
  const onEachCore = (work: (core: number) => Promise<unknown>) =>
    Promise.all(Array.from({ length: cores }, (_, index) => work(index + 1)));
  // Share processes only if there are no options: each file becomes a suite there, so `--test-name-pattern` would also match file names.
  if (options.length > 0 || some.length <= cores) {
    await onEachCore(async () => {
      for (let next = longestFirst.shift(); next; next = longestFirst.shift()) await runAlone(next, results);
    });
    return;
  }
  const queue = createQueue(
    longestFirst.map(({ file }) => ({ name: file, bundle: bundleOf(file) })),
    10 * 60_000,
  );
  const run = {
    bundle: queue.bundle,
    options: v8Flags(flagsForLongRuns),
    env: { ...env, ...queue.env },
    minutes: 30,
    downloads: false,
    isVerbose,
  };
  await onEachCore((core) => results.run(`shared process ${core}`, run));
  for (const cost of queue.costs()) recordCost(cost);
  queue.remove();
}

async function runAlone({ file, suite }: TestFile, results: Results): Promise<void> {
  const { minutes = 10, downloads = false, startsNodes = false } = suite;
  const run = { bundle: bundleOf(file), options: [...v8Flags(), ...options], env, minutes, downloads, startsNodes, isVerbose };
  const { cpuSeconds } = await results.run(file, run);
  if (cpuSeconds !== undefined) recordCost({ name: file, seconds: cpuSeconds });
}
