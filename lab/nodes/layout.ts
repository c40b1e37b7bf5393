/** Describes to a VM where the copies of the user's files are. See `Netsplit.Files` for how the VM uses this. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { isWithin } from '../../host/paths';
import type { Environment } from './child';
import { copySizeLimits } from './listing';
import type { Mirror } from './mirror';
import { resolveSymlinks } from './paths';
import { encodeTerm } from './protocol';
import { unsetGitEnv } from './repository';
import type { Run } from './run';
import type { Toolchain } from './toolchain';

/** All paths are the user's real paths, except `mirror`, `exported` and `sibling`, which are the root directories of copies. */
export interface Layout {
  /** The root of the `Mirror`, the copy in which the project was compiled. */
  readonly mirror: string;
  /** The project's root. */
  readonly directory: string;
  /** The files and directories that are copied into the mirror. */
  readonly roots: readonly string[];
  /**
   * Absolute paths inside these directories are redirected to the copy. They are `roots`, plus the enclosing git repository unless that
   * contains the home directory.
   */
  readonly guarded: readonly string[];
  /** Directories whose files a node copies only on first use: the dependencies and the build. */
  readonly lazy: readonly string[];
  /** Directories that are not redirected even though they may be inside `guarded`, such as the cache and the toolchain. */
  readonly real: readonly string[];
  /** For an old version: the directory holding the files that differ from the working tree. */
  readonly exported?: string;
  /** For an old version: the working tree's mirror, whose paths are compiled into the unchanged modules. */
  readonly sibling?: string;
}

export function toolAndCacheDirectories({ env, cache, directory }: Run, { erl, libraries }: Toolchain): readonly string[] {
  const home = env.HOME ?? homedir();
  const tools = [env.MIX_HOME ?? path.join(home, '.mix'), env.HEX_HOME ?? path.join(home, '.hex'), env.MIX_ARCHIVES, env.TMPDIR];
  return [cache, directory, path.resolve(erl, '../..'), libraries, ...tools].flatMap((each) =>
    each ? [resolveSymlinks(path.resolve(each))] : [],
  );
}

export function layoutOf(mirror: Mirror, root: string, build: string, repository: string | undefined, foreign: readonly string[]): Layout {
  const { tree, listing, sources } = mirror;
  const git = repository && path.join(repository, '.git');
  const roots = [...listing.roots, ...(git && existsSync(tree + git) ? [git] : [])];
  const real = foreign.filter((directory) => !roots.some((each) => isWithin(directory, each)));
  // Do not guard a repository that contains the home directory, such as one for dotfiles: it is not the project's.
  const guarded = [...roots, ...(repository && !isWithin(repository, resolveSymlinks(homedir())) ? [repository] : [])];
  return { mirror: tree, directory: root, roots, guarded, lazy: [build, sources.deps, resolveSymlinks(sources.deps)], real };
}

/** Returns the environment variables for a VM that runs in `tree`, which is the mirror or a node's copy. */
export function layoutEnvOf(layout: Layout, tree: string): Environment {
  const lazy = tree === layout.mirror ? [] : layout.lazy;
  return {
    ...unsetGitEnv,
    NETSPLIT_FILES: encodeTerm({ ...layout, lazy, tree, large: copySizeLimits }).toString('base64'),
  };
}
