/** Runs Elixir in tests, with flags that reduce its CPU use. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync } from 'node:fs';
import path from 'node:path';
import { outcomeOf } from '../cli/netsplit';
import { quickCompiling } from '../support/quick-compiling';
import { raEnv } from '../support/ra';

/** Turns off the busy-waiting of idle schedulers, which takes CPU from other nodes and tests. */
export const noSpinning = '+sbwt none +sbwtdcpu none +sbwtdio none';

/** Environment for Elixir and the nodes it starts. */
export const beamEnv: NodeJS.ProcessEnv = {
  ...process.env,
  ERL_AFLAGS: noSpinning,
  ...quickCompiling,
};

/** Runs `elixir`, `elixirc` or `mix`, which must succeed, and returns what it prints. */
export function run(command: string, args: readonly string[], cwd: string, env: NodeJS.ProcessEnv = {}): string {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, env: { ...beamEnv, ...env }, encoding: 'utf8' });
  assert.equal(status, 0, `${command} ${args.join(' ').slice(0, 200)}\n${stdout}${stderr}`);
  return stdout;
}

export const elixir = (cwd: string, ...args: readonly string[]): string => run('elixir', args, cwd);

/** Runs ExUnit files on the modules in `ebin`. They must have this many tests, and all must pass. */
export async function assertPasses(
  count: number,
  files: readonly string[],
  cwd: string,
  ebin: string,
  env: NodeJS.ProcessEnv = {},
): Promise<void> {
  const args = ['-pa', ebin, ...['test/elixir/generated/run.exs', ...files].map((file) => path.resolve(file))];
  const { status, stdout, stderr } = await outcomeOf(spawn('elixir', args, { cwd, env: { ...beamEnv, ...env } }));
  assert.equal(status, 0, `${stdout}${stderr}`);
  assert.match(stdout, new RegExp(`\\b${count} (?:tests?,|passed)`));
}

/** Like `assertPasses`, with the real `:ra` in place of the stub that `ebin` was compiled with. */
export function assertPassesOnRa(count: number, files: readonly string[], cwd: string, ebin: string): Promise<void> {
  const withoutStub = mkdtempSync(`${ebin}-`);
  cpSync(ebin, withoutStub, { recursive: true, filter: (file) => !/^ra(?:_\w+)?\.beam$/.test(path.basename(file)) });
  return assertPasses(count, files, cwd, withoutStub, raEnv);
}
