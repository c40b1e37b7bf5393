/** Ecto: what an update sets in which row, also where functions of the project make the changeset or do the update. */

import { bindingOf } from '../../../analysis/bindings';
import { does } from '../../../analysis/linking';
import { rowsRead } from '../../../analysis/local-caches';
import { allOrigins, originsOf } from '../../../analysis/origins';
import { definitionOf, partOf, resultsOf, sameValue } from '../../../analysis/values';
import { type FileFacts, type FunctionDef, onceFor } from '../../../elixir/facts';
import { type Call, descendants, type Expr, pairsOf, stringValue } from '../../../elixir/ir';
import type { ProjectFacts } from '../../../project/project';
import { isRepo } from './commits';
import { calleeOf } from './repo-conditional-inserts';

/** Code, and what its function was given where it is followed from a call. */
export interface Scope {
  readonly file: FileFacts;
  readonly given?: { readonly by: Scope; readonly args: readonly Expr[] };
}

export interface Placed {
  readonly scope: Scope;
  readonly e: Expr;
}

/** What an update of one row sets. */
interface RowUpdate {
  readonly row: Placed;
  readonly fields: ReadonlyMap<string, Placed>;
}

interface Addition {
  readonly field: string;
  /** It is calculated with a library for decimals or money. */
  readonly isMoney: boolean;
}

/** A field that an update sets to a number computed from the same field of the same row. */
export interface FieldUpdate extends Addition {
  readonly update: Call;
  /** The new value, where it stands in this file. */
  readonly value?: Expr;
  /** Where the row is read; absent where it is handed in. */
  readonly read?: Call;
}

/** Every field that an update in this file sets to a number computed from what the row held. */
export function fieldUpdates(file: FileFacts, project: ProjectFacts | undefined): readonly FieldUpdate[] {
  const scope = { file };
  return file.exprs.flatMap((update): readonly FieldUpdate[] => {
    if (update.kind !== 'call') return [];
    return [...updatesBy({ scope, e: update }, project, 0)].flatMap(({ row, fields }) => {
      if (![...fields].some(([field, value]) => sumOf(field, value, row))) return [];
      const read = row.scope === scope ? readOf(file, row.e, project) : undefined;
      if (row.scope !== scope || !(read || isHandedIn(file, row.e))) return [];
      return [...fields].flatMap(([field, value]) => {
        const sum = sumOf(field, value, row);
        return sum
          ? [{ update, field, isMoney: sum.kind === 'call', ...(value.scope === scope && { value: value.e }), ...(read && { read }) }]
          : [];
      });
    });
  });
}

/** The call that reads the row, where it is certain. */
function readOf(file: FileFacts, row: Expr, project: ProjectFacts | undefined): Call | undefined {
  for (const origin of originsOf(file, row))
    if (origin.kind === 'call' && isRepo(origin.at) && /^(?:get|get_by|one|reload|fetch|fetch_by)!?$/.test(origin.at.name))
      return origin.at;
  // `Accounts.get_user!(id)`
  const made = definitionOf(file, row);
  return project && made.kind === 'call' && does(project.code, { calls: `${made.module}.${made.name}` }, rowsRead, 1) ? made : undefined;
}

/** As it was read: whoever made the row would not add to what it holds. */
const isHandedIn = (file: FileFacts, row: Expr): boolean =>
  allOrigins(originsOf(file, row), ({ kind }) => kind === 'parameter' || kind === 'field');

/** What a call adds to a field of a row, or takes from it; of another row than the one that is given. */
export function additionBy(file: FileFacts, call: Call, row: Expr | undefined, project: ProjectFacts | undefined): Addition | undefined {
  const scope = { file };
  for (const update of updatesBy({ scope, e: call }, project)) {
    if (row && update.row.scope === scope && sameValue(file, update.row.e, row)) continue;
    for (const [field, value] of update.fields) {
      const sum = sumOf(field, value);
      if (sum) return { field, isMoney: sum.kind === 'call' };
    }
  }
  return undefined;
}

export const spendable = ['balance', 'credit', 'credits', 'money', 'stock', 'wallet', 'tokens'];

/** Whether somebody can spend it, and would miss it: money, credits, stock. */
export const isWorth = ({ field, isMoney }: Addition): boolean => isMoney || field.split('_').some((word) => spendable.includes(word));

/** `account.balance + amount`, `Decimal.add(account.balance, amount)`, as the new `balance` of that row. */
function sumOf(field: string, value: Placed, row?: Placed): Expr | undefined {
  const { scope, e } = resolve(value);
  if (e.kind === 'call' && /^(?:max|min)$/.test(e.name)) return e.args.map((arg) => sumOf(field, { scope, e: arg }, row)).find(Boolean);
  const isSum = e.kind === 'binary' ? /^[-+*/]$/.test(e.operator) : e.kind === 'call' && /^(?:add|sub|subtract)!?$/.test(e.name);
  const isOld = (part: Expr): boolean => {
    if (part.kind === 'field') return part.name === field && (!row || isSameRow(resolve({ scope, e: part.subject }), row));
    // `%User{balance: balance} = user`
    const source = part.kind === 'variable' ? bindingOf(scope.file, part)?.source : undefined;
    const last = source && 'path' in source ? source.path.at(-1) : undefined;
    return last?.step === 'key' && last.key === field;
  };
  return isSum && [...descendants(e)].some(isOld) ? e : undefined;
}

