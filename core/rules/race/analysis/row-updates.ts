/**
 * Determines which row an Ecto update changes and which fields it sets, following project functions that build the changeset or run the
 * update.
 */

import { leadsToEffect } from '../../../analysis/calls/call-graph';
import { isRunByMany } from '../../../analysis/processes/entry-points';
import { defineFlow } from '../../../analysis/solver/flow';
import { rowReadEffects } from '../../../analysis/stores/local-caches';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import { utilityModules } from '../../../analysis/summaries/summary';
import { bindingOf, parameterIndexOf } from '../../../analysis/values/bindings';
import {
  branchEndsOf,
  calledFunction,
  definitionOf,
  dependenciesOf,
  reachedFrom,
  resultsOf,
  resultsOfFunction,
  sameValue,
} from '../../../analysis/values/data-flow';
import { type Flow, parameterAt, type TraceEnd, traceBack } from '../../../analysis/values/flow/backward';
import { returnedBy } from '../../../analysis/values/flow/containers';
import { type ValuePart, withPath } from '../../../analysis/values/flow/parts';
import { comesOnlyFrom, originsOf } from '../../../analysis/values/origins';
import {
  callsIn,
  callsTo,
  collect,
  type FileFacts,
  type FunctionDef,
  functionClauseOf,
  groupBy,
  onceFor,
  parentOf,
} from '../../../elixir/facts';
import { type Call, calledName, descendants, type Expr, type Field, pairsOf, stringValue } from '../../../elixir/ir';
import { ectoFunctions, isMulti } from '../../../libraries/ecto';
import { libraryFunctionOf } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { readsOneRow } from './commits';
import { fieldOf, readsField } from './row-checks';

interface Addition {
  readonly field: string;
  /** Whether the sum uses a decimal or money function such as `Decimal.add`. */
  readonly isMoney: boolean;
}

/** A field that an update sets to a number computed from the same field of the same row. */
export interface FieldUpdate extends Addition {
  readonly update: Call;
  readonly row: Expr;
  /** The new value, if its expression is in this file. */
  readonly value: Expr | undefined;
  /** The call that loads the row. Undefined unless it is in the same clause as the update. */
  readonly read?: Call | undefined;
}

/** Returns the field updates whose new number this file computes from the field's old value. */
export function fieldUpdates(file: FileFacts, project: ProjectFacts | undefined): readonly FieldUpdate[] {
  const code = codeAround(file, project);
  return collect(file.exprs, (update): readonly FieldUpdate[] => {
    if (update.kind !== 'call') return [];
    const isHanded = !changesetOf(update);
    if (isHanded && !passesSpendableSum(file, update)) return [];
    return updatesBy(file, update, project, 3).flatMap(({ row, changes }) =>
      changes.flatMap(({ sum, addsToRow, value }) => {
        if (!row || !sum || !addsToRow || (isHanded && (!value || !isRunByMany(code, file, update)))) return [];
        const source = loadingCallOf(code, file, row);
        const read = source && functionClauseOf(file, source) === functionClauseOf(file, update) ? source : undefined;
        return source || isHanded || isPassedIn(file, row) || isAssociation(file, row) || isAssociationOfStep(file, row)
          ? { update, row, ...sum, value, read }
          : [];
      }),
    );
  });
}

const mapEdits = ['put', 'put_new', 'merge', 'delete', 'drop', 'update', 'update!'].map((name) => `Map.${name}`).concat('Kernel.put_in');

/** Returns `row.options` for `Map.put(row.options || %{}, key, value)`, also after several such changes. */
function editedFieldOf(file: FileFacts, value: Expr, isEdited = false): Field | undefined {
  const e = resolveUpToLoad(file, value);
  if (e.kind === 'binary' && e.operator === '||') return editedFieldOf(file, e.left, isEdited);
  if (e.kind === 'call' && e.args[0] && mapEdits.includes(calledName(e))) return editedFieldOf(file, e.args[0], true);
  return isEdited && e.kind === 'field' ? e : undefined;
}

/** Whether the new map has a value that is computed from the old one, so that a repetition changes it again. */
export function isCountingEdit(file: FileFacts, value: Expr, field: string): boolean {
  const e = resolveUpToLoad(file, value);
  if (e.kind !== 'call' || !e.args[0] || !mapEdits.includes(calledName(e))) return false;
  const isComputed = e.name.startsWith('update') || e.args.slice(1).some((arg) => arg.kind === 'fn' || readsField(file, arg, field));
  return isComputed || isCountingEdit(file, e.args[0], field);
}

