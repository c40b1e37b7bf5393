/** How the functions of `Map`, `Enum` and their like move values into and out of collections. */

import { definitionOf, resultsOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { type FileFacts, findFunction, findModule } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';

/** Selects a part of a value: `item` of a collection, `1/2` the second of a pair, `.name` a field; or one of the two wildcards. */
export type Selector = string;

/** An expression, and the way to a value inside it. */
export type Part = readonly [Expr, readonly Selector[]];

/** The value and all that it contains. */
export const everything = '**';
/** The same without named fields. */
export const unnamed = '*';
/** The values of a map. */
export const values: readonly Selector[] = ['item', '1/2'];

export const isWildcard = ([first]: readonly Selector[]): boolean => first === everything || first === unnamed;

/** The index of the last field in a path; -1 if there is none. */
export const lastFieldIn = (path: readonly Selector[]): number => path.map((selector) => selector[0]).lastIndexOf('.');

export function partOfTuple(items: readonly (Expr | undefined)[], path: readonly Selector[]): readonly Part[] {
  if (isWildcard(path)) return items.flatMap((item) => (item ? [[item, path] as const] : []));
  const [index = -1, size] = (path[0] ?? '').split('/').map(Number);
  const item = items[index];
  return item && (!size || size === items.length) ? [[item, path.slice(1)]] : [];
}

/** The part `path` of something that holds `e` at `place`. */
export function within(place: readonly Selector[], e: Expr | undefined, path: readonly Selector[]): readonly Part[] {
  if (!e) return [];
  const wildcard = path.findIndex((selector) => isWildcard([selector]));
  const shared = wildcard < 0 ? place.length : Math.min(wildcard, place.length);
  return place.slice(0, shared).every((selector, at) => path[at] === selector || path[at] === selector.replace(/\/\d+$/, '/'))
    ? [[e, path.slice(shared)]]
    : [];
}

/** What a function that is passed as an argument returns. */
export function returnedBy(file: FileFacts, fun: Expr | undefined): readonly Expr[] {
  if (fun?.kind === 'fn') return fun.clauses.flatMap(({ body }) => resultsOf(body));
  const module = fun?.kind === 'capture' ? findModule(file, fun.module) : undefined;
  const def = module && fun?.kind === 'capture' ? findFunction(module, fun.name, fun.arity) : undefined;
  return def ? resultsOfFunction(def) : fun ? [fun] : [];
}

/** The way to what is stored under a key. */
export const underKey = (key: Expr | undefined): readonly Selector[] => (key?.kind === 'atom' ? [`.${key.value}`] : values);

/** The collection and the way into it that `put_in(a.b[c], …)` or `put_in(a, [:b, c], …)` names. */
export function accessPathOf({ args, name }: Call): Part | undefined {
  const [target, keys] = args;
  if (args.length === (name === 'get_in' ? 2 : 3))
    return target && keys?.kind === 'list' ? [target, keys.items.flatMap(underKey)] : undefined;
  const path: Selector[] = [];
  let root = target;
  for (; root?.kind === 'field' || root?.kind === 'access'; root = root.subject) {
    path.unshift(...(root.kind === 'field' ? [`.${root.name}`] : underKey(root.key)));
  }
  return root && [root, path];
}

const keepsItems =
  /^(?:(?:Enum|Stream|Map|MapSet|List)\.(?:filter|reject|delete|drop|take|take_while|drop_while|sort|sort_by|reverse|uniq|uniq_by|to_list|keydelete))$/;
const picksItem = /^(?:Enum\.(?:find|at|min|max|min_by|max_by|random)|List\.(?:first|last|keyfind)|Kernel\.hd)$/;
const dropsItems =
  /^(?:Enum\.(?:each|any\?|all\?|count|empty\?)|Map\.has_key\?|Kernel\.(?:map_size|length|is_nil|is_integer|is_map|is_map_key|is_list))$/;

/** Where the part `path` of a call's result comes from; undefined for a function that is not known. */
export function resultParts(file: FileFacts, call: Call, path: readonly Selector[]): readonly Part[] | undefined {
  const name = `${call.module}.${call.name}`;
  const [first, second, third] = call.args;
  if (!first) return /^(?:Map|MapSet)\.new$/.test(name) ? [] : undefined;
  const same: Part = [first, path];
  const item: Part = [first, ['item', ...path]];
  const fromFunction = (place: readonly Selector[]) => returnedBy(file, call.args.at(-1)).flatMap((e) => within(place, e, path));
  const stored = (rest = path): Part => [first, [...underKey(second), ...rest]];
  const place = second?.kind === 'atom' && path[0] !== everything ? undefined : values;
  if (keepsItems.test(name)) return [same];
  if (picksItem.test(name)) return [item];
  if (dropsItems.test(name)) return [];
  switch (name) {
    case 'Map.put':
    case 'Map.put_new':
    case 'Map.replace':
    case 'Map.replace!':
      return [same, ...(place ? within(place, third, path) : [])];
    case 'Map.update':
    case 'Map.update!':
      return [same, ...(place ? [...fromFunction(place), ...within(place, call.args.length === 4 ? third : undefined, path)] : [])];
    case 'Kernel.put_in':
    case 'Kernel.update_in': {
      const [root, way] = accessPathOf(call) ?? [];
      if (!root || !way) return undefined;
      const written = call.name === 'put_in' ? call.args.slice(-1) : returnedBy(file, call.args.at(-1));
      return [[root, path], ...written.flatMap((e) => within(way, e, path))];
    }
    case 'Kernel.get_in': {
      const [root, way] = accessPathOf(call) ?? [];
      return root && way && [[root, [...way, ...path]]];
    }
    case 'Map.get':
    case 'Map.fetch!':
    case 'Keyword.get':
    case 'Keyword.fetch!':
      return second?.kind === 'string' ? undefined : [stored(), ...within([], third, path)];
    case 'Map.fetch':
      return isWildcard(path) ? [stored()] : path[0] === '1/2' ? [stored(path.slice(1))] : [];
    case 'Map.pop':
      return isWildcard(path) ? [same] : [path[0] === '0/2' ? stored(path.slice(1)) : [first, path.slice(1)]];
    case 'Map.keys':
    case 'Map.values':
      return [[first, ['item', call.name === 'keys' ? '0/2' : '1/2', ...(isWildcard(path) ? path : path.slice(1))]]];
    case 'Enum.split_with':
    case 'Map.split_with':
      return [[first, isWildcard(path) ? path : path.slice(1)]];
    case 'Map.new':
    case 'MapSet.new':
    case 'Enum.map':
    case 'Stream.map':
      return second ? fromFunction(['item']) : [same];
    case 'Enum.into':
      return [...within([], second, path), ...(third ? fromFunction(['item']) : [same])];
    case 'Enum.flat_map':
    case 'Kernel.then':
    case 'Agent.get':
      return fromFunction([]);
    case 'Enum.reduce':
      return third && [...within([], second, path), ...fromFunction([])];
    case ':ets.foldl':
      return [...within([], second, path), ...returnedBy(file, first).map((e): Part => [e, path])];
    case 'Map.merge':
    case 'Kernel.max':
    case 'Kernel.min':
      return third ? undefined : [same, ...within([], second, path)];
    case 'Kernel.elem': {
      const index = second && definitionOf(file, second);
      return index?.kind === 'integer' ? [[first, [`${index.value}/`, ...path]]] : undefined;
    }
    default:
      return undefined;
  }
}

/** What a call passes to the function that it is given, as argument `index`. */
export function argumentParts(call: Call, index: number, path: readonly Selector[]): readonly Part[] | undefined {
  const [first, key] = call.args;
  if (!first) return undefined;
  if (call.module === 'Kernel' && call.name === 'update_in') {
    const [root, way] = accessPathOf(call) ?? [];
    return root && way && [[root, [...way, ...path]]];
  }
  if (call.module === 'Map' && call.name.startsWith('update')) return [[first, [...underKey(key), ...path]]];
  if (call.name === 'foldl' && index === 1) return within([], key, path);
  return index === 0 && /^(?:Enum|Stream|Map)$/.test(call.module ?? '') ? [[first, ['item', ...path]]] : undefined;
}
