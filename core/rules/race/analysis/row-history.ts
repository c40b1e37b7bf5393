/** What happens to an Ecto struct between its query and the function that updates it. It reads other files, so only edits ask. */

import { callersOfFunction } from '../../../analysis/calls/call-graph';
import { defineFlow } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf, pathOf } from '../../../analysis/values/bindings';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { capturesOf, ingredientsOf, inputsOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { parametersAt } from '../../../analysis/values/flow/backward';
import { accessPathOf, below, each } from '../../../analysis/values/flow/parts';
import { callsTo, type FileFacts, type FunctionDef, fullNameOf, functionsIn, parentOf } from '../../../elixir/facts';
import { type Call, type Capture, calledName, callsBelow, type Expr, isAtom, keywordValue, pairsOf, valueOfPair } from '../../../elixir/ir';
import { isRepo } from './commits';
import { checksOf, readsField } from './row-checks';

export type Located = readonly [e: Expr, file: FileFacts];

/** Whether code sets a field of the struct in memory, which a reload would overwrite. A reload keeps the fields in `kept`. */
export const isChangedInMemory = (code: Code, rows: readonly Located[], kept: readonly string[] = []): boolean =>
  isSetInMemory(code, rows, (field) => !kept.includes(field));

export const isSetInMemory = (code: Code, rows: readonly Located[], isWanted: (field: string) => boolean): boolean =>
  historyOf(code, rows).some(([e]) => fieldsSetBy(e).some((field) => field === undefined || isWanted(field)));

/** Whether a caller tests the field before it passes the row on. A lock in the callee leaves that check stale. */
export function isCheckedByCaller(code: Code, row: Located, field: string): boolean {
  return historyOf(code, [row]).some(([e, file]) => {
    const call = parentOf(file, e);
    if (call?.kind !== 'call') return false;
    return (
      checksOf(code, file, call, field).length > 0 ||
      (e !== row[0] && conditionsOf(file, call).some(([test]) => readsField(file, test, field)))
    );
  });
}

/** The arguments that the project passes for a parameter. For a capture, as in `Enum.map(rows, &pay/1)`, it is the collection. */
export function argumentsOf(code: Code, home: FileFacts, def: FunctionDef, index: number): readonly Located[] {
  const pattern = def.clauses[0]?.clause.patterns[index];
  return referencesTo(code, home, def).flatMap(([e, file]) => {
    const call = e.kind === 'call' ? e : index === 0 ? parentOf(file, e) : undefined;
    const isPassed = (at: number) => (e.kind === 'call' ? parametersAt(def, at, e.args.length)[0] === pattern : at === 0);
    return call?.kind === 'call' ? call.args.filter((_, at) => isPassed(at)).map((arg): Located => [arg, file]) : [];
  });
}

/** The calls and captures of a function in production code, also through an import. */
export function referencesTo(code: Code, home: FileFacts, def: FunctionDef): readonly Located[] {
  const name = fullNameOf(def);
  const callers = code.functionsNamed(name).flatMap((fn) => callersOfFunction(code, fn).map((site) => site.function));
  return filesAt(code, home, callers).flatMap((file) =>
    [...callsTo(file, [name, `?.${def.name}`]), ...capturesOf(file, def)].filter((e) => takes(def, e)).map((e): Located => [e, file]),
  );
}

function takes(def: FunctionDef, e: Call | Capture): boolean {
  const arity = e.kind === 'call' ? e.args.length : e.arity;
  return def.minArity <= arity && arity <= def.arity;
}

function filesAt(code: Code, own: FileFacts, places: readonly { readonly path: string }[]): readonly FileFacts[] {
  const others = new Set(places.map(({ path }) => path).filter((path) => path !== own.path));
  return [own, ...[...others].flatMap((path) => code.factsAt(path) ?? [])];
}

/** The rows, and every expression that they come from, back to their queries. */
function historyOf(code: Code, rows: readonly Located[]): readonly Located[] {
  const keyOf = ([e, file]: Located): string => `${file.path} ${e.id}`;
  const reached = new Map(rows.map((row) => [keyOf(row), row]));
  for (const row of reached.values()) {
    const direct = sourcesOf(code, row);
    for (const source of direct.length > 0 ? direct : settersOf(code, row)) reached.set(keyOf(source), source);
  }
  return [...reached.values()];
}

/** A new struct is no source here: a form keeps one under the same key as the stored row, and never updates it. */
const setters = defineFlow('row setters', {
  from(_file, e, path) {
    const way = accessOf(e)?.[1];
    const sets = way ? below(path, way)?.length : path.length === 0 && (e.kind !== 'map' || e.base) && fieldsSetBy(e).length > 0;
    return sets ? e.id : undefined;
  },
  through: (_file, e, path) => (e.kind === 'call' && e.name === 'preload' ? each(e.args.slice(0, 1), path) : undefined),
  besides: (file, _e, [first, key, ...rest]) => (first === '.assigns' && key ? each(assignedIn(file, key.slice(1)), rest) : []),
});

/** The values that any callback or plug of the file assigns to a key. */
const assignedIn = (file: FileFacts, key: string): readonly Expr[] =>
  file.exprs.flatMap((e) => {
    if (e.kind !== 'call' || !/^(?:assign|assign_new|update)$/.test(e.name)) return [];
    const value = isAtom(e.args[1], key) ? e.args[2] : keywordValue(e.args[1], key);
    return value?.kind === 'fn' ? inputsOf(file, value) : (value ?? []);
  });

/** The changes of a row that comes out of a map, a preload, a message or the state of a process. */
const settersOf = (code: Code, [e, file]: Located): readonly Located[] =>
  setters.into(file, e, code).sources.flatMap(({ found, at }): Located[] => {
    const home = at.path === file.path ? file : code.factsAt(at.path);
    return home ? [[home.byId[found] as Expr, home]] : [];
  });

const accessOf = (e: Expr) => (e.kind === 'call' && /^Kernel\.(?:put|update)_in$/.test(calledName(e)) ? accessPathOf(e) : undefined);

function sourcesOf(code: Code, [e, file]: Located): readonly Located[] {
  const here = (all: readonly Expr[]) => all.map((each): Located => [each, file]);
  // A map that holds the row has fields of its own.
  if (pathOf(file, e).some(({ step }) => step === 'key')) return [];
  const source = bindingOf(file, e)?.source;
  if (source?.from === 'parameter') return argumentsOf(code, file, source.clause.def, source.index);
  if (e.kind === 'map') return here(e.base ? [e.base] : []);
  if (e.kind === 'match') return here([e.value]);
  if (e.kind === 'field' || e.kind === 'access') return [];
  if (e.kind === 'capture') return returnedBy(code, file, e);
  if (e.kind !== 'call') return here(inputsOf(file, e));
  if (e.name === 'preload' || fieldsSetBy(e).length > 0) return here([accessOf(e)?.[0] ?? e.args[0] ?? e]);
  // A query can select another value into a field than its column has.
  if (isRepo(e) && /^(?:get|one|all)/.test(e.name))
    return here(
      ingredientsOf(file, e.args[0] ?? e, (at) => at.kind === 'unary').filter((at) => (at.kind === 'map' ? at.base : mergedBy(at))),
    );
  if (/^(?:Enum|Stream|List)\.|^Kernel\.(?:then|tap|hd)$/.test(calledName(e))) return here(e.args);
  return isRepo(e) ? [] : returnedBy(code, file, e);
}

function returnedBy(code: Code, file: FileFacts, e: Call | Capture): readonly Located[] {
  return filesAt(code, file, code.functionsNamed(calledName(e))).flatMap((home) =>
    functionsIn(home)
      .filter((def) => fullNameOf(def) === calledName(e) && takes(def, e))
      .flatMap(resultsOfFunction)
      .map((result): Located => [result, home]),
  );
}

const mergedBy = (e: Expr) => (e.kind === 'call' && e.name === 'select_merge' ? e.args.at(-1) : valueOfPair(e, 'select_merge'));

/** `undefined` stands for a field whose name is computed. */
function fieldsSetBy(e: Expr): readonly (string | undefined)[] {
  const nameOf = (key: Expr | undefined) => (key?.kind === 'atom' ? key.value : undefined);
  if (e.kind === 'map' && !e.base) return e.struct ? [undefined] : [];
  if (e.kind === 'map' || mergedBy(e)) return pairsOf(mergedBy(e) ?? e).map(({ key }) => nameOf(key));
  if (e.kind !== 'call') return [];
  const [name, [, second]] = [calledName(e), e.args];
  if (/^Map\.(?:put|replace|replace_lazy|update|get_and_update)!?$/.test(name)) return [nameOf(second)];
  if (/^Kernel\.(?:put|update|get_and_update|pop)_in$/.test(name)) return [accessOf(e)?.[1][0]?.match(/^\.(.+)/)?.[1]];
  if (/^(?:apply_changes|apply_action!?|put_meta)$/.test(e.name)) return [undefined];
  if (!second || !/^(?:Map\.merge|Kernel\.struct!?)$/.test(name)) return [];
  // An earlier reload merges the columns that `__schema__/1` lists.
  if (callsBelow(second).some((call) => call.name === '__schema__')) return [];
  return pairsOf(second).length > 0 ? pairsOf(second).map(({ key }) => nameOf(key)) : [undefined];
}
