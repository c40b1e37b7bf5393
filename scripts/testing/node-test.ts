// One run of `node --test`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { root } from '../root';

export interface Run {
  /** Bundled tests. */
  readonly files: readonly string[];
  /** Options of Node and flags of V8. */
  readonly options: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** The test timeout, after which a hanging test is reported. */
  readonly minutes: number;
  readonly downloads: boolean;
  /** Captures the output instead of printing it, so that parallel runs do not interleave. */
  readonly isHeldBack: boolean;
}

export interface Outcome {
  readonly hasPassed: boolean;
  /** The counters of the test summary: `tests`, `pass`, `fail`, … */
  readonly totals: ReadonlyMap<string, number>;
  readonly output: string;
}

export async function nodeTest({ files, options, env, minutes, downloads, isHeldBack }: Run): Promise<Outcome> {
  const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-totals-'));
  const totals = path.join(folder, 'totals.txt');
  const reporters = ['spec', 'stdout', './out/test/totals-reporter.mjs', totals].map(
    (value, index) => `--test-reporter${index % 2 === 0 ? '' : '-destination'}=${value}`,
  );
  // `--single-threaded`, because V8's helper threads can keep a process alive after its tests have passed:
  // https://github.com/nodejs/node/issues/54918.
  const args = [
    '--enable-source-maps',
    '--single-threaded',
    '--test',
    ...reporters,
    `--test-timeout=${minutes * 60_000}`,
    ...options,
    ...files,
  ];
  const all = { ...process.env, ...env };
  // Only downloads through a proxy need this variable. It makes each Node process parse all certificates, which takes twice as long as
  // startup itself.
  if (!downloads) delete all.NODE_EXTRA_CA_CERTS;
  const child = spawn(process.execPath, args, { cwd: root, env: all, stdio: isHeldBack ? ['ignore', 'pipe', 'pipe'] : 'inherit' });
  const chunks: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk: Buffer) => chunks.push(chunk));
  try {
    const [status] = await once(child, 'close');
    const counted = [...readFileSync(totals, { encoding: 'utf8', flag: 'a+' }).matchAll(/^([a-z]+) (\d+)$/gm)];
    return {
      hasPassed: status === 0,
      totals: new Map(counted.map(([, name = '', count]) => [name, Number(count)])),
      output: Buffer.concat(chunks).toString(),
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Delays V8's optimising compilers even more than host/v8-flags.ts does: most test code finishes before optimisation pays off.
 */
export function v8Flags(more: readonly string[] = ['--no-turbo-inlining']): readonly string[] {
  const node = Number.parseInt(process.versions.node, 10);
  const optimiseLate = node < 21 ? '--interrupt-budget=1000000' : '--invocation-count-for-turbofan=30000';
  return node <= 24 ? ['--wasm-tiering-budget=2000000000', optimiseLate, ...more] : [];
}
