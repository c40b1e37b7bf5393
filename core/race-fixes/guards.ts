/** Decides in which function a racing call must lock a row, and how that function identifies the row. */

import type { ExprInFile } from '../analysis/calls/references';
import { isRepoCall } from '../analysis/stores/store-calls';
import { type Binding, bindingCreatedBy, bindingOf, bindingsUsedIn, usesOf } from '../analysis/values/bindings';
import { dependenciesInFileOf, onlyCallOf, precedes } from '../analysis/values/data-flow';
import { wholeValueVariables } from '../analysis/values/pattern-matching';
import { ancestorsOf, exprsIn, type FileFacts, firstFound, parentOf, textOf } from '../elixir/facts';
import { type Call, descendants, type Expr, isEnumeration, statementsOf } from '../elixir/ir';
import type { ObservedStep } from '../lab/race-evidence';
import { argumentsOf, fieldSetInMemory } from '../rules/race/analysis/row-history';
import { transactionAround } from '../rules/race/edits/locking/effects';
import { forbidsRowLock } from '../rules/race/edits/locking/query';
import { definitionCalled } from '../rules/race/edits/locking/scope';
import { distinctBy } from '../text/collections';
import { isOneOf } from '../text/one-of';
import { contains } from '../text/positions';
import { hasOnlyUpdatingCallers } from './callers';
import { advisoryLockTarget, isByKey, isRead, isWrite, keyConditionsOf, parentTableOf, stepsAfter, writesTo } from './conflicts';
import { earlierReloadsIn, listedFields, readsUnderLock } from './earlier-locks';
import { firstInMulti, opensTransaction } from './observed-transactions';
import { type CallPathLink, lastSharedIndex } from './paths';
import {
  callsLeadingTo,
  changedFieldsOf,
  columnAccessesOf,
  comparedKeyOf,
  comparesOnlyRanges,
  isLiteral,
  isPreload,
  type RowKey,
  readsIn,
  type Trace,
  type TraceFrame,
  tableOfBinding,
  tableOfParameter,
  tableOfValue,
} from './rows';
import { isOnReplica } from './scene';

export type LockStrategy =
  /** Clause heads match on the parameters at `indexes`, so those rows are reloaded with a lock before the clauses run. */
  | { readonly by: 'heads'; readonly indexes: readonly number[] }
  | { readonly by: 'reload'; readonly rows: readonly Binding[] }
  /** An earlier fix reloads the row, but its `lists` lack fields of this race. */
  | { readonly by: 'earlier reload'; readonly lists: readonly Expr[] }
  /** The query that reads the row takes the lock. The query may be in a callee. */
  | { readonly by: 'read'; readonly file: FileFacts; readonly read: Call }
  /** A new query locks the row by key, before the reads that it protects. `narrowing` are further foreign keys that the call filters on. */
  | {
      readonly by: 'key';
      readonly column: string;
      readonly keys: readonly RowKey[];
      readonly isList: boolean;
      readonly narrowing: readonly { readonly column: string; readonly key: RowKey }[];
    }
  /** A callee takes the lock, and has its own `LockGuard`. */
  | { readonly by: 'callee' }
  /** An advisory lock, for when there is no row to lock. */
  | { readonly by: 'name'; readonly table: string; readonly key: RowKey | undefined };

/** A planned lock, and the function on the call path to the write that takes it. */
export interface LockGuard extends TraceFrame {
  readonly table: string;
  readonly lock: LockStrategy;
  /** The expressions of that function that must run under the lock. */
  readonly operations: readonly Expr[];
  /** Whether a caller on the observed path opens a transaction, or will after the edit. */
  readonly isInTransaction: boolean;
  readonly spansLoop: boolean;
  /** The tables that are read under the lock. */
  readonly reads: readonly string[];
}

/**
 * Plans a guard for each place where the call writes after a stale read. An entry is undefined if no guard can be built there. With
 * `isWide`, the lock also covers stale reads that are unrelated to `table`.
 */
