/** Traces pids that may be remote: those from cluster-wide lookups, and those received in messages. */

import { defineFlow } from '../../../analysis/solver/flow';
import { type Flow, parameterAt, traceBack } from '../../../analysis/values/flow/backward';
import { withPath } from '../../../analysis/values/flow/parts';
import { messageTagOf } from '../../../analysis/values/flow/places';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr, isAtom } from '../../../elixir/ir';
import { libraryFunctions } from '../../../libraries/functions';
import { checksNodeOfPid, lookupOf } from '../../../project/usage/cluster-names';

/**
 * Traces a pid back to a cluster-wide lookup, and gives the lookup's module. Stops at functions that check a pid's node, which are assumed
 * to pass on only usable pids.
 */
export const clusterLookupFlow = defineFlow<string>('processes of any node', {
  crosses: ['result', 'caller', 'argument'],
  stopAt: (file, e) => functionClauseOf(file, e) !== undefined && checksNodeOfPid(file, e),
  from: (file, e) => e.kind === 'call' && mayReturnRemotePids(file, e) && e.module,
  beyond: (_file, { at: { e } }) =>
    e.kind === 'call' && /^(?:Enum|Stream|List|Keyword|Map)$/.test(e.module ?? '') ? withPath([e.args[0]], []) : undefined,
});

function mayReturnRemotePids(file: FileFacts, call: Call): boolean {
  const { does, remoteWith, remotePids } = libraryFunctions.get(calledName(call)) ?? {};
  if (remoteWith ? call.args.some((arg) => isAtom(arg, remoteWith)) : does === 'finds processes') return true;
  // `Process.get(:"$callers")` lists the processes that started a task, which may be remote.
  return remotePids || lookupOf(file, call) !== undefined || (calledName(call) === 'Process.get' && isAtom(call.args[0], '$callers'));
}

/**
 * Traces a value back to part of a message for `handle_call`, `handle_cast` or `handle_info`. Excludes runtime messages such as `:DOWN`.
 */
const receivedMessageFlow: Flow<true> = {
  from(file, e, path) {
    const { owner, index = 0 } = parameterAt(file, e) ?? {};
    if (!owner || path.length === 0 || /^[A-Z]+$/.test(messageTagOf(owner.clause.patterns[0]))) return false;
    return /\.handle_(?:call\/3|cast\/2|info\/2)$/.test(owner.def.callback ?? '') && index < owner.def.arity - 1;
  },
};

/** Returns the patterns of the received messages that the value comes from, directly or through the state or an ETS table. */
export const messagesBehind = (file: FileFacts, e: Expr): readonly Expr[] =>
  traceBack(file, receivedMessageFlow, [[e, []]]).sources.map(({ at }) => at.e);
