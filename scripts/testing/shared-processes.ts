// Runs many test files in a few processes, each of which executes test/support/shared-process.ts.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { bundle } from '../bundling/bundle';
import { esmOptions } from '../bundling/options';

/** V8 flags for a process that runs for minutes: optimised WebAssembly, some inlining, and less frequent garbage collection. */
export const flagsForLongRuns = [
  '--no-liftoff',
  '--max-inlined-bytecode-size-cumulative=200',
  '--no-flush-bytecode',
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--no-allocation-site-pretenuring',
];

export interface SharedProcesses {
  /** The files to pass to `node --test` instead of the test files, one per process. */
  readonly files: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Cleans up, and returns the test files that did not run to their end, for example because their process exited. */
  finish(): readonly string[];
}

/** Prepares `count` processes that share a queue of the bundled test `files`, taken in order. `timeout` is per file, in milliseconds. */
export async function shareProcesses(files: readonly string[], count: number, timeout: number): Promise<SharedProcesses> {
  const names = Array.from({ length: count }, (_, index) => `process-${index + 1}`);
  await bundle({ ...esmOptions, entryPoints: names.map((out) => ({ in: 'test/support/shared-process.ts', out })), outdir: 'out/test' });
  const queue = mkdtempSync(path.join(tmpdir(), 'netsplit-tests-'));
  writeFileSync(path.join(queue, 'files.json'), JSON.stringify({ files, timeout }));
  return {
    files: names.map((name) => `out/test/${name}.mjs`),
    env: { NETSPLIT_TEST_QUEUE: queue },
    finish() {
      const unfinished = files.filter((_, index) => !existsSync(path.join(queue, String(index), 'done')));
      rmSync(queue, { recursive: true });
      return unfinished;
    },
  };
}
