/** Pairs a call with the same call on a similar row, as when two owners remove each other. */
import { checksum } from '../../../../core/text/checksum';
import type { PairCandidate, PairDraft, RowsLoader } from './candidate';
import {
  abstractRowState,
  childStatesOf,
  type Reference,
  type Row,
  type RowIndex,
  retargetReference,
  rowStateDistance,
  stateMismatchDistance,
  symmetricDifferenceSize,
} from './rows';
import { compareText, groupedBy, minByCost, overlaps, type Sample } from './samples';
import type { Substitution } from './substitution';

const maxRowsCompared = 20;
const maxSiblingsPerRequest = 4;

interface SiblingMatch {
  readonly key: string;
  readonly distance: number;
  readonly counts: boolean;
  readonly drafts: readonly PairDraft[];
}

/**
 * Returns up to `maxSiblingsPerRequest` pairs for each `Sample.request`. Each pairs a successful call with the same call on the most
 * similar other row of the same table. Calls that count or sum a table that they write come first.
 */
export function siblingCandidates(samples: readonly Sample[], rowsOf: RowsLoader): readonly PairCandidate[] {
  return groupedBy(samples, ({ request }) => request).flatMap((own) => {
    const found = own.flatMap((sample) => (overlaps(sample.reads, sample.writes) ? findSiblingMatches(sample, rowsOf) : []));
    const best = groupedBy(found, ({ key }) => key).flatMap((group) => minByCost(group, ({ distance }) => distance) ?? []);
    best.sort((x, y) => Number(y.counts) - Number(x.counts) || x.distance - y.distance || compareText(x.key, y.key));
    return best
      .slice(0, maxSiblingsPerRequest)
      .map(({ key, counts, drafts }): PairCandidate => ({ key, kind: 'sibling', rank: counts ? 0 : 2, drafts: () => drafts }));
  });
}

function findSiblingMatches(
  { call, request, reads, writes, alters, queries, checks }: Sample,
  rowsOf: RowsLoader,
): readonly SiblingMatch[] {
  const rows = rowsOf(call);
  const references = rows.namedBy(call);
  const looksAround = overlaps(queries, writes);
  const counts = checks.some((check) => check.counts && check.tables.some((table) => writes.has(table)));
  const found = references.flatMap((reference, index) => {
    const { row } = reference;
    // Calls that read only the row that they change cannot conflict on different rows.
    if (!looksAround && alters.has(row.table) && !references.some((other) => other !== reference && other.row.table === row.table))
      return [];
    const links = childStatesOf(row, rows, reads);
    const others = rowsToCompare(row, rows, references).flatMap((other) => {
      const distance = rowStateDistance(row, other) + 3 * symmetricDifferenceSize(links, childStatesOf(other, rows, reads));
      const isApart = symmetricDifferenceSize(relatedParentIds(row, rows, reads), relatedParentIds(other, rows, reads));
      return distance < 2 * stateMismatchDistance ? [{ other, distance: distance + Math.min(isApart, 4) }] : [];
    });
    const nearest = minByCost(others, ({ distance }) => distance);
    const substitution = nearest && swapSubstitution(reference, nearest.other, references, rows);
    if (!nearest || !substitution?.size) return [];
    const draft: PairDraft = { start: call, a: { call }, b: { call, substitution } };
    // Also try without the other similar rows: a rule such as "one must remain" can break only on the last two.
    const isNamed = (other: Row) => other === nearest.other || references.some((named) => named.row === other);
    const spare = others.flatMap(({ other, distance }) => (distance === nearest.distance && !isNamed(other) ? (other.id ?? []) : []));
    const lastTwo: PairDraft = { ...draft, without: (all) => spare.flatMap((id) => all.withId(id) ?? []) };
    const drafts = spare.length > 0 && looksAround && alters.size > 0 ? [draft, lastTwo] : [draft];
    const key = `sibling ${request} ${index} ${checksum([abstractRowState(row), ...links, counts].join())}`;
    return [{ key, distance: nearest.distance, counts, drafts, exchanged: JSON.stringify([...substitution].sort()) }];
  });
  return groupedBy(found, ({ exchanged }) => exchanged).map(([first]) => first);
}

/** Returns the rows of the same table to compare with `row`: those in the call's arguments, then the newest. */
function rowsToCompare(row: Row, rows: RowIndex, references: readonly Reference[]): readonly Row[] {
  const named = references.flatMap((reference) => (reference.row.table === row.table ? [reference.row] : []));
  return [...new Set([...named, ...rows.inTable(row.table).slice(-maxRowsCompared)])].filter((other) => other !== row);
}

/** Returns the ids of the parents of `row` and of its children's parents, such as a user's organization through a membership. */
function relatedParentIds(row: Row, rows: RowIndex, tables: ReadonlySet<string>): readonly string[] {
  const children = rows.childrenOf(row).filter(({ table }) => tables.has(table));
  return [...new Set([row, ...children.slice(-maxRowsCompared)].flatMap(({ parents }) => [...parents.values()]))].filter(
    (id) => id !== row.id,
  );
}

/**
 * Builds the substitution that swaps the referenced row with `sibling`, and the row's parents with the sibling's. If the arguments contain
 * both rows, `remove(ann, bob)` becomes `remove(bob, ann)`.
 */
function swapSubstitution(reference: Reference, sibling: Row, references: readonly Reference[], rows: RowIndex): Substitution {
  const pairs: (readonly [Row | undefined, Row | undefined])[] = [
    [reference.row, sibling],
    ...[...reference.row.parents].map(([column, id]) => [rows.withId(id), rows.withId(sibling.parents.get(column))] as const),
  ];
  const partners = new Map<Row, Row>();
  for (const [x, y] of pairs) if (x && y && x !== y && !partners.has(x) && !partners.has(y)) partners.set(x, y).set(y, x);
  return new Map(
    references.flatMap((named) => {
      const partner = partners.get(named.row);
      return partner ? retargetReference(named, partner) : [];
    }),
  );
}