export function planGuardsForCall(trace: Trace, table: string, isWide: boolean): readonly (LockGuard | undefined)[] {
  const placesOf = (write: ObservedStep) => trace.pathTo(write).map((link) => link.call.range.end);
  const writes = distinctBy(unprotectedWrites(trace, table), (write) => placesOf(write).join());
  return writes.flatMap<LockGuard | undefined>((write) => guardsForWrite(trace, table, write, isWide));
}

/** Whether the step writes a table that the other call reads. */
const isContended = ({ other }: Trace, step: ObservedStep): boolean =>
  isWrite(step) && other.steps.some((each) => isRead(each) && each.tables.includes(step.tables[0] ?? ''));

/** Whether the step reads `table`, or filters on a foreign key to it. With `advisoryLockTarget`, every read counts. */
const isRelatedRead = ({ evidence }: Trace, read: ObservedStep, table: string): boolean =>
  table === advisoryLockTarget || read.tables[0] === table || keyConditionsOf(read).some((each) => parentTableOf(each, evidence) === table);

/** Returns the writes that need a lock: the updates and deletes in `table`, or else one write that follows the stale read. */
function unprotectedWrites(trace: Trace, table: string): readonly ObservedStep[] {
  const { call, staleReads: stale } = trace;
  const first = stale.find((read) => isRelatedRead(trace, read, table)) ?? stale[0];
  const later = first ? stepsAfter(first, call) : [];
  const own = call.steps.filter((step) => writesTo(step, table) && step.does !== 'insert');
  // A call that writes the row before any stale read needs no guard: the write itself waits for the lock.
  if (!first || (own[0] && !stale.some((read) => stepsAfter(read, call).includes(own[0] as ObservedStep)))) return [];
  const isHeld = (step: ObservedStep) => step.does === 'lock' && step.isInTransaction && step.tables[0] === table;
  if (call.steps.slice(0, call.steps.indexOf(first) + 1).some(isHeld) || readsUnderLock(trace, first, table)) return [];

  if (own.length > 0) return own;
  const write = later.find((step) => isContended(trace, step)) ?? later.find(isWrite);
  return write ? [write] : [];
}

/** Returns an empty list if the write needs no guard, and undefined if none can be built. */
function guardsForWrite(trace: Trace, table: string, write: ObservedStep, isWide: boolean): LockGuard | readonly LockGuard[] | undefined {
  const { call, staleReads: stale, pathTo } = trace;
  const path = pathTo(write);
  const locking = path.find((frame) => earlierReloadsIn(frame, table).length > 0);
  if (locking) {
    const lacksField = (list: Expr) => changedFieldsOf(locking, table).some((field) => !listedFields(list).includes(field));
    const lists = earlierReloadsIn(locking, table).flatMap(({ args: [, list] }) => (list?.kind === 'list' && lacksField(list) ? list : []));
    const lock = { by: 'earlier reload', lists } as const;
    return lists.length > 0 ? { ...locking, table, lock, operations: [], isInTransaction: true, spansLoop: false, reads: [] } : [];
  }
  const before = stale.filter((read) => !read.argument && stepsAfter(read, call).includes(write));
  // Deleting a row that was passed in, with no stale read before it, needs no lock.
  if (before.length === 0 && write.does === 'delete') return [];
  const others = before.filter((read) => !readsOnlyLockedRow(trace, read, table));
  const covered = isWide ? others : others.filter((read) => isRelatedRead(trace, read, table)).slice(-1);
  const ends = [write, ...stepsAfter(write, call).filter((step) => isContended(trace, step))];
  const ownReads = before.filter((read) => readsOnlyLockedRow(trace, read, table));
  const sites = path.map((frame) => ({ ...frame, table, write, ends, covered, ownReads }));
  return chooseGuardAmongSites(sites) ?? guardsWithLockInCallee(covered[0] && sites[lastSharedIndex(pathTo(covered[0]), path)]);
}

/** Whether the step reads `table` and joins no table that the other call writes. Reloading the row can replace such a read. */
const readsOnlyLockedRow = ({ other }: Trace, { tables: [first, ...joined] }: ObservedStep, table: string): boolean =>
  first === table && !joined.some((name) => other.steps.some((step) => writesTo(step, name)));

