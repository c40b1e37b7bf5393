/** Works out which rows two racing calls contend for, and which row lock would serialize them. Uses only the evidence, not the source. */
import type { Evidence, ObservedCall, ObservedStep, WhereCondition } from '../lab/race-evidence';

export const isWrite = ({ does }: ObservedStep): boolean => does === 'insert' || does === 'update' || does === 'delete';

export const isRead = ({ does }: ObservedStep): boolean => does === 'read' || does === 'lock';

export const writesTo = (step: ObservedStep, table: string): boolean => isWrite(step) && step.tables[0] === table;

export const otherCallOf = (call: ObservedCall, { calls }: Evidence): ObservedCall => calls.find((each) => each !== call) ?? call;

export const stepsAfter = (step: ObservedStep, { steps }: ObservedCall): readonly ObservedStep[] => steps.slice(steps.indexOf(step) + 1);

/** Returns the call's possibly stale reads: they are followed by a write of its own, and are on a table that the other call writes. */
export function staleReadsOf(call: ObservedCall, evidence: Evidence): readonly ObservedStep[] {
  const { steps } = otherCallOf(call, evidence);
  const isOvertaken = ({ tables }: ObservedStep) => tables.some((table) => steps.some((step) => writesTo(step, table)));
  return call.steps.filter((step) => isRead(step) && isOvertaken(step) && stepsAfter(step, call).some(isWrite));
}

/** Returns the stale reads of both calls, starting with the one blamed for the failure. */
export function allStaleReads(evidence: Evidence): readonly { readonly call: ObservedCall; readonly read: ObservedStep }[] {
  return evidence.calls
    .flatMap((call) => staleReadsOf(call, evidence).map((read) => ({ call, read })))
    .sort((x, y) => Number(y.read.isBlamed ?? false) - Number(x.read.isBlamed ?? false));
}

export type KeyCondition = Extract<WhereCondition, { test: 'parameter' | 'list' }>;

export const keyConditionsOf = ({ conditions = [] }: ObservedStep): readonly KeyCondition[] =>
  conditions.filter((each): each is KeyCondition => each.test === 'parameter' || each.test === 'list');

export const parentTableOf = ({ table, column }: KeyCondition, { tables }: Evidence): string | undefined =>
  tables[table]?.references[column];

export const isByKey = (read: ObservedStep, { tables }: Evidence): boolean =>
  read.argument !== undefined ||
  keyConditionsOf(read).some(({ table, column }) => table === read.tables[0] && tables[table]?.key === column);

/** A placeholder table name for when there is no row to lock, so an advisory lock is needed. */
export const advisoryLockTarget = '';

/** Returns the tables in which locking one row may serialize the calls, the likeliest first. */
export function lockTargetsOf(evidence: Evidence): readonly string[] {
  const targets = allStaleReads(evidence).map(({ call, read }, at) => {
    const [table = ''] = read.tables;
    const writes = otherCallOf(call, evidence).steps.filter((step) => writesTo(step, table));
    const isOnlyInserted = writes.length > 0 && writes.every(({ does }) => does === 'insert');
    // If the call also loads a row of this table by key, assume that its other queries on the table are about that row's siblings.
    const hasRow = call.steps.some((step) => step.tables[0] === table && isRead(step) && isByKey(step, evidence));
    const parents = filteredParentTablesOf(read, evidence);
    if (isOnlyInserted || (hasRow && !isByKey(read, evidence)))
      return [...parents, ...(parents.length === 0 && at === 0 ? [advisoryLockTarget] : []), ...(isOnlyInserted ? [] : [table])];
    // If the parent row is read stale too, locking the parent protects both reads.
    const isWhole = (parent: string) =>
      !isByKey(read, evidence) && staleReadsOf(call, evidence).some((step) => step.tables[0] === parent && isByKey(step, evidence));
    // Only the first read adds all its parents. Locking a parent from another read, such as the tenant, would serialize too many calls.
    return [...parents.filter(isWhole), table, ...(at === 0 ? parents : [])];
  });
  return [...new Set(targets.flat())];
}

/**
 * Returns the parent tables that a read filters on, single keys before lists of keys. Keeps only the nearest: a customer, not its
 * organisation. Skips a foreign key in which the two inserted rows differ, since the calls would lock different parents.
 */
function filteredParentTablesOf(read: ObservedStep, evidence: Evidence): readonly string[] {
  const { tables } = evidence;
  const shared = keyConditionsOf(read).filter(({ table, column }) => tables[table]?.twins?.columns.includes(column) ?? true);
  const parents = shared.flatMap((condition) => {
    const table = parentTableOf(condition, evidence);
    return table === undefined ? [] : [{ table, isList: condition.test === 'list' }];
  });
  const isAbove = (table: string) =>
    parents.some((each) => each.table !== table && Object.values(tables[each.table]?.references ?? {}).includes(table));
  const nearest = parents.filter(({ table }) => !isAbove(table));
  return (nearest.length > 0 ? nearest : parents).sort((x, y) => Number(x.isList) - Number(y.isList)).map(({ table }) => table);
}

export const deletesFrom = ({ steps }: ObservedCall, table: string): boolean =>
  steps.some((step) => step.does === 'delete' && writesTo(step, table));

export const insertsChild = ({ does, tables: [child = ''] }: ObservedStep, table: string, { tables }: Evidence): boolean =>
  does === 'insert' && Object.values(tables[child]?.references ?? {}).includes(table);

/** Whether the call inserts a child row in a transaction before it reads `table`. Two such calls would deadlock on `FOR UPDATE`. */
export function insertsChildBeforeRead(call: ObservedCall, table: string, evidence: Evidence): boolean {
  const read = call.steps.findIndex((step) => isRead(step) && !step.argument && step.tables[0] === table);
  return call.steps.slice(0, Math.max(0, read)).some((step) => step.isInTransaction && insertsChild(step, table, evidence));
}

/**
 * Whether the call inserts into a child table of `table` without writing `table`, while the other call deletes from `table`. The foreign
 * key then makes the insert wait for the other call's lock.
 */
export const waitsByForeignKey = (call: ObservedCall, table: string, evidence: Evidence): boolean =>
  call.steps.some((step) => insertsChild(step, table, evidence)) &&
  !call.steps.some((step) => writesTo(step, table)) &&
  deletesFrom(otherCallOf(call, evidence), table);

export interface DuplicateInsert {
  readonly call: ObservedCall;
  readonly read: ObservedStep;
  readonly insert: ObservedStep;
  readonly table: string;
}

/** Finds check-then-insert races: a read found no matching row, and then both calls inserted one. */
export function duplicateInsertsOf(evidence: Evidence): readonly DuplicateInsert[] {
  return allStaleReads(evidence).flatMap(({ call, read }) => {
    const [table = ''] = read.tables;
    const { conditions = [] } = read;
    const twins = evidence.tables[table]?.twins;
    const insert = stepsAfter(read, call).find((step) => step.does === 'insert' && writesTo(step, table));
    const columns = conditions.flatMap((each) => (each.test !== 'other' && each.table === table ? each.column : []));
    if (
      !insert ||
      !twins ||
      read.expectsSeveral ||
      columns.length < conditions.length ||
      !conditions.some(({ test }) => test === 'parameter')
    )
      return [];
    const isShared = columns.every((column) => twins.columns.includes(column));
    const isFirst = !twins.earlier.some((agreeing) => columns.every((column) => agreeing.includes(column)));
    return isShared && isFirst ? [{ call, read, insert, table }] : [];
  });
}
