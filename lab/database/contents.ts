/** The scratch databases of a run as one `Database`. */
import type { Created, Database, Row, Scratch, Snapshot, Table, Uncompared } from './database';
import { literal } from './quote';
import { type Connected, ScratchDatabase } from './scratch';

export class ScratchDatabases implements Database {
  initial: Snapshot = {};
  /** How many id ranges the tables of the migrations take. */
  #ranges = 0;

  private constructor(private readonly parts: readonly ScratchDatabase[]) {}

  /** Call it after the migrations. */
  static async open(databases: readonly Connected[]): Promise<Database> {
    const opened = new ScratchDatabases(await Promise.all(databases.map((database) => ScratchDatabase.open(database))));
    for (const part of opened.parts) opened.#ranges = await part.moveIds('migrated', opened.#ranges);
    opened.initial = await opened.snapshot();
    return opened;
  }

  get scratches(): readonly Scratch[] {
    return this.parts.map(({ connected: { id, repos, name }, snapshotQuery }) => ({ id, repos, name, snapshotQuery }));
  }

  get tables(): readonly Table[] {
    const tables = this.parts.flatMap((part) =>
      part.catalog.tables.map(({ name, primaryKey, foreignKeys }) => ({
        name: this.#qualified(part, name),
        primaryKey: primaryKey ?? [],
        foreignKeys: (foreignKeys ?? []).map(({ columns, table }) => ({ columns, table: this.#qualified(part, table) })),
      })),
    );
    return [...new Map(tables.map((table) => [table.name, table])).values()];
  }

  get created(): readonly Created[] {
    return this.parts.flatMap(({ catalog }) => catalog.created);
  }

  async snapshot(): Promise<Snapshot> {
    return Object.fromEntries(await Promise.all(this.parts.map(async (part) => [part.connected.id, await part.snapshot()])));
  }

  async restore(snapshot: Snapshot): Promise<{ droppedTypes: boolean }> {
    let droppedTypes = false;
    for (const part of this.parts) {
      const { id } = part.connected;
      if (await part.restore(snapshot[id] ?? this.initial[id] ?? '{}')) droppedTypes = true;
    }
    return { droppedTypes };
  }

  async adopt(): Promise<void> {
    let next = this.#ranges;
    for (const part of this.parts) next = await part.moveIds('added', next);
  }

  async rows(): Promise<Readonly<Record<string, readonly Row[]>>> {
    const all: [string, readonly Row[]][] = [];
    for (const part of this.parts) for (const [name, rows] of await part.rows()) all.push([this.#qualified(part, name), rows]);
    return Object.fromEntries(all);
  }

  async uncompared(): Promise<readonly Uncompared[]> {
    const all: Uncompared[] = [];
    for (const part of this.parts) {
      const changes = await part.changes();
      for (const { name, kind } of part.catalog.uncompared) all.push({ name: this.#qualified(part, name), kind, version: changes[name] });
    }
    return all;
  }

  async lockWaits(): Promise<number> {
    let count = 0;
    for (const { connected } of this.parts) {
      const waiting = await connected.queryServer(`
        SELECT DISTINCT pid::text FROM pg_locks JOIN pg_stat_activity USING (pid)
        WHERE NOT granted AND datname = ${literal(connected.name)} AND usename IS NOT NULL AND cardinality(pg_blocking_pids(pid)) > 0`);
      count += waiting.length;
    }
    return count;
  }

  #qualified({ connected }: ScratchDatabase, table: string): string {
    return this.parts.length > 1 ? `${connected.id}:${table}` : table;
  }
}
