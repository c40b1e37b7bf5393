/** Helpers for end-to-end CLI tests: create files, run a command, and capture its output. */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import type { Command } from '../../cli/src/commands/command';
import { type CallOptions, call, type Outcome } from './in-process';
import { readableCommand } from './unprivileged';

export const bundle = path.resolve('dist/cli.js');
export const fixtures = path.resolve('test/fixtures/cli');

/** A temporary cache directory, so that tests do not write to the user's cache. */
const cache = mkdtempSync(path.join(tmpdir(), 'netsplit-cache-'));
process.on('exit', () => rmSync(cache, { recursive: true, force: true }));

export type { Outcome };

export interface RunOptions {
  readonly cwd: string;
  readonly input?: string | Buffer;
  readonly env?: Readonly<Record<string, string>>;
  /** User and group to run as. */
  readonly uid?: number;
  /** The CLI script to run instead of this repository's `dist/cli.js`. */
  readonly bundle?: string;
}

/** Returns the command's environment, without inherited variables that change colours or the output format. */
function environmentOf({ env }: RunOptions): NodeJS.ProcessEnv {
  const { NO_COLOR: _, FORCE_COLOR: __, GITHUB_ACTIONS: ___, ...inherited } = process.env;
  return { ...inherited, XDG_CACHE_HOME: cache, ...env };
}

/** Starts `netsplit ARGS`. */
export function start(args: readonly string[], run: RunOptions): ChildProcess {
  const { cwd, uid, bundle: program = bundle } = run;
  const { node, script } = uid === undefined ? { node: process.execPath, script: program } : readableCommand(program);
  return spawn(node, [script, ...args], {
    cwd,
    env: environmentOf(run),
    ...(uid !== undefined && { uid, gid: uid }),
    // Kill a process that hangs. Its exit status is then null.
    timeout: 300_000,
    killSignal: 'SIGKILL',
  });
}

/** Runs `netsplit ARGS` in a child process, and waits for it to exit. */
export async function asProcess(args: readonly string[], run: RunOptions): Promise<Outcome> {
  const child = start(args, run);
  child.stdin?.end(run.input ?? '');
  return outcomeOf(child);
}

/** Commands that cannot run in-process: they use signals, streams or environment variables that `Host` does not provide. */
export const commandsNeedingProcess = ['race', 'drill', 'verify', 'lsp', 'mcp'];

/** Runs `netsplit ARGS` to completion: in-process if that behaves the same, otherwise in a child process. */
export async function netsplit(args: readonly string[], run: RunOptions & Pick<CallOptions, 'terminal'>): Promise<Outcome> {
  const isCallable = !commandsNeedingProcess.includes(args[0] ?? '') || args[1] === '--help';
  if (!isCallable || run.uid !== undefined || run.bundle !== undefined) return asProcess(args, run);
  const { dispatch } = await import('../../cli/src/commands/dispatch');
  return call(dispatch, args, { ...run, env: environmentOf(run) });
}

/** Runs a command in-process, without colours and with its cache in `cwd`. Notes on stderr lack the `netsplit: ` prefix. */
export function inProcess(command: Command, args: readonly string[], cwd: string, isTTY = false, more = {}): Promise<Outcome> {
  const env = { NO_COLOR: '1', XDG_CACHE_HOME: path.join(cwd, 'cache'), ...more };
  return call(command.run, args, { cwd, env, isTTY, noteText: (message) => `${message}\n` });
}

/** Waits for the process to exit, and returns its status and output. */
export async function outcomeOf(child: ChildProcess): Promise<Outcome> {
  const stdout: Buffer[] = [];
  const stderr: Buffer[] = [];
  child.stdout?.on('data', (chunk: Buffer) => stdout.push(chunk));
  child.stderr?.on('data', (chunk: Buffer) => stderr.push(chunk));
  const [status] = (await once(child, 'close')) as [number | null];
  return { status, stdout: Buffer.concat(stdout).toString(), stderr: Buffer.concat(stderr).toString() };
}

/** Creates a directory with these files, deleted after the test. An empty `.git` stops Netsplit from searching parent directories. */
export function directory(t: TestContext, files: Readonly<Record<string, string | Buffer>>): string {
  const root = realpathSync(mkdtempSync(path.join(tmpdir(), 'netsplit-')));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  mkdirSync(path.join(root, '.git'));
  write(root, files);
  return root;
}

/** Runs git with a fixed author, ignoring the machine's Git configuration. */
export function git(cwd: string, ...args: readonly string[]): void {
  const env = { ...process.env, GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_SYSTEM: '/dev/null' };
  execFileSync('git', ['-c', 'user.name=A', '-c', 'user.email=a@example.org', '-c', 'commit.gpgsign=false', ...args], {
    cwd,
    env,
    stdio: 'pipe',
  });
}

/** A repository whose branch `main` holds these files. */
export function repository(t: TestContext, files: Readonly<Record<string, string>>): string {
  const cwd = directory(t, files);
  rmSync(path.join(cwd, '.git'), { recursive: true });
  git(cwd, 'init', '-q', '-b', 'main');
  git(cwd, 'add', '.');
  git(cwd, 'commit', '-q', '-m', 'Begin');
  return cwd;
}

/** Copies a fixture project to a directory that is deleted after the test. */
export function fixture(t: TestContext, name: string): string {
  const root = directory(t, {});
  cpSync(path.join(fixtures, name), root, { recursive: true });
  return root;
}

export function write(root: string, files: Readonly<Record<string, string | Buffer>>): void {
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    writeFileSync(path.join(root, file), content);
  }
}

export function read(root: string, file: string): string {
  return readFileSync(path.join(root, file), 'utf8');
}

/**
 * Source with one `clock-wall-elapsed` finding, at line 5, column 5, with an unsafe fix. The function has a conventional entry-point
 * name, `run`.
 */
export const elapsedSource = `defmodule Elapsed do
  def run(work) do
    start = Time.utc_now()
    work.()
    Time.diff(Time.utc_now(), start)
  end
end
`;

export const fixedElapsedSource = elapsedSource
  .replace('Time.diff(Time.utc_now(), start)', 'System.monotonic_time(:second) - start')
  .replace('Time.utc_now()', 'System.monotonic_time(:second)');

/** Source with one `unused-suppression` finding, at line 3, column 38, with a safe fix. */
export const fixableSource = `defmodule Members do
  def start do
    # netsplit:disable-for-next-line clock-wall-elapsed, drill-state-on-one-node -- a cache
    :ets.new(:members, [])
  end
end
`;

export const fixedSource = fixableSource.replace('clock-wall-elapsed, ', '');

/** Source whose finding depends on project settings: it is a warning on Erlang/OTP 26 or later, and `info` otherwise. */
export const otpDependentSource = `defmodule Late do
  def run(work) do
    start = System.os_time(:millisecond)
    work.()
    System.os_time(:millisecond) - start > 5_000
  end
end
`;

/** Source without findings. */
export const cleanSource = `defmodule Clean do
  def one, do: 1
end
`;

/** A minimal `mix.exs`. A file belongs to the project of the nearest `mix.exs` above it. */
export const mix = `defmodule App.MixProject do
  use Mix.Project

  def project, do: [app: :app, version: "0.1.0", elixir: "~> 1.14", deps: []]
end
`;
