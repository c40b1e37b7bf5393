/** The user's Elixir, and the agent compiled for it. */
/// <reference path="./agent-sources.d.ts" />
import sources from 'netsplit:agent';
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { excerpt, LabError } from '../error';
import { createRunDirectory, digest, entriesOf, remove } from './directories';
import type { Run } from './run';

export interface Toolchain {
  readonly elixir: string;
  readonly otp: string;
  /** The program itself: a version manager's shim would depend on the working directory. */
  readonly erl: string;
  /** The directory of Elixir's own applications. */
  readonly libraries: string;
  /** The directory of the agent's compiled modules. */
  readonly agent: string;
}

const probe = String.raw`IO.puts(Enum.join(["\nnetsplit", System.version(), System.otp_release(), :code.root_dir(), :code.lib_dir(:elixir)], "\t"))`;
const required = 'Elixir 1.14 or later on Erlang/OTP 25 or later';
const unusedAgentLifetimeMs = 30 * 24 * 3600 * 1000;

/** Runs in the project's directory, where a version manager selects the project's Elixir. */
export async function findToolchain(run: Run, root: string): Promise<Toolchain> {
  const { status, output } = await run.execute({ program: 'elixir', args: ['-e', probe], cwd: root, env: run.env });
  const [, elixir, otp, erlang, library] = /^netsplit\t(.*)\t(.*)\t(.*)\t(.*)$/m.exec(output) ?? [];
  if (!elixir || !otp || !erlang || !library) {
    const cause = status === 127 ? '`elixir` or `erl` is not on the PATH' : '`elixir` does not start';
    throw new LabError(`${cause}. Install ${required}: https://elixir-lang.org/install.html${status === 127 ? '' : excerpt(output)}`);
  }
  const [major = 0, minor = 0] = elixir.split('.').map(Number);
  if ((major === 1 && minor < 14) || Number(otp) < 25)
    throw new LabError(`Elixir ${elixir} on Erlang/OTP ${otp} is too old. Put ${required} on the PATH.`);
  const agent = await compileAgent(run, root, `${elixir}-${otp}`);
  return { elixir, otp, erl: path.join(erlang, 'bin/erl'), libraries: path.resolve(library, '..'), agent };
}

const checksumFile = 'checksum';

function checksumOf(agent: string): string {
  const modules = entriesOf(agent).filter((name) => name.endsWith('.beam'));
  return digest(...modules.sort().map((name) => readFileSync(path.join(agent, name), 'latin1')));
}

/** A cleaner may remove files from the cache and keep its folders. */
function isIntact(agent: string): boolean {
  try {
    return readFileSync(path.join(agent, checksumFile), 'utf8') === checksumOf(agent);
  } catch {
    return false;
  }
}

async function compileAgent(run: Run, root: string, version: string): Promise<string> {
  const agents = path.join(run.cache, 'agents');
  const compiled = path.join(agents, `${version}-${digest(JSON.stringify(sources))}`);
  if (isIntact(compiled)) {
    utimesSync(compiled, new Date(), new Date());
    return compiled;
  }
  remove(compiled);
  run.progress(`Compiling Netsplit's agent (once for each Elixir version)`);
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
    const { status, output } = await run.execute({ program: 'elixirc', args: ['-o', ebin, ...files], cwd: root, env: run.env });
    if (status !== 0) throw new LabError(`Netsplit's agent does not compile on Elixir ${version}. Please report this.${excerpt(output)}`);
    writeFileSync(path.join(ebin, checksumFile), checksumOf(ebin));
    try {
      renameSync(ebin, compiled);
    } catch (error) {
      // Another run may have finished first.
      if (!existsSync(compiled)) throw error;
    }
  } finally {
    remove(staging);
  }
  for (const name of entriesOf(agents)) {
    const used = statSync(path.join(agents, name), { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Date.now() - used > unusedAgentLifetimeMs) remove(path.join(agents, name));
  }
  return compiled;
}