/** Returns the updates that write a whole map column, after some of its keys were changed in memory. */
export function mapUpdates(file: FileFacts, project: ProjectFacts | undefined) {
  const code = codeAround(file, project);
  const clauses = new Set(callsTo(file, mapEdits).flatMap((edit) => (editedFieldOf(file, edit) && functionClauseOf(file, edit)) || []));
  return collect(
    [...clauses].flatMap((clause) => callsIn(file, clause)),
    (update) =>
      updatesBy(file, update, project, 3).flatMap(({ row, changes }) =>
        changes.flatMap(({ field, value }) => {
          const old = value && editedFieldOf(file, value);
          if (!row || !value || old?.name !== field || !sameValue(file, old.subject, row)) return [];
          const source = loadingCallOf(code, file, row);
          const read = source && functionClauseOf(file, source) === functionClauseOf(file, update) ? source : undefined;
          return source || isPassedIn(file, row) ? { update, row, field, value, read } : [];
        }),
      ),
  );
}

/**
 * Whether the call passes a sum on a spendable field, as in `Accounts.update(user, %{balance: user.balance - price})`. `+ 1` is excluded as
 * a mere counter.
 */
const passesSpendableSum = (file: FileFacts, { args }: Call): boolean =>
  collect(args.slice(1), (given) => [given, ...entriesOf(file, resolveUpToLoad(file, given)).map(({ value }) => value)]).some((written) => {
    const e = resolveUpToLoad(file, written);
    const isCount = e.kind === 'binary' && e.operator === '+' && e.right.kind === 'integer' && e.right.value === 1;
    return !isCount && addendsOf(file, e).some(({ field }) => isSpendable({ field, isMoney: false }));
  });

/** Returns the call that loads the row: a repo call, an `Ecto.Multi.one` step, or a function such as `Accounts.get_user!(id)`. */
export function loadingCallOf(code: Code, file: FileFacts, row: Expr): Call | undefined {
  const reads = (call: Call): boolean => {
    if (isRepoCall(call)) return readsOneRow(call) || /^(?:fetch|reload)/.test(call.name);
    // A function that builds the step of a Multi usually leaves the query to a getter.
    const hops = calledName(parentOf(file, call) ?? call) === 'Ecto.Multi.run' ? 2 : 1;
    return calledName(call) === 'Ecto.Multi.one' || leadsToEffect(code, { calls: calledName(call) }, rowReadEffects, hops);
  };
  const from: Flow<Call>['from'] = (_, e, [part = '']) => e.kind === 'call' && !/^(?:item$|\.)/.test(part) && reads(e) && e;
  const through: Flow<Call>['through'] = (_, e, path) =>
    e.kind === 'call' && e.name === 'preload' && isRepoCall(e) ? withPath([e.args[0]], path) : undefined;
  return traceBack(file, { from, through }, [[row, []]]).sources[0]?.found;
}

/**
 * Returns the expressions that may have loaded the row: calls, and anonymous function parameters, since an `Ecto.Multi` step receives rows
 * from earlier steps. If `update` is a step whose function is defined elsewhere, that function stands for its parameters.
 */
export const possibleRowSourcesOf = (file: FileFacts, row: Expr, update?: Call): readonly Expr[] =>
  update && isStepDefinedElsewhere(file, update, row)
    ? update.args.slice(2, 3)
    : [...dependenciesOf(file, row)].filter((e) => e.kind === 'call' || bindingOf(file, e)?.source.from === 'argument');

/** Whether the update is a step of a Multi, and a function outside its clause builds the changeset of the row. */
export const isStepDefinedElsewhere = (file: FileFacts, update: Call, row: Expr): boolean =>
  isMulti(update) && functionClauseOf(file, row) !== functionClauseOf(file, update);

/**
 * Whether the row comes from a parameter or field. It is then assumed to be loaded from the database, since code rarely increments a newly
 * built struct.
 */
const isPassedIn = (file: FileFacts, row: Expr): boolean => comesOnlyFrom(file, row, 'parameter', 'field');

/** Whether the row is an association such as `drop.prize`, loaded with its parent. Excludes fields of an `Ecto.Multi` result. */
const isAssociation = (file: FileFacts, row: Expr): boolean =>
  resolveUpToLoad(file, row).kind === 'field' &&
  originsOf(file, row).some(
    (origin) => origin.kind === 'call' && origin.path.at(-1)?.step === 'key' && !buildingCallPattern.test(origin.at.name),
  );

/** Whether an earlier step of an `Ecto.Multi` returns the row as an association, as in `{:ok, user.wallet}`, of a row that is not new. */
function isAssociationOfStep(file: FileFacts, row: Expr): boolean {
  if (!file.calls.has('Ecto.Multi.run')) return false;
  const { visits, ends } = traceBack(file, {}, [[row, []]]);
  const isOfStoredRow = ({ at: { e, path } }: TraceEnd): boolean =>
    e.kind === 'call' && path[0]?.startsWith('.') === true && !buildingCallPattern.test(e.name);
  return visits.some(({ path }) => path[0] === 'step') && ends.some(isOfStoredRow);
}

