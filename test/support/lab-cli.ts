/** Starts the built CLI's lab commands, and tracks the OS processes that they spawn. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { labEnv } from './lab';

type Env = Readonly<Record<string, string | undefined>>;

export const startRace = (cwd: string, args: readonly string[], env: Env = {}) => start(cwd, ['race', ...args], env);
export const startDrill = (cwd: string, args: readonly string[], env: Env = {}) => start(cwd, ['drill', ...args], env);
export const startVerify = (cwd: string, args: readonly string[]) => start(cwd, ['verify', ...args], {});

function start(cwd: string, args: readonly string[], env: Env) {
  const child = spawn(process.execPath, [path.resolve('dist/cli.js'), ...args], { cwd, env: { ...labEnv, ...env } });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) child[name].setEncoding('utf8').on('data', (text) => (output[name] += text));
  return { child, ended: once(child, 'close').then(([status]) => ({ status: status as number | null, ...output })) };
}

/** Maps the pid of each running process to its parent's pid. Zombies are excluded. */
function parents(): ReadonlyMap<number, number> {
  const lines = execFileSync('ps', ['-A', '-o', 'pid=,ppid=,stat='], { encoding: 'utf8' }).trim().split('\n');
  const rows = lines.map((line) => line.trim().split(/\s+/)).filter(([, , state]) => !state?.startsWith('Z'));
  return new Map(rows.map(([pid, parent]) => [Number(pid), Number(parent)]));
}

export function descendantsOf(pid: number, all = parents()): readonly number[] {
  return [...all].filter(([, parent]) => parent === pid).flatMap(([child]) => [child, ...descendantsOf(child, all)]);
}

/** Waits until all the processes have exited. It polls, because Node emits exit events only for its own children. */
export async function untilEnded(pids: readonly number[]): Promise<void> {
  for (let alive = parents(); pids.some((pid) => alive.has(pid)); alive = parents()) await delay(50);
}
