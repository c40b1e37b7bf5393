import type { Code } from '../../../analysis/summaries/project-code';
import { definitionOf, dependenciesOf, dependsOn, precedes, sameValue } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { isExempt } from '../../../analysis/values/lock-arguments';
import { ancestorsOf, callsTo, type FileFacts, type FunctionClause, functionClauseOf, groupBy, onceFor } from '../../../elixir/facts';
import { type Call, type Expr, isAtom, type Pair, tupleItems } from '../../../elixir/ir';
import { doesAny } from '../../../libraries/functions';
import { copyTypes, dirtyActivities, healers, tableCreations } from '../../../libraries/mnesia';
import type { ProjectFacts } from '../../../project/project';
import { type Columns, columnsSet, isColumn, undoesNothing } from './columns';

export interface MnesiaTable {
  /** `:mnesia.create_table/2`, `Memento.Table.create/2`. */
  readonly created: Call;
  readonly name: Expr;
  /** The options, where they are written out. */
  readonly options: Expr | undefined;
  /** `disc_copies: nodes` and the like. */
  readonly copies: readonly Pair[];
}

/** Tables that the file creates. */
export function tablesIn(file: FileFacts): readonly MnesiaTable[] {
  return callsTo(file, tableCreations).flatMap((created) => {
    const [name, given] = created.args;
    const value = given && definitionOf(file, given);
    const options = value?.kind === 'list' && !value.tail ? value : undefined;
    const copies = entriesOf(options).filter(({ key }) => key.kind === 'atom' && copyTypes.some((type) => type === key.value));
    return name ? [{ created, name, options, copies }] : [];
  });
}

/** Also those in Erlang's style, `{:disc_copies, nodes}`. */
function entriesOf(options: Expr | undefined): readonly Pair[] {
  return (options?.kind === 'list' ? options.items : []).flatMap((item): readonly Pair[] => {
    if (item.kind === 'pair') return [item];
    const [key, value] = tupleItems(item);
    return key && value ? [{ kind: 'pair', id: item.id, range: item.range, key, value }] : [];
  });
}

export const optionOf = ({ options }: MnesiaTable, name: string): Expr | undefined =>
  entriesOf(options).find(({ key }) => isAtom(key, name))?.value;

/** Whether the option of the table is `true`. */
export function isOn(file: FileFacts, table: MnesiaTable, option: string): boolean {
  const value = optionOf(table, option);
  return value !== undefined && !/^:(?:false|nil)$/.test(constantOf(file, value) ?? '');
}

/** Nodes add copies as they appear, and nothing removes one. Once node names change, the dead copies outvote the living. */
export function keepsDeadCopies(code: Code): boolean {
  return code.gatherCalling(':mnesia.add_table_copy', copiesAddedIn).length > 0 && !code.mayCall(':mnesia.del_table_copy');
}

/** Those for a node that the code does not name. */
const copiesAddedIn = (file: FileFacts) =>
  callsTo(file, [':mnesia.add_table_copy/3']).flatMap(({ args: [, node], range }) => (constantOf(file, node) ? [] : range));

/** A row that is read, changed and written back, while another process or node may write it. */
export interface RowUpdate {
  readonly read: Call;
  readonly write: Call;
  /** `dirty`: nothing guards either; `outside`: the write is in a transaction, and what it depends on was read before. */
  readonly kind: 'dirty' | 'outside';
  /** The row is not computed from the one that was read: it is written because that was missing or free. */
  readonly isClaim?: true;
  readonly table: Expr | undefined;
  readonly sets: Columns | undefined;
  /** Where `read` or `write` calls a helper: the operations of Mnesia in it. */
  readonly helped?: readonly Call[];
}

interface RowRead {
  readonly call: Call;
  readonly table: Expr | undefined;
  /** Absent where rows are looked up by something else. */
  readonly key: Expr | undefined;
}

/** Updates of rows that can get lost, in the order of their writes. */
export function rowUpdates(file: FileFacts): readonly RowUpdate[] {
  const reads = rowReads(file);
  if (reads.length === 0) return [];
  const readsOf = groupBy(reads, (read) => functionClauseOf(file, read.call));
  const writes = callsTo(file, [':mnesia.dirty_write/1', ':mnesia.dirty_write/2', ':mnesia.write/1', ':mnesia.write/3']);
  return writes.flatMap((write): RowUpdate[] => {
    const record = write.args.length === 1 ? write.args[0] : write.args[1];
    const clause = functionClauseOf(file, write);
    const transaction = transactionAround(file, write);
    if (!record || !clause) return [];
    const inputs = dependenciesOf(file, definitionOf(file, record));
    for (const read of readsOf.get(clause) ?? []) {
      if (!inputs.has(read.call) || !precedes(file, read.call, write)) continue;
      if (!changedValue(file, read, write, record)) continue;
      // A dirty write is one even in a transaction.
      const inTransaction = transaction !== undefined && !write.name.startsWith('dirty_');
      if (inTransaction && (transaction === transactionAround(file, read.call) || readsAgain(file, transaction))) continue;
      if (!inTransaction && !read.call.name.startsWith('dirty_') && !dirtyActivityAround(file, read.call)) continue;
      const sets = columnsSet(file, record, read.call, 2);
      const kind = inTransaction ? 'outside' : 'dirty';
      return [{ read: read.call, write, kind, table: read.table, sets }];
    }
    return [];
  });
}