const buildingCallPattern = /^(?:insert|create|transact|new)/;

/** Returns the field that a call adds to or subtracts from, in any row other than `row`. */
export function additionBy(file: FileFacts, call: Call, row: Expr | undefined, project: ProjectFacts | undefined): Addition | undefined {
  const updates = updatesBy(file, call, project).filter((update) => !(row && update.row && sameValue(file, update.row, row)));
  return updates.flatMap(({ changes }) => changes).find(({ sum }) => sum)?.sum;
}

export const spendableWords = ['balance', 'credit', 'credits', 'money', 'stock', 'wallet', 'tokens'];

/** Whether the field holds something spendable, such as money, credits or stock. */
export const isSpendable = ({ field, isMoney }: Addition): boolean =>
  isMoney || field.split('_').some((word) => spendableWords.includes(word));

export const repoUpdatePattern = /(?:epo|Multi)\.update\b/;

/**
 * Returns the single-row updates that a call performs, directly or through project functions. `row` and `value` are expressions in the
 * caller.
 */
export function updatesBy(file: FileFacts, call: Call, project: ProjectFacts | undefined, depth = 2) {
  const sources = mayUpdate(call, depth) ? updateFlow.into(file, call, project?.code, ['updates', '', `${depth}`]).sources : [];
  const facts = sources.map(({ found, expr }) => ({ ...found, expr: found.isEntered ? undefined : expr }));
  return [...groupBy(facts, ({ route }) => route).values()].map((all) => {
    const parts = groupBy(all, ({ part, field }) => `${part} ${field}`);
    const row = (parts.get('changeset ') ?? parts.get('guess '))?.[0]?.expr;
    const written = all.filter((fact) => fact === parts.get(`written ${fact.field}`)?.[0]);
    const changes = written.map(({ field, expr: asWritten }) => {
      const { text, sum, expr } = parts.get(`value ${field}`)?.[0] ?? {};
      const addsToRow = parts.get(`old ${field}`)?.some((old) => row && old.expr && sameValue(file, old.expr, row)) ?? true;
      return { field, text, sum, addsToRow, value: asWritten ?? expr };
    });
    return { row, changes };
  });
}

/**
 * Traces a call to the updates it performs. A trace path is `[part, route, detail]`. `route` is the chain of calls that identifies one
 * update, and `part` is the thing being searched for:
 * - `updates`: the changesets updated within `detail` calls
 * - `changeset`: the changeset's row; `fields`: its changes
 * - `guess`: the row, assumed to be the first argument of a function whose source may be unavailable
 * - `written`, `value`: the new value of the field `detail`, as written and as resolved
 * - `sum`, `old`: arithmetic on that field, and the rows it reads the field from
 */
const updateFlow = defineFlow('row updates', {
  crosses: ['result', 'caller'],
  frames: 6,
  enters: (code, name, [part, , hops]) => part !== 'updates' || code.mayReach(name, repoUpdatePattern, Number(hops) - 1),
  from(file, e, [part, route, field = ''], isEntered) {
    const isEnd = isParameter(file, e) ? !isEntered : resolveUpToLoad(file, e) === e && !shouldTraceFurther(e, part);
    if (!isEnd && part !== 'written') return undefined;
    const old = addendsOf(file, e).find((addend) => addend.field === field);
    return { part, route, field, isEntered, text: literalTextOf(e), sum: old && { field, isMoney: old.isMoney } };
  },
  keyOf: ({ part, route, field }) => `${part} ${route} ${field}`,
  through(file, e, path) {
    const [part, route = '', field = ''] = path;
    if (isParameter(file, e)) return undefined;
    if (resolveUpToLoad(file, e) !== e) return [[resolveUpToLoad(file, e), path]];
    if (part === 'fields') return entriesOf(file, e).flatMap(({ key, value }) => fieldChangeTraceParts(route, key, value));
    if (part === 'sum') return addendsOf(file, e).flatMap((old) => (old.field === field ? withPath([old.row], ['old', route, field]) : []));
    if (e.kind !== 'call' || mayBeHelper(e)) return undefined;
    if (part !== 'updates') return withPath([e.args[0]], path);
    const changeset = resolveUpToLoad(file, changesetOf(e) ?? e);
    return [[(isMulti(e) && returnedBy(file, changeset)[0]) || changeset, ['changeset', route]]];
  },
  besides(file, e, [part, route = '']) {
    if (e.kind !== 'call' || (part !== 'changeset' && part !== 'guess')) return [];
    const [base, fields, value] = e.args;
    const changes =
      fields && /^(?:put|force)_change$/.test(e.name) ? fieldChangeTraceParts(route, fields, value) : withPath([fields], ['fields', route]);
    return mayBeHelper(e) && !calledFunction(file, e) ? [...changes, ...withPath([base], ['guess', route])] : changes;
  },
  inside(file, def, path) {
    const [[part, route], hops] = [path, Number(path[2]) - 1];
    // If the helper has several results, continue at its first parameter, ignoring changes that only some branches may make.
    if (part !== 'updates')
      return withPath(resultsOfFunction(def)[1] ? [def.clauses[0]?.clause.patterns[0]] : resultsOfFunction(def), path);
    const calls = followedCallsIn(def, file).filter((call) => mayUpdate(call, hops));
    return calls.map((call, at) => [call, [part, `${route}/${at}`, `${hops}`]]);
  },
});

