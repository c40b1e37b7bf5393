/** Decides which recorded web requests to race. For the rest, racing the application call inside is equivalent and cheaper. */
import { tableName } from './derived/rows';
import { functionOf, parseSqlAccess, skipReason } from './pairs';
import type { CallEvent, RecordedEvent } from './recording';

export type Events = () => AsyncIterable<RecordedEvent> | Iterable<RecordedEvent>;

/**
 * The recorded events, filtered to plain calls, to requests, or to both. The two are paired separately, since a direct call would bypass
 * the checks and locks in the controller.
 */
export type RecordingViews = Readonly<Record<'all' | 'calls' | 'requests', () => AsyncIterable<RecordedEvent>>>;

/** The tables that a writing request reads and writes. */
interface Footprint {
  readonly action: string;
  readonly isEvent: boolean;
  readonly writes: readonly string[];
  readonly reads: readonly string[];
  /** The tables that the request reads before its last write, outside the call that makes that write. */
  readonly checks: readonly string[];
  /**
   * Whether the request is more than one writing call: no single call makes all its writes, or the web layer wraps the call in a
   * transaction or a condition.
   */
  readonly exceedsCall: boolean;
}

/**
 * Returns views of the recording without the requests that are not worth racing. `tables` are the database's tables. A read of any other
 * relation, such as a view, is assumed to depend on all of them.
 */
export async function chooseRequests(events: Events, tables: readonly string[]): Promise<RecordingViews> {
  const statements = new Map<number, readonly string[]>();
  const footprints = new Map<string, Footprint>();
  /** Maps the id of a request to the number of writes by the logged calls that ran inside the request's transactions. */
  const enclosed = new Map<string, number>();
  const footprintOf = (event: CallEvent) => footprint(event, statements, enclosed.has(event.request?.id ?? ''));
  const replayable = new Set<string>();
  for await (const event of events()) {
    if (event.type === 'statement') statements.set(event.id, parseSqlAccess(event.sql).tables.map(tableName));
    if (event.type !== 'call') continue;
    if (event.enclosedBy) enclosed.set(event.enclosedBy, (enclosed.get(event.enclosedBy) ?? 0) + event.writes);
    if (!event.request) continue;
    if (enclosed.has(event.request.id) && !skipReason(event)) replayable.add(event.request.id);
    if (event.writes > 0) footprints.set(JSON.stringify(footprintOf(event)), footprintOf(event));
  }

  const known = new Set(tables.map(tableName));
  const all = [...footprints.values()].filter(({ isEvent }) => !isEvent);
  const matters = (one: Footprint) =>
    one.exceedsCall ||
    one.checks.some((table) => one.writes.includes(table) || !known.has(table)) ||
    (!one.isEvent && all.some((other) => invalidatesCheck(other, one) || invalidatesCheck(one, other)));
  const raced = new Map([...footprints].filter(([, one]) => matters(one)));
  const actions = new Set([...raced.values()].map(({ action }) => action));

  async function* view(wanted: (event: CallEvent) => boolean): AsyncGenerator<RecordedEvent> {
    for await (const event of events()) {
      if (event.type !== 'call') yield event;
      // Drop a call inside a replayable request's transaction: without that transaction and its locks, it would fail in ways that
      // production cannot.
      else if (!wanted(event) || replayable.has(event.enclosedBy ?? '')) continue;
      else if (!event.request) yield event;
      else if (event.writes > 0 ? raced.has(JSON.stringify(footprintOf(event))) : actions.has(functionOf(event))) {
        const { id, ownWrites } = event.request;
        yield { ...event, request: { id, ownWrites: ownWrites + (replayable.has(id) ? (enclosed.get(id) ?? 0) : 0) } };
      }
    }
  }
  return { all: () => view(() => true), calls: () => view(({ request }) => !request), requests: () => view(({ request }) => !!request) };
}

/**
 * Whether `writer` writes a table that `checker` checked, and also reads a table that `checker` writes. With only the first condition, the
 * outcome equals running `checker` first. The second keeps a mere lookup of the logged-in user from making every request worth racing.
 */
function invalidatesCheck(writer: Footprint, checker: Footprint): boolean {
  return checker.checks.some((table) => writer.writes.includes(table)) && checker.writes.some((table) => writer.reads.includes(table));
}

function footprint(event: CallEvent, tablesOf: ReadonlyMap<number, readonly string[]>, hasTransaction: boolean): Footprint {
  const { statements, loads = [] } = event;
  const writing = statements.filter(({ wrote }) => wrote);
  const last = writing.at(-1);
  const before = statements.slice(0, last && statements.indexOf(last)).filter(({ call }) => !call || call !== last?.call);
  // Structs in the assigns count as reads: the replay reloads them, as a plug would.
  const read = (some: typeof statements) =>
    [...new Set([...loads.map(tableName), ...some.flatMap(({ id, wrote }) => (wrote ? [] : (tablesOf.get(id) ?? [])))])].sort();
  return {
    action: functionOf(event),
    isEvent: event.skipped === 'live-event',
    writes: event.tables.map(tableName).sort(),
    reads: read(statements),
    checks: read(before),
    exceedsCall:
      hasTransaction || !!event.isConditional || !!event.request?.ownWrites || writing.some(({ call }) => !call || call !== last?.call),
  };
}
