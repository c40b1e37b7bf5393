/** Maps ids into the lab's id ranges for tables whose sequence could not be moved there. */
import { idRange } from '../history/ids';
import type { Row, Table } from './database';

/**
 * The oracles recognise a number as an id if it lies in `idRange`. The `unmoved` tables still generate small ids, so this shifts those ids,
 * and foreign keys to them, into blocks at the end of that range.
 */
export function withIdsInRange({ name, primaryKey, foreignKeys }: Table, rows: readonly Row[], unmoved: readonly string[]): readonly Row[] {
  const shifts = [{ columns: primaryKey, table: name }, ...foreignKeys].flatMap(({ columns: [column, ...more], table }) =>
    column !== undefined && more.length === 0 && unmoved.includes(table)
      ? [[column, idRange.end - (unmoved.indexOf(table) + 1) * idRange.size] as const]
      : [],
  );
  if (shifts.length === 0) return rows;
  const shifted = (row: Row) =>
    shifts.flatMap(([column, start]) => (/^\d{1,6}$/.test(row[column] ?? '') ? [[column, String(start + Number(row[column]))]] : []));
  return rows.map((row) => ({ ...row, ...Object.fromEntries(shifted(row)) }));
}
