/** Traces an Ecto struct from its query to the function that updates it. This reads other files, so it is used only for building edits. */

import { type ExprInFile, referencesTo } from '../../../analysis/calls/references';
import { defineFlow } from '../../../analysis/solver/flow';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import type { Code } from '../../../analysis/summaries/project-code';
import { callBehind } from '../../../analysis/values/bindings';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { dependenciesInFileOf, inputsOf } from '../../../analysis/values/data-flow';
import { parameterAt, parameterPatternsAt } from '../../../analysis/values/flow/backward';
import { returnedBy } from '../../../analysis/values/flow/containers';
import { accessPathOf, everythingButFields, type Selectors, stripPathPrefix, withPath } from '../../../analysis/values/flow/parts';
import { type FileFacts, type FunctionDef, parentOf } from '../../../elixir/facts';
import { calledName, callsBelow, type Expr, isAtom, keywordValue, pairsOf, valueOfPair } from '../../../elixir/ir';
import { unlessTooComplex } from '../../../elixir/step-budget';
import { fieldChecksBefore, readsField } from './row-checks';

/** Finds code that may set a wanted field of the struct in memory, which a reload would overwrite. */
export const fieldSetInMemory = (code: Code, rows: readonly ExprInFile[], isWanted: (field: string) => boolean): ExprInFile | undefined =>
  findInHistory(code, rows, ([e, file]) => !isReload(file, e) && fieldsSetBy(e).some((field) => field === undefined || isWanted(field)));

/** Matches `Map.merge(row, Map.take(current, fields))`, where `current` comes from the database. */
function isReload(file: FileFacts, e: Expr): boolean {
  const taken = e.kind === 'call' && calledName(e) === 'Map.merge' ? e.args[1] : undefined;
  const read = taken?.kind === 'call' && calledName(taken) === 'Map.take' ? callBehind(file, taken.args[0]) : undefined;
  return read !== undefined && isRepoCall(read);
}

/** Finds where a caller may test the field before it passes the row on. A lock in the callee leaves that check stale. */
export function callerCheckOf(code: Code, row: ExprInFile, field: string): ExprInFile | undefined {
  return findInHistory(code, [row], ([e, file]) => {
    const call = parentOf(file, e);
    if (call?.kind !== 'call') return false;
    return (
      fieldChecksBefore(code, file, call, field).length > 0 ||
      (e !== row[0] && conditionsOf(file, call).some(([test]) => readsField(file, test, field)))
    );
  });
}

/** The arguments that the project passes for a parameter. For a capture, as in `Enum.map(rows, &pay/1)`, it is the collection. */
export function argumentsOf(code: Code, home: FileFacts, def: FunctionDef, index: number): readonly ExprInFile[] {
  const pattern = def.clauses[0]?.clause.patterns[index];
  return referencesTo(code, home, def).flatMap(([e, file]) => {
    const call = e.kind === 'call' ? e : index === 0 ? parentOf(file, e) : undefined;
    const isPassed = (at: number) => (e.kind === 'call' ? parameterPatternsAt(def, at, e.args.length)[0] === pattern : at === 0);
    return call?.kind === 'call' ? call.args.filter((_, at) => isPassed(at)).map((arg): ExprInFile => [arg, file]) : [];
  });
}

/**
 * Finds one of the rows, an argument that passes it, or an expression that modifies it, for which `matches` holds. If the trace is
 * incomplete, returns where it ends.
 */
function findInHistory(code: Code, rows: readonly ExprInFile[], matches: (step: ExprInFile) => boolean): ExprInFile | undefined {
  const keyOf = ([e, file]: ExprInFile): string => `${file.path} ${e.id}`;
  const reached = new Map(rows.map((row) => [keyOf(row), row]));
  for (const [e, file] of reached.values()) {
    const trace = unlessTooComplex(() => rowModificationFlow.into(file, baseOf(e) ?? e, code, [everythingButFields]));
    if (!trace || trace.isPartial) return [e, file];
    for (const { found, at } of trace.sources) {
      const home = at.path === file.path ? file : code.factsAt(at.path);
      const source = home?.byId[found];
      if (!home || !source) continue;
      const parameter = parameterAt(home, source);
      const next = parameter ? argumentsOf(code, home, parameter.owner.def, parameter.index) : [[source, home] as const];
      for (const row of next) reached.set(keyOf(row), row);
    }
  }
  return [...reached.values()].find(matches);
}

const isInMap = (path: Selectors): boolean => path.some((selector) => selector.startsWith('.'));

