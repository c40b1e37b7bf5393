/** What a file of a project is for, by its path alone: the one answer to "is this production code?". */
import { isNotebook } from '../../text/livebook';

/**
 * - `production`: runs on the nodes.
 * - `setting`: says what the project is and how it runs: `mix.exs`, `config/`, `rel/`.
 * - `script`: a person runs it, on one node: Mix tasks, `priv`, seeds, a lone `.exs`.
 * - `test`: tests and benchmarks.
 */
export type Role = 'production' | 'setting' | 'script' | 'test';

const isSetting = /(?:^|\/)(?:config|rel)\/|(?:^|\/)(?:mix|config|runtime|releases|prod|dev)\.exs$/;

/** The last answer: it is asked for every rule of a file in turn. */
let last: { readonly path: string; readonly role: Role } | undefined;

/** The role of a file; `path` is relative to the project or to a folder around it, with `/`. */
export function roleOf(path: string): Role {
  if (last?.path !== path) last = { path, role: read(path) };
  return last.role;
}

function read(path: string): Role {
  const folders = path.split('/');
  const file = folders.pop() ?? '';
  const lib = folders.indexOf('lib');
  const outside = lib < 0 ? folders : folders.slice(0, lib);
  if (file.endsWith('_test.exs') || outside.some((folder) => /^(?:tests?|bench.*|test_support|integration_test)$/.test(folder)))
    return 'test';
  // A notebook connects to nodes and runs its modules there, whichever folder it is kept in.
  if (isNotebook(file)) return 'production';
  if (isSetting.test(path)) return 'setting';
  if (file.endsWith('.exs') || outside.some((folder) => /^(?:priv|scripts?)$/.test(folder))) return 'script';
  if (lib >= 0 && folders[lib + 1] === 'mix' && folders[lib + 2] === 'tasks') return 'script';
  return /^seeds?$/.test(folders.at(-1) ?? '') || /^seeds?\.ex$/.test(file) ? 'script' : 'production';
}

/** Code that is run by hand beside the system, or to test it. */
export function isBeside(path: string): boolean {
  const role = roleOf(path);
  return role === 'test' || role === 'script';
}

const fetchedOrBuilt: ReadonlySet<string> = new Set(['.git', 'deps', '_build', 'node_modules', '.elixir_ls']);

/** Whether a path leads through a directory of what is fetched or built: what is in it is not the user's. */
export function isFetchedOrBuilt(path: string): boolean {
  return path.split('/').some((segment) => fetchedOrBuilt.has(segment));
}
