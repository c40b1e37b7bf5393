/** Finds the Mix project and compiles it in the lab's mirror. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { repositoryOf } from '../../host/paths';
import { excerpt, LabError } from '../error';
import type { Aliases } from './aliases';
import type { Environment } from './child';
import { digest, withLock } from './directories';
import { unicodeFileNames } from './elixir';
import { fullDiskIn, missingVariableAdvice } from './explain';
import { Fence } from './fence';
import { type Layout, layoutEnvOf, layoutOf, toolAndCacheDirectories } from './layout';
import { type DependencyLocations, Mirror } from './mirror';
import { reportCopyProblems, watchUncopiedPaths } from './notices';
import type { Overlay } from './overlay';
import { resolveSymlinks } from './paths';
import { event, type NoArgument, request } from './protocol';
import { cloneRepository } from './repository';
import type { Run } from './run';
import type { Toolchain } from './toolchain';
import { removeUnusedBuilds } from './unused';
import { syncWithUserBuild, userBuildOf } from './user-build';
import { pathSettingsAdvice } from './version-manager';
import { noBusyWaitFlags, type Vm } from './vm';

export interface Application {
  readonly name: string;
  /** The application's source directory in the user's project. */
  readonly directory: string;
  /** The directory of the compiled modules, in the mirror. */
  readonly ebin: string;
}

/** The project's description, derived from the report of `Mix.Tasks.Netsplit.Build`. */
interface BuildDescription {
  /**
   * The user's own applications: the single one or the umbrella's children, plus the path dependencies that `isOwnPathDependency` accepts.
   */
  readonly applications: readonly Application[];
  /** The `ebin` directories of the dependencies. */
  readonly dependencies: readonly string[];
  /** The directory of the fetched dependencies, and that of each path dependency that is not the user's own code. */
  readonly dependencySources: readonly string[];
  /** The consolidated protocols. In a `Project`, this is the run's own copy. */
  readonly consolidated: string;
  readonly config: string;
  readonly aliases: Aliases;
  /** The module of `mix.exs`, if `Netsplit.ProjectFile` can compile it once for all nodes. */
  readonly projectFile: string | null;
}

interface BuildLocation {
  /** The directory of `mix.exs`, or the umbrella root for an umbrella child. */
  readonly root: string;
  /** `root` in the mirror. The paths in compiled code start with it. */
  readonly compiledIn: string;
  readonly mixEnv: string;
  /** The lab's build directory in the mirror, passed as `MIX_BUILD_PATH`. */
  readonly build: string;
  readonly layout: Layout;
  readonly toolchain: Toolchain;
}

export interface Project extends BuildDescription, BuildLocation {
  /** Where the agent keeps the modules that it has rewritten. They are keyed by their code, so they stay valid in a new build. */
  readonly cache: string;
  /** The absolute paths given with `--copy`, which are copied in full. */
  readonly whole: readonly string[];
  readonly compilations: Compilations | undefined;
  /** Runs `work` while no other run changes the mirror. */
  exclusively<T>(work: () => Promise<T>): Promise<T>;
  /** Whether no other run has updated the mirror since this one did. */
  isUntouched(): boolean;
  /**
   * Returns, at most once, the Mix VM that checked the build and is waiting to run the tests. `undefined` if there is none, or another run
   * has since updated the mirror. Call this inside `exclusively`.
   */
  takeMix(): Promise<Vm | undefined>;
}

/** How the build of an old version differs from that of the working tree. */
export interface BuildVariant {
  readonly commit: string;
  readonly overlay: Overlay;
  /** The dependencies that cannot be reused from the user's build, each with a cache key for its version. */
  readonly rebuilt: ReadonlyMap<string, string>;
  readonly layout: Pick<Layout, 'exported' | 'sibling'>;
  /** Runs after a successful compilation, and may patch the compiled modules. */
  finish(mirror: string): Promise<void>;
  /** Turns the output of a failed Mix run into an error for the user. */
  explain(output: string, compiledIn: string): LabError;
}

/** The result of one run of Mix. `needs` is set if it stopped for dependencies that the mirror lacks. */
interface Compilation {
  needs?: DependencyLocations;
  description?: BuildDescription;
  output: string;
  waiting?: Vm;
}

/** The compilations of a command that opens several labs, by `Mirror.fingerprint`. */
export type Compilations = Map<string, Compilation>;

type BuildOptions = Pick<Project, 'root' | 'mixEnv' | 'toolchain' | 'whole' | 'exclusively' | 'compilations'>;

interface PathDependency extends Application {
  /** Whether its `mix.exs` sets `package`. */
  readonly isPackage: boolean;
}

const sourcesFound = event<DependencyLocations>('sources');
const buildFinished = event<
  Omit<BuildDescription, 'dependencySources'> & { readonly paths: readonly PathDependency[]; readonly waits: boolean }
