// One run of `node --test`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Ended, Reported } from '../../test/support/events-reporter';
import { root } from '../root';
import { secondsIn, timed } from './cpu-time';
import { asBatch } from './scheduling';

export interface Run {
  readonly bundle: string;
  /** Options of Node and flags of V8. */
  readonly options: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** The test timeout, after which a hanging test is reported. */
  readonly minutes: number;
  readonly downloads: boolean;
  readonly startsNodes?: boolean;
  /** Also prints Node's own report, which lists every test. */
  readonly isVerbose: boolean;
}

export interface Outcome {
  /** The exit status, or the signal. */
  readonly status: number | string;
  /** What the tests printed, and their diagnostics. */
  readonly output: string;
  /** With child processes. Undefined if it was not measured. */
  readonly cpuSeconds: number | undefined;
}

export async function nodeTest(
  { bundle, options, env, minutes, downloads, startsNodes, isVerbose }: Run,
  onEnded: (test: Ended) => void,
): Promise<Outcome> {
  const reporters = ['./out/test/events-reporter.mjs', 'stdout', ...(isVerbose ? ['spec', 'stderr'] : [])].map(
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
    bundle,
  ];
  const all = { ...process.env, ...env };
  // Only downloads through a proxy need this variable. It makes each Node process parse all certificates, which takes twice as long as
  // startup itself.
  if (!downloads) delete all.NODE_EXTRA_CA_CERTS;
  const command = [process.execPath, ...args] as const;
  const [program, ...programArgs] = timed(startsNodes ? asBatch(command) : command);
  const child = spawn(program, programArgs, { cwd: root, env: all, stdio: ['ignore', 'pipe', 'inherit', 'pipe'] });
  const times = text(child.stdio[3] as Readable);
  let output = '';
  createInterface(child.stdout as Readable).on('line', (line) => {
    // Some options make Node itself print.
    const reported: Reported = line.startsWith('{"kind":') ? JSON.parse(line) : { kind: 'output', text: `${line}\n` };
    if (reported.kind === 'ended') onEnded(reported);
    else output += reported.text;
  });
  const [status, signal] = await once(child, 'close');
  return { status: status ?? signal, output, cpuSeconds: secondsIn(await times) };
}

/**
 * Delays V8's optimising compilers even more than host/v8-flags.ts does: most test code finishes before optimisation pays off.
 */
export function v8Flags(more: readonly string[] = ['--no-turbo-inlining']): readonly string[] {
  return ['--wasm-tiering-budget=2000000000', '--invocation-count-for-turbofan=30000', ...more];
}
