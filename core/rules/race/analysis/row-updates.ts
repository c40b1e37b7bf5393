/** Ecto: what an update sets in which row, also where functions of the project make the changeset or do the update. */

import { does } from '../../../analysis/calls/call-graph';
import { isRunByMany } from '../../../analysis/processes/entry-points';
import { defineFlow } from '../../../analysis/solver/flow';
import { rowsRead } from '../../../analysis/stores/local-caches';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import { plain } from '../../../analysis/summaries/summary';
import { bindingOf, parameterOf } from '../../../analysis/values/bindings';
import { calledFunction, definitionOf, dependenciesOf, resultsOf, resultsOfFunction, sameValue } from '../../../analysis/values/data-flow';
import { type Flow, parameterAt, traceBack } from '../../../analysis/values/flow/backward';
import { returnedBy } from '../../../analysis/values/flow/containers';
import { each, type Part } from '../../../analysis/values/flow/parts';
import { comesOnlyFrom, originsOf } from '../../../analysis/values/origins';
import { callsIn, collect, type FileFacts, type FunctionDef, functionClauseOf, groupBy, onceFor } from '../../../elixir/facts';
import { type Call, calledName, descendants, type Expr, pairsOf, stringValue } from '../../../elixir/ir';
import { ectoFunctions, isMulti } from '../../../libraries/ecto';
import { libraryFunctionOf } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { isRepo, readsOneRow } from './commits';
import { fieldOf } from './row-checks';

interface Addition {
  readonly field: string;
  /** It is calculated with a library for decimals or money. */
  readonly isMoney: boolean;
}

/** A field that an update sets to a number computed from the same field of the same row. */
export interface FieldUpdate extends Addition {
  readonly update: Call;
  readonly row: Expr;
  /** The new value, where it stands in this file. */
  readonly value: Expr | undefined;
  /** Where the row is read; absent where it is handed in. */
  readonly read?: Call | undefined;
}

/** Every field that an update sets to a number which this file computes from what the row held. */
export function fieldUpdates(file: FileFacts, project: ProjectFacts | undefined): readonly FieldUpdate[] {
  const code = codeAround(file, project);
  return collect(file.exprs, (update): readonly FieldUpdate[] => {
    if (update.kind !== 'call') return [];
    const isHanded = !changesetOf(update);
    if (isHanded && !handsSum(file, update)) return [];
    return updatesBy(file, update, project, 3).flatMap(({ row, changes }) =>
      changes.flatMap(({ sum, addsToRow, value }) => {
        if (!row || !sum || !addsToRow || (isHanded && (!value || !isRunByMany(code, file, update)))) return [];
        const source = readOf(code, file, row);
        const read = source && functionClauseOf(file, source) === functionClauseOf(file, update) ? source : undefined;
        return source || isHanded || isHandedIn(file, row) || isAssociation(file, row) ? { update, row, ...sum, value, read } : [];
      }),
    );
  });
}

/** `Accounts.update(user, %{balance: user.balance - price})`. Only what can be spent is followed, and what goes up by one is a counter. */
const handsSum = (file: FileFacts, { args: [, given] }: Call): boolean =>
  (given ? [given, ...entriesOf(file, resolve(file, given)).map(({ value }) => value)] : []).some((written) => {
    const e = resolve(file, written);
    const isCount = e.kind === 'binary' && e.operator === '+' && e.right.kind === 'integer' && e.right.value === 1;
    return !isCount && addendsOf(file, e).some(({ field }) => isWorth({ field, isMoney: false }));
  });

/** The call that reads a row: of a repository, a step of an `Ecto.Multi`, or `Accounts.get_user!(id)`. */
export function readOf(code: Code, file: FileFacts, row: Expr): Call | undefined {
  const reads = (call: Call): boolean => {
    if (isRepo(call)) return readsOneRow(call) || /^(?:fetch|reload)/.test(call.name);
    return calledName(call) === 'Ecto.Multi.one' || does(code, { calls: calledName(call) }, rowsRead, 1);
  };
  const from: Flow<Call>['from'] = (_, e, [part = '']) => e.kind === 'call' && !/^(?:item$|\.)/.test(part) && reads(e) && e;
  return traceBack(file, { from }, [[row, []]]).sources[0]?.found;
}

