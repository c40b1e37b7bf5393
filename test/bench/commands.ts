// npm run bench -- commands [--rounds N] [--against CHECKOUT] PATH…
// Measures what a repeated command saves, as ratios of CPU time, on a copy of each project. `--against` compares a cold `check` with that of
// another built checkout. Needs GNU time.
import { execFileSync } from 'node:child_process';
import { appendFileSync, globSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { copyOfProject, forgetResults, measureCommand } from './cost';

/** In a project with fewer Elixir files, the start of Node is too much of a run for the limits of repeated runs. */
const minFilesOfLargeProject = 500;

/** GNU time counts hundredths of a second, so a start is measured this many times in a row. */
const starts = 20;

interface Ratio {
  readonly name: string;
  /** CPU times in seconds. */
  readonly time: number;
  readonly base: number;
  readonly limit: number | undefined;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '5' }, against: { type: 'string' } },
});

const cli = path.resolve('dist/cli.js');
const cpuOf = (scratch: string, ...args: readonly string[]): number => measureCommand([process.execPath, ...args], scratch).cpu;

function startRatios(scratch: string): readonly Ratio[] {
  const empty = path.join(scratch, 'empty.js');
  writeFileSync(empty, '');
  const loop = `for _ in $(seq ${starts}); do "$@" || exit 2; done`;
  const start = (...args: readonly string[]) => measureCommand(['sh', '-c', loop, 'sh', process.execPath, ...args], scratch).cpu / starts;
  return [{ name: '`--version`, against bare Node', time: start(cli, '--version'), base: start(empty), limit: 1.5 }];
}

/** A terminal gets `pretty`, and a pipe `concise`. Only the first has edits. */
function projectRatios(project: string, scratch: string, isLarge: boolean): readonly Ratio[] {
  const check = (format: string, program = cli) => cpuOf(scratch, program, 'check', project, '--format', format);
  const decide = () => cpuOf(scratch, cli, 'decide', '--project', project, '--kind', 'inventory', '--name', 'seats');
  const repeated = (name: string, base: number, time: number, limit: number) => ({ name, time, base, limit: isLarge ? limit : undefined });
  const cold = (run: () => number): number => {
    forgetResults(scratch);
    return run();
  };
  function formatRatios(first: string, second: string): readonly Ratio[] {
    const base = cold(() => check(first));
    const ratios = [
      repeated(`\`${second}\` after \`${first}\`, against the cold run`, base, check(second), 0.35),
      repeated(`Back in \`${first}\`, against the cold run`, base, check(first), 0.15),
    ];
    if (values.against === undefined) return ratios;
    const other = cold(() => check(first, path.resolve(String(values.against), 'dist/cli.js')));
    return [...ratios, { name: `Cold \`${first}\`, against the other build`, time: base, base: other, limit: 1 }];
  }
  return [
    ...formatRatios('concise', 'pretty'),
    ...formatRatios('pretty', 'concise'),
    repeated('A repeated `decide`, against the first', cold(decide), decide(), 0.4),
  ];
}

/** With a warm cache, against the same command without one. The project has a commit, and one file has changed since. */
function warmRatios(project: string, scratch: string, isLarge: boolean): readonly Ratio[] {
  const check = (...args: readonly string[]) => measureCommand([process.execPath, cli, 'check', ...args], scratch, project).cpu;
  const warm = (limit: number, ...args: readonly string[]): Ratio => ({
    name: `\`${args[0]}\`, against \`--no-cache\``,
    time: check(...args),
    base: check(...args, '--no-cache'),
    limit: isLarge ? limit : undefined,
  });
  check();
  return [warm(0.25, '--diff'), warm(0.7, '--changed-since', 'HEAD')];
}

function commitAndEdit(project: string): void {
  const git = (...args: readonly string[]) =>
    execFileSync('git', ['-c', 'user.name=Bench', '-c', 'user.email=bench@example.com', ...args], { cwd: project });
  git('init', '--quiet');
  git('add', '.');
  git('commit', '--quiet', '--message', 'Base');
  const files = globSync('{,apps/*/}lib/**/*.ex', { cwd: project }).sort();
  appendFileSync(path.join(project, files[files.length >> 1] as string), '# An edit.\n');
}

const median = (numbers: readonly number[]): number => [...numbers].sort((a, b) => a - b)[numbers.length >> 1] ?? Number.NaN;

/** Prints the medians of the rounds, and returns whether all ratios are within their limits. */
function report(title: string, measure: () => readonly Ratio[], print: (line: string) => void): boolean {
  const rounds = Array.from({ length: Number(values.rounds) }, measure);
  print(`\n| ${title} | CPU time | Ratio | Limit |\n| --- | --- | ---: | ---: |`);
  const verdicts = (rounds[0] ?? []).map(({ name, limit }, at) => {
    const medianOf = (part: (ratio: Ratio) => number) => median(rounds.map((round) => part(round[at] as Ratio)));
    const ratio = medianOf(({ time, base }) => time / base);
    const times = [medianOf(({ time }) => time), medianOf(({ base }) => base)].map((seconds) => `${seconds.toPrecision(3)} s`);
    print(`| ${name} | ${times.join(', ')} | ${ratio.toFixed(2)} | ${limit ?? 'none'} |`);
    return limit === undefined || ratio <= limit;
  });
  return verdicts.every(Boolean);
}

const scratch = mkdtempSync(path.join(tmpdir(), 'netsplit-commands-'));
try {
  // Save the bytecode of each command and build first.
  projectRatios(path.resolve('examples/inventory'), scratch, false);
  const verdicts = [report('Start', () => startRatios(scratch), console.log)];
  for (const [at, folder] of (positionals.length > 0 ? positionals : ['examples/tickets']).entries()) {
    const project = copyOfProject(folder, path.join(scratch, String(at)));
    const files = readdirSync(project, { recursive: true, encoding: 'utf8' }).filter((file) => /\.exs?$/.test(file)).length;
    commitAndEdit(project);
    const measure = () => [projectRatios, warmRatios].flatMap((ratios) => ratios(project, scratch, files >= minFilesOfLargeProject));
    verdicts.push(report(`${path.basename(folder)}, ${files} files`, measure, console.log));
  }
  process.exitCode = verdicts.every(Boolean) ? 0 : 1;
} finally {
  rmSync(scratch, { recursive: true });
}
