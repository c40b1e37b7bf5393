/** Derives pairs from a test in which a call is rejected at a row-count limit: two calls race, starting one row below the limit. */
import { functionOf } from '../pairs';
import type { PairCandidate, PairDraft, RowsLoader, SubstitutedCall } from './candidate';
import { stateNamePattern, stringsOf } from './literals';
import { isId, type Row, type RowIndex, retargetReference } from './rows';
import { groupedBy, type Sample } from './samples';
import { transplant } from './transplant';

/**
 * Matches rejected calls with inserting calls that run the same check query. The rejection may come from the inserting function itself, or
 * from a separate one such as `can_create?`.
 */
export function limitCandidates(samples: readonly Sample[], refusals: readonly Sample[], rowsOf: RowsLoader): readonly PairCandidate[] {
  const inserting = samples.flatMap((writer) =>
    writer.checks.flatMap((check) => {
      const table = check.tables.find((name) => writer.writes.has(name) && !writer.alters.has(name));
      return table === undefined ? [] : [{ writer, check, table }];
    }),
  );
  const byCheck = new Map(groupedBy(inserting, ({ check }) => String(check.id)).map((group) => [group[0].check.id, group]));
  const found = refusals.flatMap((refusal) =>
    refusal.checks.flatMap(({ id }) =>
      groupedBy(byCheck.get(id) ?? [], ({ writer }) => writer.request).flatMap(([{ writer, check, table }]) => {
        // A query without `count` or `sum` may still check a limit, if Elixir code counts the results. Require two existing rows in that
        // case, since a rejection at one row is more likely a uniqueness check.
        const isLimit = rowsCountedTowardsLimit(refusal, table, rowsOf(refusal.call)).length > (check.counts ? 0 : 1);
        return isLimit ? [{ refusal, writer, table, rank: check.counts ? 0 : 2 }] : [];
      }),
    ),
  );
  const keyOf = ({ refusal, writer, table }: (typeof found)[number]) => `limit ${writer.request} ${table} ${refusal.call.refusal}`;
  return groupedBy(found, keyOf).map((group) => {
    const best = group.find(({ refusal, writer }) => functionOf(refusal.call) === functionOf(writer.call)) ?? group[0];
    return { key: keyOf(best), kind: 'limit', rank: best.rank, drafts: () => draftsOf(best.refusal, best.writer, best.table, rowsOf) };
  });
}

/**
 * Guesses which rows count towards the limit: those in `table` with the most foreign keys to the call's argument rows, except the argument
 * rows themselves.
 */
function rowsCountedTowardsLimit({ call }: Sample, table: string, rows: RowIndex): readonly Row[] {
  const named = rows.namedBy(call).map(({ row }) => row);
  const ids = new Set([...call.identifiers, ...named.map(({ id }) => id)]);
  const others = rows.inTable(table).filter((row) => !named.includes(row));
  const ties = others.map(({ parents }) => [...parents.values()].filter((id) => ids.has(id)).length);
  const most = ties.reduce((x, y) => Math.max(x, y), 0);
  return others.filter((_, index) => ties[index] === most);
}

function draftsOf(refusal: Sample, writer: Sample, table: string, rowsOf: RowsLoader): readonly PairDraft[] {
  const { call: start } = refusal;
  const rows = rowsOf(start);
  const without = (all: RowIndex) => rowsCountedTowardsLimit(refusal, table, all).slice(-1);
  const [gone] = without(rows);
  if (!gone) return [];

  /** Adds `mark` to name-like string arguments, so that a unique index does not reject the second call as a duplicate of the first. */
  const renamed = ({ call, substitution = new Map() }: SubstitutedCall, mark: string): SubstitutedCall => {
    const holders = (text: string) => rows.inTable(table).filter(({ values }) => [...values.values()].includes(text)).length;
    const isState = (text: string) => [...gone.values].some(([column, value]) => value === text && stateNamePattern.test(column));
    const keys = rowsOf(call)
      .namedBy(call)
      .flatMap(({ row, column }) => (column && row.table !== table ? [row.values.get(column)] : []));
    const names = stringsOf(call.argumentsText ?? '').filter(
      (text) => /[a-z]/i.test(text) && !isId(text) && !keys.includes(text) && holders(text) < 2 && !isState(text),
    );
    const marked = names.map((text) => [text, text.includes('@') ? mark + text : text + mark] as const);
    return { call, substitution: new Map([...substitution, ...marked]) };
  };

  const isRefusedItself = functionOf(start) === functionOf(writer.call);
  const moved = isRefusedItself ? new Map<string, string>() : transplant(writer, start, rowsOf)?.substitution;
  if (!moved) return [];
  const call = isRefusedItself ? start : writer.call;

  // Point the second call at the removed row's parents, e.g. at the user whose booking was removed. Arguments that already refer to one of
  // those parents, such as the event, stay unchanged.
  const owners = [...gone.parents.values()].flatMap((id) => rows.withId(id) ?? []);
  const references = rowsOf(call).namedBy(call);
  const named = references.map(({ row }) => rows.withId(moved.get(row.id ?? '') ?? row.id));
  const other = references.flatMap((reference, index) => {
    const owner = owners.find((row) => row.table === reference.row.table && !named.includes(row));
    return owner && !owners.some((row) => row === named[index]) ? retargetReference(reference, owner) : [];
  });
  const a = isRefusedItself ? { call } : renamed({ call, substitution: moved }, 'a');
  return [{ start, without, a, b: renamed({ call, substitution: new Map([...moved, ...other]) }, 'b') }];
}
