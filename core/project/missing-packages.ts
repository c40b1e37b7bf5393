/** Decides whether a project certainly lacks a package. */

import { evaluate } from '../analysis/values/evaluation/evaluate';
import { lookUp } from '../analysis/values/evaluation/value';
import type { FileFacts } from '../elixir/facts';
import { valueOfPair } from '../elixir/ir';
import { bodyOf } from './additions/mix-options';
import type { ProjectFacts } from './project';

/** Options by which a project shares dependencies with other projects. */
const sharingOptions = ['apps_path', 'lockfile', 'deps_path', 'config_path', 'in_umbrella'];

/** Whether neither a mix.exs nor the lock file has the package, and no computed entry or other project may supply it. */
export function lacksPackage({ apps, dependencies, deploymentFiles, sources, umbrella }: ProjectFacts, name: string): boolean {
  if (dependencies.has(name) || (!umbrella && sources.at('mix.exs')?.derived(sharesDependencies))) return false;
  const isLocked = (other: string) => deploymentFiles.some(({ path, text }) => path === 'mix.lock' && text.includes(`"${other}"`));
  const paths = ['mix.exs', ...apps.flatMap(({ root }) => (umbrella && root ? `${root}/mix.exs` : []))];
  return paths.every((path) => sources.at(path)?.derived(unpublishedDependenciesIn)?.every(isLocked));
}

const sharesDependencies = ({ exprs }: FileFacts): boolean => exprs.some((e) => sharingOptions.some((key) => valueOfPair(e, key)));

/** The applications from Git or a private repository, whose own dependencies only the lock file shows. Undefined if `deps` is computed. */
function unpublishedDependenciesIn(file: FileFacts): readonly string[] | undefined {
  const body = bodyOf(file, 'project');
  const list = body && lookUp(evaluate(file, body), 'deps');
  if (list?.kind !== 'list' || list.open) return undefined;
  const unpublished: string[] = [];
  for (const item of list.items) {
    const [name, ...rest] = item.kind === 'tuple' ? item.items : [];
    const has = (...keys: readonly string[]) => keys.some((key) => rest.some((options) => lookUp(options, key)));
    if (name?.kind !== 'atom' || has('path') || rest.some((part) => part.kind !== 'text' && (part.kind !== 'list' || part.open)))
      return undefined;
    if (has('git', 'github', 'organization', 'repo', 'hex') && !has('app')) unpublished.push(name.value);
  }
  return unpublished;
}
