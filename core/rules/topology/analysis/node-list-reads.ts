/** Values that hold the result of `Node.list/0` as it was when they were built. */

import { depth } from '../../../analysis/calls/call-graph';
import { argumentsFor } from '../../../analysis/calls/value-composition';
import { gatherNamed } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { plain } from '../../../analysis/summaries/summary';
import { definitionsOf, inputsOf, reachedFrom } from '../../../analysis/values/data-flow';
import { type FileFacts, fullNameOf, functionsIn } from '../../../elixir/facts';
import { type Call, calledName, type Expr, isAtom, keywordValue } from '../../../elixir/ir';
import { mnesiaCache } from '../../../libraries/pow';

export const nodeListFunctions: readonly string[] = ['Node.list', ':erlang.nodes'];

const isNodeList = (e: Expr): boolean =>
  e.kind === 'call' && nodeListFunctions.includes(calledName(e)) && !e.args.some((arg) => isAtom(arg, 'this'));

/** A value with more parts than these is not followed further. */
const maxParts = 200;

/** The calls that are evaluated for a value, without those in closures, in fallbacks, and in lists that other nodes are added to. */
function eagerCallsOf(file: FileFacts, value: Expr): readonly Call[] {
  let budget = maxParts;
  const next = (e: Expr): readonly Expr[] => {
    if (e.kind === 'fn' || budget-- <= 0) return [];
    if (e.kind === 'binary' && e.operator === '||') return [e.left];
    const joined = e.kind === 'binary' && e.operator === '++' ? [e.left, e.right] : e.kind === 'call' && e.name === 'concat' ? e.args : [];
    if (joined.some(isNodeList) && joined.some((part) => !isNodeList(part) && part.kind !== 'list')) return [];
    if (e.kind !== 'call') return [...inputsOf(file, e), ...definitionsOf(file, e), ...(argumentsFor(file, e) ?? [])];
    if (/^(?:get|put_new)$/.test(e.name) && plain.has(e.module ?? '')) return e.args.slice(0, 1);
    return plain.has(e.module ?? '') || e.name === 'child_spec' ? e.args : definitionsOf(file, e);
  };
  return [...reachedFrom([value], next)].filter((e) => e.kind === 'call');
}

const returnedCallsIn = (file: FileFacts): readonly { readonly name: string; readonly calls: readonly string[] }[] =>
  functionsIn(file).map((def) => ({
    name: fullNameOf(def),
    calls: def.clauses
      .flatMap(({ clause }) => eagerCallsOf(file, clause.body))
      .flatMap((call) =>
        call.module === undefined || (nodeListFunctions.includes(calledName(call)) && !isNodeList(call)) ? [] : calledName(call),
      ),
  }));

function returnsNodeList(code: Code, name: string, hops = depth - 1): boolean {
  if (hops < 0 || !code.mayReach(name, /\blist\b|\bnodes\b/, hops)) return false;
  return gatherNamed(code, name, returnedCallsIn)
    .flatMap(({ calls }) => calls)
    .some((called) => nodeListFunctions.includes(called) || returnsNodeList(code, called, hops - 1));
}

/** The call that lists the connected nodes for a value: `Node.list/0`, or a function of another file that returns its result. */
export function nodeListReadFor(code: Code, file: FileFacts, value: Expr): Call | undefined {
  const calls = eagerCallsOf(file, value);
  return calls.find(isNodeList) ?? calls.find((call) => definitionsOf(file, call).length === 0 && returnsNodeList(code, calledName(call)));
}

/** The value of the option in which the child accepts a function that lists the nodes. */
export function lazyOptionOf(child: string, spec: Expr): Expr | undefined {
  return child === mnesiaCache.child && spec.kind === 'tuple' ? keywordValue(spec.items[1], mnesiaCache.option) : undefined;
}
