/** Rewrites the arguments of a call (the guest) to refer to the rows of a call from another test (the host). */
import type { CallEvent } from '../recording';
import type { RowsLoader } from './candidate';
import { stringsOf } from './literals';
import { childStatesOf, isId, type Row, retargetReference, rowStateDistance, stateMismatchDistance, symmetricDifferenceSize } from './rows';
import { minByCost, type Sample } from './samples';
import type { Substitution } from './substitution';

export interface Transplant {
  readonly substitution: Substitution;
  /** How much the host's rows differ from the guest's original rows. */
  readonly distance: number;
}

const maxRowsCompared = 20;

/**
 * Maps the guest's rows to the host's most similar ones. Returns `undefined` if the guest refers by id to a row of a table that is empty in
 * the host's snapshot.
 */
export function transplant({ call: guest, reads, alters }: Sample, host: CallEvent, rowsOf: RowsLoader): Transplant | undefined {
  const [own, rows] = [rowsOf(guest), rowsOf(host)];
  const references = own.namedBy(guest);
  const hosts = rows.namedBy(host).map(({ row }) => row);
  const related = hosts.flatMap((row) => [
    ...[...row.parents.values()].flatMap((id) => rows.withId(id) ?? []),
    ...rows.childrenOf(row).slice(-maxRowsCompared),
  ]);
  const partners = new Map<Row, Row>();
  const isTaken = (row: Row) => [...partners.values()].includes(row);
  const unlikeness = (from: Row, to: Row) =>
    rowStateDistance(from, to) + symmetricDifferenceSize(childStatesOf(from, own, reads), childStatesOf(to, rows, reads));

  /** Maps `from` to `to`, and their parents recursively: one offer's seller maps to the other offer's seller. */
  const assign = (from: Row, to: Row): void => {
    partners.set(from, to);
    for (const [column, id] of from.parents) {
      const [x, y] = [own.withId(id), rows.withId(to.parents.get(column))];
      if (x && y && x.table === y.table && !partners.has(x)) assign(x, y);
    }
  };

  let distance = 0;
  for (const { row, column } of [...references].sort((x, y) => Number(alters.has(y.row.table)) - Number(alters.has(x.row.table)))) {
    // Prefer rows in the host's arguments, then their parents and children. If the guest modifies the table, this outweighs similarity,
    // since the calls must modify the same row to conflict.
    const remoteness = (other: Row) => (hosts.includes(other) ? 0 : related.includes(other) ? 1 : 2) * (alters.has(row.table) ? 100 : 1);
    const pool = [...hosts, ...related, ...rows.inTable(row.table).slice(-maxRowsCompared)].filter(({ table }) => table === row.table);
    const partner =
      partners.get(row) ?? minByCost(pool, (other) => unlikeness(row, other) + remoteness(other) + (isTaken(other) ? 1000 : 0));
    if (!partner && column === undefined) return undefined;
    if (!partner) continue;
    distance += unlikeness(row, partner) + Number(!hosts.includes(partner) && !related.includes(partner));
    assign(row, partner);
  }

  // Replace the guest's nth token argument with the host's nth. A token identifies a row too, but cannot be found in the snapshot if only
  // its hash is stored.
  const [tokens = [], hostTokens = []] = [guest, host].map(({ argumentsText }) =>
    stringsOf(argumentsText ?? '').filter((text) => /^[\w+/=.-]{20,}$/.test(text) && !isId(text)),
  );
  const substitution = new Map([
    ...tokens.flatMap((token, index) => (hostTokens[index] ? [[token, hostTokens[index]] as const] : [])),
    ...[...partners].flatMap(([row, partner]) => retargetReference({ row }, partner)),
    ...references.flatMap((reference) =>
      partners.has(reference.row) ? retargetReference(reference, partners.get(reference.row) as Row) : [],
    ),
  ]);
  return { substitution, distance: distance + 4 * stateMismatchDistance * tokens.filter((token) => !substitution.has(token)).length };
}
