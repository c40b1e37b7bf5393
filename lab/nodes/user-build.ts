/** Keeps the lab's build in step with the user's `_build`. */
import { constants, cpSync, existsSync, readFileSync, realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Environment } from './child';
import { digest, entriesOf, remove } from './directories';

interface Location {
  readonly root: string;
  readonly mixEnv: string;
  readonly build: string;
}

/** Where the agent keeps the modules that it has rewritten. They are keyed by their code, so they stay valid in a new build. */
export function patchCache({ build }: Pick<Location, 'build'>): string {
  return path.join(build, 'netsplit');
}

/**
 * Starts from what the user has compiled, so that even the first run need not compile the dependencies. Mix recompiles what it sees is stale. For the
 * rest users delete or rebuild `_build`, so the lab's build starts again whenever theirs has changed.
 */
export function followUserBuild(env: Environment, { root, mixEnv, build }: Location): void {
  const source = path.resolve(root, env.MIX_BUILD_PATH ?? path.join(env.MIX_BUILD_ROOT ?? '_build', mixEnv));
  const version = versionOf(source);
  const versionFile = path.join(build, '../../copied');
  if (existsSync(build) && existsSync(versionFile) && readFileSync(versionFile, 'utf8') === version) return;
  remove(versionFile);
  if (existsSync(source)) {
    const staging = `${build}.partial`;
    remove(staging);
    cpSync(realpathSync(source), staging, { recursive: true, preserveTimestamps: true, mode: constants.COPYFILE_FICLONE });
    remove(patchCache({ build: staging }));
    if (existsSync(patchCache({ build }))) renameSync(patchCache({ build }), patchCache({ build: staging }));
    remove(build);
    renameSync(staging, build);
  } else remove(build);
  writeFileSync(versionFile, version);
}

/** Changes when a module is compiled or removed, but not when tests only run. */
function versionOf(build: string): string {
  const applications = entriesOf(path.join(build, 'lib')).map((name) => path.join(build, 'lib', name));
  const directories = [build, ...applications].flatMap((parent) => [path.join(parent, 'ebin'), path.join(parent, 'consolidated')]);
  const modules = directories.flatMap((directory) =>
    entriesOf(directory).flatMap((name) => (name.endsWith('.beam') ? [path.join(directory, name)] : [])),
  );
  return digest(modules.map((file) => `${file} ${statSync(file, { throwIfNoEntry: false })?.mtimeMs}`).join('\n'));
}