/**
 * Traces a row back to its nearest modifications. Also stops at parameters, because an edit must consider more callers than the flow solver
 * follows.
 * If the row was read from a map field, such as an assign, struct literals do not count: a form keeps a new struct under the same key as
 * the stored row, but never updates it.
 */
const rowModificationFlow = defineFlow('row changes', {
  frames: 8,
  from(file, e, path) {
    const [way, parameter, isDirect] = [putInPathOf(e)?.[1], parameterAt(file, e), path.at(-1) === everythingButFields];
    if (isInMap(path)) return way && stripPathPrefix(path, way)?.length ? e.id : undefined;
    if (parameter) return isDirect && parameter.owner.def.callback === undefined && e.id;
    return (isDirect || e.kind !== 'map' || e.base) && fieldsSetBy(e).length > 0 && e.id;
  },
  through(file, e, path) {
    if (isInMap(path) && path.at(-1) === everythingButFields) return [[e, path.slice(0, -1)]];
    if (e.kind === 'call' && e.name === 'preload') return withPath([e.args[0]], path);
    if (e.kind !== 'call' || !isRepoCall(e) || !/^(?:get|one|all)/.test(e.name)) return undefined;
    // A query's `select` can fill a field with something other than its column's value.
    const query = dependenciesInFileOf(file, e.args[0] ?? e, (at) => at.kind === 'unary');
    return query.filter((at) => (at.kind === 'map' ? at.base : selectMergeOf(at))).map((at) => [at, path]);
  },
  besides(file, e, path) {
    if (path[0] === '.assigns' && path[1]) return withPath(assignedIn(file, path[1].slice(1)), path.slice(2));
    const mayHoldRow = e.kind === 'fn' || e.kind === 'apply' || /^(?:Enum|Stream|List)\./.test(calledName(e));
    return mayHoldRow && !isInMap(path)
      ? inputsOf(file, e).flatMap((input) => withPath(returnedBy(file, input), [everythingButFields]))
      : [];
  },
});

/** The struct in which `e` sets a field. */
function baseOf(e: Expr): Expr | undefined {
  if (e.kind === 'map') return e.base;
  return e.kind === 'call' && fieldsSetBy(e).length > 0 ? (putInPathOf(e)?.[0] ?? e.args[0]) : undefined;
}

/** The values that any callback or plug of the file assigns to a key. */
export const assignedIn = (file: FileFacts, key: string): readonly Expr[] =>
  file.exprs.flatMap((e) => {
    if (e.kind !== 'call' || !/^(?:assign|assign_new|update)$/.test(e.name)) return [];
    const value = isAtom(e.args[1], key) ? e.args[2] : keywordValue(e.args[1], key);
    return value?.kind === 'fn' ? inputsOf(file, value) : (value ?? []);
  });

const putInPathOf = (e: Expr) => (e.kind === 'call' && /^Kernel\.(?:put|update)_in$/.test(calledName(e)) ? accessPathOf(e) : undefined);

const selectMergeOf = (e: Expr) => (e.kind === 'call' && e.name === 'select_merge' ? e.args.at(-1) : valueOfPair(e, 'select_merge'));

/** Returns the fields that `e` sets. An undefined entry means that any field may be set. */
function fieldsSetBy(e: Expr): readonly (string | undefined)[] {
  const nameOf = (key: Expr | undefined) => (key?.kind === 'atom' ? key.value : undefined);
  if (e.kind === 'map' && !e.base) return e.struct ? [undefined] : [];
  if (e.kind === 'map' || selectMergeOf(e)) return pairsOf(selectMergeOf(e) ?? e).map(({ key }) => nameOf(key));
  if (e.kind !== 'call') return [];
  const [name, [, second]] = [calledName(e), e.args];
  if (/^Map\.(?:put|replace|replace_lazy|update|get_and_update)!?$/.test(name)) return [nameOf(second)];
  if (/^Kernel\.(?:put|update|get_and_update|pop)_in$/.test(name)) return [putInPathOf(e)?.[1][0]?.match(/^\.(.+)/)?.[1]];
  if (/^(?:apply_changes|apply_action!?|put_meta)$/.test(e.name)) return [undefined];
  if (!second || !/^(?:Map\.merge|Kernel\.struct!?)$/.test(name)) return [];
  // Ignore a merge of the columns from `__schema__/1`: that is an existing reload.
  if (callsBelow(second).some((call) => call.name === '__schema__')) return [];
  return pairsOf(second).length > 0 ? pairsOf(second).map(({ key }) => nameOf(key)) : [undefined];
}