>('built');
export const resume = request<NoArgument, null>('Netsplit.Control', 'resume');

/** The nearest directory with a `mix.exs`. */
export function findProjectRoot(cwd: string): string {
  let root = realpathSync.native(cwd);
  while (!existsSync(path.join(root, 'mix.exs'))) {
    if (root === path.dirname(root))
      throw new LabError(`there is no mix.exs in ${cwd} or above it. Run this command in the directory of a Mix project.`);
    root = path.dirname(root);
  }
  return root;
}

export function mixEnvOf(env: Environment, fallback: string): string {
  const mixEnv = env.MIX_ENV || fallback;
  if (/^prod(?:uction)?$/i.test(mixEnv))
    throw new LabError(
      `MIX_ENV=${mixEnv} is refused: the application would run with production credentials. Unset MIX_ENV to use \`${fallback}\`.`,
    );
  return mixEnv;
}

/**
 * Starts one of the agent's Mix tasks in the mirror. The process starts in the user's directory, where a version manager selects the
 * project's Elixir.
 */
export function startMix(run: Run, location: BuildLocation, label: string, args: readonly string[]): Vm {
  const { root, mixEnv, build, layout, toolchain } = location;
  const vm = new Fence(run).startMix(location, label, {
    program: 'elixir',
    args: [...unicodeFileNames, '--erl', noBusyWaitFlags, '-pa', toolchain.agent, '-e', 'Netsplit.Control.mix()', '--', ...args],
    cwd: root,
    trees: [layout.mirror],
    env: {
      ...run.env,
      ...layoutEnvOf(layout, layout.mirror),
      MIX_ENV: mixEnv,
      MIX_BUILD_PATH: build,
      ERL_CRASH_DUMP_SECONDS: '0',
    },
  });
  watchUncopiedPaths(run, root, vm);
  return vm;
}

export async function buildProject(
  run: Run,
  root: string,
  mixEnv: string,
  toolchain: Toolchain,
  whole: readonly string[],
  runsTests = false,
  compilations?: Compilations,
): Promise<Project> {
  const home = buildDirectoryOf(run, { root, mixEnv, toolchain });
  removeUnusedBuilds(path.dirname(home), home);
  mkdirSync(home, { recursive: true, mode: 0o700 });
  const onWait = (holder: string) => run.progress(`Waiting for another run that is compiling or testing this project (${holder})`);
  const exclusively = <T>(work: () => Promise<T>) => withLock(path.join(home, 'lock'), run.signal, onWait, work);
  return exclusively(() => {
    run.progress(`Compiling the project (MIX_ENV=${mixEnv})`);
    return buildIn(run, home, { root, mixEnv, toolchain, whole, exclusively, compilations }, runsTests);
  });
}

/** The directory of a build in the cache. */
export function buildDirectoryOf(
  run: Run,
  { root, mixEnv, toolchain }: Pick<BuildOptions, 'root' | 'mixEnv' | 'toolchain'>,
  ...variant: string[]
): string {
  return path.join(resolveSymlinks(run.cache), 'builds', digest(root, mixEnv, toolchain.elixir, toolchain.otp, ...variant));
}

/** Builds an old version in `home`, which the caller must have locked. */
export function buildVariant(run: Run, project: Project, home: string, variant: BuildVariant): Promise<Project> {
  return buildIn(run, home, { ...project, exclusively: (work) => work() }, false, variant);
}

async function buildIn(run: Run, home: string, wanted: BuildOptions, runsTests: boolean, variant?: BuildVariant): Promise<Project> {
  const { root, mixEnv, toolchain, whole, exclusively, compilations } = wanted;
  writeFileSync(path.join(home, 'project'), root);
  const [build, deps] = [path.join(root, '_build', mixEnv), path.resolve(root, run.env.MIX_DEPS_PATH || 'deps')];
  const foreign = toolAndCacheDirectories(run, toolchain);
  const repository = repositoryOf(root);
  const skipped = [...foreign, path.dirname(build), path.join(repository ?? root, '.git')];
  const mirror = new Mirror({ home, root, build, deps, whole, skipped, overlay: variant?.overlay, signal: run.signal });
  const flags = [...(runsTests ? ['--then-test'] : []), ...(variant ? [] : [`--from=${userBuildOf(run, root, mixEnv)}`])];
  // Only Mix knows where the dependencies are. If it reports some that the mirror lacks, copy them and compile again.
  for (let sources = mirror.sources; ;) {
    await mirror.update(sources);
    run.secrets.readFiles(mirror.listing, resolveSymlinks(sources.deps));
    if (repository) await cloneRepository(run, mirror, repository, variant?.commit);
    const layout = { ...layoutOf(mirror, root, build, repository, foreign), ...variant?.layout };
    const location = { root, compiledIn: mirror.tree + root, mixEnv, toolchain, layout, build: mirror.tree + build };
    await syncWithUserBuild(run, mirror, location, variant?.rebuilt);
    const { needs, description, output, waiting } = await Promise.resolve(
      compilations?.get(mirror.fingerprint()) ?? compile(run, location, mirror, flags),
    )
      .then(async (result) => {
        if (result.description) await variant?.finish(mirror.tree);
        return result;
      })
      .finally(() => mirror.noteBuild());
    if (needs) {
      sources = needs;
      continue;
    }
    compilations?.set(mirror.fingerprint(), { output, ...(description && { description }) });
    reportCopyProblems(run, root, mirror);
    if (!description) throw fullDiskIn(output) ?? variant?.explain(output, location.compiledIn) ?? compileError(output, mixEnv);
    let mix = waiting;
    const isUntouched = () => mirror.isUntouched();
    const takeMix = async () => {
      const taken = mix;
      mix = undefined;
      if (isUntouched()) return taken;
      await taken?.stop();
      return undefined;
    };
    const consolidated = copyProtocols(run, description.consolidated);
    const cache = path.join(home, 'rewritten');
    return { ...location, ...description, consolidated, cache, whole, compilations, exclusively, isUntouched, takeMix };
  }
}

