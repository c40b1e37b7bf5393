/** The interface that the lab's PostgreSQL and SQLite adapters implement. */
import { excerpt, LabError } from '../error';
import type { Run } from '../nodes/run';
import { AgentError, type Vm } from '../nodes/vm';
import type { Columns, Created, Row, Scratch, Table, Uncompared } from './database';
import type { Group, Target } from './plan';

/** Redirects the connections of some Repos from their configured databases (`sources`) to a scratch database. */
export interface Route {
  /** The Repo whose user created the database. */
  readonly owner: string;
  readonly repos: readonly string[];
  readonly sources: readonly Target[];
  readonly scratch: Target & { readonly database: string };
  /** The most connections that the pool of a Repo may have. */
  readonly pool_limit?: number;
}

/** Reads and restores the contents of one scratch database. Most members are documented on `Database`. */
export interface Part {
  readonly scratch: Scratch;
  readonly tables: readonly Table[];
  readonly created: readonly Created[];
  /**
   * Assigns an id range to each table that the migrations created, or to each table added since, starting at range number `first`. Returns
   * the number of the next free range.
   */
  moveIds(which: 'migrated' | 'added', first: number): Promise<number>;
  snapshot(): Promise<string>;
  /** Returns whether a type was dropped. */
  restore(snapshot: string): Promise<boolean>;
  /** Returns `snapshot` plus the added schema objects and the migration versions of the snapshot `extended`. */
  withSchemaOf(snapshot: string, extended: string): string;
  rows(): Promise<ReadonlyMap<string, readonly Row[]>>;
  columns(): Promise<Columns>;
  uncompared(): Promise<readonly Uncompared[]>;
  lockWaits(): Promise<number>;
}

/** A scratch database that has no schema yet. */
export interface Empty {
  readonly route: Route;
  /** Call it after the migrations. */
  open(): Promise<Part>;
}

/** Creates a scratch database. `keeper` is the VM that holds the lab's own connections, and removes the database when it halts. */
export type Create<Scratch extends Empty> = (run: Run, keeper: Vm, group: Group) => Promise<Scratch>;

export function routeOf(group: Group, database: string): Route {
  const [{ name: owner, target }] = group;
  const [repos, sources] = [group.map(({ name }) => name), group.map((repo) => repo.target)];
  return { owner, repos, sources, scratch: { addresses: target.addresses, database } };
}

/** Finds the route of the same database in another version of the project, which may have renamed either the Repo or the database. */
export function counterpartOf({ repos, sources }: Route, others: readonly Route[]): Route | undefined {
  return (
    others.find((other) => other.repos.some((repo) => repos.includes(repo))) ??
    others.find((other) => other.sources[0]?.database === sources[0]?.database)
  );
}

export const versionsTablesOf = (group: Group): readonly string[] => group.map(({ versionsTable = 'schema_migrations' }) => versionsTable);

/**
 * Returns a `catch` handler that rethrows an `AgentError` as a `LabError` that starts with advice. Pass `withFrames` to include the stack
 * trace if the user's code ran.
 */
export function explain(advice: (reason: string) => string, shown: 'message' | 'withFrames' = 'message'): (error: unknown) => never {
  return (error) => {
    throw error instanceof AgentError ? new LabError(`${advice(error.message)}${excerpt(error[shown])}`) : error;
  };
}
