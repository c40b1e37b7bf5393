/** The scratch databases of a run as one `Database`. */
import type { ScratchAdapter, UnmigratedScratch } from './adapter';
import type { Columns, CreatedObject, Database, Row, Scratch, Snapshot, Table, UncomparedTable } from './database';

export class ScratchDatabases implements Database {
  initial: Snapshot = {};
  /** The number of `idRange` blocks assigned to tables that the migrations created. */
  #ranges = 0;
  /** The state after the last migration that `extend` ran or reverted. */
  #extended: Snapshot = {};

  private constructor(
    private readonly parts: readonly ScratchAdapter[],
    readonly isEmbedded: boolean,
  ) {}

  /** Call it after the migrations. If given, `initial` is used as the initial state instead of the rows that the migrations wrote. */
  static async open(databases: readonly UnmigratedScratch[], isEmbedded: boolean, initial?: Snapshot): Promise<Database> {
    const opened = new ScratchDatabases(await Promise.all(databases.map((database) => database.open())), isEmbedded);
    opened.initial = initial ?? (await opened.snapshot());
    return opened;
  }

  get scratches(): readonly Scratch[] {
    return this.parts.map(({ scratch }) => scratch);
  }

  get tables(): readonly Table[] {
    const tables = this.parts.flatMap((part) =>
      part.tables.map(({ name, primaryKey, foreignKeys, unbounded }) => ({
        name: this.#qualified(part, name),
        primaryKey,
        ...(unbounded && { unbounded }),
        foreignKeys: foreignKeys.map(({ columns, table }) => ({ columns, table: this.#qualified(part, table) })),
      })),
    );
    return [...new Map(tables.map((table) => [table.name, table])).values()];
  }

  get created(): readonly CreatedObject[] {
    return this.parts.flatMap(({ created }) => created);
  }

  async snapshot(): Promise<Snapshot> {
    return Object.fromEntries(await Promise.all(this.parts.map(async (part) => [part.scratch.id, await part.snapshot()])));
  }

  async restore(snapshot: Snapshot): Promise<{ droppedTypes: boolean }> {
    let droppedTypes = false;
    for (const part of this.parts) {
      const { id } = part.scratch;
      const [wanted, extended] = [snapshot[id] ?? this.initial[id] ?? '{}', this.#extended[id]];
      if (await part.restore(extended === undefined ? wanted : part.withSchemaOf(wanted, extended))) droppedTypes = true;
    }
    if (this.parts.some(({ scratch }) => !(scratch.id in snapshot))) await this.moveIds();
    return { droppedTypes };
  }

  async extend(up: () => Promise<unknown>, down: () => Promise<unknown>): Promise<() => Promise<void>> {
    const former = this.#extended;
    const migrate = async (run: () => Promise<unknown>) => {
      await this.restore(this.initial);
      await run();
      this.#extended = await this.snapshot();
    };
    await migrate(up);
    return () =>
      migrate(down).catch(() => {
        this.#extended = former;
      });
  }

  async moveIds(): Promise<void> {
    let next = 0;
    for (const part of this.parts) next = await part.moveIds('migrated', next);
    this.#ranges = next;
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

  async columns(): Promise<Readonly<Record<string, Columns>>> {
    return Object.fromEntries(await Promise.all(this.parts.map(async (part) => [part.scratch.id, await part.columns()])));
  }

  async uncompared(): Promise<readonly UncomparedTable[]> {
    const all: UncomparedTable[] = [];
    for (const part of this.parts)
      for (const table of await part.uncompared()) all.push({ ...table, name: this.#qualified(part, table.name) });
    return all;
  }

  async lockWaits(): Promise<number> {
    let count = 0;
    for (const part of this.parts) count += await part.lockWaits();
    return count;
  }

  #qualified({ scratch }: ScratchAdapter, table: string): string {
    return this.parts.length > 1 ? `${scratch.id}:${table}` : table;
  }
}
