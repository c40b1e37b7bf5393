/** Counts and lists of nodes: of those that are visible now, or written down. */

import type { FileFacts } from '../elixir/facts';
import { type Call, children, type Expr } from '../elixir/ir';
import { doesAny, libraryFunctionOf } from '../libraries/functions';
import { evaluate } from './evaluation/evaluate';
import { listOf, lookUp, textOf } from './evaluation/value';
import { allOrigins, type Origin, originsOf } from './origins';
import { definitionOf, ingredientsOf } from './values';

/** Whether the value is certainly the number of nodes that `Node.list` names: without this one. */
export function countsNodesWithoutSelf(file: FileFacts, e: Expr): boolean {
  const isOthers = (o: Origin) => o.kind === 'nodes' && o.counted && !o.self && doesAny(o.at, 'lists nodes');
  return allOrigins(originsOf(file, e), isOthers);
}

/** The origins of a number that is certainly a count of the nodes, or processes on nodes, that are visible now; none for any other. */
export function visibleNodesOf(file: FileFacts, e: Expr): readonly Extract<Origin, { readonly kind: 'nodes' }>[] {
  const origins = originsOf(file, e);
  return allOrigins(origins, (o) => o.kind === 'nodes' && o.counted) ? origins.filter((o) => o.kind === 'nodes') : [];
}

/** The call that names the visible nodes from which a list is made, also element by element: `for n <- [node() | Node.list()], do: {:kv, n}`. */
export function visibleNodesBehind(file: FileFacts, list: Expr): Call | undefined {
  // What other nodes answer is theirs, whoever was asked.
  const isRemote = (e: Expr) => e.kind === 'call' && (libraryFunctionOf(e)?.waits || doesAny(e, 'runs on other nodes'));
  const origins = ingredientsOf(file, list, isRemote).flatMap((e) => originsOf(file, e));
  return origins.flatMap((o) => (o.kind === 'nodes' && !o.counted && doesAny(o.at, 'lists nodes') ? o.at : []))[0];
}

/** How many voting members a list has, where that is known. */
export function countOf(file: FileFacts, members: Expr): number | undefined {
  const { items, open } = listOf(evaluate(file, members));
  return open ? undefined : items.filter((item) => !/non_voter|promotable/.test(textOf(lookUp(item, 'membership')) ?? '')).length;
}

/** The list of all visible nodes that `list` is, or maps one to one: `[node() | Node.list()]`. Undefined where it is filtered or taken apart. */
export function visibleListBehind(file: FileFacts, list: Expr, hops = 4): Expr | undefined {
  const value = definitionOf(file, list);
  const isPart = (e: Expr): boolean => originsOf(file, e).some((o) => o.kind === 'this-node' || (o.kind === 'nodes' && o.at === e));
  const parts = (e: Expr): readonly Expr[] =>
    e.kind === 'list' ? children(e) : e.kind === 'binary' && e.operator === '++' ? [...parts(e.left), ...parts(e.right)] : [e];
  if (parts(value).every(isPart)) return visibleNodesBehind(file, value) && value;
  const [step, filter] = value.kind === 'for' ? value.steps : [];
  const isMapped = value.kind === 'call' && value.module === 'Enum' && /^(?:map|sort|uniq)$/.test(value.name);
  const from = isMapped ? value.args[0] : step?.kind === 'arrow' && !filter ? step.value : undefined;
  return from && hops > 0 ? visibleListBehind(file, from, hops - 1) : undefined;
}
