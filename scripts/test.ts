// npm test: builds the product, then runs the suites that need nothing but npm's packages. npm run test:all: every suite; with CI=true none may be
// skipped. npm test -- FILTER…: the files of any suite whose path below test/ holds a filter: `unit`, `e2e/ui`. Options go to node:
// --test-name-pattern=…. npm run test:all -- --rest: only the suites that npm test leaves out. npm run test:hex: only test/hex, which all
// the others leave out.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { writeBytecode } from '../cli/src/process/bytecode';
import * as editor from '../test/e2e/host/machine';
import { elixirMissing } from '../test/support/machine/elixir';
import { neovimMissing } from '../test/support/machine/neovim';
import { hexMissing, labMissing, postgresMissing } from '../test/support/machine/postgres';
import { buildProducts } from './bundling/products';
import { buildEditorTests, buildTests } from './bundling/tests';
import { packageExtension } from './bundling/vsix';
import { root } from './root';
import { flagsForLongRuns, shareProcesses } from './testing/shared-processes';

const all = process.argv.includes('--all');
const rest = process.argv.includes('--rest');
const hex = process.argv.includes('--hex');
const options = process.argv.slice(2).filter((argument) => argument.startsWith('-') && !['--all', '--rest', '--hex'].includes(argument));
const filters = process.argv.slice(2).filter((argument) => !argument.startsWith('-'));

interface Suite {
  readonly name: string;
  readonly needsProduct: boolean;
  readonly needsExtension?: true;
  readonly missing?: () => string | undefined;
  readonly downloads?: boolean;
  readonly untimed?: readonly string[];
  readonly minutes?: number;
}

type Chosen = Suite & { readonly files: string[] };

/**
 * By folder below test/: whether it drives the built product, or the packaged extension. `missing` says why it cannot run here, where it cannot;
 * `npm test` runs only the suites without it. `downloads`: it needs the network. A suite with `missing` runs one file at a time, since
 * real nodes, or a browser with its editor, need the whole machine; its `untimed` files only install, compile or format, and run side by side.
 */
const suites: readonly Suite[] = [
  { name: 'unit', needsProduct: false },
  { name: 'lsp', needsProduct: true },
  { name: 'cli', needsProduct: true },
  { name: 'releases', needsProduct: true },
  { name: 'acceptance', needsProduct: true },
  { name: 'install', needsProduct: false, missing: () => undefined, downloads: true, untimed: ['git'] },
  { name: 'editors', needsProduct: true, missing: neovimMissing },
  { name: 'elixir', needsProduct: true, missing: elixirMissing, untimed: ['examples', 'exports', 'facts', 'layout', 'rules'] },
  { name: 'sql', needsProduct: false, missing: postgresMissing },
  { name: 'lab', needsProduct: true, missing: labMissing, untimed: ['agent'] },
  { name: 'page', needsProduct: true, missing: editor.chromiumMissing },
  { name: 'e2e', needsProduct: true, needsExtension: true, missing: editor.missing, downloads: 'DISPLAY' in process.env },
];

/** Its first run compiles Ash. */
const hexSuite: Suite = { name: 'hex', needsProduct: true, missing: hexMissing, downloads: true, minutes: 60 };

const skipped: string[] = [];
const asked = hex ? [hexSuite] : suites.filter((suite) => (suite.missing ? all || filters.length > 0 : !rest));
const chosen = asked.flatMap((suite) => {
  const files = testFiles(suite.name).filter((file) => filters.length === 0 || filters.some((filter) => file.includes(filter)));
  const missing = files.length > 0 ? suite.missing?.() : undefined;
  if (missing) skipped.push(`The suite test/${suite.name} is skipped: ${missing}.`);
  return files.length > 0 && !missing ? [{ ...suite, files }] : [];
});

for (const line of skipped) console.log(line);
if (skipped.length > 0 && process.env.CI === 'true') {
  console.error('With CI=true every suite has to run.');
  process.exit(1);
}
if (chosen.length === 0) {
  if (skipped.length > 0) console.error('Nothing is left to run.');
  else console.error(filters.length > 0 ? `No test file matches ${filters.join(' ')}.` : 'There is no test file.');
  process.exit(1);
}

