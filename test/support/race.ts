/** Runs `netsplit race` as a user does, for the suite test/lab. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { labEnv } from './lab';

export const fixture = (name: string): string => readFileSync(path.join('test/lab/race', name), 'utf8');

interface Options {
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Called with all standard output so far, whenever more arrives. */
  readonly onOutput?: (stdout: string, child: ChildProcess) => void;
}

export async function netsplit(cwd: string, args: readonly string[], { env, onOutput }: Options = {}) {
  const child = spawn(process.execPath, [path.resolve('dist/cli.js'), ...args], { cwd, env: { ...labEnv, NO_COLOR: '1', ...env } });
  let [stdout, stderr] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text) => {
    stdout += text;
    onOutput?.(stdout, child);
  });
  child.stderr.setEncoding('utf8').on('data', (text) => {
    stderr += text;
  });
  const [status] = await once(child, 'close');
  return { status: status as number | null, stdout, stderr };
}

interface JsonScenario {
  readonly name: string;
  readonly status: string;
  readonly reason?: string;
  readonly failures: readonly { readonly path: string; readonly line: number; readonly write?: { readonly line: number } }[];
}

/**
 * Returns the actual and the expected result of each race. A scenario `bug: NAME` must fail with its write on the line that ends in `#
 * NAME`, and its read on the line above, unless NAME is in `withoutRead`. All other scenarios must pass.
 */
export function verdicts(scenarios: readonly JsonScenario[], file: string, source: string, withoutRead: readonly string[] = []) {
  const lineOf = (name: string) => source.split('\n').findIndex((line) => line.endsWith(` # ${name}`)) + 1;
  const linesOf = (name: string) => (withoutRead.includes(name) ? [lineOf(name)] : [lineOf(name) - 1, lineOf(name)]);
  return {
    actual: scenarios.map(
      ({ name, status, reason, failures: [first] }) =>
        `${name} ${status}${first ? ` at ${first.path}:${[first.line, first.write?.line ?? []].flat()}` : (reason ?? '')}`,
    ),
    expected: scenarios.map(({ name }) =>
      name.startsWith('bug: ') ? `${name} failed at ${file}:${linesOf(name.slice(5))}` : `${name} passed`,
    ),
  };
}
