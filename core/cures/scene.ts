/** The project in which a race was seen: its files, its schemas, and how code in it names them. */

import { lastPart } from '../analysis/sources/project-sources';
import { type FileFacts, type FunctionDef, findFunction, findModule, moduleOf, onceFor, parentOf } from '../elixir/facts';
import { type Call, type Capture, type Expr, isAtom, keywordValue } from '../elixir/ir';
import { isBefore, type ProjectFacts } from '../project/project';
import { isRepo } from '../rules/race/analysis/commits';
import { schemasDefinedIn } from '../rules/race/analysis/schemas';

export interface Scene {
  readonly project: ProjectFacts;
  /** Of all its files. */
  readonly paths: readonly string[];
  /** Where a line that the run saw is now, after earlier edits. Both count from 1. */
  lineNow(path: string, line: number): number;
  /** For the version of a migration. */
  readonly now: Date;
  /** As the run saw it: a project may have both adapters. SQLite has no row locks, but an immediate transaction excludes all others. */
  readonly isSqlite?: boolean;
}

const opened = onceFor((_: Scene) => new Map<string, FileFacts | undefined>());

/** The same object each time, so that its expressions can be compared. */
export function fileAt(scene: Scene, path: string): FileFacts | undefined {
  const files = opened(scene);
  if (!files.has(path)) files.set(path, scene.project.sources.at(path)?.facts());
  return files.get(path);
}

export interface Definition {
  readonly file: FileFacts;
  readonly def: FunctionDef;
}

export function definitionNamed(scene: Scene, module: string | undefined, name: string, arity: number): Definition | undefined {
  for (const { path } of module === undefined ? [] : scene.project.sources.homesOf(module)) {
    const file = fileAt(scene, path);
    const found = file && findModule(file, module);
    const def = found && findFunction(found, name, arity);
    if (file && def) return { file, def };
  }
  return undefined;
}

export const definitionCalled = (scene: Scene, e: Call | Capture): Definition | undefined =>
  definitionNamed(scene, e.module, e.name, e.kind === 'call' ? e.args.length : e.arity);

const schemasIn = onceFor(({ project }: Scene) => project.code.gather(['schema'], schemasDefinedIn));

export const schemaNamed = (scene: Scene, module: string | undefined) => schemasIn(scene).find((each) => each.module === module)?.data;

/** Of several schemas of a table, the one that the file names. */
export function schemaOfTable(scene: Scene, table: string, { text }: FileFacts): string | undefined {
  const all = schemasIn(scene).flatMap(({ module, data }) => (data.table === table ? (module ?? []) : []));
  return all.find((module) => text.includes(lastPart(module))) ?? all[0];
}

/** A module with the aliases that hold at `near`. */
export function writtenName(file: FileFacts, near: Expr, module: string): string {
  const [alias] = (moduleOf(file, near)?.aliases ?? [])
    .filter(([, full]) => module === full || module.startsWith(`${full}.`))
    .sort(([, x], [, y]) => y.length - x.length);
  return alias ? alias[0] + module.slice(alias[1].length) : module;
}

/** The writable Repo that the call names; else the only one that the file, or the project, has. */
export function repoOf(scene: Scene, file: FileFacts, call: Expr): string | undefined {
  const named = (all: readonly Expr[]) => all.flatMap((e) => (e.kind === 'call' && isRepo(e) && !isReadOnly(scene, e) && e.module) || []);
  const sole = (names: readonly string[]) => (new Set(names).size === 1 ? names[0] : undefined);
  return named([call])[0] ?? sole(named(file.exprs)) ?? sole(reposOf(scene).flatMap(({ name, isReadOnly }) => (isReadOnly ? [] : name)));
}

const reposOf = onceFor(({ project }: Scene) => project.code.gather(['Ecto.Repo'], reposIn));

const reposIn = ({ modules }: FileFacts) =>
  modules.flatMap(({ name, uses }) =>
    uses.flatMap((use) => (use.module === 'Ecto.Repo' ? { name, isReadOnly: isAtom(keywordValue(use.options, 'read_only'), 'true') } : [])),
  );

const isReadOnly = (scene: Scene, { module }: Call | Capture): boolean =>
  reposOf(scene).some((repo) => repo.isReadOnly && repo.name === module);

/** Whether a query goes to a `read_only` Repo, or to one that the Repo picks, as in `Repo.replica().all(…)`. */
export const isOnReplica = (scene: Scene, file: FileFacts, call: Call | Capture): boolean =>
  isReadOnly(scene, call) ||
  [call, parentOf(file, call)].some((e) => e?.kind === 'call' && e.receiver?.kind === 'call' && isRepo(e.receiver));

/** It has neither `on_conflict: {:replace, fields}` nor `:stale_error_field`. */
export const isEcto2 = ({ project }: Scene): boolean => isBefore(project, 'ecto', '3') === true;
