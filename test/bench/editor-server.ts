/** Helpers for benchmarks of the server's process. They read Linux's `/proc`. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

export type After = (end: () => unknown) => void;

/** Copies an application into a repository of its own. `sources` are the files in its `lib`, the largest first. */
export function copyOf(application: string, after: After): { readonly root: string; readonly sources: readonly string[] } {
  const root = mkdtempSync(path.join(tmpdir(), 'netsplit-editor-'));
  after(() => rmSync(root, { recursive: true }));
  cpSync(application, root, { recursive: true, filter: (file) => !/^(?:\.git|deps|_build|node_modules)$/.test(path.basename(file)) });
  mkdirSync(path.join(root, '.git'));
  const sources = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((file) => /(?:^|\/)lib\/.*\.ex$/.test(file));
  const sized = sources.map((file) => ({ file, size: statSync(path.join(root, file)).size }));
  return { root, sources: sized.sort((a, b) => b.size - a.size).map(({ file }) => file) };
}

/** The user and system time of all threads. */
export function cpuSecondsOf(pid: number | undefined): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

/** The resident memory: now (`VmRSS`), or at its peak (`VmHWM`). */
export function megabytesOf(pid: number | undefined, field: 'VmRSS' | 'VmHWM'): number {
  return (Number(new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1024) / 1e6;
}

export async function timed<Result>(work: () => Promise<Result>): Promise<[Result, number]> {
  const start = performance.now();
  return [await work(), performance.now() - start];
}

export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}