/** Returns the calls to follow inside a callee. Empty for a long function, which is checked once on its own instead of for each caller. */
const followedCallsIn = onceFor(({ clauses }: FunctionDef, file: FileFacts) => {
  const calls = collect(clauses, (clause) => callsIn(file, clause));
  return clauses.length > 3 || calls.length > 100 ? [] : calls;
});

const isParameter = (file: FileFacts, e: Expr): boolean => (parameterIndexOf(file, e) ?? parameterAt(file, e)) !== undefined;

const shouldTraceFurther = (e: Expr, part: string | undefined): boolean =>
  part === 'changeset' || part === 'guess' ? e.kind === 'call' && e.args.length > 0 && !findsRow(e) : part !== 'value' && part !== 'old';

const mayBeHelper = (call: Call): boolean =>
  call.args.length > 0 && !utilityModules.has(call.module ?? 'Kernel') && !ectoFunctions.test(calledName(call)) && !libraryFunctionOf(call);

const mayUpdate = (call: Call, hops: number): boolean => changesetOf(call) !== undefined || (hops > 0 && mayBeHelper(call));

function changesetOf(call: Call): Expr | undefined {
  return /^update!?$/.test(call.name) && (isRepoCall(call) || isMulti(call)) ? call.args[isMulti(call) ? 2 : 0] : undefined;
}

/** Returns the pairs of a map or keyword list, across all branches of `e`. */
const entriesOf = (file: FileFacts, e: Expr) =>
  collect(resultsOf(e), (result) => pairsOf(result === e ? e : resolveUpToLoad(file, result)));

function fieldChangeTraceParts(route: string, key: Expr, value: Expr | undefined): readonly ValuePart[] {
  const field = literalTextOf(key);
  return field === undefined ? [] : ['written', 'value', 'sum'].flatMap((part) => withPath([value], [part, route, field]));
}

/**
 * Returns the fields used in an arithmetic expression: `balance` for `account.balance + amount` or `Decimal.add(account.balance, amount)`.
 */
function addendsOf(file: FileFacts, e: Expr): readonly (Addition & { readonly row: Expr | undefined })[] {
  // A clamped sum is one of several values.
  const choicesOf = (at: Expr) => (at.kind === 'call' && /^(?:max|min)$/.test(at.name) ? at.args : (branchEndsOf(at) ?? []));
  return [...reachedFrom([e], (at) => choicesOf(at).map((choice) => resolveUpToLoad(file, choice)))].flatMap((at) =>
    operandsOfSum(file, at),
  );
}

export function operandsOfSum(file: FileFacts, e: Expr) {
  const isMoney = e.kind === 'call' && /^(?:add|sub|subtract)!?$/.test(e.name);
  if (!isMoney && !(e.kind === 'binary' && /^[-+*/]$/.test(e.operator))) return [];
  return [...descendants(e)].flatMap((part) => {
    const field = fieldOf(file, part);
    return field ? { field, isMoney, row: part.kind === 'field' ? part.subject : undefined } : [];
  });
}

/** Whether the call seems to load a row: it is a repo call, or is named `get…`, `fetch…` or `find…`. */
const findsRow = (call: Call): boolean => isRepoCall(call) || /^(?:get|fetch|find)/.test(call.name);

/** Follows variables to their definitions, but stops at a variable bound to a call that loads a row. */
export function resolveUpToLoad(file: FileFacts, e: Expr, hops = 12): Expr {
  const next = e.kind === 'call' || hops === 0 ? e : definitionOf(file, e, 1);
  return next === e || (e.kind === 'variable' && next.kind === 'call' && findsRow(next)) ? e : resolveUpToLoad(file, next, hops - 1);
}

/** Returns the text of an atom, integer or string literal. `:pending` and `"pending"` are equal, as they are in the database. */
export const literalTextOf = (e: Expr): string | undefined =>
  e.kind === 'atom' ? e.value : e.kind === 'integer' ? String(e.value) : stringValue(e);
