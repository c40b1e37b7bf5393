/** Access paths, which address a value inside another one. A map is modelled as a collection of `{key, value}` tuples, as in `Enum`. */

import { type FileFacts, parentOf } from '../../../elixir/facts';
import { type Call, type Expr, stringValue, tagOf } from '../../../elixir/ir';
import { isOneOf } from '../../../text/one-of';

/**
 * Selects a part of a value:
 * - `item`: an element of a collection.
 * - `.name`: a field.
 * - `1/2`: index 1 of a pair. `1/`: index 1 of any tuple. `1/2:ok`: index 1 of `{:ok, _}`.
 * - `step`: the result of one step of an `Ecto.Multi`.
 * - `**` and `*`: the wildcards below.
 */
export type Selector = string;

/** An access path: selectors, outermost first. Empty for the value itself. */
export type Selectors = readonly Selector[];

/** An expression, and the path to a value inside it. */
export type ValuePart = readonly [Expr, Selectors];

/** The wildcard for a value and everything that it contains. */
export const everything = '**';
/** Like `everything`, but does not descend into named fields. */
export const everythingButFields = '*';
export const mapValuesPath: Selectors = ['item', '1/2'];

export const isWildcard = ([first]: Selectors): boolean => first === everything || first === everythingButFields;

/** Pairs each expression with `path`, skipping undefined ones. */
export const withPath = (exprs: readonly (Expr | undefined)[], path: Selectors): readonly ValuePart[] =>
  exprs.filter((e) => e !== undefined).map((e) => [e, path]);

/** Returns the path to the value under a key: `.name` for a literal atom or string, otherwise any value of the map. */
export function pathForKey(key: Expr | undefined): Selectors {
  const name = key?.kind === 'atom' ? key.value : stringValue(key);
  return name === undefined ? mapValuesPath : [`.${name}`];
}

function positionIn(tuple: Expr & { kind: 'tuple' }, item: Expr): Selector {
  const tag = tagOf(tuple);
  return `${tuple.items.indexOf(item)}/${tuple.items.length}${tag === undefined ? '' : `:${tag}`}`;
}

/** Whether two selectors may name the same part. */
export function selectorsOverlap(a: Selector, b: Selector): boolean {
  if (a === b || !/^\d/.test(a)) return a === b;
  const other = b.split(/[/:]/);
  return a.split(/[/:]/).every((piece, at) => !piece || !other[at] || piece === other[at]);
}

/** Returns the rest of `path` after the prefix `place`, or undefined if the path leads elsewhere. */
export function stripPathPrefix(place: Selectors, path: Selectors): Selectors | undefined {
  for (const [at, selector] of place.entries()) {
    const wanted = path[at];
    if (wanted === everything || (wanted === everythingButFields && !selector.startsWith('.'))) return [wanted];
    if (wanted === undefined || !selectorsOverlap(selector, wanted)) return undefined;
  }
  return path.slice(place.length);
}

/** Given a container that holds `e` at `place`, translates a path in the container to a part of `e`. Empty if it leads elsewhere. */
export function partWithin(place: Selectors, e: Expr | undefined, path: Selectors): readonly ValuePart[] {
  const rest = e && stripPathPrefix(place, path);
  return e && rest ? [[e, rest]] : [];
}

/** Where a tuple, a list, a map or a pair holds one of its children; undefined for any other parent. */
export function childPathIn(parent: Expr, child: Expr): Selectors | undefined {
  if (parent.kind === 'tuple') return [positionIn(parent, child)];
  if (parent.kind === 'pair') return [parent.key === child ? '0/2' : '1/2'];
  if (parent.kind === 'list') return parent.tail === child ? [] : ['item'];
  if (parent.kind !== 'map') return undefined;
  return parent.base === child ? [] : parent.struct === child ? ['.__struct__'] : ['item'];
}

/** Returns the whole pattern that binds a variable, and the variable's path inside it. */
export function patternAround(file: FileFacts, variable: Expr): ValuePart {
  let [pattern, path]: ValuePart = [variable, []];
  for (let parent = parentOf(file, pattern); parent && !isOneOf(parent.kind, 'clause', 'arrow'); parent = parentOf(file, pattern)) {
    if (parent.kind === 'match' && !isInPattern(file, parent)) break;
    const isNamed = pattern.kind === 'pair' && pathForKey(pattern.key) !== mapValuesPath;
    if (pattern.kind === 'pair' && isNamed) path = [...pathForKey(pattern.key), ...path.slice(1)];
    else path = [...(childPathIn(parent, pattern) ?? []), ...path];
    pattern = parent;
  }
  return [pattern, path];
}

function isInPattern(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  if (parent?.kind === 'clause') return parent.patterns.includes(e) && parentOf(file, parent)?.kind !== 'cond';
  if ((parent?.kind === 'match' || parent?.kind === 'arrow') && parent.pattern === e) return true;
  return parent !== undefined && isOneOf(parent.kind, 'tuple', 'list', 'map', 'pair', 'match') && isInPattern(file, parent);
}

/** Returns the root collection and the access path of `put_in(a.b[c], …)` or `put_in(a, [:b, c], …)`. */
export function accessPathOf({ args, name }: Call): ValuePart | undefined {
  const [target, keys] = args;
  if (args.length === (name === 'get_in' ? 2 : 3))
    return target && keys?.kind === 'list' ? [target, keys.items.flatMap(pathForKey)] : undefined;
  const path: Selector[] = [];
  let root = target;
  for (; root?.kind === 'field' || root?.kind === 'access'; root = root.subject) {
    path.unshift(...(root.kind === 'field' ? [`.${root.name}`] : pathForKey(root.key)));
  }
  return root && [root, path];
}
