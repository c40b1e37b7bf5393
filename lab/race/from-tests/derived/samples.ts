/**
 * Keeps a few recorded calls for each function, sequence of statements and kind of arguments. It keeps those that sort first by test file
 * and line, so that the choice does not depend on the order in which the tests ran.
 */
import { checksum } from '../../../../core/text/checksum';
import { groupBy } from '../../../../core/text/collections';
import { displayTitleOf, parseSqlAccess, skipReason } from '../pairs';
import type { CallEvent, RecordedEvent } from '../recording';
import { distinguishingLiteralsOf } from './literals';
import { tableName } from './rows';

export interface Sample {
  readonly call: CallEvent;
  /**
   * Identifies the operation (not an HTTP request): the function, plus a hash of any arguments that select its behaviour, such as
   * `:accepted`. The arguments are hashed because this string appears in scenario ids.
   */
  readonly request: string;
  /** The tables in which the call changed rows. */
  readonly writes: ReadonlySet<string>;
  /** The subset of `writes` that the call changed with a statement other than INSERT. */
  readonly alters: ReadonlySet<string>;
  /** The tables that the call queries. */
  readonly queries: ReadonlySet<string>;
  /** The tables that the call queries other than by a single id. */
  readonly searches: ReadonlySet<string>;
  /** Whether the call takes a row lock or an advisory lock. */
  readonly locks: boolean;
  /** The tables that may affect the call's result: those that it queries or alters, or that its arguments were loaded from. */
  readonly reads: ReadonlySet<string>;
  /** The columns that the call updates, such as `orders.status`, except `updated_at` and `modified_at`. */
  readonly sets: ReadonlySet<string>;
  /** Whether several statements set the same column, as a loop over rows does. */
  readonly setsRepeatedly: boolean;
  /** The call's statements that wrote nothing. `id` is the statement's id in the log, and `counts` is whether it uses `count` or `sum`. */
  readonly checks: readonly { readonly id: number; readonly tables: readonly string[]; readonly counts: boolean }[];
}

const maxVariants = 8;
const maxCallsPerVariant = 8;

export const compareText = (x: string, y: string): number => (x < y ? -1 : Number(x > y));

const placeOf = ({ place }: CallEvent) => `${place?.path ?? '~'}:${String(place?.line ?? 0).padStart(6, '0')}`;

/** Returns the samples, sorted by `request` and then by test location. */
export async function sampleRecordedCalls(events: AsyncIterable<RecordedEvent> | Iterable<RecordedEvent>): Promise<readonly Sample[]> {
  const statements = new Map<number, string>();
  const kinds = new Map<string, Map<string, Map<string, CallEvent>>>();
  for await (const event of events) {
    if (event.type === 'statement') statements.set(event.id, event.sql.replace(/\s+/g, ' '));
    if (event.type !== 'call' || skipReason(event) || event.statementCount === 0) continue;
    const kind = `${displayTitleOf(event)} ${event.refusal ?? ''} ${[...new Set(event.statements.map(({ id }) => id))]}`;
    const variants = kinds.get(kind) ?? new Map<string, Map<string, CallEvent>>();
    const variant = distinguishingLiteralsOf(event.argumentsText ?? '', event.arity === null);
    const calls = variants.get(variant) ?? new Map<string, CallEvent>();
    if (event.size < (calls.get(placeOf(event))?.size ?? Number.POSITIVE_INFINITY)) calls.set(placeOf(event), event);
    kinds.set(kind, keepSmallestKeys(variants.set(variant, keepSmallestKeys(calls, maxCallsPerVariant)), maxVariants));
  }
  const samples = [...kinds.values()].flatMap((variants) =>
    [...variants].flatMap(([variant, calls]) => [...calls.values()].map((call) => sampleOf(call, variant, statements))),
  );
  const sqlOf = ({ call }: Sample) => call.statements.map(({ id }) => statements.get(id)).join();
  return samples.sort(
    (x, y) => compareText(x.request, y.request) || compareText(placeOf(x.call), placeOf(y.call)) || compareText(sqlOf(x), sqlOf(y)),
  );
}

function keepSmallestKeys<T>(map: Map<string, T>, most: number): Map<string, T> {
  for (const key of map.size > most ? [...map.keys()].sort().slice(most) : []) map.delete(key);
  return map;
}

function sampleOf(call: CallEvent, variant: string, statements: ReadonlyMap<number, string>): Sample {
  const ran = [...new Map(call.statements.map((statement) => [`${statement.id} ${statement.wrote}`, statement])).values()].map(
    ({ id, wrote, tables: changed }) => {
      const sql = statements.get(id) ?? '';
      const { verb, tables } = parseSqlAccess(sql);
      const named = tables.map(tableName);
      const written = wrote ? (changed?.length ? changed.map(tableName) : named.slice(0, 1)) : [];
      return { id, sql, verb, written, queried: wrote ? named.slice(1) : named };
    },
  );
  const alters = ran.flatMap(({ verb, written }) => (verb === 'INSERT' ? [] : written));
  const queries = ran.flatMap(({ queried }) => queried);
  const sets = ran.flatMap(({ id, sql, written: [table] }) => {
    const columns = table ? columnsSetBy(sql).map((column) => `${table}.${column}`) : [];
    return call.statements.flatMap((statement) => (statement.id === id && statement.wrote ? columns : []));
  });
  return {
    call,
    request: variant === '' ? displayTitleOf(call) : `${displayTitleOf(call)} ${checksum(variant)}`,
    writes: new Set(ran.flatMap(({ written }) => written)),
    alters: new Set(alters),
    queries: new Set(queries),
    searches: new Set(ran.flatMap(({ sql, queried }) => (isSelectById(sql) ? queried.slice(1) : queried))),
    locks: ran.some(({ sql }) => /FOR (?:NO KEY )?UPDATE|advisory_/i.test(sql)),
    reads: new Set([...queries, ...alters, ...(call.loads ?? []).map(tableName)]),
    sets: new Set(sets),
    setsRepeatedly: new Set(sets).size < sets.length,
    checks: ran.flatMap(({ id, sql, written, queried }) =>
      written.length === 0 ? [{ id, tables: queried, counts: /\b(?:count|sum)\(/i.test(sql) }] : [],
    ),
  };
}

const isSelectById = (sql: string): boolean => /^SELECT /i.test(sql) && /[. (]"?id"? = [$?]/.test(sql);

export function columnsSetBy(sql: string): readonly string[] {
  const [assignments = ''] = sql.split(/ SET /i, 2)[1]?.split(/ (?:WHERE|FROM|RETURNING) /i, 1) ?? [];
  const columns = assignments.split(',').flatMap((part) => /^ ?"?(\w+)"? ?=/.exec(part)?.[1]?.toLowerCase() ?? []);
  return columns.filter((column) => !/^(?:updated|modified)_at$/.test(column));
}

export const overlaps = (x: ReadonlySet<string>, y: ReadonlySet<string>): boolean => [...x].some((item) => y.has(item));

export function groupedBy<T>(items: readonly T[], keyOf: (item: T) => string): readonly (readonly [T, ...T[]])[] {
  return [...groupBy(items, keyOf).values()];
}

/** Returns the item with the lowest cost, or the first of several. */
export function minByCost<T>(items: readonly T[], costOf: (item: T) => number): T | undefined {
  const costs = items.map(costOf);
  return items[costs.indexOf(costs.reduce((least, cost) => Math.min(least, cost), Number.POSITIVE_INFINITY))];
}
