/** Rewrites an Ecto update as an increment in the database, using `update_all` and `inc:`. */

import { isPureCall } from '../../../analysis/stores/backing';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import { boundTo } from '../../../analysis/values/bindings';
import { dependenciesOf, inputsOf, precedes, reachedFrom, sameValue } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { originsOf } from '../../../analysis/values/origins';
import { isResultUsed, statementConsistsOf, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { asOperand } from '../../../analysis/values/templates';
import { exprsIn, type FileFacts, type FunctionClause, functionClauseOf, parentOf } from '../../../elixir/facts';
import {
  type Call,
  calledName,
  callsBelow,
  children,
  type Expr,
  isUnderscored,
  pairsOf,
  statementsOf,
  tagOf,
  tupleItems,
  type Variable,
  valueOfPair,
} from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import { appendItem } from '../../../lint/edits/basic';
import {
  assignmentCode,
  clauseCode,
  codeOf,
  codeRangeOf,
  losesComment,
  modulePrefixOf,
  replaceCode,
  suggestFix,
} from '../../../lint/edits/code';
import { leavesUnusedVariable, removeUnusedCode } from '../../../lint/edits/leftovers';
import { freshName, isReboundBefore } from '../../../lint/edits/names';
import { wrapArgumentInCall } from '../../../lint/edits/pipes';
import { conflictAt } from '../../../lint/edits/places';
import { caseCode, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { contains, type TextEdit } from '../../../text/positions';
import { fieldOf, type Guard, guardOf, readsField, type UnguardedIncrement } from '../analysis/row-checks';
import type { FieldUpdate } from '../analysis/row-updates';
import { schemasWithField } from '../analysis/schemas';
import { queryMacro, schemaOfRow } from './ecto-query';
import { signedAmountCode } from './update-counter';

/** The size limit of a clause, in expressions. The whole clause is scanned for each of its updates. */
const maxClauseSize = 1000;

/**
 * Suggests an `update_all` with `inc:`. Applies only to a bare `change/2` of the one field, with at most one check, which must translate to
 * a `where`. Other cases need a row lock.
 */
export function rowIncrementSuggestions(
  file: FileFacts,
  project: ProjectFacts | undefined,
  fieldUpdate: FieldUpdate,
  tests: readonly Expr[],
): readonly Suggestion[] {
  const code = codeAround(file, project);
  const change = singleFieldChangeOf(file, fieldUpdate);
  const increment = change && incrementOf(file, change, tests);
  if (!increment || leavesStaleUse(file, increment) || !canMoveAmount(code, file, increment)) return [];
  const plan = planUpdateAll(code, file, project, increment);
  return plan ? suggestUpdateAll(code, file, plan) : [];
}

/** A statement of the form `Repo.update(change(row, field: value))`. */
interface SingleFieldChange {
  readonly update: Call;
  readonly row: Variable;
  readonly field: string;
  readonly value: Expr;
  readonly statement: Expr;
  readonly clause: FunctionClause;
}

/** A change whose value is `old + by` or `old - by`. `guard` is the parsed form of the check `test`. */
interface Increment extends SingleFieldChange {
  readonly old: Expr;
  readonly by: Expr;
  readonly subtracts: boolean;
  readonly test: Expr | undefined;
  readonly guard: Guard | undefined;
}

interface UpdateAllPlan extends Increment {
  readonly schema: ReturnType<typeof schemaOfRow>;
  /** The timestamp that the update sets. `custom` also if the files do not tell. */
  readonly stamp: 'updated_at' | 'custom' | undefined;
  /** The pattern that receives the update's result. */
  readonly target: Expr | undefined;
  /** Whether the result is used, so that the query must select the new value. */
  readonly isUsed: boolean;
  /** The fields that the update changes, each with a free variable for its new value. */
  readonly changed: readonly { readonly name: string; readonly variable: string }[];
  /** The guard as query code; empty without a guard. */
  readonly conditions: string;
}

function singleFieldChangeOf(file: FileFacts, { update, field, value }: FieldUpdate): SingleFieldChange | undefined {
  const [changeset, options] = update.args;
  const statement = statementOf(file, update);
  const [row, changes] = changeset?.kind === 'call' && changeset.name === 'change' ? changeset.args : [];
  const [[pair, other], clause] = [pairsOf(changes), functionClauseOf(file, update)];
  if (!clause || clause.ids.end - clause.ids.start > maxClauseSize) return undefined;
  if (
    row?.kind !== 'variable' ||
    options ||
    other ||
    !value ||
    pair?.value !== value ||
    !isRepoCall(update) ||
    !statementConsistsOf(statement, update)
  )
    return undefined;
  return { update, row, field, value, statement, clause };
}

function incrementOf(file: FileFacts, change: SingleFieldChange, [test, otherTest]: readonly Expr[]): Increment | undefined {
  const { update, field, value, statement } = change;
  const [old, by, subtracts] = sumOperandsOf(boundTo(file, value) ?? value) ?? [];
  const guard = test && guardOf(file, update, test, field);
  if (!old || !by || fieldOf(file, old) !== field || otherTest || (test && !guard) || losesComment(file, statement.range)) return undefined;
  return { ...change, old, by, subtracts: subtracts === true, test, guard };
}

/** Whether the clause uses the old or the new value outside the replaced code, where it would be stale. */
function leavesStaleUse(file: FileFacts, { update, row, field, value, clause, test, guard }: Increment): boolean {
  const isReplaced = (e: Expr) =>
    [update, test, guard?.refusal, boundTo(file, value)].some((part) => part && contains(part.range, e.range));
  const isStale = (e: Expr) =>
    fieldOf(file, e) === field ? e.kind !== 'field' || sameValue(file, e.subject, row) : e.kind === 'variable' && sameValue(file, e, value);
  const isTested = (e: Expr) => valueOfPair(e, field)?.kind === 'integer';
  const readsStamp = (e: Expr) => fieldOf(file, e) === 'updated_at' && precedes(file, update, e);
  return exprsIn(file, clause).some((e) => (isStale(e) || isTested(e) || readsStamp(e)) && !isReplaced(e));
}

/** Whether the amount means the same in the query. One that is computed from the old value, such as what is left, needs a lock. */
function canMoveAmount(code: Code, file: FileFacts, { update, row, field, by, guard }: Increment): boolean {
  const isOtherField = (e: Expr) => e.kind === 'field' && e.name !== field && sameValue(file, e.subject, row);
  const inputs = reachedFrom([by, ...(guard?.bounds.map(({ right }) => right) ?? [])], (e) => (isOtherField(e) ? [] : inputsOf(file, e)));
  if ([...inputs].some((e) => sameValue(file, e, row))) return false;
  // The query computes the amount before it checks.
  return !isReboundBefore(file, update, by) && (!guard || callsBelow(by).every((call) => isPureCall(code, call)));
}

function planUpdateAll(code: Code, file: FileFacts, project: ProjectFacts | undefined, increment: Increment): UpdateAllPlan | undefined {
  const { update, row, field, statement, old, guard } = increment;
  const schema = schemaOfRow(code, file, row);
  const possible = schema.table === undefined ? schemasWithField(code, field) : [];
  if (possible.some(({ key, isKeyless }) => isKeyless || (key?.name ?? 'id') !== schema.key)) return undefined;
  const stamps = new Set((schema.table === undefined ? possible : [schema]).map((each) => each.stamp));
  const stamp = stamps.size === 1 ? [...stamps][0] : 'custom';
  const target = resultPatternOf(increment);
  const isUsed = (target && !isUnderscored(target)) || isResultUsed(file, statement);
  const conditions = guard ? guardAsWhereCode(file, update, guard, field, 'r', old) : '';
  if (schema.isKeyless || conditions === undefined || (isUsed && project?.dependencies.has('myxql'))) return undefined;
  if (target && !statementsAfter(file, statement)[0]) return undefined;
  const changed = [field, ...(stamp === 'updated_at' ? [stamp] : [])].map((name) => ({
    name,
    variable: freshName(file, update, freshName(file, update, name) === name ? name : `new_${name}`),
  }));
  return { ...increment, schema, stamp, target, isUsed, changed, conditions };
}

function resultPatternOf({ update, statement }: SingleFieldChange): Expr | undefined {
  if (statement.kind !== 'match') return undefined;
  return update.name === 'update' && tagOf(statement.pattern) === 'ok' ? tupleItems(statement.pattern)[1] : statement.pattern;
}

function suggestUpdateAll(code: Code, file: FileFacts, plan: UpdateAllPlan): readonly Suggestion[] {
  const { update, row, statement, by, test, guard, stamp, isUsed, changed } = plan;
  const macro = queryMacro(file, update, 'from');
  const counted = updateAllCode(file, plan, macro);
  const success = isUsed ? `{1, [${selectionCode(changed.map(({ variable }) => variable))}]}` : '{1, _}';
  const result = resultCode(file, plan);
  const edit = guard
    ? branchOnRowCount(code, file, statement, guard, counted, success, result)
    : replaceCode(file, statement.range, [assignmentCode(success, counted), result || []].flat().join('\n\n'));
  const replaced = [update, ...(test && edit && contains(edit.range, test.range) ? [test] : [])];
  const kept = [row, by, ...(update.receiver ? [update.receiver] : []), ...(guard?.bounds.map(({ right }) => right) ?? [])];
  const title = guard ? 'Check and increment in one update_all' : 'Increment in the database with update_all and inc:';
  const advice = '`update_all` sets no timestamp by itself. If the row has one, such as `updated_at`, add it with `set:`.';
  return withConflicts(
    stamp === 'custom' ? [conflictAt(file, update, advice)] : [],
    suggestFix(title, ...macro.edits, ...removeUnusedCode(file, replaced, kept), edit),
  );
}

const selectionCode = (items: readonly string[]): string => (items.length > 1 ? `{${items.join(', ')}}` : items.join());

function updateAllCode(file: FileFacts, plan: UpdateAllPlan, macro: { readonly name: string }): string {
  const { update, row, field, value, by, subtracts, schema, stamp, isUsed, changed, conditions } = plan;
  const isDecimal = (boundTo(file, value) ?? value).kind === 'call';
  const amount = subtracts && isDecimal ? `Decimal.negate(${codeOf(file, by.range)})` : signedAmountCode(file, { by, subtracts });
  const select = isUsed ? `, select: ${selectionCode(changed.map(({ name }) => `r.${name}`))}` : '';
  const query = `${macro.name}(r in ${schema.name}, where: r.${schema.key} == ^${row.name}.${schema.key}${conditions && ` and ${conditions}`}${select})`;
  return `${query}\n|> ${modulePrefixOf(file, update)}update_all(inc: [${field}: ${amount}]${stamp === 'updated_at' ? ', set: [updated_at: DateTime.utc_now()]' : ''})`;
}

/** Returns code that rebuilds the update's result, if it is used, from the selected values. */
function resultCode(file: FileFacts, { update, row, statement, target, isUsed, changed }: UpdateAllPlan): string {
  const updated = `%{${row.name} | ${changed.map(({ name, variable }) => `${name}: ${variable}`).join(', ')}}`;
  const returned = update.name === 'update' && (!target || parentOf(file, target) === statement) ? `{:ok, ${updated}}` : updated;
  if (!isUsed) return '';
  return target ? assignmentCode(codeOf(file, target.range), returned) : returned;
}

/** Parses `old + by`, `old - by`, `Decimal.add(old, by)` or `Decimal.sub(old, by)`. */
function sumOperandsOf(e: Expr): readonly [old: Expr | undefined, by: Expr | undefined, subtracts: boolean] | undefined {
  const operator = e.kind === 'binary' ? e.operator : { 'Decimal.add': '+', 'Decimal.sub': '-' }[calledName(e)];
  return operator === '+' || operator === '-' ? [children(e)[0], children(e)[1], operator === '-'] : undefined;
}

/**
 * Translates the guard into a query condition on the binding `row`. Undefined if it cannot be expressed in SQL, or checks another row than
 * `old`.
 */
function guardAsWhereCode(file: FileFacts, update: Call, guard: Guard, field: string, row: string, old?: Expr): string | undefined {
  const { bounds, refusal, body } = guard;
  if (refusal && isReboundBefore(file, update, refusal, body.range.start)) return undefined;
  // In Elixir every number is less than an atom, so `nil` or `:infinity` means no limit. A query raises instead.
  const mayBeAtom = (e: Expr) => originsOf(file, e).some((origin) => origin.kind === 'constant' && origin.at.kind === 'atom');
  const isOfRow = (e: Expr) =>
    e.kind === 'field' &&
    bounds.some(({ left }) =>
      [...dependenciesOf(file, left)].some(
        (each) => each.kind === 'field' && each.name === field && sameValue(file, each.subject, e.subject),
      ),
    );
  const termOf = (e: Expr): string | undefined => {
    if (fieldOf(file, e) === field)
      return old?.kind === 'field' && e.kind === 'field' && !sameValue(file, e, old) ? undefined : `${row}.${field}`;
    if (isOfRow(e)) return `${row}.${fieldOf(file, e)}`;
    if (e.kind === 'integer') return codeOf(file, e.range);
    if (!readsField(file, e, field))
      return mayBeAtom(e) || isReboundBefore(file, update, e) ? undefined : `^${asOperand(codeOf(file, e.range))}`;
    const [first, second, subtracts] = sumOperandsOf(boundTo(file, e) ?? e) ?? [];
    const [left, right] = [first && termOf(first), second && termOf(second)];
    return left && right && `${left} ${subtracts ? '-' : '+'} ${asOperand(right)}`;
  };
  const conditions = bounds.map(({ left, operator, right }) => [termOf(left), operator, termOf(right)]);
  return conditions.flat().includes(undefined) ? undefined : conditions.map((parts) => parts.join(' ')).join(' and ');
}

/**
 * Builds a `case` on the `update_all` code in `counted`: it continues if a row was updated, and otherwise runs the guard's failure branch.
 * Undefined if side effects precede the update.
 */
function branchOnRowCount(
  code: Code,
  file: FileFacts,
  statement: Expr,
  { body, refusal, choice }: Guard,
  counted: string,
  success: string,
  result: string,
): TextEdit | undefined {
  const statements = statementsOf(body);
  const before = statements.slice(0, statements.indexOf(statement));
  if (
    !statements.includes(statement) ||
    !before.flatMap(callsBelow).every((call) => isPureCall(code, call) || clockOf(call) || call.name === 'from')
  )
    return undefined;
  const [rest, name] = [restOfBlock(file, statement), freshName(file, statement, 'updated')];
  const refused = refusal && codeRangeOf(refusal);
  const clauses = [
    clauseCode('{0, _}', refused ? codeOf(file, refused) : 'nil'),
    clauseCode(success, [result, rest.code].filter(Boolean).join('\n') || ':ok'),
  ];
  const isWhole =
    choice && !before[0] && statementOf(file, choice) === choice && !losesComment(file, choice.range, [rest.range, refused ?? rest.range]);
  return replaceCode(file, isWhole ? choice.range : rest.range, caseCode(counted, name, clauses, /\n|\|>/.test(counted)));
}

/** Suggests moving the Elixir check into the `where` of the `update_all`. */
export function guardedIncrementSuggestions(
  code: Code,
  file: FileFacts,
  { update, field, guard }: UnguardedIncrement,
): readonly Suggestion[] {
  const [statement, [query]] = [statementOf(file, update), update.args];
  const [source, clauses] = query?.kind === 'call' && query.name === 'from' ? query.args : [];
  const own =
    source?.kind === 'binary' && source.left.kind === 'variable' && clauses?.kind === 'list'
      ? { row: source.left.name, clauses }
      : undefined;
  const conditions = guard && guardAsWhereCode(file, update, guard, field, own?.row ?? 'r');
  if (!conditions || !isRepoCall(update) || !statementConsistsOf(statement, update)) return [];
  const macro = queryMacro(file, update, 'where');
  const added = own
    ? appendItem(file, own.clauses, `where: ${conditions}`)
    : wrapArgumentInCall(file, update, 0, macro.name, `[r], ${conditions}`);
  const [isLast, name] = [!statementsAfter(file, statement)[0], freshName(file, update, 'result')];
  if (!added || (isLast && statement.kind === 'match')) return [];
  const success = statement.kind === 'match' ? codeOf(file, statement.pattern.range) : isLast ? name : '_';
  // Keep the original `if` when removing it would leave the loaded row unused.
  const choice = guard.bounds.some(({ left }) => leavesUnusedVariable(file, left)) ? undefined : guard.choice;
  const edit = branchOnRowCount(
    code,
    file,
    statement,
    { ...guard, choice },
    codeOf(file, update.range, [added]),
    success,
    isLast ? name : '',
  );
  return suggestFix('Put the check into the where', ...(own ? [] : macro.edits), edit);
}
