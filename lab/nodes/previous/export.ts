/** Exports the files in which a commit differs from the working tree. Unchanged and git-ignored files are taken from the working tree. */
import { cpSync, existsSync, lstatSync, mkdtempSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import { isWithin, selfAndAncestors } from '../../../host/paths';
import { LabError } from '../../error';
import type { Entry } from '../listing';
import type { Overlay } from '../overlay';
import { resolveSymlinks } from '../paths';
import type { Run } from '../run';
import { Git, shellWord } from './git';
import { resolvePointer } from './lfs';

/** An overlay whose `hidden` lists every file that differs between the commit and the working tree. */
export interface CommitExport extends Overlay {
  /** The directory that holds the commit's version of each differing file, under the file's full real path. */
  readonly tree: string;
  /** The files that only the working tree has, and that git neither tracks nor ignores. */
  readonly untracked: readonly string[];
}

const [absentMode, submoduleMode] = ['000000', '160000'];

export async function exportCommit(run: Run, repository: string, commit: string): Promise<CommitExport> {
  const tree = mkdtempSync(path.join(run.directory, 'export-'));
  const hidden = new Set<string>();
  const untracked: string[] = [];
  const entries = new Map<string, Entry>();
  const own = [resolveSymlinks(run.cache), run.directory];

  async function add(top: string, id: string): Promise<void> {
    const git = new Git(top, run);
    const scratch = mkdtempSync(path.join(run.directory, 'index-'));
    for (const name of (await git.read(['ls-files', '-z', '--others', '--exclude-standard'])).split('\0').slice(0, -1)) {
      const file = path.join(top, name);
      // Hide untracked files from the old version, except nested repositories (listed with a trailing slash) and the output of Mix and the
      // lab.
      if (!name.endsWith('/') && !isMixOutput(file, top) && !own.some((directory) => isWithin(directory, file))) untracked.push(file);
    }
    const differences = await differencesOf(git, top, id, path.join(scratch, 'present'));
    const files = differences.filter(({ mode }) => mode !== absentMode && mode !== submoduleMode);
    const index = path.join(scratch, 'former');
    const input = files.map(({ mode, blob, name }) => `${mode} ${blob}\t${name}\0`).join('');
    await git.read(['update-index', '-z', '--index-info'], { index, input });
    await git.read(['checkout-index', '--all', `--prefix=${tree}${top}/`], { index });
    const pointers: string[] = [];
    for (const { mode, blob, name } of differences) {
      const file = path.join(top, name);
      if (mode === submoduleMode) await addSubmodule(file, blob);
      else hidden.add(file);
      if (mode === submoduleMode || mode === absentMode) continue;
      const content = await resolvePointer(git, top, tree + file);
      if (content === 'missing') pointers.push(path.relative(repository, file));
      // Give resolved LFS content a different id from its pointer, so that the mirror replaces a pointer that an earlier run copied.
      entries.set(file, entryOf(tree, file, `${mode} ${blob}${content === 'resolved' ? ' content' : ''}`));
    }
    if (pointers.length === 0) return;
    const named = pointers.slice(0, 3).join(', ') + (pointers.length > 3 ? ` and ${pointers.length - 3} more` : '');
    run.notice(`The old version has only a Git LFS pointer for ${named}. Run \`git lfs fetch origin ${id}\` in ${top}.`);
  }

  async function addSubmodule(directory: string, id: string): Promise<void> {
    const name = path.relative(repository, directory);
    if (!existsSync(path.join(directory, '.git')))
      return run.notice(`The old version lacks its submodule ${name}, which is not checked out.`);
    if (await new Git(directory, run).find(`${id}^{commit}`)) return add(directory, id);
    throw new LabError(`the submodule ${name} lacks the old version's commit. Run \`git -C ${shellWord(directory)} fetch origin ${id}\`.`);
  }

  await add(repository, commit);
  return { tree, hidden: new Set([...untracked, ...hidden]), entries, untracked: untracked.filter((file) => !entries.has(file)) };
}

/**
 * Lists the differing files with their mode and blob id in the commit. Uses a copy of the index, because `git diff` would write to the
 * user's.
 */
async function differencesOf(git: Git, top: string, commit: string, index: string) {
  const theirs = path.resolve(top, await git.read(['rev-parse', '--git-path', 'index']));
  if (existsSync(theirs)) cpSync(theirs, index, { preserveTimestamps: true });
  const flags = ['--raw', '-z', '--no-abbrev', '--no-renames', '--no-color', '--ignore-submodules=none'];
  const raw = await git.read(['-c', 'diff.autoRefreshIndex=true', 'diff', ...flags, commit, '--'], { index });
  return [...raw.matchAll(/:(\d+) \d+ (\w+) [^\0]*\0([^\0]*)\0/g)].map(([, mode = '', blob = '', name = '']) => ({ mode, blob, name }));
}

/** Whether the file is `mix.lock` or is under `deps` or `_build`. Not every project has these in `.gitignore`. */
function isMixOutput(file: string, top: string): boolean {
  const named = selfAndAncestors(file).filter((each) => /\/(?:deps|_build|mix\.lock)$/.test(each) && isWithin(top, path.dirname(each)));
  return named.some((each) => existsSync(path.join(path.dirname(each), 'mix.exs')));
}

function entryOf(tree: string, file: string, id: string): Entry {
  const source = tree + file;
  const stat = lstatSync(source);
  if (stat.isSymbolicLink()) return { kind: 'link', target: path.resolve(path.dirname(file), readlinkSync(source)) };
  return { kind: 'file', size: stat.size, mtimeMs: stat.mtimeMs, source, id };
}
