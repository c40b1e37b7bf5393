/** Chooses the pairs of recorded calls that are worth racing. Memory grows with the distinct pairs, not with the calls. */
import { withArity } from '../own-code';
import type { Derivation, WriteGroup } from '../scenario';
import { effectsOf, hasCommittedWrites } from './durable';
import type { CallEvent, RecordedEvent } from './recording';

/**
 * How a pair was formed:
 * - `self`: a writing call, twice. This includes a call that writes and returns an error, as when counting a failed login.
 * - `refused`: a writing call, and a later call in the same test that was rejected.
 * - `next`: a writing call, and the next writing call in the same test.
 * - The other kinds are built by varying recorded calls: see `derived/`.
 */
export type PairKind = 'self' | 'refused' | 'next' | Derivation;

export interface Pair {
  /** Equivalent pairs have the same key, which is stable across runs. */
  readonly key: string;
  readonly kind: PairKind;
  readonly a: CallEvent;
  readonly b: CallEvent;
  /** Set for a `limit` pair whose limit is not yet known: the maximum number of times to repeat `a` until it is rejected. */
  readonly repeats?: number;
  /** For an `edit` pair: whether the two operations are also paired as rivals. */
  readonly hasRival?: boolean;
}

export interface PairSelection {
  /** Sorted with the pairs most likely to fail first, and slow pairs last, in case the run ends early. */
  readonly pairs: readonly Pair[];
  readonly tests: number;
  readonly failedTests: number;
  readonly writingCalls: number;
  /** The writes of all logged calls, with equivalent calls merged into one group. */
  readonly writes: readonly WriteGroup[];
  /** The public functions that were running when a row changed: `Shop.buy`. */
  readonly writers: ReadonlySet<string>;
}

const maxStatements = 100;

/** Pairs with more statements per call than this rank last: a scenario's time grows with the square of that number. */
const slowPairStatements = 15;

interface SqlAccess {
  readonly verb: string;
  readonly tables: readonly string[];
}

export const functionOf = (call: CallEvent): string => `${call.module}.${call.function}`;

export const nameWithArityOf = (call: CallEvent): string => withArity(functionOf(call), call.arity);

export const displayTitleOf = (call: CallEvent): string =>
  call.check ? `${nameWithArityOf(call)} after ${call.check.name}/${call.check.arity}` : (call.route ?? nameWithArityOf(call));

