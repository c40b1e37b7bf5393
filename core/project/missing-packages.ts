/** Decides whether a project certainly lacks a package. */

import { clausesCalledBy, definitionOf } from '../analysis/values/data-flow';
import type { FileFacts } from '../elixir/facts';
import { descendants, type Expr, isAtom, keywordValue, type List, tupleItems } from '../elixir/ir';
import type { Range } from '../text/positions';
import type { ProjectFacts } from './project';

export interface DependencyList {
  readonly range: Range;
  readonly items: readonly { readonly range: Range }[];
  /** The applications from Git or a private repository, whose own dependencies only the lock file shows. */
  readonly unpublished: readonly string[];
}

/** Options by which a project shares dependencies with other projects. */
const sharingOptions = ['apps_path', 'lockfile', 'deps_path', 'config_path', 'in_umbrella'];

/** Returns the `deps` of mix.exs if neither they nor the lock file have the package, and no umbrella or computed entry may supply it. */
export function dependenciesLacking(project: ProjectFacts, name: string): DependencyList | undefined {
  if (project.dependencies.has(name)) return undefined;
  const list = project.sources.at('mix.exs')?.derived(literalDependenciesIn);
  return list && isLocked(project, list) ? list : undefined;
}

/** Whether the project lacks the package: as `dependenciesLacking`, or in an umbrella, if every mix.exs shows that. */
export function lacksPackage(project: ProjectFacts, name: string): boolean {
  if (!project.umbrella) return dependenciesLacking(project, name) !== undefined;
  const paths = new Set(['mix.exs', ...project.apps.map(({ root }) => (root === '' ? 'mix.exs' : `${root}/mix.exs`))]);
  const lists = [...paths].map((path) => project.sources.at(path)?.derived(listedDependenciesIn));
  return !project.dependencies.has(name) && lists.every((list) => list && isLocked(project, list));
}

const isLocked = ({ deploymentFiles }: ProjectFacts, { unpublished }: DependencyList): boolean =>
  unpublished.every((other) => deploymentFiles.some(({ path, text }) => path === 'mix.lock' && text.includes(`"${other}"`)));

const hasOption = (exprs: Iterable<Expr>, keys: readonly string[]): boolean =>
  [...exprs].some((e) => e.kind === 'pair' && keys.some((key) => isAtom(e.key, key)));

function literalDependenciesIn(file: FileFacts): DependencyList | undefined {
  return hasOption(file.exprs, sharingOptions) ? undefined : listedDependenciesIn(file);
}

function listedDependenciesIn(file: FileFacts): DependencyList | undefined {
  const project = file.modules.flatMap(({ functions }) => functions).find(({ name }) => name === 'project');
  const list = literalList(file, keywordValue(literalList(file, project?.clauses[0]?.clause.body), 'deps'));
  if (!list || hasOption(descendants(list), ['path'])) return undefined;
  const unpublished: string[] = [];
  for (const item of list.items) {
    const [name, ...rest] = tupleItems(item);
    if (name?.kind !== 'atom' || rest.some((e) => definitionOf(file, e).kind === 'call')) return undefined;
    const options = [...descendants(item)];
    if (hasOption(options, ['git', 'github', 'organization', 'repo', 'hex']) && !hasOption(options, ['app'])) unpublished.push(name.value);
  }
  return { range: list.range, items: list.items.map(({ range }) => ({ range })), unpublished };
}

/** Follows attributes and calls of single-clause functions to a list. */
function literalList(file: FileFacts, e: Expr | undefined, steps = 6): List | undefined {
  const value = e && definitionOf(file, e);
  if (!value || steps === 0) return undefined;
  if (value.kind === 'list') return value.tail ? undefined : value;
  if (value.kind === 'block') return literalList(file, value.body.at(-1), steps - 1);
  const [clause, ...others] = clausesCalledBy(file, value);
  return others.length === 0 ? literalList(file, clause?.body, steps - 1) : undefined;
}
