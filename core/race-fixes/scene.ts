/** The project in which a race was seen, with lookups for its schemas and Repos. */

import { lastPart } from '../analysis/sources/project-sources';
import { isRepoCall } from '../analysis/stores/store-calls';
import { type FileFacts, onceFor, parentOf } from '../elixir/facts';
import { type Call, type Capture, calledModuleOf, type Expr } from '../elixir/ir';
import { isDependencyOlderThan, type ProjectFacts } from '../project/project';
import { reposOf } from '../rules/race/analysis/repos';
import { schemasDefinedIn } from '../rules/race/analysis/schemas';
import type { EditScope } from '../rules/race/edits/locking/scope';

export interface RaceProject extends EditScope {
  readonly project: ProjectFacts;
  /** The project without the run's earlier edits. */
  readonly unedited?: ProjectFacts;
  /** The paths of all files in the project. */
  readonly paths: readonly string[];
  /** Maps a line number from the run to its current one, after earlier edits. Both are 1-based. */
  lineNow(path: string, line: number): number;
  /** The current time, used for the version of a new migration. */
  readonly now: Date;
}

const schemasIn = onceFor(({ project }: RaceProject) => project.code.gather(['schema'], schemasDefinedIn));

export const schemaNamed = (scene: RaceProject, module: string | undefined) =>
  schemasIn(scene).find((each) => each.module === module)?.data;

/** Returns the schema module of a table. If there are several, prefers one that the file mentions. */
export function schemaOfTable(scene: RaceProject, table: string, { text }: FileFacts): string | undefined {
  const all = schemasIn(scene).flatMap(({ module, data }) => (data.table === table ? (module ?? []) : []));
  return all.find((module) => text.includes(lastPart(module))) ?? all[0];
}

/** Returns the writable Repo that the call names. Falls back to the file's only writable Repo, and then to the project's. */
export function repoOf(scene: RaceProject, file: FileFacts, call: Expr): string | undefined {
  const named = (all: readonly Expr[]) =>
    all.flatMap((e) => (e.kind === 'call' && isRepoCall(e) && !isReadOnly(scene, e) && calledModuleOf(e)) || []);
  const sole = (names: readonly string[]) => (new Set(names).size === 1 ? names[0] : undefined);
  return (
    named([call])[0] ??
    sole(named(file.exprs)) ??
    sole(reposOf(scene.project.code).flatMap(({ name, isReadOnly }) => (isReadOnly ? [] : name)))
  );
}

const isReadOnly = (scene: RaceProject, { module }: Call | Capture): boolean =>
  reposOf(scene.project.code).some((repo) => repo.isReadOnly && repo.name === module);

/** Whether a query goes to a `read_only` Repo, or to a dynamically chosen one, as in `Repo.replica().all(…)`. */
export const isOnReplica = (scene: RaceProject, file: FileFacts, call: Call | Capture): boolean =>
  isReadOnly(scene, call) ||
  [call, parentOf(file, call)].some((e) => e?.kind === 'call' && e.receiver?.kind === 'call' && isRepoCall(e.receiver));

/** Ecto 2 has neither `on_conflict: {:replace, fields}` nor `:stale_error_field`. */
export const isEcto2 = ({ project }: RaceProject): boolean => isDependencyOlderThan(project, 'ecto', '3') === true;
