/**
 * Makes git trust the checkout. In a job with a `container`, the checkout belongs to the runner's user, so git refuses to read it unless
 * `safe.directory` lists it.
 */
import { appendFileSync, existsSync, mkdtempSync, realpathSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { isWithin, selfAndAncestors } from '../../../host/paths';
import { Failure } from '../failure';
import { gitStdout, runGit } from '../git/run-git';
import { readIndex } from '../git/work-tree';

const gitErrorLabel = 'the checkout';

const quoteGitConfigValue = (value: string): string => `"${value.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;

/**
 * Makes git trust the checkout that contains `cwd`, in this process. Returns the environment variables that do the same for another
 * process, or none if git already trusts it.
 * The setting goes in a file: git before 2.38 ignores it in `GIT_CONFIG_COUNT`, and the lab's local clones do so in any version.
 */
export function trustCheckout(cwd: string, workspace: string, temporary: string): Readonly<Record<string, string>> {
  const [inner, outer] = [realpathSync.native(cwd), realpathSync.native(workspace)];
  const roots = selfAndAncestors(inner).filter((folder) => isWithin(outer, folder) && existsSync(path.join(folder, '.git')));
  if (!roots.some(isUntrustedByGit)) return {};
  const { GIT_CONFIG_GLOBAL, XDG_CONFIG_HOME } = process.env;
  const usual = [path.join(XDG_CONFIG_HOME || path.join(homedir(), '.config'), 'git/config'), path.join(homedir(), '.gitconfig')];
  const includes = (GIT_CONFIG_GLOBAL ? [path.resolve(GIT_CONFIG_GLOBAL)] : usual).map(
    (name) => `[include]\npath = ${quoteGitConfigValue(name)}\n`,
  );
  const file = path.join(mkdtempSync(path.join(temporary, 'netsplit-git-')), 'config');
  writeFileSync(file, includes.join(''));
  process.env.GIT_CONFIG_GLOBAL = file;
  for (const root of roots) trustWithSubmodules(root, file);
  return { GIT_CONFIG_GLOBAL: file };
}

function isUntrustedByGit(root: string): boolean {
  try {
    return runGit(root, gitErrorLabel, ['rev-parse', '--git-dir']).message.includes('safe.directory');
  } catch (error) {
    if (error instanceof Failure) return false;
    throw error;
  }
}

function trustWithSubmodules(root: string, file: string): void {
  // Trust `.git` too: git checks that path when the repository is the source of a fetch or clone.
  const trust = (folder: string) =>
    appendFileSync(
      file,
      `[safe]\ndirectory = ${quoteGitConfigValue(folder)}\ndirectory = ${quoteGitConfigValue(path.join(folder, '.git'))}\n`,
    );
  trust(root);
  // The origin can be a mirror on the runner's disk.
  const origin = gitStdout(root, gitErrorLabel, ['remote', 'get-url', 'origin'])
    ?.toString()
    .trim()
    .replace(/^file:\/\//, '');
  if (origin && path.isAbsolute(origin)) trust(origin);
  for (const submodule of readIndex(root, gitErrorLabel, {}).submodules) trustWithSubmodules(path.join(root, submodule), file);
}
