/** Builds the Mix package outside the checkout, and runs it in shells and terminals. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { writeMixPackage } from '../../scripts/bundling/mix';
import { labEnv, temporaryDirectory } from './lab';
import { recentPath, skipRecent } from './recent-elixir';

export type Env = typeof labEnv;

/** The Elixir versions to test. Each gets a separate `MIX_HOME`, and the VM's default filename encoding. */
export const toolchains = [
  { name: 'the oldest Elixir', skip: false, env: environment(process.env.PATH) },
  { name: 'a recent Elixir', skip: skipRecent, env: environment(recentPath) },
] as const;

function environment(PATH: string | undefined): Env {
  const { MIX_ARCHIVES, NO_COLOR, FORCE_COLOR, ...env } = labEnv;
  const ELIXIR_ERL_OPTIONS = env.ELIXIR_ERL_OPTIONS?.replace('+fnu', '');
  const MIX_HOME = path.join(temporaryDirectory(), 'mix home');
  return { ...env, PATH, MIX_HOME, ELIXIR_ERL_OPTIONS, LC_ALL: 'C.UTF-8', TERM: 'xterm', SHELL: '/bin/bash' };
}

export function packageIn(directory: string): string {
  const folder = path.join(directory, 'netsplit');
  writeMixPackage(process.cwd(), folder);
  return folder;
}

export function shell(command: string, cwd: string, env: Env) {
  const { status, stdout, stderr } = spawnSync('/bin/bash', ['-o', 'pipefail', '-c', command], { cwd, env, encoding: 'utf8' });
  return { status, stdout, stderr };
}

export function assertSucceeds(command: string, cwd: string, env: Env): string {
  const { status, stdout, stderr } = shell(command, cwd, env);
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

export const inTerminal = (command: string, cwd: string, env: Env) => spawnInteractive('script', ['-qec', command, '/dev/null'], cwd, env);

export function spawnInteractive(program: string, args: readonly string[], cwd: string, env: Env) {
  const child = spawn(program, args, { cwd, env });
  let [seen, read] = ['', 0];
  child.stdout.setEncoding('utf8').on('data', (text) => (seen += text));
  const ended = once(child, 'close').then(([status]) => ({ status: status as number | null, seen }));
  return {
    child,
    ended,
    type: (text: string) => child.stdin.write(text),
    /** Waits for output after the last match, and returns what matched. */
    async until(pattern: RegExp): Promise<string> {
      for (;;) {
        const found = pattern.exec(seen.slice(read));
        if (found) {
          read += found.index + found[0].length;
          return found[0];
        }
        assert.ok(await Promise.race([once(child.stdout, 'data'), ended.then(() => false)]), `no ${pattern} in:\n${seen}`);
      }
    },
  };
}
