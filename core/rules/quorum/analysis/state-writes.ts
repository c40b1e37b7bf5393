/** Lists a module's writes to its server state and to node-local stores. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { bindingOf, parameterBehind } from '../../../analysis/values/bindings';
import { argumentsPassedTo, definitionOf, directDefinitionsOf, resultsOf } from '../../../analysis/values/data-flow';
import { wholePatterns } from '../../../analysis/values/pattern-matching';
import { addToGroup, exprsIn, type FileFacts, functionClauseOf, type ModuleDef, onceFor, parentOf, textOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr, pairsOf, tagOf, tupleItems } from '../../../elixir/ir';

/** The target of a write. All writes to the same target share its `id`. */
export type WriteTarget = { readonly id: string } & (
  | { readonly kind: 'whole' }
  | { readonly kind: 'item'; readonly index: number }
  | { readonly kind: 'field'; readonly key: string }
  | { readonly kind: 'store'; readonly call: Call; readonly key: Expr }
);

export interface Write {
  readonly place: WriteTarget;
  /** The expression that performs the write: a map, a call or a returned state. */
  readonly at: Expr;
  /** The value expression as it appears in the write. */
  readonly written: Expr;
  /** One of the values that `written` may resolve to. */
  readonly value: Expr;
}

export const writesIn = onceFor((module: ModuleDef, file: FileFacts): readonly Write[] => {
  const patterns = patternIds(file);
  const writes = (place: WriteTarget, at: Expr, written: Expr): readonly Write[] =>
    valuesOf(file, written).map((value) => ({ place, at, written, value }));
  return exprsIn(file, module).flatMap((e): readonly Write[] => {
    if (patterns.has(e.id)) return [];
    const state = stateReturnedBy(file, e);
    if (state) {
      return writes({ id: '', kind: 'whole' }, state, state).flatMap((whole) => [
        whole,
        ...tupleItems(whole.value).flatMap((item, index) => writes({ id: `${index}`, kind: 'item', index }, whole.value, item)),
      ]);
    }
    const { key, value } = (e.kind === 'call' && storeWriteOf(e)) || {};
    if (e.kind === 'call' && key && value) {
      return writes({ id: `${e.module} ${textOf(file, key.range)}`, kind: 'store', call: e, key }, e, value);
    }
    const fields = e.kind === 'map' ? fieldsOf(e) : fieldsSetBy(file, e);
    return fields.flatMap(({ key, value }) => writes({ id: `.${key}`, kind: 'field', key }, e, value));
  });
});

/** Returns the state element of a `GenServer` callback's result tuple. */
function stateReturnedBy(file: FileFacts, e: Expr): Expr | undefined {
  const tag = tagOf(e);
  const isInitial = tag === 'ok' && functionClauseOf(file, e)?.def.name === 'init';
  return tupleItems(e)[tag === 'reply' ? 2 : tag === 'noreply' || isInitial ? 1 : -1];
}

/** Resolves `e` to its possible values, through branches, variables and the file's functions. */
function valuesOf(file: FileFacts, e: Expr, hops = 4): readonly Expr[] {
  const known = valuesByHops(e);
  const valuesOfResult = (result: Expr): readonly Expr[] => {
    if (hops === 0 || result.kind === 'atom') return [result];
    const parameter = parameterBehind(file, result);
    const next = parameter ? argumentsPassedTo(file, parameter.clause.def, parameter.index) : directDefinitionsOf(file, result);
    const values = next.flatMap((each) => valuesOf(file, each, hops - 1));
    // Leave a variable that holds `node()` or `self()` unresolved, so that the leadership claim is located at the write.
    const isSelf = result.kind === 'variable' && values.every((value) => /\.(?:node|self)$/.test(calledName(definitionOf(file, value))));
    return next.length === 0 || isSelf ? [result] : values;
  };
  return (known[hops] ??= [...new Set(resultsOf(e).flatMap(valuesOfResult))]);
}

const valuesByHops = onceFor((_: Expr): (readonly Expr[])[] => []);

/** Returns the variable names that callbacks give to the state or to one of its items: `leader` in `handle_info(_, {leader, term})`. */
export const stateVariableNamesOf = (module: ModuleDef, place: WriteTarget): readonly string[] =>
  stateNamesIn(module).get(place.kind === 'item' ? place.index : -1) ?? [];

/** Maps a tuple index, or -1 for the whole state, to the variable names bound to it. */
const stateNamesIn = onceFor((module: ModuleDef): ReadonlyMap<number, readonly string[]> => {
  const states = module.functions
    .filter(({ name }) => name.startsWith('handle_'))
    .flatMap(({ clauses }) => clauses.flatMap(({ clause }) => clause.patterns.slice(-1).flatMap(wholePatterns)));
  const names = new Map<number, string[]>();
  for (const state of states) {
    for (const [at, e] of [state, ...tupleItems(state)].entries())
      if (e.kind === 'variable') addToGroup(names, at - 1, e.name.replace(/^_/, ''));
  }
  return new Map([...names].map(([index, all]) => [index, [...new Set(all)]]));
});

/** Whether `e` reads `place`: as `state.role`, or as a variable that a callback's head binds to that part of the state. */
export function readsPlace(file: FileFacts, e: Expr, place: WriteTarget): boolean {
  if (e.kind === 'field') return place.kind === 'field' && e.name === place.key;
  const source = bindingOf(file, e)?.source;
  if (source?.from !== 'parameter' || !source.clause.def.name.startsWith('handle_') || source.index !== source.clause.def.arity - 1)
    return false;
  return (
    source.path.map((part) => (part.step === 'key' ? `.${part.key}` : part.step === 'tuple' ? part.index : '?')).join('/') === place.id
  );
}

export function storeWriteOf(call: Call): { readonly key: Expr | undefined; readonly value: Expr | undefined } | undefined {
  const { module, name, args } = call;
  const [first, second] = args;
  if (module === 'Agent' && /^(?:update|cast)$/.test(name) && second?.kind === 'fn') {
    return { key: first, value: second.clauses.flatMap(({ body }) => resultsOf(body))[0] };
  }
  if (module === ':ets' && name === 'insert' && second?.kind === 'tuple') return { key: second.items[0], value: second.items[1] };
  const puts = /^(?::persistent_term\.put|Application\.put_env|Process\.put)$/.test(calledName(call));
  return puts ? { key: args.at(-2), value: args.at(-1) } : undefined;
}

export interface Field {
  readonly key: string;
  readonly value: Expr;
}

const fieldsOf = (e: Expr | undefined): readonly Field[] =>
  pairsOf(e).flatMap(({ key, value }) => (key.kind === 'atom' ? { key: key.value, value } : []));

/** Returns the fields that `e` sets, as in `%{state | key: value}` or `Map.put(state, :key, value)`. */
export function fieldsSetBy(file: FileFacts, e: Expr): readonly Field[] {
  if (e.kind === 'map') return e.base || tagOf(parentOf(file, e)) === 'noreply' ? fieldsOf(e) : [];
  if (e.kind !== 'call') return [];
  const [first, second, third] = e.args;
  if (/^(?:merge|struct!?)$/.test(e.name)) return fieldsOf(second);
  if (!/^(?:put|put_in|replace!?)$/.test(e.name) || !/^(?:Map|Keyword|Kernel)$/.test(e.module ?? '') || !second) return [];
  const key = third ? (second.kind === 'list' ? second.items.at(-1) : second) : first?.kind === 'access' ? first.key : first;
  const name = key?.kind === 'atom' ? key.value : key?.kind === 'field' ? key.name : undefined;
  return name === undefined ? [] : [{ key: name, value: third ?? second }];
}
