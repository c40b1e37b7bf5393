/** Classifies a file by its path alone, for example as production or test code. */
import { isNotebook } from '../../text/livebook';

/**
 * - `production`: runs on the nodes.
 * - `setting`: project configuration: `mix.exs`, `config/`, `rel/`.
 * - `script`: run manually, on one node: Mix tasks, `priv`, seeds, a lone `.exs`.
 * - `test`: tests and benchmarks.
 */
export type Role = 'production' | 'setting' | 'script' | 'test';

const settingPathPattern = /(?:^|\/)(?:config|rel)\/|(?:^|\/)(?:mix|config|runtime|releases|prod|dev)\.exs$/;

/** A one-entry cache: every rule in turn asks for the role of the same file. */
let lastLookup: { readonly path: string; readonly role: Role } | undefined;

/** The role of a file; `path` is relative to the project or to a folder around it, with `/`. */
export function roleOf(path: string): Role {
  if (lastLookup?.path !== path) lastLookup = { path, role: classifyPath(path) };
  return lastLookup.role;
}

function classifyPath(path: string): Role {
  const folders = path.split('/');
  const file = folders.pop() ?? '';
  const lib = folders.indexOf('lib');
  const outside = lib < 0 ? folders : folders.slice(0, lib);
  if (file.endsWith('_test.exs') || outside.some((folder) => /^(?:tests?|bench.*|test_support|integration_test)$/.test(folder)))
    return 'test';
  // A notebook connects to nodes and runs its modules there, whichever folder it is kept in.
  if (isNotebook(file)) return 'production';
  if (settingPathPattern.test(path)) return 'setting';
  if (file.endsWith('.exs') || outside.some((folder) => /^(?:priv|scripts?)$/.test(folder))) return 'script';
  if (lib >= 0 && folders[lib + 1] === 'mix' && folders[lib + 2] === 'tasks') return 'script';
  return /^seeds?$/.test(folders.at(-1) ?? '') || /^seeds?\.ex$/.test(file) ? 'script' : 'production';
}

export function isTestOrScript(path: string): boolean {
  const role = roleOf(path);
  return role === 'test' || role === 'script';
}

const dependencyAndBuildFolders: ReadonlySet<string> = new Set(['.git', 'deps', '_build', 'node_modules', '.elixir_ls']);

/** Whether the path is inside a dependency, build or tool directory, and so is not the user's code. */
export function isFetchedOrBuilt(path: string): boolean {
  return path.split('/').some((segment) => dependencyAndBuildFolders.has(segment));
}
