import { type OperationSite, operationSitesOf } from '../../../analysis/stores/helper-calls';
import { type MnesiaTable, optionOf } from '../../../analysis/stores/mnesia-tables';
import type { Code } from '../../../analysis/summaries/project-code';
import { boundTo, pathInPatternOf } from '../../../analysis/values/bindings';
import { definitionOf, dependsOn, inputsOf, precedes, reachedFrom, sameValue } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { isExemptByArgument } from '../../../analysis/values/lock-arguments';
import { ancestorsOf, callsTo, collect, type FileFacts, onceFor } from '../../../elixir/facts';
import { type Call, calledName, type Expr, tupleItems } from '../../../elixir/ir';
import { hasAnyEffect } from '../../../libraries/functions';
import { dirtyActivities, healers } from '../../../libraries/mnesia';
import type { ProjectFacts } from '../../../project/project';

/** Whether the table has the option, with a value not known to be `false` or `nil`. */
export function isOptionEnabled(file: FileFacts, table: MnesiaTable, option: string): boolean {
  const value = optionOf(table, option);
  return value !== undefined && !/^:(?:false|nil)$/.test(constantOf(file, value) ?? '');
}

/**
 * Whether nodes add table copies dynamically and nothing removes them. When node names change, copies on dead nodes come to outnumber the
 * live ones.
 */
export function keepsDeadCopies(code: Code): boolean {
  return code.gatherCalling(':mnesia.add_table_copy', copiesAddedIn).length > 0 && !code.mayCall(':mnesia.del_table_copy');
}

/** Returns the ranges of the `add_table_copy` calls whose node is not a constant. */
const copiesAddedIn = (file: FileFacts) =>
  callsTo(file, [':mnesia.add_table_copy/3']).flatMap(({ args: [, node], range }) => (constantOf(file, node) ? [] : range));

/** A row that is read, changed and written back, while another process or node may write it. */
export interface RowUpdate {
  readonly read: Call;
  readonly write: Call;
  /** `dirty`: no transaction protects the read or the write. `outside`: the write is in a transaction that does not cover the read. */
  readonly kind: 'dirty' | 'outside';
  /** Set if the row is written because the read found it missing or free, instead of being computed from the old row. */
  readonly isClaim?: true;
  readonly record: Expr;
  /** If `read` or `write` calls a helper, the Mnesia calls inside that helper. */
  readonly helped: readonly Call[];
}

export interface RowRead extends OperationSite {
  readonly table: Expr | undefined;
  /** Undefined for a lookup by index or pattern. */
  readonly key: Expr | undefined;
}

interface RowWrite extends OperationSite {
  readonly record: Expr;
  /** The elements of the record if it is a tuple literal, otherwise empty. */
  readonly items: readonly Expr[];
  /** The enclosing transaction. Undefined for a dirty write, which a transaction does not protect. */
  readonly transaction: Call | undefined;
}

const readsByKey = ['dirty_read', 'read', 'wread'].map((name) => `:mnesia.${name}`);
const readsByValue = [':mnesia.dirty_index_read/3', ':mnesia.dirty_match_object/2', ':mnesia.dirty_select/2'];

/** Returns the file's row reads, keyed by the Mnesia call or by the call of the helper that wraps it. */
export const rowReads = onceFor((file: FileFacts): ReadonlyMap<Expr, RowRead> => {
  const sites = callsTo(file, [...readsByKey, ...readsByValue]).flatMap((call) => operationSitesOf(file, call));
  return new Map(
    sites.map((site) => {
      const args = site.operation.args.map(site.given);
      const place = args.length === 1 && args[0] ? tupleItems(definitionOf(file, args[0])).map(site.given) : args;
      return [
        site.call,
        { ...site, table: place[0] ?? args[0], key: readsByKey.includes(calledName(site.operation)) ? place[1] : undefined },
      ];
    }),
  );
});

/** Returns the file's row writes, except those protected by a transaction that also reads. */
export const rowWrites = (file: FileFacts): readonly RowWrite[] =>
  callsTo(file, [':mnesia.dirty_write', ':mnesia.write']).flatMap((operation) => {
    const written = operation.args[operation.args.length === 1 ? 0 : 1];
    const transaction = isDirtyOperation(file, operation) ? undefined : transactionAround(file, operation);
    if (!written || (transaction && readingTransactions(file).has(transaction))) return [];
    return operationSitesOf(file, operation).map((site) => {
      const record = site.given(written);
      return { ...site, record, items: tupleItems(definitionOf(file, record)).map(site.given), transaction };
    });
  });

