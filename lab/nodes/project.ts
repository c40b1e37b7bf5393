/** Finds the Mix project and compiles it into a build directory of the lab's own. */
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { excerpt, LabError } from '../error';
import type { Aliases } from './aliases';
import type { Command, Environment } from './child';
import { digest, entriesOf, remove, withLock } from './directories';
import { missingVariable } from './explain';
import { event } from './protocol';
import type { Run } from './run';
import type { Toolchain } from './toolchain';
import { followUserBuild } from './user-build';

export interface Application {
  readonly name: string;
  /** Its source directory, absolute. */
  readonly directory: string;
  /** Its compiled modules, absolute. */
  readonly ebin: string;
}

/** What `Mix.Tasks.Netsplit.Build` reports. Paths are absolute. */
interface Description {
  /** The user's own applications: one, or the children of an umbrella. */
  readonly applications: readonly Application[];
  /** The `ebin` directories of the dependencies. */
  readonly dependencies: readonly string[];
  readonly consolidated: string;
  readonly config: string;
  readonly aliases: Aliases;
}

export interface Project extends Description {
  /** The directory of `mix.exs`; in an umbrella, of the outermost one. */
  readonly root: string;
  readonly mixEnv: string;
  /** `MIX_BUILD_PATH`. It is kept between runs, so it can hold caches that depend on the compiled code. */
  readonly build: string;
  readonly toolchain: Toolchain;
}

type Location = Omit<Project, keyof Description>;

const built = event<Description>('built');

export function findProjectRoot(cwd: string): string {
  let root = realpathSync(cwd);
  while (!existsSync(path.join(root, 'mix.exs'))) {
    if (root === path.dirname(root))
      throw new LabError(`there is no mix.exs in ${cwd} or above it. Run this command in the directory of a Mix project.`);
    root = path.dirname(root);
  }
  const umbrella = path.resolve(root, '../..');
  const manifest = path.join(umbrella, 'mix.exs');
  const appsPath = existsSync(manifest) ? /\bapps_path: *"([^"]+)"/.exec(readFileSync(manifest, 'utf8'))?.[1] : undefined;
  return appsPath !== undefined && path.resolve(umbrella, appsPath) === path.dirname(root) ? umbrella : root;
}

export function mixEnvOf(env: Environment, fallback: string): string {
  const mixEnv = env.MIX_ENV || fallback;
  if (/^prod(?:uction)?$/i.test(mixEnv))
    throw new LabError(
      `MIX_ENV=${mixEnv} is refused: the application would run with production credentials. Unset MIX_ENV to use \`${fallback}\`.`,
    );
  return mixEnv;
}

/** Runs a Mix task of the agent in the project's directory. */
export function mixCommand(run: Run, { root, mixEnv, build, toolchain }: Location, args: readonly string[]): Command {
  return {
    program: 'elixir',
    args: ['-pa', toolchain.agent, '-e', 'Netsplit.Control.mix()', '--', ...args],
    cwd: root,
    env: { ...run.env, MIX_ENV: mixEnv, MIX_BUILD_PATH: build, ERL_CRASH_DUMP_SECONDS: '0' },
  };
}

export async function buildProject(run: Run, root: string, mixEnv: string, toolchain: Toolchain): Promise<Project> {
  const builds = path.join(run.cache, 'builds');
  removeOrphans(builds);
  const home = path.join(builds, digest(root, mixEnv, toolchain.elixir, toolchain.otp));
  mkdirSync(home, { recursive: true, mode: 0o700 });
  const location = { root, mixEnv, toolchain, build: path.join(home, '_build', mixEnv) };
  const onWait = () => run.progress('Waiting for another run that is compiling this project');
  return withLock(path.join(home, 'lock'), run.signal, onWait, async () => {
    writeFileSync(path.join(home, 'project'), root);
    followUserBuild(run.env, location);
    run.progress(`Compiling the project (MIX_ENV=${mixEnv})`);
    const mix = run.startVm('mix compile', mixCommand(run, location, ['netsplit.build']));
    let description: Description | undefined;
    mix.on(built, (data) => (description = data));
    await mix.exited;
    run.signal.throwIfAborted();
    if (!description) throw compileError(mix.output(), mixEnv);
    return { ...location, ...description };
  });
}

/** Removes the builds of projects that no longer exist. */
function removeOrphans(builds: string): void {
  for (const name of entriesOf(builds)) {
    try {
      const root = readFileSync(path.join(builds, name, 'project'), 'utf8');
      if (root !== '' && !existsSync(root)) remove(path.join(builds, name));
    } catch {
      // Another run is creating or removing it.
    }
  }
}

function compileError(output: string, mixEnv: string): LabError {
  const explain = () => {
    if (/mix deps\.get|Could not find an SCM|Could not find Hex/.test(output))
      return 'the dependencies are not fetched. Run `mix deps.get`.';
    if (/supports only Elixir/.test(output)) return 'the project needs another version of Elixir. Put that version on the PATH.';
    if (output.includes('could not read file') && output.includes(`config/${mixEnv}.exs`))
      return `the project has no config/${mixEnv}.exs. Create it, or set MIX_ENV to an environment that the project has.`;
    return missingVariable(output) ?? `the project does not compile. Fix it so that \`MIX_ENV=${mixEnv} mix compile\` succeeds.`;
  };
  return new LabError(`${explain()}${excerpt(output)}`);
}
