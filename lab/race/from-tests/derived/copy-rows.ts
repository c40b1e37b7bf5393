/** Copies recorded rows, with new ids and with other values where a unique index or a lookup needs them. */
import { createHash } from 'node:crypto';
import { stateNamePattern } from './literals';
import { isId, type Reference, type Row, type RowIndex } from './rows';
import type { Sample } from './samples';

/** Matches columns that applications use as lookup keys even without a unique index. */
const naturalKeyPattern = /^(?:uuid|code|slug|token|reference|email|username|handle|login|sku)$/;

/**
 * Maps each row to its copy, including parents that must be copied to satisfy a unique index. Returns `undefined` if a unique index cannot
 * be satisfied.
 */
export function copyRows(
  originals: readonly Row[],
  rows: RowIndex,
  references: readonly Reference[],
  { reads, writes }: Pick<Sample, 'reads' | 'writes'>,
): ReadonlyMap<Row, Row> | undefined {
  const copies = new Map<Row, Row>();
  const ids = new Map<string | null, string>();

  function unusedValue({ table, values }: Row, column: string): string | undefined {
    const all = [...rows.inTable(table), ...copies.values()];
    const taken = new Set(all.flatMap((other) => (other.table === table ? other.values.get(column) : [])));
    let value = values.get(column) ?? undefined;
    while (value !== undefined && taken.has(value)) value = differentValueFor(value);
    return value;
  }

  function copy(row: Row): boolean {
    const [key = ''] = [...row.values].find(([, value]) => value === row.id) ?? [];
    const id = unusedValue(row, key);
    if (row.id && id) ids.set(row.id, id);
    const values = new Map([...row.values].map(([column, value]) => [column, ids.get(value) ?? value]));
    copies.set(row, { ...row, values, ...(id && { id }) });

    const vary = (column: string): boolean => {
      const value = row.parents.has(column) || stateNamePattern.test(column) ? undefined : unusedValue(row, column);
      if (value !== undefined) values.set(column, value);
      return value !== undefined;
    };
    // Satisfies a unique index by copying a parent outside the `kept` tables: a second order line needs another product, but the same
    // order.
    const varyParent = (column: string, kept: ReadonlySet<string>): boolean => {
      const parent = rows.withId(row.parents.get(column));
      if (!parent || kept.has(parent.table) || !(copies.has(parent) || copy(parent))) return false;
      values.set(column, copies.get(parent)?.id ?? null);
      return true;
    };
    for (const column of values.keys())
      if (column !== key && (naturalKeyPattern.test(column) || references.some((named) => named.row === row && named.column === column)))
        vary(column);
    return rows.uniqueKeysOf(row.table).every((columns) => {
      if (columns.some((column) => values.get(column) === null || values.get(column) !== row.values.get(column))) return true;
      const lastFirst = [...columns].reverse();
      return lastFirst.some(vary) || [reads, writes].some((kept) => lastFirst.some((column) => varyParent(column, kept)));
    });
  }

  return originals.every((row) => copies.has(row) || copy(row)) ? copies : undefined;
}

const dayMs = 86_400_000;

/** Another value of the same type. Undefined for a boolean, an array or JSON. */
function differentValueFor(value: string): string | undefined {
  if (/^\d+$/.test(value)) return String(BigInt(value) + 1n).padStart(value.length, '0');
  if (isId(value) || /^\\x[\da-f]{8,}$/.test(value)) return value.slice(0, -8) + createHash('md5').update(value).digest('hex').slice(0, 8);
  const date = /^\d{4}-\d\d-\d\d/.test(value) ? Date.parse(value.slice(0, 10)) : Number.NaN;
  if (!Number.isNaN(date)) return new Date(date + dayMs).toISOString().slice(0, 10) + value.slice(10);
  if (/^(?:[tf]$|[[{(])/.test(value)) return undefined;
  // Add a digit, so that the value stays the same if the application converts its case.
  return value.includes('@') ? value.replace('@', '2@') : `${value}2`;
}
