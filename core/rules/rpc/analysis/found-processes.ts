/** Processes that are found in the whole cluster, and handed on by functions of the project. */

import { type CallSite, callersOfFunction, stepAt, summaryAround } from '../../../analysis/calls/call-graph';
import { gatherNamed } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf, parameterBehind } from '../../../analysis/values/bindings';
import { definitionsOf, resultsOf } from '../../../analysis/values/data-flow';
import { type FileFacts, functionsIn } from '../../../elixir/facts';
import { type Call, calledName, type Expr, isAtom, tagOf } from '../../../elixir/ir';
import { step } from '../../../elixir/step-budget';
import { libraryFunctions } from '../../../libraries/functions';
import { lookupOf, tellsNodesApart } from '../../../project/usage/cluster-names';

/** Functions that hand on what their first argument holds. */
const handing = /^(?:Enum|Stream|List|Keyword|Map)\.|^Kernel\.(?:hd|elem|then|tap)$/;

/** The calls from whose answers the value is taken. */
function* takenFrom(file: FileFacts, e: Expr): Iterable<Call> {
  const parts = new Set([e]);
  for (const at of parts) {
    step();
    let next = resultsOf(at);
    const source = bindingOf(file, at)?.source;
    if (source?.from === 'value' || source?.from === 'element') next = [source.expr];
    else if (at.kind === 'tuple' && tagOf(at) === 'ok') next = at.items.slice(1, 2);
    else if (at.kind === 'for') next = [at.body];
    else if (at.kind === 'call' && handing.test(calledName(at))) next = at.args.slice(0, 1);
    else if (at.kind === 'call') {
      const bodies = definitionsOf(file, at);
      if (bodies.length === 0) yield at;
      else if (!bodies.some((body) => tellsNodesApart(file, body))) next = bodies;
    }
    for (const each of next) parts.add(each);
  }
}

/** Of a function that does not ask where a process is. */
interface Handing {
  readonly name: string;
  readonly finds: boolean;
  /** The functions whose answers it hands on. */
  readonly from: readonly string[];
}

const handingsIn = (file: FileFacts): readonly Handing[] =>
  functionsIn(file).flatMap(({ module, name, clauses }) => {
    if (clauses.some(({ clause }) => tellsNodesApart(file, clause.body))) return [];
    const calls = clauses.flatMap(({ clause }) => [...takenFrom(file, clause.body)]);
    return { name: `${module.name}.${name}`, finds: calls.some((call) => isSearch(file, call)), from: calls.map(calledName) };
  });

const handingsOf = (code: Code, name: string): readonly Handing[] => gatherNamed(code, name, handingsIn);

/** Whether the function answers with processes of any node. */
function finds(code: Code, first: string): boolean {
  const names = new Set([first]);
  for (const name of names) {
    step();
    const known = libraryFunctions.get(name);
    if ((known?.does === 'finds processes' && !known.remoteWith) || known?.remotePids) return true;
    for (const each of handingsOf(code, name)) {
      if (each.finds) return true;
      for (const next of each.from) names.add(next);
    }
  }
  return false;
}

/** `Process.get(:"$callers")` is who started a task, also on another node. */
const isSearch = (file: FileFacts, call: Call): boolean =>
  lookupOf(file, call) !== undefined ||
  call.args.some((arg) => arg.kind === 'atom' && arg.value === libraryFunctions.get(calledName(call))?.remoteWith) ||
  (calledName(call) === 'Process.get' && isAtom(call.args[0], '$callers'));

/** The call that answers with processes of any node, from which the value is taken. */
export const clusterSourceOf = (code: Code, file: FileFacts, e: Expr): Call | undefined =>
  [...takenFrom(file, e)].find((call) => isSearch(file, call) || finds(code, calledName(call)));

/** A call that gives such a process to the function whose parameter this is. */
export function handedIn(code: Code, file: FileFacts, e: Expr): CallSite | undefined {
  const source = parameterBehind(file, e);
  if (!source) return undefined;
  const asksNot = ({ module, name }: CallSite['function']): boolean => handingsOf(code, `${module}.${name}`).length > 0;
  const fn = summaryAround(file, e);
  return (fn && !fn.callback && asksNot(fn) ? callersOfFunction(code, fn) : []).find((caller) => {
    const [nearest] = stepAt(caller).args[source.index]?.from ?? [];
    return typeof nearest === 'string' && finds(code, nearest) && asksNot(caller.function);
  });
}