export const isDirtyOperation = (file: FileFacts, call: Call): boolean =>
  call.name.startsWith('dirty_') || dirtyActivityAround(file, call) !== undefined;

export const updateOf = (read: RowRead, write: RowWrite): RowUpdate => ({
  read: read.call,
  write: write.call,
  record: write.record,
  kind: write.transaction ? 'outside' : 'dirty',
  helped: [read, write].flatMap(({ call, operation }) => (call === operation ? [] : operation)),
});

/** Returns the row updates that can be lost, ordered by their write. */
export function rowUpdates(file: FileFacts): readonly RowUpdate[] {
  const reads = rowReads(file);
  return collect(reads.size > 0 ? rowWrites(file) : [], (write) => {
    const { record, items, transaction } = write;
    const isUnguarded = ({ call, operation }: RowRead): boolean =>
      transaction && call === operation ? transaction !== transactionAround(file, call) : isDirtyOperation(file, operation);
    const inputs = [...reachedFrom([record, ...items], (e) => inputsOf(file, e))].flatMap((e) => reads.get(e) ?? []);
    const read = inputs.find((each) => precedes(file, each.call, write.call) && isUnguarded(each) && changesRow(file, each, write));
    return read ? updateOf(read, write) : [];
  });
}

/** Whether the write stores the same row that was read, with a value derived from the read. */
function changesRow(file: FileFacts, read: RowRead, { operation, record, items, given }: RowWrite): boolean {
  const [table, key, ...values] = items;
  const named = operation.args.length > 1 ? operation.args.map(given)[0] : table;
  if (named && !(read.table && sameTerm(file, named, read.table))) return false;
  if (isModifiedRow(file, boundTo(file, record) ?? record, read.call)) return true;
  // The key may also be taken from the row itself: `[{:accounts, id, balance}] = :mnesia.dirty_read(…)`.
  const isSameKey = key && ((read.key && sameTerm(file, read.key, key)) || (isColumn(file, key, 1) && dependsOn(file, key, read.call)));
  return isSameKey === true && values.some((value) => dependsOn(file, value, read.call));
}

/**
 * Whether `value` is a call that modifies the row that was read, such as `put_elem(row, 2, value)` or `account(row, balance: 0)`. Changing
 * the key makes it a different row.
 */
function isModifiedRow(file: FileFacts, value: Expr, read: Call): boolean {
  if (value.kind !== 'call' || value.args[0] === undefined || !dependsOn(file, value.args[0], read)) return false;
  for (let at: Expr = value; at.kind === 'call' && at.name === 'put_elem' && at.args[0]; at = definitionOf(file, at.args[0])) {
    const [, index] = at.args;
    if (index?.kind !== 'integer' || index.value < 2) return false;
  }
  return true;
}

/** Whether `e` is a variable bound at position `index` of a tuple pattern. */
function isColumn(file: FileFacts, e: Expr, index: number): boolean {
  const last = pathInPatternOf(file, e).at(-1);
  return last?.step === 'tuple' && last.index === index;
}

export function sameTerm(file: FileFacts, a: Expr, b: Expr): boolean {
  return sameValue(file, a, b) || sameValue(file, definitionOf(file, a), definitionOf(file, b));
}

/** Returns the enclosing transaction call. Unlike the names in a summary, the call distinguishes two transactions. */
export const transactionAround = (file: FileFacts, e: Expr): Call | undefined =>
  callsAround(file, e).find((call) => hasAnyEffect(call, 'isolates') && !isExemptByArgument(call));

export const dirtyActivityAround = (file: FileFacts, e: Expr): Call | undefined =>
  callsAround(file, e).find((call) => call.module === ':mnesia' && (isExemptByArgument(call) || dirtyActivities.includes(call.name)));

const readingTransactions = onceFor(
  (file: FileFacts) => new Set(callsTo(file, [':mnesia.read', ':mnesia.wread']).map((call) => transactionAround(file, call))),
);

/**
 * Whether the project appears to handle Mnesia partitions: it names `:inconsistent_database` or a known healer, or depends on `unsplit` or
 * `reunion`.
 */
export const healsPartitions = ({ code, dependencies }: ProjectFacts): boolean =>
  ['inconsistent_database', ...healers].some((word) => code.names(word)) || ['unsplit', 'reunion'].some((name) => dependencies.has(name));

const callsAround = (file: FileFacts, e: Expr): readonly Call[] => [...ancestorsOf(file, e)].filter((above) => above.kind === 'call');