if (chosen.some((suite) => suite.needsExtension)) {
  await buildProducts();
  await packageExtension(path.join(root, 'out/netsplit.vsix'));
  await buildEditorTests();
} else if (chosen.some((suite) => suite.needsProduct)) await buildProducts();
// A whole run starts hundreds of processes from these bundles, and each would compile its own. For a few files it does not pay.
const usesBytecode = filters.length === 0;
if (usesBytecode) {
  const written = ['dist/commands.js', 'dist/server.js'].map((bundle) => writeBytecode(path.join(root, bundle)));
  // Users do not get these, so a benchmark must not find them.
  process.on('exit', () => {
    for (const file of written) rmSync(file, { force: true });
  });
}
const isUntimed = (suite: Suite, file: string) => suite.untimed?.includes(path.basename(file, '.test.ts'));
const filesWhere = (test: (suite: Suite, file: string) => unknown): Chosen[] =>
  chosen.map((suite) => ({ ...suite, files: suite.files.filter((file) => test(suite, file)) })).filter(({ files }) => files.length > 0);
const everyPart: [Chosen[], number][] = [
  [filesWhere((suite) => !suite.missing), availableParallelism()],
  [filesWhere(isUntimed), availableParallelism()],
  [filesWhere((suite, file) => suite.missing && !isUntimed(suite, file)), 1],
];
const parts = everyPart.filter(([some]) => some.length > 0);
const counts: Map<string, number>[] = [];
for (const [some, concurrency] of parts) counts.push(await run(some, concurrency));
if (parts.length > 1) {
  console.log('\nAll suites together:');
  for (const name of counts[0]?.keys() ?? []) console.log(`ℹ ${name} ${counts.reduce((sum, part) => sum + (part.get(name) ?? 0), 0)}`);
}

/** Runs suites in one node --test, and returns what the end of its summary counts. */
async function run(some: readonly Chosen[], concurrency: number): Promise<Map<string, number>> {
  const built = await buildTests(some.flatMap((suite) => suite.files));
  // What waits for an event that never comes is named, not waited for.
  const minutes = Math.max(...some.map((suite) => suite.minutes ?? 10));
  // A name pattern would also match the names of the files, which are suites in a shared process.
  const isShared = some.every((suite) => !suite.missing) && options.length === 0 && built.length > concurrency;
  const shared = isShared ? await shareProcesses(built, concurrency, minutes * 60_000) : undefined;
  const limits = [`--test-timeout=${(shared ? 3 : 1) * minutes * 60_000}`, `--test-concurrency=${concurrency}`];
  // V8's helper threads can keep a process from ending that has passed all its tests: https://github.com/nodejs/node/issues/54918.
  const flags = ['--single-threaded'];
  // As in cli/src/process/v8-flags.ts, but more so: most of these processes end before optimised code is worth its price.
  const node = Number.parseInt(process.versions.node, 10);
  const optimiseLate = node < 21 ? '--interrupt-budget=1000000' : '--invocation-count-for-turbofan=30000';
  if (node <= 24) flags.push('--wasm-tiering-budget=2000000000', optimiseLate, ...(shared ? flagsForLongRuns : ['--no-turbo-inlining']));
  const totals = 'out/test/totals.txt';
  const reporters = ['spec', 'stdout', './out/test/totals-reporter.mjs', totals].map(
    (value, index) => `--test-reporter${index % 2 === 0 ? '' : '-destination'}=${value}`,
  );
  const args = ['--enable-source-maps', ...flags, '--test', ...reporters, ...limits, ...options, ...(shared?.files ?? built)];
  const env: NodeJS.ProcessEnv = { ...process.env, ...shared?.env, ...(usesBytecode && { NETSPLIT_TEST_BYTECODE: 'true' }) };
  // With this variable, which proxies need, each process of Node parses all certificates at its start: twice the time of the start itself.
  if (!some.some((suite) => suite.downloads)) delete env.NODE_EXTRA_CA_CERTS;
  const { status, error } = spawnSync(process.execPath, args, { cwd: root, env, stdio: 'inherit' });
  if (error) throw error;
  const unfinished = shared?.finish() ?? [];
  if (unfinished.length > 0) console.error(`These files did not run to their end: ${unfinished.join(', ')}.`);
  if (status !== 0 || unfinished.length > 0) process.exitCode = 1;
  const lines = readFileSync(path.join(root, totals), 'utf8').trim().split('\n');
  return new Map(lines.map((line) => line.split(' ')).map(([name = '', count]) => [name, Number(count)]));
}

function testFiles(suite: string): string[] {
  const folder = path.join(root, 'test', suite);
  if (!existsSync(folder)) return [];
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.test.ts'));
  return files.map((file) => `test/${suite}/${file.split(path.sep).join('/')}`).sort();
}