/**
 * Nodes load protocols lazily, so they cannot use the mirror's. Even if no source has changed, the next Mix run there may delete them and
 * consolidate them again, as Elixir 1.19 does after a first build. That run may be `mix test`, while nodes boot.
 */
function copyProtocols(run: Run, consolidated: string): string {
  const copy = path.join(mkdtempSync(path.join(run.directory, 'protocols-')), 'consolidated');
  if (existsSync(consolidated)) cpSync(consolidated, copy, { recursive: true });
  return copy;
}

async function compile(run: Run, location: BuildLocation, mirror: Mirror, flags: readonly string[]): Promise<Compilation> {
  const mix = startMix(run, location, 'mix', ['netsplit.build', ...flags]);
  const result: Omit<Compilation, 'output'> = {};
  mix.on(sourcesFound, (found) => {
    const needs = mirror.changedSources(found);
    if (!needs) return void mix.call(resume, {}).catch(() => {});
    result.needs = needs;
    void mix.stop();
  });
  mix.on(buildFinished, ({ paths, waits, ...description }) => {
    if (waits) result.waiting = mix;
    const inMirror = (file: string) => mirror.tree + file;
    const own = paths.filter((each) => isOwnPathDependency(each, location.root));
    result.description = {
      ...description,
      applications: [...own, ...description.applications].map((application) => ({ ...application, ebin: inMirror(application.ebin) })),
      dependencies: description.dependencies.filter((ebin) => !own.some((each) => each.ebin === ebin)).map(inMirror),
      dependencySources: [mirror.sources.deps, ...paths.flatMap((each) => (own.includes(each) ? [] : [each.directory]))],
      consolidated: inMirror(description.consolidated),
    };
  });
  let announced: string | undefined;
  const reminder = setInterval(() => {
    const application = mix
      .output()
      .match(/(?<=^==> )\w+/gm)
      ?.at(-1);
    if (application && application !== announced) run.progress(`Still compiling ${application}`);
    announced = application;
  }, 10_000);
  const waiting = new Promise((resolve) => mix.on(buildFinished, ({ waits }) => waits && resolve(waits)));
  await Promise.race([mix.exited, waiting]).finally(() => clearInterval(reminder));
  run.signal.throwIfAborted();
  return { ...result, output: mix.output() };
}

/** Guesses whether a path dependency is the user's own code: it is in the same repository, and is neither vendored nor a package. */
function isOwnPathDependency({ directory, isPackage }: PathDependency, root: string): boolean {
  const repository = repositoryOf(root);
  if (repository === undefined || repositoryOf(directory) !== repository || !existsSync(path.join(directory, 'mix.exs'))) return false;
  return !isPackage && !/(?:^|\/)(?:\w*deps|vendor\w*|third[_-]party)\//.test(path.relative(root, directory));
}

export const lacksDependencies = (output: string): boolean => /mix deps\.get|Could not find an SCM|Could not find Hex/.test(output);

function compileError(output: string, mixEnv: string): LabError {
  const explain = () => {
    if (lacksDependencies(output)) return 'the dependencies are not fetched. Run `mix deps.get`.';
    if (/supports only Elixir/.test(output))
      return `the project needs another version of Elixir. Put that version on the PATH. ${pathSettingsAdvice}`;
    if (output.includes('could not read file') && output.includes(`config/${mixEnv}.exs`))
      return `the project has no config/${mixEnv}.exs. Create it, or set MIX_ENV to an environment that the project has.`;
    return (
      missingVariableAdvice(output) ??
      `the project does not compile. Fix it so that \`MIX_ENV=${mixEnv} mix compile\` succeeds, or set MIX_ENV to another environment.`
    );
  };
  return new LabError(`${explain()}${excerpt(output)}`);
}
