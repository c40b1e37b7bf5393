/** Reads the tables before and after the calls in each run of a scenario, including tables that the setup or the calls create. */
import type { CreatedObject, Database, UncomparedTable } from '../database/database';
import { stableNames } from '../database/generated-names';
import type { Rows, Run, Step } from '../history/race';

export class TableStateReader {
  /** Each table's primary key column, for `History.keys`. Grows as runs create tables. */
  readonly keys: Record<string, string> = {};
  /** The relations that the calls wrote to but that the lab neither compares nor restores, by name. */
  readonly uncompared = new Map<string, UncomparedTable>();
  #first: readonly CreatedObject[] | undefined;
  #afterSetup: readonly CreatedObject[] = [];
  #before: Rows | undefined;
  #isBeforeStale = false;
  #versions: readonly UncomparedTable[] = [];

  /** `isSetupFixed` means that the setup leaves the same rows in every run, so they can be cached. */
  constructor(
    private readonly database: Database | undefined,
    private readonly isSetupFixed: boolean,
  ) {}

  /** Makes the next `afterSetup` read the rows again, because those that a fixed setup starts from have changed. */
  forgetSetup(): void {
    this.#isBeforeStale = true;
  }

  /** Records the state before the calls, and returns its rows. */
  async afterSetup(): Promise<Rows> {
    const { database } = this;
    if (!database) return {};
    if (!this.isSetupFixed || !this.#before || database.created.length > 0) await database.adopt();
    this.#afterSetup = database.created;
    this.#first ??= this.#afterSetup;
    this.#versions = await database.uncompared();
    if (!this.#before || this.#isBeforeStale || !this.isSetupFixed || this.#afterSetup.length > 0) this.#before = await database.rows();
    this.#isBeforeStale = false;
    return this.#before;
  }

  async afterCalls(steps: readonly Step[]): Promise<Pick<Run, 'steps' | 'before' | 'rows'>> {
    const { database } = this;
    if (!database) return { steps, before: {}, rows: {} };
    const rows = await database.rows();
    const rename = stableNames(this.#first ?? [], this.#afterSetup, database.created);
    for (const { name, primaryKey } of database.tables) {
      const [key, ...more] = primaryKey;
      if (key !== undefined && more.length === 0) this.keys[rename(name)] = key;
    }

    const written = steps.filter(({ store, effect }) => store === 'sql' && effect === 'write').map(({ label }) => label.split(' ')[1]);
    for (const table of await database.uncompared()) {
      const earlier = this.#versions.find(({ name }) => name === table.name);
      const isWritten = table.version === undefined ? written.includes(table.name.replace(/^.*:/, '')) : table.version !== earlier?.version;
      if (isWritten) this.uncompared.set(rename(table.name), table);
    }

    const renamed = (all: Rows): Rows => {
      const merged = new Map<string, Rows[string]>();
      for (const [name, list] of Object.entries(all)) merged.set(rename(name), (merged.get(rename(name)) ?? []).concat(list));
      return Object.fromEntries(merged);
    };
    return {
      steps: steps.map((step) => (step.store === 'sql' ? { ...step, label: rename(step.label) } : step)),
      before: renamed(this.#before ?? {}),
      rows: renamed(rows),
    };
  }
}