/** A function on the call path to the write, as a possible place for the lock. */
interface LockSite extends TraceFrame {
  readonly table: string;
  readonly write: ObservedStep;
  /** The write, and later writes to tables that the other call reads. */
  readonly ends: readonly ObservedStep[];
  /** The reads that have to run under the lock. */
  readonly covered: readonly ObservedStep[];
  /** The reads of the row itself. */
  readonly ownReads: readonly ObservedStep[];
}

/**
 * Places the lock in the innermost function that encloses all stale reads and checks, or else in its nearest caller that can identify the
 * row.
 */
function chooseGuardAmongSites(sites: readonly LockSite[]): LockGuard | undefined {
  const deepest = sites.find(checksRowBeforeWrite)?.at ?? sites.length;
  const enclosing = sites.filter((site) => site.at <= deepest && site.covered.every((read) => runsWithin(site, read)));
  // For a private function, find the caller that opens the transaction. The other functions called there need the lock too.
  const opener = ({ at, clause }: LockSite): LockSite | undefined => {
    const caller = clause.def.kind === 'defp' ? sites[at - 1] : undefined;
    return !caller || opensTransaction([caller]) ? caller : opener(caller);
  };
  return firstFound(enclosing.reverse(), (site) => {
    const above = opener(site);
    const found = buildGuardAtSite(site, above !== undefined);
    return (above && found?.lock.by === 'key' && buildGuardAtSite(above, false)) || found;
  });
}

const runsWithin = ({ trace, path, at }: LockSite, step: ObservedStep): boolean => lastSharedIndex(trace.pathTo(step), path) >= at;

/**
 * Handles a key that only the checking function knows, such as a validation that takes it from a changeset. That function takes the lock,
 * and its caller opens the transaction.
 */
function guardsWithLockInCallee(caller: LockSite | undefined): readonly LockGuard[] | undefined {
  const read = caller?.covered[0];
  if (!read || caller.ownReads.length > 0) return undefined;
  const callees = caller.trace.pathTo(read).slice(caller.at + 1);
  const inner = firstFound(callees, (frame) => buildGuardAtSite({ ...caller, ...frame, ends: [], covered: [read] }, true));
  const outer = inner && buildGuardAtSite(caller, false, { lock: { by: 'callee' }, operations: [] });
  return inner && outer ? [outer, inner] : undefined;
}

const changedColumns = ({ trace, table }: LockSite): readonly string[] => Object.keys(trace.evidence.tables[table]?.changed ?? {});

const isChangedColumn = (site: LockSite, column = ''): boolean => changedColumns(site).includes(column);

const filtersOnChanged = (site: LockSite, { conditions = [] }: ObservedStep): boolean =>
  conditions.some(({ column }) => isChangedColumn(site, column));

/**
 * Returns the function's accesses to the row's changed columns. If no variable is known to hold the row, any value of unknown table counts
 * as the row.
 */
function changedColumnAccesses(site: LockSite): readonly Expr[] {
  const isKnown = exprsIn(site.file, site.clause).some((e) => holdsRow(site, e));
  const mayBeRow = (table: string | undefined) => (table === undefined ? !isKnown : table === site.table);
  return columnAccessesOf(site, (column) => isChangedColumn(site, column)).filter(
    (e) => e.kind !== 'field' || mayBeRow(tableOfValue(site, e.subject)),
  );
}

const holdsRow = (site: LockSite, e: Expr): boolean => e.kind === 'variable' && tableOfValue(site, e) === site.table;

/** Whether the function reads a changed column, or passes the row to another project function, before it continues to the write. */
function checksRowBeforeWrite(site: LockSite): boolean {
  const { trace, path, at, ownReads } = site;
  const isBefore = (e: Expr) => e !== site.call && e.range.end <= site.call.range.end;
  const isAsked = (e: Expr) => e.kind === 'call' && definitionCalled(trace.scene, e) && e.args.some((arg) => holdsRow(site, arg));
  const isFiltered = ownReads.some((read) => filtersOnChanged(site, read) && lastSharedIndex(trace.pathTo(read), path) === at);
  return isFiltered || changedColumnAccesses(site).some(isBefore) || exprsIn(site.file, site.clause).some((e) => isAsked(e) && isBefore(e));
}

