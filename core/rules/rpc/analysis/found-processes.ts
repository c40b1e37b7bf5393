/** Processes that may be on any node: those that are found in the whole cluster, and those that a process was told of. */

import { defineFlow } from '../../../analysis/solver/flow';
import { type Flow, parameterAt, traceBack } from '../../../analysis/values/flow/backward';
import { each } from '../../../analysis/values/flow/parts';
import { tagIn } from '../../../analysis/values/flow/places';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr, isAtom } from '../../../elixir/ir';
import { libraryFunctions } from '../../../libraries/functions';
import { lookupOf, tellsNodesApart } from '../../../project/usage/cluster-names';

/** What is found is the module that searches. A function that asks where a process is hands on only what its callers can use. */
export const foundProcesses = defineFlow<string>('processes of any node', {
  crosses: ['result', 'caller', 'argument'],
  stopAt: (file, e) => functionClauseOf(file, e) !== undefined && tellsNodesApart(file, e),
  from: (file, e) => e.kind === 'call' && isSearch(file, e) && e.module,
  beyond: (_file, { at: { e } }) =>
    e.kind === 'call' && /^(?:Enum|Stream|List|Keyword|Map)$/.test(e.module ?? '') ? each([e.args[0]], []) : undefined,
});

function isSearch(file: FileFacts, call: Call): boolean {
  const { does, remoteWith, remotePids } = libraryFunctions.get(calledName(call)) ?? {};
  if (remoteWith ? call.args.some((arg) => isAtom(arg, remoteWith)) : does === 'finds processes') return true;
  // `Process.get(:"$callers")` is who started a task, also on another node.
  return remotePids || lookupOf(file, call) !== undefined || (calledName(call) === 'Process.get' && isAtom(call.args[0], '$callers'));
}

/** A part of what `handle_call`, `handle_cast` or `handle_info` is given; not of what the runtime itself tells. */
const messages: Flow<true> = {
  from(file, e, path) {
    const { owner, index = 0 } = parameterAt(file, e) ?? {};
    if (!owner || path.length === 0 || /^[A-Z]+$/.test(tagIn(owner.clause.patterns[0]))) return false;
    return /\.handle_(?:call\/3|cast\/2|info\/2)$/.test(owner.def.callback ?? '') && index < owner.def.arity - 1;
  },
};

/** Whether the value is taken from a message that its process received, now or when it was put into the state or a table of ETS. */
export const isSentProcess = (file: FileFacts, e: Expr): boolean => traceBack(file, messages, [[e, []]]).sources.length > 0;
