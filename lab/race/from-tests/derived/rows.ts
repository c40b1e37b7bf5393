/**
 * Indexes the database rows from before a recorded call: which ones its arguments refer to, their foreign keys, and how similar two rows
 * are.
 */

import { addToGroup } from '../../../../core/text/collections';
import type { Columns, Snapshot } from '../../../database/database';
import type { PostgresSnapshot } from '../../../database/postgres/sql';
import { idRange } from '../../../history/ids';
import type { CallEvent } from '../recording';
import { recordedRows, withValues } from '../setup-source';
import { stateNamePattern, stringsOf } from './literals';

export interface Row {
  /** The table name as used in SQL: `items`, `audit.events`. */
  readonly table: string;
  readonly values: ReadonlyMap<string, string | null>;
  /** The row's foreign keys: the referenced id, by column. */
  readonly parents: Map<string, string>;
  id?: string;
}

/** An argument that names a row: by its id, or by the value of a column such as `slug`. */
export interface Reference {
  readonly row: Row;
  readonly column?: string;
}

const keyColumnPattern = /(?:^|_)(?:id|uuid|key|code|slug|token|ref|reference|number|email|name|username|handle|login|sku)$/;
const maxReferences = 6;

export const isId = (text: string | null | undefined): boolean =>
  /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(text ?? '') || (Number(text) >= idRange.first && Number(text) < idRange.end);

const normalizeIdentifier = (name: string) => name.replaceAll('"', '').toLowerCase();

export const tableName = (name: string): string => normalizeIdentifier(name).replace(/^public\./, '');

export class RowIndex {
  readonly #tables = new Map<string, Row[]>();
  readonly #byId = new Map<string, Row>();
  readonly #byKey = new Map<string, Required<Reference>[]>();
  readonly #children = new Map<string, Row[]>();
  /** All rows, in snapshot order. */
  readonly #all: Row[] = [];