function buildGuardAtSite(site: LockSite, isInTransaction: boolean, given?: LockPlan): LockGuard | undefined {
  const { trace, table, path, at, ends, covered, ownReads } = site;
  const here = (steps: readonly ObservedStep[]) => steps.filter((step) => runsWithin(site, step));
  const work = callsLeadingTo(site, here([...covered, ...ends]));
  const reads = here(ownReads);
  // A read from a replica takes no lock and may lag behind the primary, so only a reload can replace it.
  const lags = (step: ObservedStep) => trace.pathTo(step).some(({ file, call }) => isOnReplica(trace.scene, file, call));
  const locking = reads.some(lags) ? undefined : lockByRead(site, [...reads, ...here(covered).filter(({ tables }) => tables[0] === table)]);
  const unshared = locking?.isShared ? undefined : locking;
  const byRow = () => lockByParameter(site) ?? unshared ?? lockByVariable(site) ?? lockByKey(site, [...reads, ...here(covered)]) ?? locking;
  const found = given ?? (table === advisoryLockTarget ? advisoryLockPlan(site) : byRow());
  if (!found || reloadDropsChange(site, found.lock)) return undefined;
  if (covered.some(lags) || (reads.some(lags) && found.lock.by !== 'reload' && found.lock.by !== 'heads')) return undefined;
  const all = [...found.operations, ...work];
  const step = found.lock.by === 'reload' ? undefined : firstInMulti(site.file, all);
  const operations = step ? [step] : all;
  const start = Math.min(...operations.map(({ range }) => range.start));
  const loopsOf = ({ file, call }: CallPathLink) => [...ancestorsOf(file, call)].filter(isEnumeration);
  const isLockOutside = (loop: Expr) => found.lock.by === 'heads' || start <= loop.range.start;
  const spansLoop = loopsOf(site).some(isLockOutside) || path.slice(at + 1).some((each) => loopsOf(each).length > 0);
  const isTransacted = site.write.isInTransaction && opensTransaction(path.slice(0, at + 1));
  const tables = here(covered).flatMap((read) => read.tables);
  return { ...site, lock: found.lock, operations, isInTransaction, spansLoop: spansLoop && !isTransacted, reads: tables };
}

/** Whether the lock reloads a field that this function or one of its callers has changed in the struct. */
function reloadDropsChange(site: LockSite, lock: LockStrategy): boolean {
  const { trace, table, file, clause } = site;
  if (lock.by !== 'heads' && lock.by !== 'reload') return false;
  const { code } = trace.scene.project;
  const rows =
    lock.by === 'heads'
      ? lock.indexes.flatMap((index) => argumentsOf(code, file, clause.def, index))
      : lock.rows.flatMap((row) => usesOf(file, row).slice(0, 1)).map((use): ExprInFile => [use, file]);
  return fieldSetInMemory(code, rows, (field) => changedFieldsOf(site, table).includes(field)) !== undefined;
}

type LockPlan = Pick<LockGuard, 'lock' | 'operations'>;

const isKeyColumn = (site: LockSite, column: string): boolean => {
  const { key, references = {} } = site.trace.evidence.tables[site.table] ?? {};
  return column === key || (Object.hasOwn(references, column) && !isChangedColumn(site, column));
};

const parameterBindingsAt = ({ file, clause }: CallPathLink, index: number): readonly Binding[] =>
  wholeValueVariables(clause.clause.patterns[index]).flatMap((variable) =>
    variable.name.startsWith('_') ? [] : (bindingCreatedBy(file, variable) ?? []),
  );

