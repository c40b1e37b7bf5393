/** Measures the time and memory of a program, for the lab benchmarks. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import type { Environment } from '../../lab/nodes/child';

const printMemoryScript = `process.on('exit', () => process.stderr.write('maxRSS ' + process.resourceUsage().maxRSS + ' '))`;

/** `times` prints the shell's own times, then those of all processes that it has waited for. */
const printCpuScript = '"$@"; status=$?; times >&2; exit $status';

/** The resident memory of all Erlang VMs below a process, in megabytes, from the output of `ps`. */
function memoryOfVms(table: string, ancestor: number | undefined): number {
  const rows = table.split('\n').map((line) => line.trim().split(/\s+/));
  const below = new Set([String(ancestor)]);
  for (const parent of below) for (const [pid = '', ppid] of rows) if (ppid === parent) below.add(pid);
  return rows.reduce((sum, [pid = '', , rss, name = '']) => sum + (below.has(pid) && name.includes('beam') ? Number(rss) / 1000 : 0), 0);
}

/**
 * Runs and measures a program. `cpuSeconds` excludes the database server. `vmMegabytes` is the peak memory of all Erlang VMs together,
 * sampled each second.
 */
export async function timed(program: string, args: readonly string[], cwd: string, env: Environment) {
  const start = performance.now();
  const child = spawn('/bin/sh', ['-c', printCpuScript, 'sh', program, ...args], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  let vmMegabytes = 0;
  const note = (_: unknown, table: string) => {
    vmMegabytes = Math.max(vmMegabytes, memoryOfVms(table, child.pid));
  };
  const sampler = setInterval(() => execFile('ps', ['-A', '-o', 'pid=,ppid=,rss=,comm='], note), 1000);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  clearInterval(sampler);
  const times = [...stderr.slice(-100).matchAll(/(\d{1,6})m([\d.]{1,12})s/g)].slice(-2);
  const cpuSeconds = times.reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
  return { seconds: (performance.now() - start) / 1000, cpuSeconds, vmMegabytes, status: child.exitCode, stdout, stderr };
}

/** Runs and measures the built CLI. `megabytes` is the peak memory of the CLI process. */
export async function timedNetsplit(args: readonly string[], cwd: string, env: Environment, build = 'dist/cli.js') {
  const cli = ['--import', `data:text/javascript,${encodeURIComponent(printMemoryScript)}`, path.resolve(build)];
  const run = await timed(process.execPath, [...cli, ...args], cwd, env);
  return { ...run, megabytes: Number(/maxRSS (\d+)/.exec(run.stderr)?.[1]) / 1000 };
}