/** What may have read a row in its function. The argument of a step of an `Ecto.Multi` was read by the steps before. */
export const readsOf = (file: FileFacts, row: Expr): readonly Expr[] =>
  [...dependenciesOf(file, row)].filter((e) => e.kind === 'call' || bindingOf(file, e)?.source.from === 'argument');

/** As it was read: whoever made the row would not add to what it holds. */
const isHandedIn = (file: FileFacts, row: Expr): boolean => comesOnlyFrom(file, row, 'parameter', 'field');

/** `drop.prize` was loaded with its owner. A field of an `Ecto.Multi`'s changes is the result of a step instead. */
const isAssociation = (file: FileFacts, row: Expr): boolean =>
  resolve(file, row).kind === 'field' &&
  originsOf(file, row).some(
    (origin) => origin.kind === 'call' && origin.path.at(-1)?.step === 'key' && !/^(?:insert|create|transact|new)/.test(origin.at.name),
  );

/** What a call adds to a field of a row, or takes from it; of another row than the one that is given. */
export function additionBy(file: FileFacts, call: Call, row: Expr | undefined, project: ProjectFacts | undefined): Addition | undefined {
  const updates = updatesBy(file, call, project).filter((update) => !(row && update.row && sameValue(file, update.row, row)));
  return updates.flatMap(({ changes }) => changes).find(({ sum }) => sum)?.sum;
}

export const spendable = ['balance', 'credit', 'credits', 'money', 'stock', 'wallet', 'tokens'];

/** Whether somebody can spend it, and would miss it: money, credits, stock. */
export const isWorth = ({ field, isMoney }: Addition): boolean => isMoney || field.split('_').some((word) => spendable.includes(word));

export const updateText = /(?:epo|Multi)\.update\b/;

/** The updates of single rows that a call does, itself or through functions of the project. `row` and `value` are those in the caller. */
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
 * A path is `[part, route, detail]`, where the route of calls identifies one update. `updates` leads to each `changeset` within `detail` calls, and
 * that to its row and its `fields`. `guess` is the first argument of a function that may be out of sight. The field `detail` has a `value`, as it is
 * `written`, and a `sum` leads to the `old` rows whose field it reads.
 */
const updateFlow = defineFlow('row updates', {
  crosses: ['result', 'caller'],
  frames: 6,
  enters: (code, name, [part, , hops]) => part !== 'updates' || code.mayReach(name, updateText, Number(hops) - 1),
  from(file, e, [part, route, field = ''], isEntered) {
    const isEnd = isParameter(file, e) ? !isEntered : resolve(file, e) === e && !leadsOn(e, part);
    if (!isEnd && part !== 'written') return undefined;
    const old = addendsOf(file, e).find((addend) => addend.field === field);
    return { part, route, field, isEntered, text: textOf(e), sum: old && { field, isMoney: old.isMoney } };
  },
  keyOf: ({ part, route, field }) => `${part} ${route} ${field}`,
  through(file, e, path) {
    const [part, route = '', field = ''] = path;
    if (isParameter(file, e)) return undefined;
    if (resolve(file, e) !== e) return [[resolve(file, e), path]];
    if (part === 'fields') return entriesOf(file, e).flatMap(({ key, value }) => changeOf(route, key, value));
    if (part === 'sum') return addendsOf(file, e).flatMap((old) => (old.field === field ? each([old.row], ['old', route, field]) : []));
    if (e.kind !== 'call' || mayBeHelper(e)) return undefined;
    if (part !== 'updates') return each([e.args[0]], path);
    const changeset = resolve(file, changesetOf(e) ?? e);
    return [[(isMulti(e) && returnedBy(file, changeset)[0]) || changeset, ['changeset', route]]];
  },
  besides(file, e, [part, route = '']) {
    if (e.kind !== 'call' || (part !== 'changeset' && part !== 'guess')) return [];
    const [base, fields, value] = e.args;
    const changes = fields && /^(?:put|force)_change$/.test(e.name) ? changeOf(route, fields, value) : each([fields], ['fields', route]);
    return mayBeHelper(e) && !calledFunction(file, e) ? [...changes, ...each([base], ['guess', route])] : changes;
  },
  inside(file, def, path) {
    const [[part, route], hops] = [path, Number(path[2]) - 1];
    // A change that only some branches make is left out.
    if (part !== 'updates') return each(resultsOfFunction(def)[1] ? [def.clauses[0]?.clause.patterns[0]] : resultsOfFunction(def), path);
    const calls = followedCallsIn(def, file).filter((call) => mayUpdate(call, hops));
    return calls.map((call, at) => [call, [part, `${route}/${at}`, `${hops}`]]);
  },
});

