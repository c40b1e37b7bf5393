// Records the commit of a build for `netsplit --version`. It is kept out of the bundles, so that a new commit invalidates no cache.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Writes `dist/commit.txt` in `root`. The file is empty if git is missing, or `root` is not itself the top of a repository. */
export function recordCommit(root: string, environment = process.env): void {
  // `--git-dir` stops git from finding a repository above `root`. In a git hook, the `GIT_` variables would point to another one too.
  const env = Object.fromEntries(Object.entries(environment).filter(([name]) => !name.startsWith('GIT_')));
  const { status, stdout } = spawnSync('git', ['--git-dir=.git', 'rev-parse', '--verify', 'HEAD'], { cwd: root, env, encoding: 'utf8' });
  const commit = status === 0 ? stdout.slice(0, 8) : '';
  const file = path.join(root, 'dist/commit.txt');
  if (!existsSync(file) || readFileSync(file, 'utf8') !== commit) writeFileSync(file, commit);
}
