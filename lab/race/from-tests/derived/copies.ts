/**
 * Pairs a call with the same call on a copy of a row that its arguments refer to: the last two lines of an order, or another user with the
 * same voucher.
 */
import type { PairCandidate, PairDraft, RowsLoader } from './candidate';
import { copyRows } from './copy-rows';
import { abstractRowState, type Row, type RowIndex, retargetReference } from './rows';
import { groupedBy, minByCost, overlaps, type Sample } from './samples';

const maxCopiesPerRequest = 2;
const maxChildRows = 10;

/**
 * Returns up to `maxCopiesPerRequest` pairs for each `Sample.request`, best `rankOf` first. Each pairs a call with the same call on a
 * copied row. `samples` are calls that succeeded.
 */
export function copiedRowCandidates(samples: readonly Sample[], rowsOf: RowsLoader): readonly PairCandidate[] {
  const deciding = samples.filter(({ reads, writes, searches }) => overlaps(reads, writes) && (searches.size > 0 || reads.size > 1));
  return groupedBy(deciding, ({ request }) => request).flatMap((own) => {
    const found = own.flatMap((sample) => {
      const rows = rowsOf(sample.call);
      return rows.namedBy(sample.call).flatMap(({ row }, index) => {
        const rank = rankOf(row, sample, rows);
        if (rank === undefined) return [];
        const key = `copy ${sample.request} ${row.table}`;
        // Prefer the call that writes the most tables. It probably took the branch for the last remaining row, such as closing an order
        // after its last line ships.
        const cost = peersOf(row, sample, rows).length - 100 * sample.writes.size;
        return [{ key, kind: 'copy' as const, rank, cost, drafts: () => draftsOf(sample, index, rowsOf(sample.call)) }];
      });
    });
    const best = groupedBy(found, ({ key }) => key).flatMap((group) => minByCost(group, ({ cost }) => cost) ?? []);
    return best.sort((x, y) => x.rank - y.rank).slice(0, maxCopiesPerRequest);
  });
}

/**
 * Returns the child rows that the call reads and that must be copied with `row`, such as a user's wallet. Excludes rows that the arguments
 * refer to, and tables whose only writes are inserts, since the call may count those rows against a shared limit.
 */
function childRowsToCopy(row: Row, { call, reads, writes, alters }: Sample, rows: RowIndex): readonly Row[] {
  const named = rows.namedBy(call).map((reference) => reference.row);
  const isNeeded = ({ table }: Row) => reads.has(table) && table !== row.table && (alters.has(table) || !writes.has(table));
  return rows.childrenOf(row).filter((child) => isNeeded(child) && !named.includes(child));
}

/**
 * Ranks the pair of one call on `row` and one on its copy. Lower is more likely to fail. Returns `undefined` if the row is unsuitable for
 * copying, or if the pair would probably find no more than two calls on the same row.
 */
function rankOf(row: Row, sample: Sample, rows: RowIndex): number | undefined {
  const { call, reads, writes, alters, searches, sets, locks } = sample;
  const belongings = childRowsToCopy(row, sample, rows);
  const named = rows.namedBy(call).map((reference) => reference.row);
  // Do not copy an owner or a tenant: the row that the call changes would still belong to the original.
  const isOwner = rows.childrenOf(row).some((child) => named.includes(child) && alters.has(child.table));
  if (row.id === undefined || belongings.length > maxChildRows || isOwner) return undefined;
  const copied = new Set([row, ...belongings].map(({ table }) => table));
  const hasContext = named.length > 1 || [row, ...belongings].some(({ parents }) => [...parents.values()].some((id) => id !== row.id));
  if (alters.has(row.table) && searches.has(row.table) && (hasContext || sample.checks.some(({ counts }) => counts))) return 0;

  const shared = [...writes].filter((table) => (copied.has(table) ? hasContext && searches.has(table) : reads.has(table)));
  if (shared.length === 0 || !(hasContext || overlaps(new Set(shared), searches))) return undefined;
  // A copy is worth racing if it gets around a protection that stops two calls on the same row. That may be a lock or a conditional update
  // on the row (rank 1), or a unique index on a foreign key to the row (rank 2).
  if (overlaps(copied, alters) || locks) return 1;
  const storesReference = [...writes].some((table) => !alters.has(table)) || [...sets].some((column) => /_(?:id|by)$/.test(column));
  return storesReference && hasContext ? 2 : undefined;
}

/**
 * Returns the other rows with the same state as `row` and a common parent, such as an order's other unshipped lines. The caller removes
 * them, so that `row` and its copy are the last two. Empty unless the call both searches and modifies the table.
 */
function peersOf(row: Row, { call, alters, searches }: Sample, rows: RowIndex): readonly Row[] {
  if (!alters.has(row.table) || !searches.has(row.table)) return [];
  const named = rows.namedBy(call).map((reference) => reference.row);
  const state = abstractRowState(row);
  const isRelated = (other: Row) => [...row.parents].some(([column, id]) => other.parents.get(column) === id);
  return rows.inTable(row.table).filter((other) => !named.includes(other) && isRelated(other) && abstractRowState(other) === state);
}

function draftsOf(sample: Sample, index: number, rows: RowIndex): readonly PairDraft[] {
  const { call } = sample;
  const references = rows.namedBy(call);
  const row = references[index]?.row;
  const copies = row && copyRows([row, ...childRowsToCopy(row, sample, rows)], rows, references, sample);
  if (!row || !copies) return [];
  const substitution = new Map(
    [...copies].flatMap(([original, copy]) =>
      [{ row: original }, ...references.filter((named) => named.row === original)].flatMap((named) => retargetReference(named, copy)),
    ),
  );
  return [{ start: call, snapshot: rows.edited(peersOf(row, sample, rows), copies), a: { call }, b: { call, substitution } }];
}
