/** Ecto: what an update sets in which row, also where functions of the project make the changeset or do the update. */

import { does } from '../../../analysis/calls/call-graph';
import { isRunByMany } from '../../../analysis/processes/entry-points';
import { rowsRead } from '../../../analysis/stores/local-caches';
import { type Callee, described, perFunction } from '../../../analysis/summaries/descriptions';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import { plain } from '../../../analysis/summaries/summary';
import { bindingOf, parameterOf, pathOf } from '../../../analysis/values/bindings';
import { definitionOf, dependenciesOf, resultsOf, sameValue } from '../../../analysis/values/data-flow';
import { type Flow, traceBack } from '../../../analysis/values/flow/backward';
import { returnedBy } from '../../../analysis/values/flow/containers';
import { comesOnlyFrom, originsOf } from '../../../analysis/values/origins';
import { callsIn, collect, type FileFacts, findModule, functionClauseOf } from '../../../elixir/facts';
import { type Call, calledName, descendants, type Expr, pairsOf, stringValue } from '../../../elixir/ir';
import { step } from '../../../elixir/step-budget';
import type { ProjectFacts } from '../../../project/project';
import { isRepo, readsOneRow } from './commits';

/** Which value is meant: a parameter of its function, or by its id an expression of the file that is looked at. */
export interface Reference {
  readonly parameter?: number | undefined;
  readonly id?: number | undefined;
}

/** A value on its way into a changeset. */
interface Operand extends Reference {
  readonly text?: string | undefined;
  /** Of a map or a keyword list. */
  readonly fields?: readonly Change[] | undefined;
  /** Of a sum: the fields that it reads, and of which row where that is seen. */
  readonly addends?: readonly (Addition & { readonly row?: Reference | undefined })[] | undefined;
  readonly call?: Passing | undefined;
}

interface Change {
  readonly field: string;
  readonly value: Operand;
  /** The id of the value as it is written, in the file that is looked at. */
  readonly written?: number;
}

/** A call with what it is given. Of an update that is the changeset alone. */
interface Passing extends Callee {
  readonly isUpdate: boolean;
  readonly args: readonly Operand[];
}

/** What an update of one row sets. */
interface RowUpdate {
  /** Where it stands in the file that is looked at. */
  readonly row: Expr | undefined;
  readonly changes: readonly Change[];
}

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
      changes.flatMap(({ field, value, written = value.id ?? -1 }) => {
        const sum = row && value.addends?.find((old) => old.field === field && (!old.row || refersTo(file, old.row, row)));
        if (!sum || (isHanded && (value.id === undefined || !isRunByMany(code, file, update)))) return [];
        const source = readOf(code, file, row);
        const read = source && functionClauseOf(file, source) === functionClauseOf(file, update) ? source : undefined;
        return source || isHanded || isHandedIn(file, row) || isAssociation(file, row)
          ? { update, row, field, isMoney: sum.isMoney, value: file.byId[written], read }
          : [];
      }),
    );
  });
}

/** `Accounts.update(user, %{balance: user.balance - price})`. Only what can be spent is followed, and what goes up by one is a counter. */
const handsSum = (file: FileFacts, { args: [, given] }: Call): boolean =>
  (given ? [given, ...entriesOf(file, resolve(file, given)).map(({ value }) => value)] : []).some((written) => {
    const e = resolve(file, written);
    const isCount = e.kind === 'binary' && e.operator === '+' && e.right.kind === 'integer' && e.right.value === 1;
    return !isCount && addendsOf(file, e)?.some(({ field }) => isWorth({ field, isMoney: false }));
  });

/** The call that reads a row: of a repository, a step of an `Ecto.Multi`, or `Accounts.get_user!(id)`. */
function readOf(code: Code, file: FileFacts, row: Expr): Call | undefined {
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
  return updates
    .flatMap(({ changes }) => changes)
    .flatMap(({ field, value }) => value.addends?.find((old) => old.field === field) ?? [])[0];
}

export const spendable = ['balance', 'credit', 'credits', 'money', 'stock', 'wallet', 'tokens'];

