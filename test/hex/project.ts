/** Mix projects on the real libraries from Hex, made of the folders in test/hex/projects. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, globSync, lstatSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import path from 'node:path';
import { labEnv, temporaryDirectory } from '../support/lab';
import { recentPath } from '../support/recent-elixir';

/** Selects a recent Elixir, because Ash does not compile on the oldest one that the lab supports. */
export const hexEnv = { PATH: recentPath };

/** Copies fixture folders into `root` in order. Later layers overwrite earlier ones, so each holds only the files that differ. */
export function copyLayers(layers: readonly string[], root: string): void {
  for (const layer of layers) cpSync(path.join('test/hex/projects', layer), root, { recursive: true });
}

export function copyLibraries(from: string, root: string): void {
  for (const name of ['deps', 'mix.lock', '_build/test'].filter((name) => existsSync(path.join(from, name))))
    cpSync(path.join(from, name), path.join(root, name), { recursive: true, preserveTimestamps: true, verbatimSymlinks: true });
  rmSync(path.join(root, '_build/test/lib/shop'), { recursive: true, force: true });
  // These manifests list the lender's files by their absolute paths, and Mix would delete those.
  for (const file of globSync('_build/test/lib/*/.mix/compile.{erlang,yecc,leex}', { cwd: root })) rmSync(path.join(root, file));
}

function mix(cwd: string, task: string, failure: string): void {
  const env = { ...labEnv, ...hexEnv, MIX_ENV: 'test' };
  const { status, error, stdout, stderr } = spawnSync('mix', [task], { cwd, env, encoding: 'utf8', maxBuffer: 2 ** 28 });
  if (status === 0) return;
  const output = error?.message ?? `${stdout}${stderr}`.trim().split('\n').slice(-20).join('\n');
  throw new Error(`${failure}\n\nmix ${task}:\n${output}`);
}

/** Returns a project with all libraries compiled. Copies them from NETSPLIT_HEX_PROJECT if set, without modifying that project. */
export function prepareLibraries(): string {
  const lender = process.env.NETSPLIT_HEX_PROJECT;
  const root = lender ? temporaryDirectory() : path.resolve('out/test/hex-libraries');
  const advice = 'NETSPLIT_HEX_PROJECT to a Mix project that has fetched the dependencies of test/hex/projects/libraries/mix.exs.';
  // Ash reads its configuration when it is compiled.
  copyLayers(['shop', 'ash-actions', 'libraries'], root);
  if (!lender) mix(root, 'deps.get', `The libraries cannot be fetched. Install Hex (mix local.hex) and go online, or set ${advice}`);
  else if (['deps', 'mix.lock'].every((name) => existsSync(path.join(lender, name)))) copyLibraries(lender, root);
  else throw new Error(`${lender} lacks deps or mix.lock. Set ${advice}`);
  mix(root, 'deps.loadpaths', lender ? `The libraries of ${lender} cannot be used. Set ${advice}` : 'The libraries do not compile.');
  return root;
}

/** Returns a folder with Credo and its dependencies compiled, usable as `ERL_LIBS`. */
export function prepareCredo(): string {
  if (process.env.NETSPLIT_CREDO_LIBS) return path.resolve(process.env.NETSPLIT_CREDO_LIBS);
  const root = path.resolve('out/test/credo');
  copyLayers(['credo'], root);
  const advice = 'NETSPLIT_CREDO_LIBS to the _build/ENV/lib of a project that has compiled it.';
  mix(root, 'deps.get', `Credo cannot be fetched. Install Hex (mix local.hex) and go online, or set ${advice}`);
  mix(root, 'deps.loadpaths', 'Credo does not compile.');
  return path.join(root, '_build/test/lib');
}

/** The project `shop` with these layers over it, compiled for `test`. */
export function createProject(libraries: string, layers: readonly string[]): string {
  const root = temporaryDirectory();
  copyLayers(['shop', ...layers], root);
  copyLibraries(libraries, root);
  mix(root, 'compile', `The project ${layers.join(' + ')} does not compile.`);
  return root;
}

/** Maps each relative path below `root` to a fingerprint, for detecting changes. Symlinks are not followed. */
export function snapshotTree(root: string, folder = ''): ReadonlyMap<string, string> {
  const entries = readdirSync(path.join(root, folder)).flatMap((child): [string, string][] => {
    const name = path.join(folder, child);
    const file = path.join(root, name);
    const stats = lstatSync(file);
    if (stats.isSymbolicLink()) return [[name, `link ${readlinkSync(file)}`]];
    if (stats.isDirectory()) return [[name, `folder ${stats.mode}`], ...snapshotTree(root, name)];
    return [[name, `file ${stats.mode} ${stats.mtimeMs} ${createHash('sha1').update(readFileSync(file)).digest('hex')}`]];
  });
  return new Map(entries);
}

/** The paths that were added, changed or removed. */
export function changesOf(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): readonly string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter((name) => before.get(name) !== after.get(name)).sort();
}
