/** The command line as a user has it: arguments, files, and what it writes. */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import type { Command } from '../../cli/src/commands/command';
import { call, type Outcome } from './in-process';
import { readableCommand } from './unprivileged';

export const bundle = path.resolve('dist/cli.js');
export const fixtures = path.resolve('test/fixtures/cli');

/** The cache of this process: tests leave nothing in that of the user. */
const cache = mkdtempSync(path.join(tmpdir(), 'netsplit-cache-'));
process.on('exit', () => rmSync(cache, { recursive: true, force: true }));

export type { Outcome };

export interface Run {
  readonly cwd: string;
  readonly input?: string | Buffer;
  readonly env?: Readonly<Record<string, string>>;
  /** User and group to run as. */
  readonly uid?: number;
  /** Another one than that of this repository. */
  readonly bundle?: string;
}

/** Without the colours that the environment of the tests may ask for. */
function environmentOf({ env }: Run): NodeJS.ProcessEnv {
  const { NO_COLOR: _, FORCE_COLOR: __, GITHUB_ACTIONS: ___, ...inherited } = process.env;
  return { ...inherited, XDG_CACHE_HOME: cache, ...env };
}

/** Starts `netsplit ARGS`. */
export function start(args: readonly string[], run: Run): ChildProcess {
  const { cwd, uid, bundle: program = bundle } = run;
  const { node, script } = uid === undefined ? { node: process.execPath, script: program } : readableCommand(program);
  return spawn(node, [script, ...args], {
    cwd,
    env: environmentOf(run),
    ...(uid !== undefined && { uid, gid: uid }),
    // One that hangs ends without a status.
    timeout: 300_000,
    killSignal: 'SIGKILL',
  });
}

/** Runs `netsplit ARGS` to its end, as a process. */
export async function asProcess(args: readonly string[], run: Run): Promise<Outcome> {
  const child = start(args, run);
  child.stdin?.end(run.input ?? '');
  return outcomeOf(child);
}

/** The commands that need more of a process than their `Host`: its signals, its streams or its environment. */
export const needProcess = ['race', 'drill', 'verify', 'lsp', 'mcp'];

/** Runs `netsplit ARGS` to its end: as a call where that does the same, and otherwise as a process. */
export async function netsplit(args: readonly string[], run: Run): Promise<Outcome> {
  const isCallable = !needProcess.includes(args[0] ?? '') || args[1] === '--help';
  if (!isCallable || run.uid !== undefined || run.bundle !== undefined) return asProcess(args, run);
  const { dispatch } = await import('../../cli/src/commands/dispatch');
  return call(dispatch, args, { ...run, env: environmentOf(run) });
}

/** Calls a command without colours, with a cache in `cwd`. Notes have no `netsplit: `. */
export function inProcess(command: Command, args: readonly string[], cwd: string, isTTY = false): Promise<Outcome> {
  const env = { NO_COLOR: '1', XDG_CACHE_HOME: path.join(cwd, 'cache') };
  return call(command.run, args, { cwd, env, isTTY, noteText: (message) => `${message}\n` });
}

/** What a started process leaves. */
export async function outcomeOf(child: ChildProcess): Promise<Outcome> {
  const stdout: Buffer[] = [];
  const stderr: Buffer[] = [];
  child.stdout?.on('data', (chunk: Buffer) => stdout.push(chunk));
  child.stderr?.on('data', (chunk: Buffer) => stderr.push(chunk));
  const [status] = (await once(child, 'close')) as [number | null];
  return { status, stdout: Buffer.concat(stdout).toString(), stderr: Buffer.concat(stderr).toString() };
}

/** A new directory with these files, gone after the test. It is a repository of its own, so that nothing above it counts. */
export function directory(t: TestContext, files: Readonly<Record<string, string | Buffer>>): string {
  const root = realpathSync(mkdtempSync(path.join(tmpdir(), 'netsplit-')));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  mkdirSync(path.join(root, '.git'));
  write(root, files);
  return root;
}

/** Runs git as somebody, whatever the machine is set up with. */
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

/** A copy of a fixture project, gone after the test. */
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

/** One finding of `clock-wall-elapsed`, at line 5, column 5, with a safe fix. The function has a name that others call by convention. */
export const elapsed = `defmodule Elapsed do
  def run(work) do
    start = Time.utc_now()
    work.()
    Time.diff(Time.utc_now(), start)
  end
end
`;

export const elapsedFixed = elapsed
  .replace('Time.diff(Time.utc_now(), start)', 'System.monotonic_time(:second) - start')
  .replace('Time.utc_now()', 'System.monotonic_time(:second)');

/** A warning where the project runs on Erlang/OTP 26 or later, of which only the project tells, and else information. */
export const late = `defmodule Late do
  def run(work) do
    start = System.os_time(:millisecond)
    work.()
    System.os_time(:millisecond) - start > 5_000
  end
end
`;

/** Nothing to say about it. */
export const clean = `defmodule Clean do
  def one, do: 1
end
`;

/** An Elixir file that begins a project: the nearest one upwards. */
export const mix = `defmodule App.MixProject do
  use Mix.Project

  def project, do: [app: :app, version: "0.1.0", elixir: "~> 1.14", deps: []]
end
`;
