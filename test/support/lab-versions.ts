/** Repositories with an old version of a project, and labs that boot both versions. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { type Lab, openLab } from '../../lab/lab';
import { cacheHome, type Files, labEnv, writeProject } from './lab';

export function git(cwd: string, ...args: readonly string[]): string {
  const settings = ['user.name=Test', 'user.email=test@example.com', 'commit.gpgsign=false', 'protocol.file.allow=always'];
  const all = [...settings.flatMap((each) => ['-c', each]), ...args];
  return execFileSync('git', all, { cwd, env: labEnv, encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** Writes the files, commits all that has changed and tags that. Returns the directory, by default a new repository. */
export function commitAndTag(tag: string, files: Files, directory?: string): string {
  const top = writeProject(files, directory);
  for (const args of [['init'], ['add', '--all'], ['commit', '-m', tag], ['tag', tag]]) git(top, ...args);
  return top;
}

export async function inDrillLab<T>(cwd: string, env: typeof labEnv, work: (lab: Lab) => Promise<T>): Promise<T> {
  const lab = await openLab(
    { cwd, env: { ...labEnv, ...env }, cache: path.join(cacheHome, 'netsplit') },
    { mixEnv: 'dev', inGroups: true },
  );
  return work(lab).finally(() => lab.close());
}
