/**
 * Finds the writes that requests make whatever they ask for, such as a key's "last used" or a new session. A few requests race each
 * such write. The others are judged by their remaining writes.
 */
import { tableName } from './derived/rows';
import { columnsSetBy, compareText } from './derived/samples';
import { hasCommittedWrites } from './durable';
import { displayTitleOf, parseSqlAccess, skipReason } from './pairs';
import type { CallEvent } from './recording';
import type { Events } from './requests';

/** A statement is routine if this many routes commit it in a request that should change nothing: a GET, or one that was refused. */
const minIdleRoutes = 4;

/** A writing statement after one sequence of reads of its table. Another sequence may race differently, as when it lacks a lock. */
interface Usage {
  readonly statement: number;
  readonly scope: Scope;
  /** The request that races it. */
  representative: CallEvent;
  /** How often all requests ran it outside a recorded call. */
  ownWrites: number;
}

const isGet = ({ requestText }: CallEvent): boolean => /^[\w.]+, :(?:get|head),/.test(requestText ?? '');

/** The requests that one request may stand for: those that ask for no change, all accepted ones, or the accepted ones of its route. */
type Scope = 'idle' | 'accepted' | 'route';

/** A statement that only saves a session in a GET may add to it in a POST, and do so differently in each route. */
function scopeOf(event: CallEvent, sql: string, followsRead: boolean): Scope {
  if (event.refusal || isGet(event)) return 'idle';
  const columns = columnsSetBy(sql);
  if (columns.some((column) => !/^last_|_at$/.test(column))) return 'route';
  // A new row that rests on no read has no update to lose.
  return parseSqlAccess(sql).verb === 'INSERT' && columns.length === 0 && !followsRead ? 'idle' : 'accepted';
}

const cheapestFirst = (x: CallEvent, y: CallEvent): number =>
  Number(!!x.refusal) - Number(!!y.refusal) ||
  x.statementCount - y.statementCount ||
  compareText(displayTitleOf(x), displayTitleOf(y)) ||
  (x.place?.line ?? 0) - (y.place?.line ?? 0);

/** Returns the events with routine writes removed from all requests but their representatives, which also count them for the coverage. */
export async function withoutRoutineWrites(events: Events): Promise<Events> {
  const usages = await routineUsages(events);
  if (usages.length === 0) return events;
  const routine = new Set(usages.map(({ statement }) => statement));
  return async function* () {
    for await (const event of events()) {
      const removed = event.type === 'call' ? event.statements.filter(({ id, wrote }) => wrote && routine.has(id)) : [];
      if (event.type !== 'call' || removed.length === 0 || skipReason(event)) {
        yield event;
        continue;
      }
      const isRoutine = event.writes === removed.length;
      if (!event.request) {
        yield { ...event, isRoutine };
        continue;
      }
      const represented = usages.filter(({ representative }) => representative.request?.id === event.request?.id);
      const remaining = Math.max(0, event.request.ownWrites - removed.filter(({ call }) => !call).length);
      const request = { ...event.request, ownWrites: represented.reduce((sum, { ownWrites }) => sum + ownWrites, remaining) };
      if (represented.length > 0) yield { ...event, request, isRoutine: isRoutine && represented.every(({ scope }) => scope !== 'route') };
      else if (!isRoutine || event.refusal || !isGet(event)) yield { ...without(removed, event), request };
    }
  };
}

function without(removed: CallEvent['statements'], event: CallEvent): CallEvent {
  const keptOf = (some: CallEvent['statements']) => some.filter((statement) => !removed.includes(statement));
  const statements = keptOf(event.statements);
  const writes = event.writes - removed.length;
  const isOnlyRoutine = (table: string) =>
    removed.some(({ tables }) => tables?.includes(table)) && !statements.some(({ wrote, tables }) => wrote && tables?.includes(table));
  return {
    ...event,
    statements,
    writes,
    tables: event.tables.filter((table) => !isOnlyRoutine(table)),
    routineTables: event.tables.filter(isOnlyRoutine),
    timeline: (event.timeline ?? []).map((moment) => ({ ...moment, after: keptOf(event.statements.slice(0, moment.after)).length })),
    refusal: event.refusal ?? (writes === 0 ? 'no write' : null),
  };
}

/**
 * The tables that a scenario need not compare, because its calls make only routine writes there. Otherwise a request that a unique index
 * refuses would seem to leave a trace, such as its session.
 */
export function routineTablesOf(a: CallEvent, b: CallEvent): readonly string[] {
  const tables = new Set([a, b].flatMap(({ routineTables = [] }) => routineTables));
  return [...tables].filter((table) => !a.tables.includes(table) && !b.tables.includes(table));
}

async function routineUsages(events: Events): Promise<readonly Usage[]> {
  const tablesOf = new Map<number, readonly string[]>();
  const sqlOf = new Map<number, string>();
  const idleRoutes = new Map<number, Set<string>>();
  const usages = new Map<string, Usage>();
  for await (const event of events()) {
    if (event.type === 'statement') {
      tablesOf.set(event.id, parseSqlAccess(event.sql).tables.map(tableName));
      sqlOf.set(event.id, event.sql.replace(/\s+/g, ' '));
    }
    if (event.type !== 'call' || !event.request || skipReason(event)) continue;
    for (const [index, { id, wrote, call }] of event.statements.entries()) {
      if (!wrote) continue;
      const alone = { ...event, statements: event.statements.map((other, at) => ({ ...other, wrote: at === index })) };
      if ((event.refusal || isGet(event)) && hasCommittedWrites(alone))
        idleRoutes.set(id, (idleRoutes.get(id) ?? new Set<string>()).add(displayTitleOf(event)));
      const [table = ''] = tablesOf.get(id) ?? [];
      const reads = event.statements.slice(0, index).filter((other) => !other.wrote && tablesOf.get(other.id)?.includes(table));
      const scope = scopeOf(event, sqlOf.get(id) ?? '', reads.length > 0);
      const key = `${id} ${!call} ${reads.map((read) => read.id)} ${scope === 'route' ? displayTitleOf(event) : scope}`;
      const usage = usages.get(key) ?? { statement: id, scope, representative: event, ownWrites: 0 };
      if (cheapestFirst(event, usage.representative) < 0) usage.representative = event;
      if (!call) usage.ownWrites++;
      usages.set(key, usage);
    }
  }
  return [...usages.values()].filter(({ statement }) => (idleRoutes.get(statement)?.size ?? 0) >= minIdleRoutes);
}