/** A long function is checked where it stands, and not again for each caller. */
const followedCallsIn = onceFor(({ clauses }: FunctionDef, file: FileFacts) => {
  const calls = collect(clauses, (clause) => callsIn(file, clause));
  return clauses.length > 3 || calls.length > 100 ? [] : calls;
});

const isParameter = (file: FileFacts, e: Expr): boolean => (parameterOf(file, e) ?? parameterAt(file, e)) !== undefined;

const leadsOn = (e: Expr, part: string | undefined): boolean =>
  part === 'changeset' || part === 'guess' ? e.kind === 'call' && e.args.length > 0 && !findsRow(e) : part !== 'value' && part !== 'old';

const mayBeHelper = (call: Call): boolean =>
  call.args.length > 0 && !plain.has(call.module ?? 'Kernel') && !ectoFunctions.test(calledName(call)) && !libraryFunctionOf(call);

const mayUpdate = (call: Call, hops: number): boolean => changesetOf(call) !== undefined || (hops > 0 && mayBeHelper(call));

function changesetOf(call: Call): Expr | undefined {
  return /^update!?$/.test(call.name) && (isRepo(call) || isMulti(call)) ? call.args[isMulti(call) ? 2 : 0] : undefined;
}

/** The pairs of a map or a keyword list, in whichever branch it is built. */
const entriesOf = (file: FileFacts, e: Expr) => collect(resultsOf(e), (result) => pairsOf(result === e ? e : resolve(file, result)));

function changeOf(route: string, key: Expr, value: Expr | undefined): readonly Part[] {
  const field = textOf(key);
  return field === undefined ? [] : ['written', 'value', 'sum'].flatMap((part) => each([value], [part, route, field]));
}

/** `balance` of `account.balance + amount` and of `Decimal.add(account.balance, amount)`. */
function addendsOf(file: FileFacts, e: Expr): readonly (Addition & { readonly row: Expr | undefined })[] {
  if (e.kind === 'call' && /^(?:max|min)$/.test(e.name)) return e.args.flatMap((arg) => addendsOf(file, resolve(file, arg)));
  const isMoney = e.kind === 'call' && /^(?:add|sub|subtract)!?$/.test(e.name);
  if (!isMoney && !(e.kind === 'binary' && /^[-+*/]$/.test(e.operator))) return [];
  return [...descendants(e)].flatMap((part) => {
    const field = fieldOf(file, part);
    return field ? { field, isMoney, row: part.kind === 'field' ? part.subject : undefined } : [];
  });
}

/** It answers with a row, and takes none. */
const findsRow = (call: Call): boolean => isRepo(call) || /^(?:get|fetch|find)/.test(call.name);

/** Through names, but not into the calls that find a row. */
export function resolve(file: FileFacts, e: Expr, hops = 12): Expr {
  const next = e.kind === 'call' || hops === 0 ? e : definitionOf(file, e, 1);
  return next === e || (e.kind === 'variable' && next.kind === 'call' && findsRow(next)) ? e : resolve(file, next, hops - 1);
}

/** `pending` of an atom or a text: the database has one for the other. */
export const textOf = (e: Expr): string | undefined =>
  e.kind === 'atom' ? e.value : e.kind === 'integer' ? String(e.value) : stringValue(e);
