/** Gives the mirror a git repository, because `mix.exs` and the configuration often run git to get a version. */
import { cpSync, existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { digest, remove } from './directories';
import type { Mirror } from './mirror';
import type { Run } from './run';

/** Unsets the variables that git exports to hooks. They would make git in a copy operate on the user's repository. */
export const unsetGitEnv = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined, GIT_COMMON_DIR: undefined };

export const noHooksFlags = ['-c', 'core.hooksPath=/dev/null'];

/**
 * Creates a clone in the mirror that shares the user's objects read-only, with HEAD at `commit` if given. If git is missing, the mirror
 * gets no repository.
 */
export async function cloneRepository(run: Run, mirror: Mirror, top: string, commit?: string): Promise<void> {
  const git = (cwd: string, ...args: string[]) =>
    run.execute({ program: 'git', args: [...noHooksFlags, ...args], cwd, env: { ...run.env, ...unsetGitEnv } });
  const clone = path.join(mirror.tree + top, '.git');
  const { status, output } = await git(top, 'show-ref', '--head', '--heads', '--tags');
  const head = await git(top, 'symbolic-ref', 'HEAD');
  if (!mirror.hasChanged('repository', digest(output, commit ?? head.output)) && existsSync(path.join(clone, 'index'))) return;
  remove(clone);
  if (status !== 0 || (await git(top, 'clone', '--quiet', '--bare', '--shared', '--template=', '.', clone)).status !== 0) return;
  await git(clone, '--git-dir=.', 'config', 'core.bare', 'false');
  // A push from the copy must not reach the user's repository.
  await git(clone, '--git-dir=.', 'config', '--remove-section', 'remote.origin');
  if (commit) {
    // Point the clone at the user's object store explicitly. Git ignores `--shared` for a shallow repository and copies only branches and
    // tags, which may not include `commit`.
    const theirs = path.resolve(top, (await git(top, 'rev-parse', '--git-common-dir')).output.trim());
    writeFileSync(path.join(clone, 'objects/info/alternates'), `${path.join(theirs, 'objects')}\n`);
    if (existsSync(path.join(theirs, 'shallow'))) cpSync(path.join(theirs, 'shallow'), path.join(clone, 'shallow'));
    await git(clone, '--git-dir=.', 'update-ref', '--no-deref', 'HEAD', commit);
  }
  await git(clone, '--git-dir=.', 'read-tree', 'HEAD');
}