/** Whether nothing that the other updates of the same table do is undone by this one. */
export function isAlone(file: FileFacts, { write, sets, table }: RowUpdate, updates: readonly RowUpdate[]): boolean {
  if (sets === undefined) return false;
  const undone = updates.filter((other) => other.write !== write && !undoesNothing(sets, [other.sets]));
  return !undone.some((other) => !table || !other.table || sameTerm(file, table, other.table));
}

export function rowReads(file: FileFacts): readonly RowRead[] {
  const byKey = callsTo(file, [
    ':mnesia.dirty_read/2',
    ':mnesia.read/2',
    ':mnesia.read/3',
    ':mnesia.wread/1',
    ':mnesia.dirty_read/1',
    ':mnesia.read/1',
  ]);
  const byValue = callsTo(file, [':mnesia.dirty_index_read/3', ':mnesia.dirty_match_object/2', ':mnesia.dirty_select/2']);
  return [
    ...byKey.map((call): RowRead => {
      const place = call.args.length === 1 && call.args[0] ? definitionOf(file, call.args[0]) : undefined;
      const [table, key] = place?.kind === 'tuple' ? place.items : call.args;
      return { call, table, key: place && place.kind !== 'tuple' ? undefined : key };
    }),
    ...byValue.map((call): RowRead => ({ call, table: call.args[0], key: undefined })),
  ];
}

/** What of the record is computed from the row that was read, where it is the same row. */
function changedValue(file: FileFacts, read: RowRead, write: Call, record: Expr): Expr | undefined {
  const value = definitionOf(file, record);
  if (value.kind !== 'tuple') {
    const sameTable = write.args.length === 1 || (read.table && write.args[0] && sameTerm(file, read.table, write.args[0]));
    return sameTable && value !== read.call && isMadeFrom(file, value, read.call) ? value : undefined;
  }
  const [table, key, ...values] = value.items;
  if (!table || !key || !read.table || !sameTerm(file, table, read.table)) return undefined;
  // `[{:accounts, id, balance}] = :mnesia.dirty_read(…)`
  const isKeyOfRow = isColumn(file, key, 1) && dependsOn(file, key, read.call);
  if (!(read.key && sameTerm(file, read.key, key)) && !isKeyOfRow) return undefined;
  return values.map((v) => (dependsOn(file, v, read.call) ? definitionOf(file, v) : undefined)).find((v) => v !== undefined);
}

/** A call that is given the row, or a part of it: `put_elem(row, 2, value)`, `account(row, balance: 0)`. With another key it is another row. */
export function isMadeFrom(file: FileFacts, value: Expr, read: Call): boolean {
  if (value.kind !== 'call' || value.args[0] === undefined || !dependsOn(file, value.args[0], read)) return false;
  for (let at: Expr = value; at.kind === 'call' && at.name === 'put_elem' && at.args[0]; at = definitionOf(file, at.args[0])) {
    const [, index] = at.args;
    if (index?.kind !== 'integer' || index.value < 2) return false;
  }
  return true;
}

export function sameTerm(file: FileFacts, a: Expr, b: Expr): boolean {
  return sameValue(file, a, b) || sameValue(file, definitionOf(file, a), definitionOf(file, b));
}

/** The call itself, to tell two transactions apart: a summary has only their names. */
export const transactionAround = (file: FileFacts, e: Expr): Call | undefined =>
  callsAround(file, e).find((call) => doesAny(call, 'isolates') && !isExempt(call));

export const dirtyActivityAround = (file: FileFacts, e: Expr): Call | undefined =>
  callsAround(file, e).find((call) => call.module === ':mnesia' && (isExempt(call) || dirtyActivities.includes(call.name)));

export function readsAgain(file: FileFacts, transaction: Call): boolean {
  const clause = functionClauseOf(file, transaction);
  return clause !== undefined && readingTransactions(clause, file).has(transaction);
}

const readingTransactions = onceFor(
  (clause: FunctionClause, file: FileFacts) =>
    new Set(callsTo(file, [':mnesia.read', ':mnesia.wread'], clause).map((call) => transactionAround(file, call))),
);

/** Whether code of the project, or a library, reacts when Mnesia finds that it was partitioned. */
export const healsPartitions = ({ code, dependencies }: ProjectFacts): boolean =>
  ['inconsistent_database', ...healers].some((word) => code.names(word)) || ['unsplit', 'reunion'].some((name) => dependencies.has(name));

const callsAround = (file: FileFacts, e: Expr): readonly Call[] => [...ancestorsOf(file, e)].filter((above) => above.kind === 'call');
