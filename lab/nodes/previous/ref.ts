/** Resolves the git ref of an old version, for `drill --from` and `verify`. */

import path from 'node:path';
import { isFor, option } from '../../../core/lab/advice';
import { fetchCommand } from '../../../core/text/fetch-command';
import { repositoryOf } from '../../../host/paths';
import { excerpt, LabError } from '../../error';
import type { Environment } from '../child';
import { findProjectRoot } from '../project';
import { Git } from './git';

/** Resolves `ref` to a commit. Throws a `LabError` if there is none, or if the commit lacks the project's `mix.exs`. */
export async function checkRef(cwd: string, env: Environment, ref: string, name = ref): Promise<{ repository: string; commit: string }> {
  const root = findProjectRoot(cwd);
  const repository = repositoryOf(root);
  if (repository === undefined)
    throw new LabError(
      `${root} is not in a git repository, so it has no version \`${ref}\`. Run the drill in a clone${isFor('editor') ? '' : `, or without ${option('from')}`}.`,
    );
  if (!/^[^-\0][^\0]*$/.test(ref)) throw new LabError(`\`${ref}\` is not a git ref. Name a branch, a tag or a commit.`);
  const git = new Git(repository, { env });
  const object = await git.find(ref);
  const commit = object && (await git.find(`${object}^{commit}`));
  if (!commit) throw await missingRefError(git, repository, ref);
  const manifest = path.relative(repository, path.join(root, 'mix.exs'));
  if (!(await git.find(`${commit}:${manifest}`)))
    throw new LabError(`there is no ${manifest} at \`${name}\`. Name a commit that has the project in this directory.`);
  return { repository, commit };
}

async function missingRefError(git: Git, repository: string, ref: string): Promise<LabError> {
  const { ok, output, errors } = await git.run(['rev-parse', '--is-shallow-repository']);
  if (!ok) return new LabError(`git cannot read the repository ${repository}. Fix it so that \`git log\` succeeds.${excerpt(errors)}`);
  const remotes = (await git.run(['remote'])).output.split('\n').filter(Boolean);
  for (const remote of remotes)
    if (await git.find(`refs/remotes/${remote}/${ref}`))
      return new LabError(`git cannot find the commit \`${ref}\`. Did you mean \`${remote}/${ref}\`?`);
  const isShallow = output.trim() === 'true';
  const fetch = fetchCommand(ref, remotes, isShallow);
  return new LabError(
    isShallow && fetch
      ? `this shallow clone does not have the commit \`${ref}\`. Run \`${fetch}\`, or set \`fetch-depth: 0\` in GitHub Actions.`
      : `git cannot find the commit \`${ref}\`. Correct the name${fetch ? `, or run \`${fetch}\`` : ''}.`,
  );
}