export function parseSqlAccess(sql: string): SqlAccess {
  const tables = [...sql.matchAll(/\b(?:FROM|JOIN|INTO|UPDATE) ([\w".]+)/gi)].map(([, name = '']) =>
    name.replaceAll('"', '').toLowerCase(),
  );
  return { verb: /[a-z]+/i.exec(sql)?.[0].toUpperCase() ?? '', tables };
}

const isRefused = (call: CallEvent) => typeof call.refusal === 'string';
export const skipReason = (call: CallEvent) => call.skipped ?? (call.statementCount > maxStatements ? 'too-many-statements' : undefined);

/**
 * Selects and ranks the pairs to race. `read` loads a snapshot file. `knownWriters` names functions known to write to the database, such as
 * `Shop.buy`.
 */
export async function selectPairs(
  events: AsyncIterable<RecordedEvent> | Iterable<RecordedEvent>,
  read: (file: string) => string,
  knownWriters: readonly string[] = [],
): Promise<PairSelection> {
  const statements = new Map<number, SqlAccess>();
  const lastWrites = new Map<string, CallEvent>();
  const best = new Map<string, Pair>();
  const groups = new Map<string, WriteGroup>();
  const writers = new Set<string>();
  const counts = { tests: 0, failedTests: 0, writingCalls: 0 };

  const accesses = (call: CallEvent) =>
    call.statements.map(({ id, wrote, tables: changed }) => {
      const { verb = '', tables = [] } = statements.get(id) ?? {};
      return { verb, tables: [...tables, ...(changed ?? []).map((name) => name.toLowerCase())], wrote };
    });
  // Deduplicate statements, so that loops over two and three rows give the same scenario.
  const shapeOf = (call: CallEvent) => [...new Set(accesses(call).map(({ verb, tables }) => `${verb} ${tables[0] ?? ''}`))].join(',');
  const rowsOf = (call: CallEvent) => Object.values(call.snapshot).map(read).join();

  const touchesWrittenTable = (a: CallEvent, b: CallEvent) => {
    const written = accesses(a).flatMap(({ wrote, tables }) => (wrote ? tables : []));
    // A call may be rejected from the fields of a struct argument alone, without querying that struct's table.
    const loaded = isRefused(b) ? (b.loads ?? []).map((name) => name.toLowerCase()) : [];
    const touched = [...accesses(b).flatMap(({ tables }) => tables), ...loaded];
    return touched.some((table) => written.includes(table));
  };

  /** Whether `b` refers to a row inserted after `a` began. That row would be missing, since both calls start from the snapshot of `a`. */
  const needsLaterRow = (a: CallEvent, b: CallEvent) => {
    if (b.identifiers.length === 0) return false;
    const [before, after] = [rowsOf(a), rowsOf(b)];
    // A short number also occurs by chance in times and UUIDs, so match it only in a row's first column.
    const has = (rows: string, id: string) => (id.length < 9 ? [`"(${id},`, `"${id},`] : [id]).some((text) => rows.includes(text));
    return b.identifiers.some((id) => has(after, id) && !has(before, id));
  };

  /** Prefers the call with more external effects, which can reveal more, and then the smaller snapshot, which runs faster. */
  const isBest = (key: string, a: CallEvent) => {
    const other = best.get(key)?.a;
    return other === undefined || (effectsOf(a).length - effectsOf(other).length || other.size - a.size) > 0;
  };

  const keyOf = (call: CallEvent) => `${isRefused(call) ? `refused ${call.refusal}` : 'self'} ${displayTitleOf(call)} ${shapeOf(call)}`;

  const addWrites = (call: CallEvent) => {
    const key = keyOf(call);
    const { statements: count = 0, tables = [] } = groups.get(key) ?? {};
    const reason = skipReason(call) ?? 'refused';
    groups.set(key, {
      ...(call.caller && { caller: call.caller }),
      reason,
      name: nameWithArityOf(call),
      statements: count + (call.request?.ownWrites ?? call.writes),
      tables: [...new Set([...tables, ...call.tables])],
    });
    for (const name of call.writers) writers.add(name);
  };

  const addSelf = (call: CallEvent) => {
    const key = keyOf(call);
    if (!skipReason(call) && isBest(key, call)) best.set(key, { key, kind: 'self', a: call, b: call });
  };

  const addSuccessive = (a: CallEvent, b: CallEvent) => {
    if (skipReason(a) || skipReason(b) || (nameWithArityOf(a) === nameWithArityOf(b) && a.arguments === b.arguments)) return;
    const kind = isRefused(b) ? 'refused' : 'next';
    // Only one pair is kept per key. Give a rejection that ran no SQL its own key, so that mere input validation does not replace a
    // rejection that depends on the rows.
    const key = `${kind} ${a.route ?? nameWithArityOf(a)} ${b.route ?? nameWithArityOf(b)} ${b.refusal ?? ''}${b.statementCount === 0 ? ' by its arguments' : ''}`;
    if (isBest(key, a) && touchesWrittenTable(a, b) && !needsLaterRow(a, b)) best.set(key, { key, kind, a, b });
  };

  for await (const event of events) {
    if (event.type === 'statement') statements.set(event.id, parseSqlAccess(event.sql));
    else if (event.type === 'suite') {
      counts.tests += event.total - event.excluded - event.skipped;
      counts.failedTests += event.failures;
    } else {
      // Skip successful jobs that write no rows: they are recorded only so that crash testing can detect repeated external effects.
      if (event.job && event.writes === 0 && !isRefused(event)) continue;
      if (event.writes > 0) addWrites(event);
      const previous = lastWrites.get(event.test);
      if (previous) addSuccessive(previous, event);
      if (isRefused(event) && !hasCommittedWrites(event)) continue;
      if (event.request?.ownWrites !== 0) counts.writingCalls++;
      addSelf(event);
      if (!isRefused(event) && !event.isRoutine) rememberLast(lastWrites, event);
    }
  }

  const rank = ({ kind, a, b }: Pair) => {
    const readsFirst = accesses(a)[0]?.wrote === false;
    const promise = kind === 'refused' ? 0 : (readsFirst ? 1 : 3) + (kind === 'self' ? 0 : 1);
    return Math.max(a.statementCount, b.statementCount) > slowPairStatements ? promise + 5 : promise;
  };
  const canWrite = new Set([...writers, ...knownWriters]);
  const candidates = [...best.values()].filter(({ b }) => !b.mayBeReader || canWrite.has(functionOf(b)));
  const ranked = candidates.map((pair) => ({ pair, rank: rank(pair) }));
  ranked.sort((x, y) => x.rank - y.rank || (x.pair.key < y.pair.key ? -1 : 1));

  const pairs = ranked.map(({ pair }) => pair);
  const scenarios = new Map<string, readonly string[]>();
  for (const { key, a, b } of pairs)
    for (const group of new Set([a, b].map(keyOf))) scenarios.set(group, [...(scenarios.get(group) ?? []), key]);
  const writes = [...groups].map(([key, group]) => ({ ...group, scenarios: scenarios.get(key) ?? [] }));
  return { pairs, ...counts, writes, writers };
}

/** How many tests' last writing calls are remembered. Far more than ExUnit runs at once. */
const maxOpenTests = 1000;

function rememberLast(lastWrites: Map<string, CallEvent>, call: CallEvent): void {
  lastWrites.delete(call.test);
  lastWrites.set(call.test, call);
  const [oldest] = lastWrites.keys();
  if (oldest !== undefined && lastWrites.size > maxOpenTests) lastWrites.delete(oldest);
}
