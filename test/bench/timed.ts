/** Runs a program for a benchmark of the lab. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import type { Environment } from '../../lab/nodes/child';

const reportsMemory = `process.on('exit', () => process.stderr.write('maxRSS ' + process.resourceUsage().maxRSS + ' '))`;

/** `times` prints the shell's own times, then those of all processes that it has waited for. */
const reportsCpu = '"$@"; status=$?; times >&2; exit $status';

/** `cpuSeconds` leaves out the database server. */
export async function timed(program: string, args: readonly string[], cwd: string, env: Environment) {
  const start = performance.now();
  const child = spawn('/bin/sh', ['-c', reportsCpu, 'sh', program, ...args], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  const times = [...stderr.slice(-100).matchAll(/(\d{1,6})m([\d.]{1,12})s/g)].slice(-2);
  const cpuSeconds = times.reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
  return { seconds: (performance.now() - start) / 1000, cpuSeconds, status: child.exitCode, stdout, stderr };
}

/** The built command line, with its peak memory. */
export async function timedNetsplit(args: readonly string[], cwd: string, env: Environment) {
  const cli = ['--import', `data:text/javascript,${encodeURIComponent(reportsMemory)}`, path.resolve('dist/cli.js')];
  const run = await timed(process.execPath, [...cli, ...args], cwd, env);
  return { ...run, megabytes: Number(/maxRSS (\d+)/.exec(run.stderr)?.[1]) / 1000 };
}
