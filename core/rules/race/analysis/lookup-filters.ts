/** Determines whether a lookup also checks that a step is still to do, as that of a pending payment does. */

import { exprsRunAcrossFiles } from '../../../analysis/calls/callees';
import type { ExprInFile } from '../../../analysis/calls/references';
import { queryClausesOf } from '../../../analysis/stores/queries';
import { type Code, onceInCode } from '../../../analysis/summaries/project-code';
import { definitionOf, dependenciesOf, dependsOn } from '../../../analysis/values/data-flow';
import { callsIn, type FileFacts, type FunctionClause, functionClauseOf, groupBy, textOf } from '../../../elixir/facts';
import { type Call, children, descendants, type Expr, labelOf, stringValue } from '../../../elixir/ir';
import { isOneOf } from '../../../text/one-of';
import { isRepoCall } from './commits';

/** Whether the lookup selects by anything but equality with given values. Other code may move the row out of such a filter. */
export const filtersByState = (code: Code, file: FileFacts, lookup: Call): boolean =>
  !filtersOf(code, file, lookup).every(([filter, home]) => comparesWithGivenValues(home, filter));

/** Whether the function around the lookup deletes what it found, or changes a column by which it was found. */
export function isSpentByItsFunction(code: Code, file: FileFacts, lookup: Call): boolean {
  const clause = functionClauseOf(file, lookup);
  if (!clause) return false;
  const { deletions, writes } = effectsOf(code, file, clause);
  if (deletions.some((call) => dependsOn(file, call, lookup))) return true;
  return filtersOf(code, file, lookup).some(([filter, home]) => {
    const parts = [...descendants(filter)];
    const given = new Set(parts.map(({ range }) => textOf(home, range)));
    const columns = parts.flatMap((e) => (e.kind === 'field' ? e.name : (assignmentAt(e)?.column ?? [])));
    // A value that the filter itself has, or a copy of the column, leaves the row in the filter.
    const isChange = ({ column, value, text }: Write) =>
      value.kind === 'field' ? value.name !== column && !given.has(text) : !(value.kind === 'variable' && given.has(text));
    return columns.some((column) => writes.get(column)?.some((write) => !parts.includes(write.at) && isChange(write)));
  });
}

/** The conditions of the queries that a lookup runs: the clauses of `get_by`, and each `where`. */
const filtersOf = (code: Code, file: FileFacts, lookup: Call): readonly ExprInFile[] =>
  filtersMemo(code, lookup, () => {
    const query = lookup.args[0] && isRepoCall(lookup) ? definitionOf(file, lookup.args[0]) : lookup;
    const builders = [...dependenciesOf(file, query)].filter((e) => e.kind === 'call' && isOneOf(e.name, 'from', 'where'));
    const start = [lookup, query, ...builders].map((e): ExprInFile => [e, file]);
    return exprsRunAcrossFiles(code, start).flatMap(([e, home]) => {
      if (e.kind !== 'call') return [];
      const wheres = queryClausesOf(e).flatMap(({ name, value }) => (isOneOf(name, 'where', 'or_where') ? value : []));
      const filters = isRepoCall(e) && /^(?:get|all)_by!?$/.test(e.name) ? e.args.slice(1, 2) : wheres;
      return filters.map((filter): ExprInFile => [definitionOf(home, filter), home]);
    });
  });

const filtersMemo = onceInCode<Call, readonly ExprInFile[]>();

function comparesWithGivenValues(file: FileFacts, e: Expr): boolean {
  const isGiven = (value: Expr): boolean =>
    isOneOf(definitionOf(file, value.kind === 'unary' ? value.operand : value).kind, 'variable', 'field', 'access', 'call');
  if (e.kind === 'pair') return isGiven(e.value);
  if (e.kind === 'binary' && e.operator === '==') return isGiven(e.left) && isGiven(e.right);
  const isConjunction = isOneOf(e.kind, 'list', 'map') || (e.kind === 'binary' && e.operator === 'and');
  return isConjunction && children(e).every((part) => comparesWithGivenValues(file, part));
}

interface Write {
  readonly at: Expr;
  readonly column: string;
  readonly value: Expr;
  readonly text: string;
}

/** Recognizes `column: value`, and calls such as `put_change(changeset, :column, value)`. */
export function assignmentAt(e: Expr): Pick<Write, 'column' | 'value'> | undefined {
  const isSetter = e.kind === 'call' && isOneOf(e.name, 'put', 'put_change', 'force_change');
  const [key, value] = e.kind === 'pair' ? [e.key, e.value] : isSetter ? e.args.slice(1) : [];
  const column = key?.kind === 'atom' ? key.value : key && stringValue(key);
  return column && value ? { column, value } : undefined;
}

/** Whether the call runs raw SQL that is not known to be a `SELECT`. It may then set any field, and delete or insert any row. */
export function mayWriteBySql([e, file]: ExprInFile): boolean {
  if (e.kind !== 'call' || !/^query(?:_many)?!?$/.test(e.name)) return false;
  const sql = e.module === 'Ecto.Adapters.SQL' ? e.args[1] : isRepoCall(e) ? e.args[0] : undefined;
  return sql !== undefined && !/^\s*select\s/i.test(labelOf(definitionOf(file, sql)));
}

/** The calls of a clause that may lead to a deletion, and the values that it may write, by column. */
const effectsOf = (code: Code, file: FileFacts, clause: FunctionClause) =>
  effectsMemo(code, clause, () => {
    const deletes = ([e, home]: ExprInFile) =>
      mayWriteBySql([e, home]) || (e.kind === 'call' && e.name.startsWith('delete') && (isRepoCall(e) || e.module === 'Ecto.Multi'));
    const run = exprsRunAcrossFiles(code, [[clause.clause.body, file]]);
    const writes = run.flatMap(([at, home]): Write | [] => {
      const set = assignmentAt(at);
      const value = set && definitionOf(home, set.value);
      return value ? { at, column: set.column, value, text: textOf(home, value.range) } : [];
    });
    const calls = run.some(deletes) ? callsIn(file, clause) : [];
    return {
      deletions: calls.filter((call) => exprsRunAcrossFiles(code, [[call, file]]).some(deletes)),
      writes: groupBy(writes, ({ column }) => column),
    };
  });

const effectsMemo = onceInCode<FunctionClause, { deletions: readonly Call[]; writes: ReadonlyMap<string, readonly Write[]> }>();