/** Whether somebody can spend it, and would miss it: money, credits, stock. */
export const isWorth = ({ field, isMoney }: Addition): boolean => isMoney || field.split('_').some((word) => spendable.includes(word));

export const updateText = /(?:epo|Multi)\.update\b/;

/** Updates of single rows that a call does, itself or through functions of the project. */
export function updatesBy(file: FileFacts, first: Call, project: ProjectFacts | undefined, depth = 2): readonly RowUpdate[] {
  const mayUpdate = ({ module, name }: Call | Callee, hops: number) =>
    hops > 0 && (findModule(file, module) || project?.code.mayReach(`${module}.${name}`, updateText, hops - 1));
  // Whether a function reaches an update does not depend on its arguments.
  const withoutUpdates = new Set<string>();
  const keyOf = ({ module, name, arity }: Callee, hops: number) => `${module}.${name}/${arity} ${hops}`;
  const follow = (call: Passing, hops: number): readonly RowUpdate[] => {
    if (call.isUpdate) return call.args.map((changeset) => changesOf(file, changeset, project));
    const inside = described(file, project?.code, call, passingsIn)?.calls ?? [];
    step(inside.length);
    const updates = inside
      .filter((each) => each.isUpdate || mayUpdate(each, hops - 1))
      .flatMap((each) => (withoutUpdates.has(keyOf(each, hops - 1)) ? [] : follow(givenTo(each, call.args), hops - 1)));
    if (updates.length === 0) withoutUpdates.add(keyOf(call, hops));
    return updates;
  };
  return changesetOf(first) || mayUpdate(first, depth) ? passingOf(file, first).flatMap((call) => follow(call, depth)) : [];
}

/** The row at the beginning of a changeset, and the fields that are set on the way. */
function changesOf(file: FileFacts, changeset: Operand, project: ProjectFacts | undefined): RowUpdate {
  const changes = new Map<string, Change>();
  let at = changeset;
  for (let hops = 0; hops < longestChain && at.call; hops++) {
    const { args } = at.call;
    for (const change of args[1]?.fields ?? []) if (!changes.has(change.field)) changes.set(change.field, change);
    const result = described(file, project?.code, at.call, passingsIn)?.result;
    at = result ? given(result, args) : (args[0] ?? {});
  }
  return { row: file.byId[at.id ?? -1], changes: [...changes.values()] };
}

/** A value of a called function, with the arguments in the place of its parameters. */
function given({ parameter, text, fields, addends, call }: Operand, args: readonly Operand[]): Operand {
  step();
  if (parameter !== undefined) return args[parameter] ?? {};
  return {
    text,
    fields: fields?.map(({ field, value }) => ({ field, value: given(value, args) })),
    addends: addends?.map((old) => ({ ...old, row: old.row && given(old.row, args) })),
    call: call && givenTo(call, args),
  };
}

const givenTo = (call: Passing, args: readonly Operand[]): Passing => ({ ...call, args: call.args.map((arg) => given(arg, args)) });

/** What each function hands to others, and the changeset that it may answer with. */
const passingsIn = (file: FileFacts) =>
  perFunction(file, ({ clauses }) => {
    const [result, other] = collect(clauses, ({ clause }) => resultsOf(clause.body));
    const all = collect(clauses, (clause) => callsIn(file, clause));
    // A long function is checked where it stands, and not again for each caller.
    const calls = clauses.length > 3 || all.length > 100 ? [] : all;
    return { calls: collect(calls, (call) => passingOf(file, call)), result: result && !other ? operandOf(file, result) : undefined };
  });

function changesetOf(call: Call): Expr | undefined {
  if (!/^update!?$/.test(call.name)) return undefined;
  return isRepo(call) ? call.args[0] : call.module === 'Ecto.Multi' ? call.args[2] : undefined;
}

function passingOf(file: FileFacts, call: Call): readonly Passing[] {
  const changeset = changesetOf(call);
  if (!changeset && (isRepo(call) || call.args.length === 0 || call.module === undefined || plain.has(call.module))) return [];
  const args = (changeset ? [changeset] : call.args).map((arg) => operandOf(file, arg));
  return [passing(call, changeset !== undefined, args)];
}

