/** The project in which a race was seen, with lookups for its files, functions, schemas and Repos. */

import { lastPart } from '../analysis/sources/project-sources';
import { type FileFacts, type FunctionDef, findFunction, findModule, moduleOf, onceFor, parentOf } from '../elixir/facts';
import { type Call, type Capture, type Expr, isAtom, keywordValue } from '../elixir/ir';
import { isDependencyOlderThan, type ProjectFacts } from '../project/project';
import { isRepoCall } from '../rules/race/analysis/commits';
import { schemasDefinedIn } from '../rules/race/analysis/schemas';

export interface RaceProject {
  readonly project: ProjectFacts;
  /** The paths of all files in the project. */
  readonly paths: readonly string[];
  /** Maps a line number from the run to its current one, after earlier edits. Both are 1-based. */
  lineNow(path: string, line: number): number;
  /** The current time, used for the version of a new migration. */
  readonly now: Date;
  /**
   * Whether the run used SQLite; the project may have other adapters too. SQLite has no row locks, but an immediate transaction excludes
   * all other writers.
   */
  readonly isSqlite?: boolean;
}

const fileCache = onceFor((_: RaceProject) => new Map<string, FileFacts | undefined>());

/** Returns the facts of a file. They are cached per scene, so that expressions can be compared by identity. */
export function fileAt(scene: RaceProject, path: string): FileFacts | undefined {
  const files = fileCache(scene);
  if (!files.has(path)) files.set(path, scene.project.sources.at(path)?.facts());
  return files.get(path);
}

export interface Definition {
  readonly file: FileFacts;
  readonly def: FunctionDef;
}

export function definitionNamed(scene: RaceProject, module: string | undefined, name: string, arity: number): Definition | undefined {
  for (const { path } of module === undefined ? [] : scene.project.sources.homesOf(module)) {
    const file = fileAt(scene, path);
    const found = file && findModule(file, module);
    const def = found && findFunction(found, name, arity);
    if (file && def) return { file, def };
  }
  return undefined;
}

export const definitionCalled = (scene: RaceProject, e: Call | Capture): Definition | undefined =>
  definitionNamed(scene, e.module, e.name, e.kind === 'call' ? e.args.length : e.arity);

const schemasIn = onceFor(({ project }: RaceProject) => project.code.gather(['schema'], schemasDefinedIn));

export const schemaNamed = (scene: RaceProject, module: string | undefined) =>
  schemasIn(scene).find((each) => each.module === module)?.data;

/** Returns the schema module of a table. If there are several, prefers one that the file mentions. */
export function schemaOfTable(scene: RaceProject, table: string, { text }: FileFacts): string | undefined {
  const all = schemasIn(scene).flatMap(({ module, data }) => (data.table === table ? (module ?? []) : []));
  return all.find((module) => text.includes(lastPart(module))) ?? all[0];
}

/** Returns the name to write for `module` at `near`, shortened by the aliases of the enclosing module. */
export function aliasedModuleName(file: FileFacts, near: Expr, module: string): string {
  const [alias] = (moduleOf(file, near)?.aliases ?? [])
    .filter(([, full]) => module === full || module.startsWith(`${full}.`))
    .sort(([, x], [, y]) => y.length - x.length);
  return alias ? alias[0] + module.slice(alias[1].length) : module;
}

/** Returns the writable Repo that the call names. Falls back to the file's only writable Repo, and then to the project's. */
export function repoOf(scene: RaceProject, file: FileFacts, call: Expr): string | undefined {
  const named = (all: readonly Expr[]) =>
    all.flatMap((e) => (e.kind === 'call' && isRepoCall(e) && !isReadOnly(scene, e) && e.module) || []);
  const sole = (names: readonly string[]) => (new Set(names).size === 1 ? names[0] : undefined);
  return named([call])[0] ?? sole(named(file.exprs)) ?? sole(reposOf(scene).flatMap(({ name, isReadOnly }) => (isReadOnly ? [] : name)));
}

const reposOf = onceFor(({ project }: RaceProject) => project.code.gather(['Ecto.Repo'], reposIn));

const reposIn = ({ modules }: FileFacts) =>
  modules.flatMap(({ name, uses }) =>
    uses.flatMap((use) => (use.module === 'Ecto.Repo' ? { name, isReadOnly: isAtom(keywordValue(use.options, 'read_only'), 'true') } : [])),
  );

const isReadOnly = (scene: RaceProject, { module }: Call | Capture): boolean =>
  reposOf(scene).some((repo) => repo.isReadOnly && repo.name === module);

/** Whether a query goes to a `read_only` Repo, or to a dynamically chosen one, as in `Repo.replica().all(…)`. */
export const isOnReplica = (scene: RaceProject, file: FileFacts, call: Call | Capture): boolean =>
  isReadOnly(scene, call) ||
  [call, parentOf(file, call)].some((e) => e?.kind === 'call' && e.receiver?.kind === 'call' && isRepoCall(e.receiver));

/** Ecto 2 has neither `on_conflict: {:replace, fields}` nor `:stale_error_field`. */
export const isEcto2 = ({ project }: RaceProject): boolean => isDependencyOlderThan(project, 'ecto', '3') === true;