  constructor(
    private readonly snapshot: Snapshot,
    private readonly columns: Readonly<Record<string, Columns>>,
  ) {
    for (const { table, fields } of recordedRows(snapshot, columns))
      this.#all.push({
        table: tableName(table),
        values: new Map(fields.map(([name, value]) => [normalizeIdentifier(name), value])),
        parents: new Map(),
      });
    for (const row of this.#all) this.#identify(row, row.values.get('id'));
    // Without an `id` column, assume that the first column is the primary key. In a join table that column is a foreign key, which
    // `#identify` ignores because another row already has that id.
    for (const row of this.#all) if (!row.values.has('id')) this.#identify(row, [...row.values.values()][0]);
    for (const row of this.#all) this.#index(row);
  }

  #identify(row: Row, id: string | null | undefined): void {
    if (!id || !isId(id) || this.#byId.has(id)) return;
    row.id = id;
    this.#byId.set(id, row);
  }

  #index(row: Row): void {
    addToGroup(this.#tables, row.table, row);
    for (const [column, value] of row.values) {
      if (value === null || value === row.id) continue;
      if (isId(value) && (this.#byId.has(value) || column.endsWith('_id'))) {
        row.parents.set(column, value);
        addToGroup(this.#children, value, row);
      } else if (keyColumnPattern.test(column)) addToGroup(this.#byKey, value, { row, column });
    }
  }

  /** Returns a table's rows in storage order, which is roughly oldest first. */
  inTable(table: string): readonly Row[] {
    return this.#tables.get(table) ?? [];
  }

  withId(id: string | undefined): Row | undefined {
    return this.#byId.get(id ?? '');
  }

  childrenOf({ id = '' }: Row): readonly Row[] {
    return this.#children.get(id) ?? [];
  }

  namedBy({ identifiers, argumentsText }: CallEvent): readonly Reference[] {
    const byId = identifiers.flatMap((id) => this.#byId.get(id) ?? []);
    const byKey = [...new Set([...identifiers, ...stringsOf(argumentsText ?? '')])].flatMap((text) => {
      const [only, ...more] = this.#byKey.get(text) ?? [];
      return only && more.length === 0 && !byId.includes(only.row) && !/^\d{1,8}$/.test(text) ? [only] : [];
    });
    return [...byId.map((row) => ({ row })), ...byKey].slice(0, maxReferences);
  }

  /** The columns of each unique index of a table. */
  uniqueKeysOf(table: string): readonly (readonly string[])[] {
    const [, columns = []] =
      Object.values(this.columns)
        .flatMap((tables) => Object.entries(tables))
        .find(([name]) => tableName(name) === table) ?? [];
    const keys = new Map<string, string[]>();
    for (const column of columns)
      for (const index of column?.unique ?? []) addToGroup(keys, index, normalizeIdentifier(column?.name ?? ''));
    return [...keys.values()];
  }

  /** The snapshot without the `removed` rows and those that refer to them, and with each copy after its original. */
  edited(removed: readonly Row[], copies: ReadonlyMap<Row, Row> = new Map()): Snapshot {
    const gone = new Set(removed);
    for (const row of gone) for (const child of this.childrenOf(row)) gone.add(child);
    let index = 0;
    const newIds = [...copies.values()].flatMap(({ id }) => Number(id) || []);
    const parts = Object.entries(this.snapshot).map(([repo, text]) => {
      const contents: PostgresSnapshot = JSON.parse(text);
      const edit = (table: string, stored: string): readonly string[] => {
        const row = this.#all[index++] as Row;
        const copy = copies.get(row);
        if (gone.has(row)) return [];
        return copy ? [stored, withValues(stored, [...copy.values.values()], table, contents, this.columns[repo] ?? {})] : [stored];
      };
      const tables = Object.entries(contents.tables ?? {}).map(([name, list]) => [name, list.flatMap((row) => edit(name, row))] as const);
      const sequences = contents.sequences && advanceSequences(contents.sequences, newIds);
      return [repo, JSON.stringify({ ...contents, sequences, tables: Object.fromEntries(tables.filter(([, list]) => list.length > 0)) })];
    });
    return Object.fromEntries(parts);
  }
}

/** Moves PostgreSQL's sequences past the ids in their ranges. SQLite continues after the highest id by itself. */
function advanceSequences(sequences: NonNullable<PostgresSnapshot['sequences']>, ids: readonly number[]): PostgresSnapshot['sequences'] {
  const rangeOf = (id: number) => Math.floor(id / idRange.size);
  return Object.fromEntries(
    Object.entries(sequences).map(([name, state]) => {
      const passed = ids.filter((id) => id >= Number(state[0]) && rangeOf(id) === rangeOf(Number(state[0])));
      return [name, passed.length > 0 ? [String(Math.max(...passed)), true] : state];
    }),
  );
}

/** Abstracts a column value: a status, role or boolean is kept, NULL becomes `-` and anything else `+`. */
const abstractColumnValue = (column: string, value: string | null | undefined): string =>
  typeof value !== 'string' ? '-' : /^[tf]$/.test(value) || (stateNamePattern.test(column) && !isId(value)) ? value : '+';

export const abstractRowState = ({ table, values }: Row): string =>
  `${table}(${[...values].map(([column, value]) => abstractColumnValue(column, value))})`;

/** The distance that a different status, role or boolean adds between two rows. A NULL versus a non-NULL adds 1. */
export const stateMismatchDistance = 5;

export function rowStateDistance(x: Row, y: Row): number {
  let distance = 0;
  for (const [column, value] of x.values) {
    const states = [abstractColumnValue(column, value), abstractColumnValue(column, y.values.get(column))];
    if (states[0] !== states[1]) distance += states.every((state) => state === '-' || state === '+') ? 1 : stateMismatchDistance;
  }
  return distance;
}

const maxChildRows = 50;

/** Describes the rows in `tables` that refer to `row`. They are part of its state: a membership row makes a user an owner. */
export function childStatesOf(row: Row, rows: RowIndex, tables: ReadonlySet<string>): readonly string[] {
  const children = rows.childrenOf(row).filter(({ table }) => tables.has(table));
  const kindOf = ({ table, values }: Row) =>
    `${table}(${[...values].map(([column, value]) => abstractColumnValue(column, value)).filter((state) => state !== '-' && state !== '+')})`;
  return [...new Set(children.slice(-maxChildRows).map(kindOf))].sort();
}

export const symmetricDifferenceSize = (x: readonly string[], y: readonly string[]): number =>
  x.filter((item) => !y.includes(item)).length + y.filter((item) => !x.includes(item)).length;

/** Returns the substitution that makes an argument refer to the row `to` instead. */
export function retargetReference({ row, column }: Reference, to: Row): readonly (readonly [string, string])[] {
  const [old, value] = column === undefined ? [row.id, to.id] : [row.values.get(column), to.values.get(column)];
  return old && value && !/["\\#\p{C}]/u.test(value) ? [[old, value]] : [];
}