function lockByParameter(site: LockSite): LockPlan | undefined {
  const indexes = [...site.clause.clause.patterns.keys()].filter((index) => tableOfParameter(site, index) === site.table);
  const isTakenApart = (pattern: Expr | undefined) =>
    pattern &&
    [...descendants(pattern)].some(
      (e) => e.kind === 'pair' && e.key.kind === 'atom' && !isKeyColumn(site, e.key.value) && e.value.kind !== 'map',
    );
  const { guard } = site.clause.clause;
  const isInGuard = (index: number) =>
    guard && bindingsUsedIn(site.file, guard).some((row) => parameterBindingsAt(site, index).includes(row));
  if (indexes.some((index) => isInGuard(index) || site.clause.def.clauses.some(({ clause }) => isTakenApart(clause.patterns[index]))))
    return { lock: { by: 'heads', indexes }, operations: [] };
  const rows = indexes.flatMap((index) => parameterBindingsAt(site, index).slice(0, 1));
  return rows.length > 0 ? lockByReload(site, rows) : undefined;
}

function lockByReload(site: LockSite, rows: readonly Binding[]): LockPlan | undefined {
  const { file, call } = site;
  const uses = rows.flatMap((row) => usesOf(file, row));
  const operations = uses.filter((use) => {
    const around = parentOf(file, use);
    const field = around?.kind === 'field' ? around.name : undefined;
    if (field !== undefined && isKeyColumn(site, field)) return false;
    return use.range.end <= call.range.end || isChangedColumn(site, field);
  });
  return changedColumns(site).length > 0 ? { lock: { by: 'reload', rows }, operations } : undefined;
}

/** Adds the lock to the existing query. `isShared` means that read-only callers may run the query too, and would also wait for the lock. */
function lockByRead(
  { trace, at, call }: LockSite,
  reads: readonly ObservedStep[],
): (LockPlan & { readonly isShared: boolean }) | undefined {
  const ways = reads.map((read) => trace.pathTo(read).slice(at)).filter(([first]) => first?.call !== call);
  const [[first, ...callees] = []] = ways;
  const { file, call: read } = callees.at(-1) ?? first ?? {};
  if (!first || !file || read?.kind !== 'call' || ways.some(([other]) => other?.call !== first.call)) return undefined;
  if (!isRepoCall(read) || !/^(?:get|get_by|one|all)!?$/.test(read.name)) return undefined;
  if (reads.every((step) => isPreload(trace, step))) return undefined;
  const isAggregate = (e: Expr) => e.kind === 'call' && /^(?:count|sum|max|min|avg)$/.test(e.name);
  if (dependenciesInFileOf(file, read.args[0] as Expr).some((e) => forbidsRowLock(e) || isAggregate(e))) return undefined;
  const isShared = callees.some(
    (each) => !onlyCallOf(each.file, each.clause.def) && !hasOnlyUpdatingCallers(trace.scene, each.file, each.call),
  );
  return { lock: { by: 'read', file, read }, operations: [first.call], isShared };
}

/** Reloads a row held in a local variable: one that a callee has read, that was preloaded, or that was part of an argument. */
function lockByVariable(site: LockSite): LockPlan | undefined {
  const { trace, table, ownReads } = site;
  const rows = exprsIn(site.file, site.clause).flatMap((e) => {
    const row = bindingCreatedBy(site.file, e);
    if (!row || !precedes(site.file, e, site.call) || tableOfBinding(site, row) !== table) return [];
    const isMatched = changedColumnAccesses(site).some((mention) => mention.kind === 'pair' && mention.range.start < e.range.end);
    if (isMatched || row.clause?.guard) return [];
    if (row.source.from !== 'value' || isOneOf(row.source.expr.kind, 'field', 'variable'))
      return ownReads.every((read) => isPreload(trace, read)) ? [row] : [];
    const reads = readsIn(site, row.source.expr).filter((read) => trace.staleReads.includes(read));
    const isReplaced = reads.length > 0 && reads.every((read) => ownReads.includes(read) && !filtersOnChanged(site, read));
    return isReplaced && reads.some((read) => isByKey(read, trace.evidence) || !isUsedAsList(site, row)) ? [row] : [];
  });
  return rows.length === 1 ? lockByReload(site, rows) : undefined;
}

const isUsedAsList = ({ file }: CallPathLink, row: Binding): boolean =>
  usesOf(file, row).some((use) => {
    const around = parentOf(file, use);
    return around !== undefined && (isEnumeration(around) || around.kind === 'arrow' || around.kind === 'binary');
  });

