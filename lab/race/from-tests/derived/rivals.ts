/**
 * Pairs operations that may exclude each other, such as accept and decline. They may come from different tests, so one call is rewritten to
 * use the other's rows.
 */
import type { PairCandidate, PairDraft, RowsLoader } from './candidate';
import { stateNamePattern } from './literals';
import { abstractRowState, stateMismatchDistance } from './rows';
import { groupedBy, minByCost, overlaps, type Sample } from './samples';
import { transplant } from './transplant';

const maxWritersPerTable = 40;
const maxStartStates = 4;

interface SampledOperation extends Pick<Sample, 'writes' | 'reads' | 'queries' | 'sets'> {
  readonly name: string;
  readonly isGuarded: boolean;
  /** Returns one sample per distinct state of the rows that the arguments refer to, up to `maxStartStates`. */
  starts(): readonly Sample[];
}

/**
 * Pairs operations of which each reads a table that the other writes. `samples` are calls that succeeded. `refused` returns whether the
 * sample's function rejected a call in some test.
 */
export function rivalCandidates(
  samples: readonly Sample[],
  refused: (sample: Sample) => boolean,
  rowsOf: RowsLoader,
): readonly PairCandidate[] {
  const readers = samples.filter((sample) => sample.reads.size > 0 && !isBookkeeping(sample));
  const requests = groupedBy(readers, ({ request }) => request).map((own) => operationOfSamples(own, refused(own[0]), rowsOf));
  requests.sort((x, y) => Number(setsState(y)) - Number(setsState(x)));
  const writers = requests.flatMap((request) => [...request.writes].map((table) => ({ table, request })));
  const kept = groupedBy(writers, ({ table }) => table).map((group) => group.slice(0, maxWritersPerTable));
  const byTable = new Map(kept.map((group) => [group[0]?.table, group.map(({ request }) => request)]));
  return [...new Set([...byTable.values()].flat())].flatMap((x) =>
    // Require that each operation reads a table that the other writes. Without that cycle, an interleaving is unlikely to differ from a
    // serial order.
    [...new Set([...x.reads].flatMap((table) => byTable.get(table) ?? []))].flatMap((y): PairCandidate[] => {
      if (x.name >= y.name || !overlaps(x.writes, y.reads)) return [];
      return [{ key: `rival ${x.name} ${y.name}`, kind: 'rival', rank: rankOf(x, y), drafts: () => draftsOf(x, y, rowsOf) }];
    }),
  );
}

/** Guesses from column and table names whether a call only does bookkeeping, such as resending a token or recording a visit. */
export function isBookkeeping({ writes, alters, sets }: Sample): boolean {
  const columns = [...sets].map((name) => name.slice(name.lastIndexOf('.') + 1));
  const isSet = (table: string) => [...sets].some((name) => name.startsWith(`${table}.`));
  return (
    columns.every((column) => /token|otp|nonce|^last_|(?:seen|_sent)_at$/.test(column)) &&
    [...writes].every((table) => isSet(table) || (!alters.has(table) && /(?:tokens|jobs)$/.test(table)))
  );
}

export function operationOfSamples(own: readonly [Sample, ...Sample[]], isGuarded: boolean, rowsOf: RowsLoader): SampledOperation {
  const all = (part: 'writes' | 'reads' | 'queries' | 'sets') => new Set(own.flatMap((sample) => [...sample[part]]));
  const statesOf = ({ call }: Sample) =>
    rowsOf(call)
      .namedBy(call)
      .map(({ row }) => abstractRowState(row))
      .join();
  let starts: readonly Sample[] | undefined;
  return {
    name: own[0].request,
    isGuarded,
    writes: all('writes'),
    reads: all('reads'),
    queries: all('queries'),
    sets: all('sets'),
    starts: () => {
      starts ??= groupedBy(own, statesOf)
        .slice(0, maxStartStates)
        .flatMap((group) => minByCost(group, ({ call }) => call.size) ?? []);
      return starts;
    },
  };
}

export const isStateColumn = (name: string) => stateNamePattern.test(name.slice(name.lastIndexOf('.') + 1)) || name.endsWith('_at');
const setsState = ({ sets }: SampledOperation) => [...sets].some(isStateColumn);

/** Ranks a pair of operations. Lower means more evidence that one causes the other to be rejected. */
function rankOf(x: SampledOperation, y: SampledOperation): number {
  const shared = [...x.sets].filter((column) => y.sets.has(column));
  if (shared.some(isStateColumn)) return 1;
  const checksOther = (one: SampledOperation, other: SampledOperation) => one.isGuarded && overlaps(one.queries, other.writes);
  if (shared.length > 0 || (setsState(x) && setsState(y)) || checksOther(x, y) || checksOther(y, x)) return 3;
  return setsState(x) || setsState(y) || (x.isGuarded && y.isGuarded) ? 4 : 5;
}

/**
 * Retargets each call's arguments to the other test's rows, and keeps the direction whose rows match better. If neither matches well, keeps
 * both: only a run shows in which one both calls succeed.
 */
export function draftsOf(x: SampledOperation, y: SampledOperation, rowsOf: RowsLoader): readonly PairDraft[] {
  const both = draftsInBothDirections(x, y, rowsOf);
  return both.slice(0, (both[0]?.distance ?? 0) < stateMismatchDistance ? 1 : 2);
}

/** Returns a draft on the rows of each operation, with the better match first. */
export function draftsInBothDirections(
  x: SampledOperation,
  y: SampledOperation,
  rowsOf: RowsLoader,
): readonly (PairDraft & { readonly distance: number })[] {
  const onto = (hosts: SampledOperation, guests: SampledOperation) => {
    const fits = hosts.starts().flatMap(({ call: host }) =>
      guests.starts().flatMap((guest) => {
        const found = transplant(guest, host, rowsOf);
        return found ? [{ ...found, host, guest: guest.call }] : [];
      }),
    );
    return minByCost(fits, ({ distance }) => distance) ?? [];
  };
  const both = [onto(x, y), onto(y, x)].flat().sort((p, q) => p.distance - q.distance);
  return both.map(({ host, guest, substitution, distance }) => ({
    distance,
    start: host,
    a: { call: host },
    b: { call: guest, substitution },
  }));
}