const isSameRow = (a: Placed, b: Placed): boolean => a.scope.file === b.scope.file && sameValue(a.scope.file, a.e, b.e);

export const updateText = /(?:epo|Multi)\.update\b/;

/** Updates of single rows that a call does, itself or through functions of the project. */
export function* updatesBy({ scope, e: call }: Placed, project: ProjectFacts | undefined, hops = 2): Generator<RowUpdate> {
  if (call.kind !== 'call') return;
  const changeset = isRepo(call) ? (/^update!?$/.test(call.name) ? call.args[0] : undefined) : isStep(call) ? call.args[2] : undefined;
  if (changeset) yield changesOf({ scope, e: changeset }, project);
  const callee =
    hops > 0 && call.args.length > 0 && !isRepo(call) ? calleeOf({ file: scope.file, call }, project, updateText, hops - 1) : undefined;
  if (!callee || callee.def.clauses.length > 3) return;
  const inner = { file: callee.file, given: { by: scope, args: call.args } };
  for (const e of callsIn(callee.def)) yield* updatesBy({ scope: inner, e }, project, hops - 1);
}

/** The calls in a function that are given something. */
const callsIn = onceFor((def: FunctionDef) =>
  def.clauses.flatMap(({ clause }) => [...descendants(clause.body)]).filter((e): e is Call => e.kind === 'call' && e.args.length > 0),
);

const isStep = ({ module, name }: Call): boolean => module === 'Ecto.Multi' && name === 'update';

/** What answers with a row, and takes none. */
const finds = /^(?:get|fetch|find)/;

/** The row at the beginning of a changeset, and the fields that are set on the way. */
function changesOf(changeset: Placed, project: ProjectFacts | undefined): RowUpdate {
  const fields = new Map<string, Placed>();
  const { scope, e } = resolve(changeset);
  // `Ecto.Multi.update(multi, :order, fn changes -> … end)`
  const [made] = e.kind === 'fn' ? resultsOf(e.clauses[0]?.body ?? e) : [e];
  let at = made === e || !made ? { scope, e } : resolve({ scope, e: made });
  for (let hops = 0; hops < 20 && at.e.kind === 'call'; hops++) {
    const { scope, e: call } = at;
    const [base, given, single] = call.args;
    if (!base || isRepo(call) || finds.test(call.name)) break;
    if (/^(?:put|force)_change$/.test(call.name)) {
      if (given?.kind === 'atom' && single && !fields.has(given.value)) fields.set(given.value, { scope, e: single });
    } else {
      const attributes = given && resolve({ scope, e: given });
      for (const { key, value } of pairsOf(attributes?.e)) {
        const name = textOf(key);
        if (attributes && name !== undefined && !fields.has(name)) fields.set(name, { scope: attributes.scope, e: value });
      }
      const callee = call.module === 'Ecto.Changeset' ? undefined : calleeOf({ file: scope.file, call }, project);
      const [result, ...others] = callee?.def.clauses.flatMap(({ clause }) => resultsOf(clause.body)) ?? [];
      if (callee && result && others.length === 0) {
        at = resolve({ scope: { file: callee.file, given: { by: scope, args: call.args } }, e: result });
        continue;
      }
    }
    at = resolve({ scope, e: base });
  }
  return { row: at, fields };
}

/** Through names and parameters, but not into the calls that find a row. */
export function resolve({ scope, e }: Placed, hops = 12): Placed {
  const on = (next: Expr | undefined, of = scope): Placed => (next && hops > 0 ? resolve({ scope: of, e: next }, hops - 1) : { scope, e });
  if (e.kind === 'match') return on(e.value);
  if (e.kind === 'block') return on(e.body.at(-1));
  if (e.kind === 'attribute') return { scope, e: definitionOf(scope.file, e) };
  const source = e.kind === 'variable' ? bindingOf(scope.file, e)?.source : undefined;
  if (source?.from === 'parameter' && source.path.length === 0 && scope.given) return on(scope.given.args[source.index], scope.given.by);
  const part = source?.from === 'value' ? partOf(source.expr, source.path) : undefined;
  return part?.kind === 'call' && (isRepo(part) || finds.test(part.name)) ? { scope, e } : on(part);
}

/** `pending` of an atom or a text: the database has one for the other. */
export const textOf = (e: Expr): string | undefined =>
  e.kind === 'atom' ? e.value : e.kind === 'integer' ? String(e.value) : stringValue(e);
