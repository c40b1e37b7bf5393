/** Outlines one application of a project for the wizard: its files, its callback module and the supervisors below that. */
import { defineSearch } from '../analysis/sources/file-queries';
import { moduleNamesIn, type SourceFile } from '../analysis/sources/project-sources';
import { reachedFrom } from '../analysis/values/data-flow';
import type { FileFacts } from '../elixir/facts';
import { pubsubServerKind } from '../libraries/phoenix-pubsub';
import { callbackModulesIn, readMix } from './mix';
import { findParts } from './parts';
import { appAt, type ProjectFacts } from './project';

/** The application in the wizard's folder. Paths are relative to that folder. */
export interface ApplicationOutline {
  /** The packages that any mix.exs of its umbrella lists. */
  readonly umbrellaDependencies?: readonly string[];
  /** The file of its callback module and, after it, those that list the children below. */
  readonly supervisors: readonly string[];
  /** Set if each `Phoenix.PubSub` of the project has an adapter other than distributed Erlang, such as Redis. */
  readonly hasPubSubAdapter?: true;
  /** The Elixir files below the folder. */
  readonly sources: ReadonlyMap<string, SourceFile>;
  modulesOf(source: SourceFile): readonly string[];
}

const filesBelow = defineSearch('below', (prefix: string) => (source) => source.path.startsWith(prefix));

const modulesIn = ({ modules }: FileFacts): readonly string[] => modules.map(({ name }) => name);

/** The modules and protocols of a file, by their full names. Most files have one, and parsing them all would take seconds. */
const modulesOf = (source: SourceFile): readonly string[] =>
  /^[A-Z][\w.]*$/.test(moduleNamesIn(source)) ? [moduleNamesIn(source)] : source.derived(modulesIn);

/** Each module with `defdelegate start`, and the function that it leads to. */
const delegatedStartsIn = ({ modules }: FileFacts): readonly { readonly module: string; readonly target: string }[] =>
  modules.flatMap(({ name: module, functions }) =>
    functions
      .flatMap(({ kind, name, clauses }) => (kind === 'defdelegate' && name === 'start' ? clauses : []))
      .flatMap(({ clause: { body } }) => (body.kind === 'call' && body.module ? { module, target: `${body.module}.${body.name}` } : [])),
  );

const applicationFileIn = ({ path, modules }: FileFacts): readonly string[] =>
  modules.some(({ uses }) => uses.some(({ module }) => module === 'Application')) ? [path] : [];

const modulesNamedIn = (file: FileFacts): readonly string[] =>
  file.exprs.flatMap((e) => (e.kind === 'alias' ? e.name : (e.kind === 'call' && e.module) || []));

/** The file of the callback module, then those with a list of children that it leads to. Only the application's own files count. */
export function supervisorsOf({ apps, code, children, sources }: ProjectFacts, folder: string): readonly string[] {
  const isOwn = (path: string) => (appAt(apps, path)?.root ?? '') === folder;
  const named = sources.at(folder ? `${folder}/mix.exs` : 'mix.exs')?.derived(callbackModulesIn) ?? [];
  const pathsOf = (name: string) => code.functionsNamed(name).map(({ path }) => path);
  const starts = named.flatMap((module) =>
    pathsOf(`${module}.start`).flatMap((path) => {
      const delegated = (sources.at(path)?.derived(delegatedStartsIn) ?? []).filter((one) => one.module === module);
      return [...delegated.flatMap(({ target }) => pathsOf(target)), path];
    }),
  );
  // A module that `mod:` does not name yet is where the children belong. The wizard then names it.
  const unnamed = () =>
    code.gather([/\buse[ (]+Application\b/], applicationFileIn).filter((path) => path.slice(folder.length).match(/^\/?lib\//));
  const [main] = (named.length > 0 ? starts : unnamed()).filter(isOwn);
  if (main === undefined) return [];
  const listing = new Map([...children.values()].flat().flatMap(({ supervisor, path }) => (isOwn(path) ? [[supervisor, path]] : [])));
  const below = (path: string) => (sources.at(path)?.derived(modulesNamedIn) ?? []).flatMap((module) => listing.get(module) ?? []);
  return [...new Set([main, ...reachedFrom([main], below)])];
}

/** `folder` is the application's, from the project's root. Returns undefined if its mix.exs describes no project. */
export function applicationAt(project: ProjectFacts, folder: string): ApplicationOutline | undefined {
  const prefix = folder === '' ? '' : `${folder}/`;
  if (!project.sources.at(`${prefix}mix.exs`)?.derived(readMix)) return undefined;
  const declared = [...project.dependencies.values()].flatMap(({ name, place }) => (place ? name : []));
  const pubsubs = findParts(pubsubServerKind, { project });
  return {
    ...(pubsubs.length > 0 && pubsubs.every(({ kind }) => kind !== pubsubServerKind) && { hasPubSubAdapter: true }),
    ...(project.umbrella && { umbrellaDependencies: declared }),
    supervisors: supervisorsOf(project, folder).map((path) => path.slice(prefix.length)),
    modulesOf,
    sources: new Map(project.sources.where(filesBelow, prefix).map((source) => [source.path.slice(prefix.length), source])),
  };
}