function lockByKey(site: LockSite, reads: readonly ObservedStep[]): LockPlan | undefined {
  const { trace, table, at } = site;
  const { evidence } = trace;
  const key = evidence.tables[table]?.key;
  const traced = reads.flatMap((read) =>
    keyConditionsOf(read).flatMap((condition) => {
      const column = condition.table === table ? condition.column : parentTableOf(condition, evidence) === table ? key : undefined;
      const isOthersKey = isPreload(trace, read) && condition.column === evidence.tables[condition.table]?.key;
      const found = column === undefined || isOthersKey ? undefined : comparedKeyOf(trace, read, condition, at);
      const isUsable = column !== undefined && found && !isLiteral(found.root) && !isChangedColumn(site, column);
      return isUsable ? [{ read, column, key: found, isList: condition.test === 'list' }] : [];
    }),
  );
  // A parameter may be the row, or a row that refers to it.
  const given = [...site.clause.clause.patterns.keys()].flatMap((index) => {
    const own = tableOfParameter(site, index) ?? '';
    const field = own === table ? key : Object.entries(evidence.tables[own]?.references ?? {}).find(([, parent]) => parent === table)?.[0];
    const [row] = parameterBindingsAt(site, index);
    return key !== undefined && field !== undefined && row ? [{ column: key, key: { root: row.at, fields: [field] }, isList: false }] : [];
  });
  if (reads.length === 0) return undefined;
  const best = traced.find(({ column, isList }) => column === key && !isList) ?? traced[0] ?? given[0];
  if (!best) return undefined;
  // The call may need to lock two rows of the table, as in a transfer.
  const both =
    best.column === key && !best.isList ? traced.filter((each) => each.column === key && !each.isList && site.ownReads.length > 1) : [];
  const keys = distinctBy([best, ...both], (each) => keyCode(site, each.key)).map((each) => each.key);
  const isInAllReads = ({ column, key: value }: (typeof traced)[number]) =>
    reads.every(
      (read) =>
        read.tables[0] !== table ||
        traced.some((each) => each.read === read && each.column === column && keyCode(site, each.key) === keyCode(site, value)),
    );
  const narrowing = (best.column === key ? [] : traced).filter(
    (each) =>
      each.read === traced[0]?.read && each.column !== best.column && !each.isList && isKeyColumn(site, each.column) && isInAllReads(each),
  );
  const operations = callsLeadingTo(site, reads);
  const around = transactionAround(site.file, site.call)?.body;
  const isKnownThroughout =
    around &&
    [...keys, ...narrowing.map((each) => each.key)].every(
      ({ root }) => !contains(around.range, (bindingOf(site.file, root)?.at ?? root).range),
    );
  const top = isKnownThroughout && operations.every(({ range }) => contains(around.range, range)) ? statementsOf(around).slice(0, 1) : [];
  return { lock: { by: 'key', column: best.column, keys, isList: best.isList, narrowing }, operations: [...top, ...operations] };
}

/**
 * Plans an advisory lock. Without a key it serializes all writers of the table, which is accepted only on SQLite (which does so anyway) or
 * for an overlap check across all rows.
 */
function advisoryLockPlan({ trace, covered, at }: LockSite): LockPlan | undefined {
  const read = covered.find(({ isBlamed }) => isBlamed) ?? covered.at(-1);
  const { scene, evidence } = trace;
  const table = read?.tables[0];
  if (!read || table === undefined) return undefined;
  const shared = keyConditionsOf(read).filter(
    ({ test, column }) => test === 'parameter' && evidence.tables[table]?.twins?.columns.includes(column),
  );
  // Sort by name, so that both racing functions choose the same column.
  const key = shared
    .sort((x, y) => x.column.localeCompare(y.column))
    .flatMap((each) => comparedKeyOf(trace, read, each, at) ?? [])
    .find(({ root }) => !isLiteral(root));
  return key || scene.isSqlite || comparesOnlyRanges(trace, read) ? { lock: { by: 'name', table, key }, operations: [] } : undefined;
}

export const keyCode = ({ file }: CallPathLink, { root, fields }: RowKey): string => [textOf(file, root.range), ...fields].join('.');
