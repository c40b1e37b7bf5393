// Runs many test files in a few processes, each of which executes test/support/shared-process.ts.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Cost } from './costs';

/** V8 flags for a process that runs for minutes: optimised WebAssembly, some inlining, and less frequent garbage collection. */
export const flagsForLongRuns = [
  '--no-liftoff',
  '--max-inlined-bytecode-size-cumulative=200',
  '--no-flush-bytecode',
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--no-allocation-site-pretenuring',
];

export interface Queue {
  /** The file that each process runs instead of a test file. */
  readonly bundle: string;
  readonly env: Readonly<Record<string, string>>;
  /** The CPU time of the files that have ended. */
  costs(): readonly Cost[];
  remove(): void;
}

/** Creates a queue from which processes take the `files` in order. `timeout` is per file, in milliseconds. */
export function createQueue(files: readonly { readonly name: string; readonly bundle: string }[], timeout: number): Queue {
  const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-tests-'));
  writeFileSync(path.join(folder, 'files.json'), JSON.stringify({ files, timeout }));
  const costs = (): readonly Cost[] =>
    files.flatMap(({ name }, index) => {
      const file = path.join(folder, String(index), 'cpu-seconds');
      return existsSync(file) ? [{ name, seconds: Number(readFileSync(file, 'utf8')) }] : [];
    });
  return {
    bundle: 'out/test/shared-process.mjs',
    env: { NETSPLIT_TEST_QUEUE: folder },
    costs,
    remove: () => rmSync(folder, { recursive: true }),
  };
}
