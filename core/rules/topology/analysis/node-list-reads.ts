/** Finds values that hold a snapshot of `Node.list/0`. */

import { argumentsFor } from '../../../analysis/calls/value-composition';
import { defineFlow } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { utilityModules } from '../../../analysis/summaries/summary';
import { directDefinitionsOf, inputsOf } from '../../../analysis/values/data-flow';
import { withPath } from '../../../analysis/values/flow/parts';
import { storageReadOf } from '../../../analysis/values/flow/places';
import type { FileFacts } from '../../../elixir/facts';
import { type Call, calledName, children, type Expr, isAtom, keywordValue } from '../../../elixir/ir';
import { mnesiaCache } from '../../../libraries/pow';

export const nodeListFunctions: readonly string[] = ['Node.list', ':erlang.nodes'];

const isNodeList = (e: Expr): boolean =>
  e.kind === 'call' && nodeListFunctions.includes(calledName(e)) && !e.args.some((arg) => isAtom(arg, 'this'));

/**
 * Traces a value back to the node list calls that run when the value is built. Skips closures, fallbacks, stores, and a node list that is
 * concatenated with a non-literal list.
 */
const nodeListSnapshotFlow = defineFlow('node lists that are read at once', {
  crosses: ['result'],
  from: (_file, e) => isNodeList(e),
  stopAt: (file, e) => e.kind === 'fn' || (e.kind === 'call' && storageReadOf(file, e, []) !== undefined),
  through(file, e) {
    if (e.kind === 'binary' && e.operator === '||') return [[e.left, []]];
    const joined = (e.kind === 'binary' && e.operator === '++') || (e.kind === 'call' && e.name === 'concat') ? children(e) : [];
    if (joined.some(isNodeList) && joined.some((part) => !isNodeList(part) && part.kind !== 'list')) return [];
    if (e.kind !== 'call') return withPath([...inputsOf(file, e), ...directDefinitionsOf(file, e), ...(argumentsFor(file, e) ?? [])], []);
    if (!utilityModules.has(e.module ?? '')) return undefined;
    return withPath(/^(?:get|put_new)$/.test(e.name) ? e.args.slice(0, 1) : e.args, []);
  },
  besides: (_file, e) => (e.kind === 'call' && e.name === 'child_spec' ? withPath(e.args, []) : []),
});

/** The call that lists the connected nodes for a value: `Node.list/0`, or a function of another file that returns its result. */
export function nodeListReadFor(code: Code, file: FileFacts, value: Expr): Call | undefined {
  const read = nodeListSnapshotFlow.into(file, value, code).sources[0]?.exit;
  return read?.kind === 'call' ? read : undefined;
}

/** Returns the child spec's option that may hold a function for listing nodes, if the child has one. */
export function nodeListingOptionOf(child: string, spec: Expr): Expr | undefined {
  return child === mnesiaCache.child && spec.kind === 'tuple' ? keywordValue(spec.items[1], mnesiaCache.option) : undefined;
}
