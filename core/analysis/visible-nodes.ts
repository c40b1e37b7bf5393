/** Values made from the nodes that are visible now: counts and lists. */

import type { FileFacts } from '../elixir/facts';
import type { Call, Expr } from '../elixir/ir';
import { doesAny, libraryFunctionOf } from '../libraries/functions';
import { allOrigins, type Origin, originsOf } from './origins';
import { calledFunction, inputsOf, resultsOf } from './values';

/** Whether the value is certainly the number of nodes that `Node.list` names: without this one. */
export function countsNodesWithoutSelf(file: FileFacts, e: Expr): boolean {
  const isOthers = (o: Origin) => o.kind === 'nodes' && o.counted && !o.self && /^(?:Node|:erlang)$/.test(o.at.module ?? '');
  return allOrigins(originsOf(file, e), isOthers);
}

/** The origins of a number that is certainly a count of the nodes, or processes on nodes, that are visible now; none for any other. */
export function visibleNodesOf(file: FileFacts, e: Expr): readonly Extract<Origin, { readonly kind: 'nodes' }>[] {
  const origins = originsOf(file, e);
  return allOrigins(origins, (o) => o.kind === 'nodes' && o.counted) ? origins.filter((o) => o.kind === 'nodes') : [];
}

/** The call that names the visible nodes from which a list is made, also element by element: `for n <- [node() | Node.list()], do: {:kv, n}`. */
export function visibleNodesBehind(file: FileFacts, list: Expr): Call | undefined {
  const seen = new Set<number>();
  const stack: Expr[] = [list];
  for (let next = stack.pop(); next; next = stack.pop()) {
    if (seen.has(next.id) || seen.size > 500) continue;
    seen.add(next.id);
    for (const origin of originsOf(file, next)) if (origin.kind === 'nodes' && !origin.counted && namesNodes(origin.at)) return origin.at;
    // What other nodes answer is theirs, whoever was asked.
    if (next.kind === 'call' && (libraryFunctionOf(next)?.waits || doesAny(next, 'runs on other nodes'))) continue;
    stack.push(...inputsOf(file, next));
    const called = next.kind === 'call' ? calledFunction(file, next) : undefined;
    if (called && called.clauses.length <= 4) stack.push(...called.clauses.flatMap((clause) => resultsOf(clause.clause.body)));
  }
  return undefined;
}

/** `Node.list` and its like; processes of a group are something else. */
function namesNodes(call: Call): boolean {
  return /^(?:Node\.list|:erlang\.nodes|Kernel\.nodes|:net_kernel\.nodes)$/.test(`${call.module}.${call.name}`);
}
