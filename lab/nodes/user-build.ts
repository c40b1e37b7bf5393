/** Keeps the lab's build in step with the user's `_build`, which it only reads. */
import { existsSync, mkdirSync, readFileSync, renameSync, statSync } from 'node:fs';
import path from 'node:path';
import { chunksOf, constantsOf } from './beam';
import { copyEntries } from './copy';
import { entriesOf, remove } from './directories';
import type { Layout } from './layout';
import { listFiles } from './listing';
import type { Mirror } from './mirror';
import { resolveSymlinks } from './paths';
import type { Run } from './run';

interface Location {
  readonly root: string;
  readonly mixEnv: string;
  /** The lab's build directory, in the mirror. */
  readonly build: string;
  readonly layout: Pick<Layout, 'sibling'>;
}

/** Matches Mix manifests that must not be copied: they hold absolute paths, and Mix deletes the files that they list. */
const unportableManifest = /\/\.mix\/(?!compile\.(?:elixir|app|fetch|lock))[^/]+$/;

export const userBuildOf = ({ env }: Run, root: string, mixEnv: string): string =>
  resolveSymlinks(path.resolve(root, env.MIX_BUILD_PATH ?? path.join(env.MIX_BUILD_ROOT ?? '_build', mixEnv)));

/**
 * Discards the lab's build of an application if the user has deleted or fully rebuilt theirs, so that `mix clean` also fixes a stale build
 * in the lab.
 * Copies fetched dependencies from the user's build to save compiling them, except those in `rebuilt` and those that embed a project path.
 * `Netsplit.UserBuild` copies the other applications. An old version gets the dependencies of the lab's build of the working tree, which
 * also has those that the user's build lacks or has outdated.
 */
export async function syncWithUserBuild(
  run: Run,
  mirror: Mirror,
  { root, mixEnv, build, layout: { sibling = '' } }: Location,
  rebuilt?: ReadonlyMap<string, string>,
): Promise<void> {
  const theirs = sibling ? sibling + build.slice(mirror.tree.length) : userBuildOf(run, root, mixEnv);
  // The nodes of an old version redirect paths into the sibling, where an unchanged dependency has the same files.
  const isPortable = (file: string) => !embedsPathUnder(file, root, sibling && mirror.sources.deps);
  const names = new Set([...[theirs, build].flatMap((directory) => entriesOf(path.join(directory, 'lib'))), ...(rebuilt?.keys() ?? [])]);
  const applications = [...names].map((name) => {
    const source = path.join(theirs, 'lib', name);
    const other = rebuilt?.get(name);
    const modules = other ? [] : entriesOf(path.join(source, 'ebin')).map((file) => path.join(source, 'ebin', file));
    const isFetched = other !== undefined || existsSync(path.join(mirror.sources.deps, name));
    const hasChanged = mirror.hasChanged(`build of ${name}`, other ?? oldestModuleTime(modules));
    return { source, target: path.join(build, 'lib', name), modules, isFetched, hasChanged };
  });
  // Mix recompiles dependents only if it compiled the changed dependency itself. Here the dependency may be copied in, so discard the
  // builds of the project's applications and path dependencies.
  const hasNewDependency = applications.some(({ isFetched, hasChanged }) => isFetched && hasChanged);
  for (const { source, target, modules, isFetched, hasChanged } of applications) {
    if (hasChanged || (hasNewDependency && !isFetched)) remove(target);
    if (!isFetched || modules.length === 0 || existsSync(target) || !modules.every(isPortable)) continue;
    const { signal } = run;
    const { entries } = await listFiles({ roots: [source], isWhole: () => true, skipped: [], followsLinks: false, signal });
    const portable = [...entries]
      .filter(([file]) => file.startsWith(source) && !unportableManifest.test(file))
      .map(([file, entry]) => [file.slice(sibling.length), entry] as const);
    await copyEntries(portable, { from: sibling, to: mirror.tree, signal });
    mkdirSync(path.dirname(target), { recursive: true });
    renameSync(mirror.tree + source.slice(sibling.length), target);
  }
}

/** Returns the mtime of the oldest module, or '' if there is none. A change in it is taken as a sign of a full rebuild. */
function oldestModuleTime(files: readonly string[]): string {
  const times = files.flatMap((file) => (file.endsWith('.beam') && statSync(file, { throwIfNoEntry: false })?.mtimeMs) || []);
  return times.length === 0 ? '' : String(times.reduce((a, b) => Math.min(a, b)));
}

/**
 * Whether a module or an application file has a path below `directory` among its constants, other than that of a source file or one below
 * `except`.
 */
function embedsPathUnder(file: string, directory: string, except: string): boolean {
  try {
    const bytes = readFileSync(file);
    const constants = file.endsWith('.beam') ? constantsOf(chunksOf(bytes)) : bytes;
    const latin1 = (text: string) => Buffer.from(text).toString('latin1');
    const text = constants.toString('latin1');
    const [, ...rests] = (except ? text.replaceAll(latin1(`${except}/`), '') : text).split(latin1(directory));
    return rests.some((rest) => !/^\/[\w./-]*\.(?:ex|erl|hrl|h?eex)/.test(rest));
  } catch {
    return true;
  }
}
