/** Measures short commands with GNU time. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';

/** Times are in seconds, and peak memory is in megabytes. */
export interface Cost {
  readonly wall: number;
  readonly cpu: number;
  readonly memory: number;
}

export function copyOfProject(folder: string, scratch: string): string {
  const project = path.join(scratch, 'project');
  cpSync(folder, project, { recursive: true, filter: (file) => !/^(?:\.git|deps|_build|node_modules)$/.test(path.basename(file)) });
  return project;
}

/** Makes the next run a cold one. Netsplit's own bytecode stays. */
export const forgetResults = (scratch: string): void =>
  rmSync(path.join(scratch, 'cache/netsplit/check'), { recursive: true, force: true });

/** Runs a command with its cache in `scratch`. */
export function measureCommand(command: readonly string[], scratch: string, cwd?: string): Cost {
  const report = path.join(scratch, 'time');
  const { error, status, stderr } = spawnSync('time', ['-q', '-o', report, '-f', '%e %U %S %M', ...command], {
    cwd,
    stdio: ['ignore', 'ignore', 'pipe'],
    // Reading extra certificates can slow Node's start, which would flatter every ratio to it.
    env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, XDG_CACHE_HOME: path.join(scratch, 'cache') },
  });
  if (error || (status !== 0 && status !== 1)) throw error ?? new Error(`${command.join(' ')} failed: ${stderr}`);
  const [wall = 0, user = 0, system = 0, memory = 0] = readFileSync(report, 'utf8').trim().split(' ').map(Number);
  return { wall, cpu: user + system, memory: memory / 1000 };
}

export function medians(runs: readonly Cost[]): Cost {
  const median = (name: keyof Cost): number => runs.map((run) => run[name]).sort((a, b) => a - b)[runs.length >> 1] ?? Number.NaN;
  return { wall: median('wall'), cpu: median('cpu'), memory: median('memory') };
}