function passing({ module, name, args: { length: arity } }: Call, isUpdate: boolean, args: readonly Operand[]): Passing {
  return { module, name, arity, isUpdate, args };
}

const longestChain = 20;

/** Calls are followed through their first arguments. With 1 hop left there are only fields, and with none only their values. */
function operandOf(file: FileFacts, written: Expr, hops = longestChain): Operand {
  const e = resolve(file, written);
  // `Ecto.Multi.update(multi, :order, fn changes -> … end)`
  const [made] = /^(?:fn|capture)$/.test(e.kind) && hops === longestChain ? returnedBy(file, e) : [];
  if (made) return operandOf(file, made, hops - 1);
  // Many of these are kept, and an object that is spread together takes several times the memory.
  const { id, parameter } = referenceTo(file, e);
  const fields = hops > 0 ? collect(entriesOf(file, e), ({ key, value }) => changeOf(file, key, value)) : [];
  return {
    id,
    parameter,
    text: textOf(e),
    addends: addendsOf(file, e),
    fields: fields.length > 0 ? fields : undefined,
    call: e.kind === 'call' ? chainOf(file, e, hops) : undefined,
  };
}

/** The pairs of a map or a keyword list, in whichever branch it is built. */
const entriesOf = (file: FileFacts, e: Expr) => collect(resultsOf(e), (result) => pairsOf(result === e ? e : resolve(file, result)));

function chainOf(file: FileFacts, e: Call, hops: number): Passing | undefined {
  const [base, ...rest] = e.args;
  if (hops < 2 || !base || findsRow(e)) return undefined;
  const [key, value] = /^(?:put|force)_change$/.test(e.name) ? rest : [];
  const others = key && value ? [{ fields: changeOf(file, key, value) }] : rest.map((arg) => operandOf(file, arg, 1));
  return passing(e, false, [operandOf(file, base, hops - 1)].concat(others));
}

function changeOf(file: FileFacts, key: Expr, value: Expr): readonly Change[] {
  const field = textOf(key);
  return field === undefined ? [] : [{ field, value: operandOf(file, value, 0), written: value.id }];
}

/** `balance` of `account.balance + amount` and of `Decimal.add(account.balance, amount)`. */
function addendsOf(file: FileFacts, e: Expr): Operand['addends'] {
  if (e.kind === 'call' && /^(?:max|min)$/.test(e.name)) return e.args.flatMap((arg) => addendsOf(file, resolve(file, arg)) ?? []);
  const isMoney = e.kind === 'call' && /^(?:add|sub|subtract)!?$/.test(e.name);
  if (!isMoney && !(e.kind === 'binary' && /^[-+*/]$/.test(e.operator))) return undefined;
  return [...descendants(e)].flatMap((part) => {
    if (part.kind === 'field') return { field: part.name, isMoney, row: referenceTo(file, part.subject) };
    // `%User{balance: balance} = user`
    const last = pathOf(file, part).at(-1);
    return last?.step === 'key' ? { field: last.key, isMoney } : [];
  });
}

export function referenceTo(file: FileFacts, written: Expr): Reference {
  const e = resolve(file, written);
  return { id: e.id, parameter: parameterOf(file, e) };
}

export const refersTo = (file: FileFacts, { id }: Reference, row: Expr): boolean =>
  id !== undefined && sameValue(file, file.byId[id] as Expr, row);

/** It answers with a row, and takes none. */
const findsRow = (call: Call): boolean => isRepo(call) || /^(?:get|fetch|find)/.test(call.name);

/** Through names, but not into the calls that find a row. */
function resolve(file: FileFacts, e: Expr, hops = 12): Expr {
  const next = e.kind === 'call' || hops === 0 ? e : definitionOf(file, e, 1);
  return next === e || (e.kind === 'variable' && next.kind === 'call' && findsRow(next)) ? e : resolve(file, next, hops - 1);
}

/** `pending` of an atom or a text: the database has one for the other. */
export const textOf = (e: Expr): string | undefined =>
  e.kind === 'atom' ? e.value : e.kind === 'integer' ? String(e.value) : stringValue(e);
