/** The interface that the lab's PostgreSQL and SQLite adapters implement. */
import { excerpt, LabError } from '../error';
import type { Run } from '../nodes/run';
import { isUserError, type Vm } from '../nodes/vm';
import type { Columns, CreatedObject, Row, Scratch, Table, UncomparedTable } from './database';
import type { DatabaseTarget, RepoGroup } from './plan';

/** Redirects the connections of some Repos from their configured databases (`sources`) to a scratch database. */
export interface DatabaseRoute {
  /** The Repo whose credentials were used to create the scratch database. */
  readonly owner: string;
  readonly repos: readonly string[];
  readonly sources: readonly DatabaseTarget[];
  readonly scratch: DatabaseTarget & { readonly database: string };
  /** The most connections that the pool of a Repo may have. */
  readonly pool_limit?: number;
}

/** Reads and restores the contents of one scratch database. Most members are documented on `Database`. */
export interface ScratchAdapter {
  readonly scratch: Scratch;
  readonly tables: readonly Table[];
  readonly created: readonly CreatedObject[];
  /**
   * Gives each id sequence its own block of `idRange`, starting at block number `first`, and returns the next free block number. `which`
   * selects the sequences that the migrations created, or those added since.
   */
  moveIds(which: 'migrated' | 'added', first: number): Promise<number>;
  snapshot(): Promise<string>;
  /** Restores the snapshot, and returns whether that dropped a type or an extension. */
  restore(snapshot: string): Promise<boolean>;
  /** Returns `snapshot` plus the added schema objects and the migration versions of the snapshot `extended`. */
  withSchemaOf(snapshot: string, extended: string): string;
  rows(): Promise<ReadonlyMap<string, readonly Row[]>>;
  columns(): Promise<Columns>;
  uncompared(): Promise<readonly UncomparedTable[]>;
  lockWaits(): Promise<number>;
}

/** A scratch database that has no schema yet. */
export interface UnmigratedScratch {
  readonly route: DatabaseRoute;
  /** Returns the adapter for this database. Call it after the migrations. */
  open(): Promise<ScratchAdapter>;
}

/** Creates a scratch database. `keeper` is the VM that holds the lab's own connections, and removes the database when it halts. */
export type CreateScratch<Scratch extends UnmigratedScratch> = (run: Run, keeper: Vm, group: RepoGroup) => Promise<Scratch>;

export function routeOf(group: RepoGroup, database: string): DatabaseRoute {
  const [{ name: owner, target }] = group;
  const [repos, sources] = [group.map(({ name }) => name), group.map((repo) => repo.target)];
  return { owner, repos, sources, scratch: { addresses: target.addresses, database } };
}

/** Finds the route of the same database in another version of the project, which may have renamed either the Repo or the database. */
export function findMatchingRoute({ repos, sources }: DatabaseRoute, others: readonly DatabaseRoute[]): DatabaseRoute | undefined {
  return (
    others.find((other) => other.repos.some((repo) => repos.includes(repo))) ??
    others.find((other) => other.sources[0]?.database === sources[0]?.database)
  );
}

export const versionsTablesOf = (group: RepoGroup): readonly string[] =>
  group.map(({ versionsTable = 'schema_migrations' }) => versionsTable);

/**
 * Returns a `catch` handler that rethrows an `AgentError` as a `LabError` that starts with advice. Pass `withFrames` to include the stack
 * trace if the user's code ran.
 */
export function rethrowWithAdvice(
  advice: (reason: string) => string,
  shown: 'message' | 'withFrames' = 'message',
): (error: unknown) => never {
  return (error) => {
    throw isUserError(error) ? new LabError(`${advice(error.message)}${excerpt(error[shown])}`) : error;
  };
}
