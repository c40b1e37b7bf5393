/** What the lab needs of each kind of database. */
import { excerpt, LabError } from '../error';
import type { Run } from '../nodes/run';
import { AgentError, type Vm } from '../nodes/vm';
import type { Columns, Created, Row, Scratch, Table, Uncompared } from './database';
import type { Group, Target } from './plan';

/** Leads the connections of some Repos to their scratch database. */
export interface Route {
  /** The Repo whose user created the database. */
  readonly owner: string;
  readonly repos: readonly string[];
  readonly sources: readonly Target[];
  readonly scratch: Target & { readonly database: string };
  /** The most connections that the pool of a Repo may have. */
  readonly pool_limit?: number;
}

/** Reads and replaces what one scratch database holds. `Database` explains the members. */
export interface Part {
  readonly scratch: Scratch;
  readonly tables: readonly Table[];
  readonly created: readonly Created[];
  /** Gives a range of ids to each table of the migrations, or to each that was added since. Returns the number of the next free range. */
  moveIds(which: 'migrated' | 'added', first: number): Promise<number>;
  snapshot(): Promise<string>;
  /** Returns whether a type was dropped. */
  restore(snapshot: string): Promise<boolean>;
  /** `snapshot` with the additions and the migration versions of `extended` too. */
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

/** `keeper` is the VM that holds the lab's own connections, and removes the database when it halts. */
export type Create<Scratch extends Empty> = (run: Run, keeper: Vm, group: Group) => Promise<Scratch>;

export function routeOf(group: Group, database: string): Route {
  const [{ name: owner, target }] = group;
  const [repos, sources] = [group.map(({ name }) => name), group.map((repo) => repo.target)];
  return { owner, repos, sources, scratch: { addresses: target.addresses, database } };
}

/** The route of the same database in another version of the project, which may have renamed either the Repo or the database. */
export function counterpartOf({ repos, sources }: Route, others: readonly Route[]): Route | undefined {
  return (
    others.find((other) => other.repos.some((repo) => repos.includes(repo))) ??
    others.find((other) => other.sources[0]?.database === sources[0]?.database)
  );
}

export const versionsTablesOf = (group: Group): readonly string[] => group.map(({ versionsTable = 'schema_migrations' }) => versionsTable);

/** Puts advice in front of what the agent raised. `shown` is `withFrames` where the user's code ran. */
export function explain(advice: (reason: string) => string, shown: 'message' | 'withFrames' = 'message'): (error: unknown) => never {
  return (error) => {
    throw error instanceof AgentError ? new LabError(`${advice(error.message)}${excerpt(error[shown])}`) : error;
  };
}
