/** Finds the project's real names for placeholders such as `MyApp.Repo` in troubleshooting commands. */
import { roleOf } from '../analysis/sources/file-role';
import { kindsWithDerivedPatterns } from '../libraries/kinds';
import { placeholdersByStart, placeholdersByUse } from '../libraries/placeholders';
import { findParts } from './parts';
import type { ProjectFacts } from './project';
import { type Site, startSitesOfModule, usesOf } from './sites';

/**
 * Maps placeholders to the project's real names. Omits a placeholder unless it has exactly one match, since a command run on the wrong
 * process would mislead.
 */
export function resolvePlaceholderNames(project: ProjectFacts): Readonly<Record<string, string>> {
  const around = { project };
  const inProduction = <Item extends { readonly path: string }>(items: readonly Item[]) =>
    items.filter(({ path }) => roleOf(path) === 'production');
  const users = (modules: readonly string[]) =>
    inProduction(modules.flatMap((module) => usesOf(module, around))).map(({ within }) => within);
  const started = (module: string) => inProduction(startSitesOfModule(module, around)).map(nameOf);
  const definers = (name: string, arity: number) =>
    inProduction(project.code.filesWith([name]).flatMap(({ functions }) => functions))
      .filter((one) => one.name === name && one.minArity <= arity && arity <= one.arity && !one.isPrivate)
      .map(({ module }) => module);
  const globalNames = kindsWithDerivedPatterns.filter(({ id }) => id === 'global-name').flatMap((kind) => findParts(kind, around));
  const candidates: Readonly<Record<string, readonly (string | undefined)[]>> = {
    my_app: project.releaseNames,
    ...Object.fromEntries(Object.entries(placeholdersByUse).map(([name, modules]) => [name, users(modules)])),
    ...Object.fromEntries(Object.entries(placeholdersByStart).map(([name, module]) => [name, started(module)])),
    'MyApp.Leader': definers('leader?', 0),
    'MyApp.Singleton': globalNames.map(nameOf),
  };
  return Object.fromEntries(
    Object.entries(candidates).flatMap(([role, names]) => {
      const [name, ...others] = new Set(names);
      return name !== undefined && others.length === 0 && /^:?[\w.]+$/.test(name) ? [[role, name]] : [];
    }),
  );
}

/** Returns the site's `name:` option if the whole value is a module or an atom. Returns undefined for a tuple such as `{:room, id}`. */
function nameOf({ given: { name } }: Site): string | undefined {
  return name?.constants.find((constant) => name.shown === `\`${constant}\``);
}
