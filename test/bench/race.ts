// npm run bench -- race [FLAG…] [PROJECT [TEST_FILE…]]
// Times `netsplit race --from-tests` relative to `mix test`: with --changed-since after editing one context, and on the whole project.
// Then it times the proof of one fix, relative to the whole run. It tries up to three errors to find one with a fix.
// Without PROJECT, it also times --diff on ten failing saved races, relative to their application's slow start.
//   --change FILE[:LINE]   the file to edit, or the function around LINE (default: the median-sized module that writes to the database)
//   --compare CLI          instead, compare with another build, such as a release's dist/cli.js: a first run, a second one, and --fix
//   --only RUN             one of the runs: changed, whole or saved
//   --rounds N             report the median of N rounds (default: 3, and 1 with --compare)
//   --reuse                reuse the last copy of PROJECT and its builds, and skip the warm-up
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import type { Environment } from '../../lab/nodes/child';
import { labEnv } from '../support/lab';
import { psql } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { compareBuilds, type Stage, stages } from './race-compare';
import { copyProject, generatedProject, initRepository, insertNoOp, slowProject, table } from './race-project';
import { timed, timedNetsplit } from './timed';

const limits = { changed: 5, whole: 15, megabytes: 300, timePerScenario: 1.5, proof: 1, starts: 50 };
/** The maximum CPU time of each stage, as a multiple of the other build's. */
const comparedLimits: Record<Stage, number> = { first: 1.15, again: 1.15, fix: 1.15 };
const flags = { changed: ['--changed-since', 'HEAD'], whole: [] };

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    compare: { type: 'string' },
    change: { type: 'string' },
    only: { type: 'string' },
    rounds: { type: 'string' },
    reuse: { type: 'boolean' },
  },
});
const runKinds = (['changed', 'whole'] as const).filter((part) => (values.only ?? part) === part);
const rounds = Number(values.rounds ?? (values.compare ? 1 : 3));
const runsSaved = (values.only ?? 'saved') === 'saved' && positionals.length === 0;
assert.ok(runKinds.length > 0 || runsSaved, '--only takes `changed`, `whole` or, without a project, `saved`.');
assert.ok(Number.isInteger(rounds) && rounds > 0, '--rounds takes a whole number.');
assert.ok(!values.compare || (existsSync(values.compare) && !values.only), '--compare takes a built cli.js, and no --only.');

interface Report {
  readonly scenarios: readonly { readonly durationMs: number }[];
  readonly changed?: { readonly tests?: Record<'recorded' | 'leftOut', string[]> };
  readonly findings: readonly { readonly path: string; readonly severity: string; readonly race: { readonly line: number } }[];
  readonly edits?: readonly unknown[];
  readonly proofMs?: number;
}

type Print = (line: string) => void;

