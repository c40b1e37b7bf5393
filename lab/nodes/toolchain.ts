/** The user's Elixir, and the agent compiled for it. */
/// <reference path="./agent-sources.d.ts" />
import sources from 'netsplit:agent';
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import { excerpt, LabError } from '../error';
import { createRunDirectory, digest, entriesOf, remove, withLock } from './directories';
import { type Elixir, findElixir, unicodeFileNames } from './elixir';
import { fullDiskIn } from './explain';
import type { Run } from './run';
import { unusedLifetimeMs } from './unused';
import { noBusyWaitFlags } from './vm';

export interface Toolchain extends Elixir {
  /** The directory of the agent's compiled modules. */
  readonly agent: string;
}

export async function findToolchain(run: Run, root: string): Promise<Toolchain> {
  const found = await findElixir(run, root);
  return { ...found, agent: await findAgent(run, root, `${found.elixir}-${found.otp}`) };
}

const checksumFile = 'checksum';

function checksumOf(agent: string): string {
  const modules = entriesOf(agent).filter((name) => name.endsWith('.beam'));
  return digest(...modules.sort().map((name) => readFileSync(path.join(agent, name), 'latin1')));
}

/** Verifies the cached agent's checksum: a cache cleaner may delete files and leave the directories. */
function isIntact(agent: string): boolean {
  return tryOrUndefined(() => readFileSync(path.join(agent, checksumFile), 'utf8') === checksumOf(agent)) ?? false;
}

async function findAgent(run: Run, root: string, version: string): Promise<string> {
  const agents = path.join(run.cache, 'agents');
  const compiled = path.join(agents, `${version}-${digest(JSON.stringify(sources))}`);
  if (isIntact(compiled)) {
    utimesSync(compiled, new Date(), new Date());
    return compiled;
  }
  run.progress(`Compiling Netsplit's agent (once for each Elixir version)`);
  mkdirSync(agents, { recursive: true, mode: 0o700 });
  // Check again under the lock, so that only one of several concurrent runs compiles the agent.
  const compile = async () => (isIntact(compiled) ? undefined : compileAgent(run, root, version, compiled));
  const onWait = (holder: string) => run.progress(`Waiting for another run that is compiling the agent (${holder})`);
  await withLock(`${compiled}.lock`, run.signal, onWait, compile);
  return compiled;
}

async function compileAgent(run: Run, root: string, version: string, compiled: string): Promise<void> {
  const agents = path.dirname(compiled);
  remove(compiled);
  const staging = createRunDirectory(agents);
  try {
    const files = Object.entries(sources).map(([name, text]) => {
      const file = path.join(staging, name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, text);
      return file;
    });
    const ebin = path.join(staging, 'ebin');
    mkdirSync(ebin);
    const { status, output } = await run.execute({
      program: 'elixirc',
      args: [...unicodeFileNames, '--erl', noBusyWaitFlags, '--no-docs', '--no-debug-info', '-o', ebin, ...files],
      cwd: root,
      // Optimising the agent takes longer than it saves.
      env: { ...run.env, ERL_COMPILER_OPTIONS: '[no_ssa_opt]' },
    });
    if (status !== 0)
      throw (
        fullDiskIn(output) ?? new LabError(`Netsplit's agent does not compile on Elixir ${version}. Please report this.${excerpt(output)}`)
      );
    writeFileSync(path.join(ebin, checksumFile), checksumOf(ebin));
    try {
      renameSync(ebin, compiled);
    } catch (error) {
      // A run in another container may have finished first.
      if (!existsSync(compiled)) throw error;
    }
  } finally {
    remove(staging);
  }
  for (const name of entriesOf(agents)) {
    const used = statSync(path.join(agents, name), { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Date.now() - used > unusedLifetimeMs) remove(path.join(agents, name));
  }
}
