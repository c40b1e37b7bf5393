/** The commit that a fix is compared with, and how the working tree differs from it. */
import path from 'node:path';
import { repositoryOf } from '../../host/paths';
import { LabError } from '../error';
import { checkRef, type LabOptions } from '../lab';
import { exportCommit } from '../nodes/previous/export';
import { Git } from '../nodes/previous/git';
import { findProjectRoot } from '../nodes/project';
import { Run } from '../nodes/run';
import type { VerifyRun } from './result';
import { isCheck, isOfTests, isSource } from './sources';

export interface BaseCommit extends Pick<VerifyRun, 'root' | 'repository' | 'commit' | 'changed' | 'edited' | 'changedCode'> {
  /** Absolute paths of git-ignored code and settings, such as `config/dev.secret.exs`. Both versions run with them. */
  readonly ignored: readonly string[];
  /** The files that a run may depend on, relative to `root`. */
  readonly sources: readonly string[];
}

export async function findBase({ cwd, env, cache }: LabOptions, ref: string): Promise<BaseCommit> {
  const root = findProjectRoot(cwd);
  const needs = 'A fix is compared with a commit that has the bug';
  if (repositoryOf(root) === undefined)
    throw new LabError(`${root} is not in a git repository. ${needs}: run \`git init\`, commit the faulty code, and then make your fix.`);
  const git = new Git(root, { env });
  const commits = await git.run(['rev-list', '--all', '--max-count=1']);
  if (commits.ok && commits.output === '')
    throw new LabError(`the git repository has no commit yet. ${needs}: commit the faulty code, and then make your fix.`);
  const { repository, commit } = await checkRef(root, env, ref);
  const listed = await git.read(['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--', ...ignoredInputPathspecs]);
  const ignored = listed.split('\0').flatMap((name) => (name ? path.join(root, name) : []));
  const run = new Run(env, path.join(cache, 'lab'), () => {});
  try {
    const { hidden } = await exportCommit(run, repository, commit);
    const changed = [...hidden].map((file) => path.relative(root, file)).sort();
    const tracked = new Set((await git.read(['ls-files', '-z', `--with-tree=${commit}`])).split('\0').filter(Boolean));
    const changedSources = changed.filter((name) => isSource(name, tracked.has(name)));
    const others = [...tracked, ...ignored.map((file) => path.relative(root, file))].filter((name) => isSource(name, true));
    const sources = [...new Set([...changedSources, ...others])];
    const changedCode = changedSources.filter((name) => !isCheck(name));
    const committed = new Set((await git.read(['ls-tree', '-r', '-z', '--name-only', '--full-tree', commit])).split('\0'));
    const edited = changedSources
      .filter((name) => isOfTests(name) && !isOtherProjectsTest(name))
      .filter((name) => committed.has(path.relative(repository, path.join(root, name))));
    return { root, repository, commit, ignored, sources, changedCode, changed, edited };
  } finally {
    run.removeDirectory();
  }
}

/** `verify` does not run the tests of a project beside this one. It may share that project's helpers, though. */
const isOtherProjectsTest = (name: string): boolean => /^\.\.\/.*_test\.exs$/.test(name);

const ignoredInputPathspecs = [
  ...['config/**', '.env*', '*.ex', '*.exs', '*.erl'].map((pattern) => `:(glob)**/${pattern}`),
  ...['deps', '_build', 'node_modules', '.elixir_ls'].map((directory) => `:(glob,exclude)**/${directory}/**`),
];