const columns = [
  'Project',
  'Run',
  'Test files',
  'Scenarios',
  '`mix test`: wall, CPU',
  'Wall',
  'CPU',
  'Per scenario',
  'Peak memory: CLI, nodes',
];
const row = (cells: readonly (string | number)[]) => `| ${cells.join(' | ')} |`;
const median = (numbers: readonly number[]) => [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0;

const memoryOf = (runs: readonly { megabytes: number; vmMegabytes: number }[]) =>
  (['megabytes', 'vmMegabytes'] as const).map((key) => `${Math.round(Math.max(...runs.map((run) => run[key])))} MB`).join(', ');

const failures: string[] = [];

function checkLimit(what: string, value: number, most: number): void {
  if (value > most) failures.push(`${what}: ${value.toFixed(2)}, over the limit of ${most}.`);
}

/** Prints a row for each kind of run. Returns the mean milliseconds per scenario in the whole run, or 0 if that run is skipped. */
async function measure(name: string, cwd: string, files: readonly string[], env: Environment, isWarm: boolean, print: Print) {
  const changed = insertNoOp(cwd, values.change);
  const race = async (...more: readonly string[]) => {
    const run = await timedNetsplit(['race', '--from-tests', '--format', 'json', ...more, ...files], cwd, env);
    assert.notEqual(run.stdout, '', run.stderr);
    const report: Report = JSON.parse(run.stdout);
    return { ...run, ...report };
  };
  const mixTest = async () => {
    const run = await timed('mix', ['test', '--seed', '0', ...files], cwd, env);
    assert.match(run.stdout, /Finished in/, run.stderr);
    return run;
  };
  if (!isWarm) await mixTest();
  for (const part of isWarm ? [] : runKinds) await race(...flags[part], '--time-budget', '1ms');

  const measured = [];
  for (let round = 0; round < rounds; round++) {
    const plain = await mixTest();
    for (const part of runKinds) measured.push({ part, plain, run: await race(...flags[part]) });
  }
  let msEach = 0;
  for (const part of runKinds) {
    const own = measured.filter((each) => each.part === part);
    const [wall = 0, cpu = 0] = (['seconds', 'cpuSeconds'] as const).map((key) =>
      median(own.map(({ run, plain }) => run[key] / plain[key])),
    );
    const base = (['seconds', 'cpuSeconds'] as const).map((key) => `${median(own.map(({ plain }) => plain[key])).toFixed(1)} s`);
    const megabytes = Math.max(...own.map(({ run }) => run.megabytes));
    const { scenarios = [], changed: { tests } = {} } = own[0]?.run ?? {};
    msEach = scenarios.reduce((sum, { durationMs }) => sum + durationMs, 0) / Math.max(scenarios.length, 1);
    print(
      row([
        name,
        part === 'changed' ? `after a change to ${changed}` : 'whole',
        tests ? `${tests.recorded.length} of ${tests.recorded.length + tests.leftOut.length}` : 'all',
        scenarios.length,
        base.join(', '),
        `${wall.toFixed(1)}×`,
        `${cpu.toFixed(1)}×`,
        `${Math.round(msEach)} ms`,
        memoryOf(own.map(({ run }) => run)),
      ]),
    );
    checkLimit(`${name}, ${part} run against mix test`, wall, limits[part]);
    checkLimit(`${name}, MB of the CLI`, megabytes, limits.megabytes);
  }
  const whole = measured.filter(({ part }) => part === 'whole').map(({ run }) => run);
  let isProven = false;
  for (const { path: file, race: failure } of whole[0]?.findings.filter(({ severity }) => severity === 'error').slice(0, 3) ?? []) {
    const { edits = [], proofMs = 0, megabytes, vmMegabytes } = await race('--diff', '--finding', `${file}:${failure.line}`);
    if (edits.length === 0) continue;
    const ratio = proofMs / 1000 / median(whole.map(({ seconds }) => seconds));
    const memory = memoryOf([{ megabytes, vmMegabytes }]);
    print(row([name, `proving the fix of ${file}:${failure.line}`, '', '', '', `${ratio.toFixed(2)}× the whole run`, '', '', memory]));
    checkLimit(`${name}, one proof against the whole run`, ratio, limits.proof);
    isProven = true;
    break;
  }
  if (whole.length > 0 && !isProven) {
    print(row([name, 'no proven fix to time', ...columns.slice(2).map(() => '')]));
    if (positionals.length === 0) failures.push(`${name}: the planted fault got no proven edit.`);
  }
  return runKinds.includes('whole') ? msEach : 0;
}

async function measureSaved(env: Environment, print: Print): Promise<void> {
  const [name, races, startSeconds] = ['slow start', 10, 3];
  const args = ['race', '--diff', '--format', 'json', '--time-budget', `${limits.starts * startSeconds}s`];
  const run = await timedNetsplit(args, slowProject(races, startSeconds * 1000), env);
  assert.notEqual(run.stdout, '', run.stderr);
  const { scenarios, edits = [] }: Report = JSON.parse(run.stdout);
  const starts = run.seconds / startSeconds;
  print(row([name, 'fixing saved races', 'all', scenarios.length, '', `${starts.toFixed(1)}× one start`, '', '', memoryOf([run])]));
  checkLimit(`${name}, the run against one start`, starts, limits.starts);
  checkLimit(`${name}, races without an edit`, races - edits.length, 0);
  checkLimit(`${name}, MB of the CLI`, run.megabytes, limits.megabytes);
}

const comparedColumns = ['Run: this build, the other', 'Scenarios', 'Edits', 'Wall, s', 'CPU, s', 'CLI, MB', 'Wall', 'CPU'];

async function compare(other: string, cwd: string, files: readonly string[], env: Environment, print: Print): Promise<void> {
  const measured = await compareBuilds(other, cwd, files, env, rounds);
  const keys = ['scenarios', 'edits', 'seconds', 'cpuSeconds', 'megabytes'] as const;
  for (const stage of stages) {
    const of = (key: (typeof keys)[number], isOwn: boolean) =>
      median(measured.filter((run) => run.stage === stage && run.isOwn === isOwn).map((run) => run[key]));
    const [wall = 0, cpu = 0] = (['seconds', 'cpuSeconds'] as const).map((key) => of(key, true) / of(key, false));
    const pairs = keys.map((key) => [true, false].map((isOwn) => Number(of(key, isOwn).toFixed(1))).join(', '));
    print(row([stage, ...pairs, `${wall.toFixed(2)}×`, `${cpu.toFixed(2)}×`]));
    checkLimit(`${stage}, CPU against the other build`, cpu, comparedLimits[stage]);
    checkLimit(`${stage}, MB of the CLI`, of('megabytes', true), limits.megabytes);
  }
}

/** Benchmarks a copy of the project. This runs the project's own `mix test`, with its aliases and on its test database. */
async function measureProject(directory: string, testFiles: readonly string[], print: Print): Promise<void> {
  const name = path.basename(path.resolve(directory));
  const copy = path.resolve('out/bench/race', name);
  if (!values.reuse) copyProject(path.resolve(directory), copy);
  if (values.compare) return compare(values.compare, copy, testFiles, process.env, print);
  await measure(name, copy, testFiles, process.env, values.reuse ?? false, print);
}

/** Benchmarks two generated projects, one four times the size of the other, on a temporary PostgreSQL server with Debian's driver. */
async function measureGenerated(print: Print): Promise<void> {
  const postgres = await startPostgres();
  try {
    psql(postgres, 'postgres', 'CREATE DATABASE shop_test');
    psql(postgres, 'shop_test', table);
    const env = { ...labEnv, ...postgres.env };
    if (values.compare) return await compare(values.compare, initRepository(generatedProject(10)), [], env, print);
    if (runsSaved) await measureSaved(env, print);
    if (runKinds.length === 0) return;
    const generated = (contexts: number) =>
      measure(`${contexts} contexts`, initRepository(generatedProject(contexts)), [], env, false, print);
    const small = await generated(10);
    const large = await generated(40);
    if (small > 0) checkLimit('A scenario of the large project against one of the small', large / small, limits.timePerScenario);
  } finally {
    await postgres.stop();
  }
}

const [project, ...testFiles] = positionals;
const tableHeaders = values.compare ? comparedColumns : columns;
console.log(`${row(tableHeaders)}\n${row(tableHeaders.map(() => '---'))}`);
await (project ? measureProject(project, testFiles, console.log) : measureGenerated(console.log));
for (const failure of failures) console.error(failure);
process.exitCode = failures.length > 0 ? 1 : 0;
