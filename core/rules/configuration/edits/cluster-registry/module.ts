/** Finds the project's cluster registry, or chooses a name and a place for a new one. */

import { clusterRegistriesOf } from '../../../../analysis/nodes/cluster-registry';
import { reachedFrom } from '../../../../analysis/values/data-flow';
import type { FileFacts } from '../../../../elixir/facts';
import { isAtom, keywordValue, tagOf, tupleItems } from '../../../../elixir/ir';
import { createFile } from '../../../../lint/edits/code';
import type { SuggestedEdit } from '../../../../lint/rule';
import { type App, appAt, type ProjectFacts } from '../../../../project/project';
import source from './cluster_registry.ex';

export interface ClusterRegistry {
  readonly name: string;
  /** The edit that adds the module, if it is new. */
  readonly added: readonly SuggestedEdit[];
  /** Whether a file can call the module. In an umbrella, its application must depend on the module's. */
  isVisibleIn(path: string): boolean;
}

const mixFileOf = (app: App | undefined): string => (app?.root ? `${app.root}/mix.exs` : 'mix.exs');

const siblingsIn = (file: FileFacts): readonly string[] =>
  file.exprs.flatMap((e) => {
    const options = tupleItems(e).at(-1);
    return ((isAtom(keywordValue(options, 'in_umbrella'), 'true') || keywordValue(options, 'path')) && tagOf(e)) || [];
  });

/** `paths` has the files that will call the module, the room's own first. */
export function clusterRegistryFor(project: ProjectFacts, paths: readonly string[]): ClusterRegistry {
  const { apps, code } = project;
  const dependenciesOf = (app: App | undefined) => apps.filter(({ name }) => code.gatherIn(mixFileOf(app), siblingsIn).includes(name));
  const visibleIn = (path: string): ReadonlySet<App | undefined> => reachedFrom([appAt(apps, path)], dependenciesOf);
  const visibilityOf = (app: App | undefined) => (path: string) => !appAt(apps, path)?.root || visibleIn(path).has(app);
  const [own = ''] = paths;
  const existing = clusterRegistriesOf(code).find(({ path }) => visibilityOf(appAt(apps, path))(own));
  if (existing) return { name: existing.module, added: [], isVisibleIn: visibilityOf(appAt(apps, existing.path)) };
  const app = [...visibleIn(own)].find((each) => paths.every(visibilityOf(each))) ?? appAt(apps, own);
  const { name, path } = freeNameIn(project, app);
  return { name, added: [createFile(path, source.replaceAll('MyApp.ClusterRegistry', name))], isVisibleIn: visibilityOf(app) };
}

function freeNameIn({ code, textOf }: ProjectFacts, app: App | undefined): { readonly name: string; readonly path: string } {
  const folder = app?.name ?? 'app';
  const camelized = folder.replace(/(?:^|_)(\w)/g, (_, letter: string) => letter.toUpperCase());
  const namespace = /^(.+)\.Mix(?:Project|file)$/.exec(code.factsAt(mixFileOf(app))?.modules[0]?.name ?? '')?.[1] ?? camelized;
  for (let count = 0; ; count++) {
    const prefix = count === 0 ? '' : count === 1 ? 'Room' : `Room${count}`;
    const name = `${namespace}.${prefix}ClusterRegistry`;
    const path = mixFileOf(app).replace(/mix\.exs$/, `lib/${folder}/${prefix && `${prefix.toLowerCase()}_`}cluster_registry.ex`);
    if (!code.defines(name) && !code.names(name) && textOf(path) === undefined) return { name, path };
  }
}
