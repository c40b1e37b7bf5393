/** Traces pids that may be remote: those from cluster-wide lookups, and those received in messages. */

import { defineFlow, type ProjectFlow } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { definitionOf } from '../../../analysis/values/data-flow';
import { type Flow, parameterAt, traceBack } from '../../../analysis/values/flow/backward';
import { withPath } from '../../../analysis/values/flow/parts';
import { messageTagOf } from '../../../analysis/values/flow/places';
import { type FileFacts, moduleOf, parentOf } from '../../../elixir/facts';
import { type Call, calledName, type Expr, isAtom } from '../../../elixir/ir';
import { functionsWhere, libraryFunctions } from '../../../libraries/functions';
import { everydayModules } from '../../../libraries/others';
import { checksNodeOfPid, lookupOf, registrationsIn } from '../../../project/usage/cluster-names';
import { listsGroupMembers } from '../../../project/usage/remote-targets';
import type { Place } from '../../../text/positions';

/** `ownModules` are the project's own, although a library has a lookup in a module of that name. */
const lookupFlowOf = (name: string, ownModules: ReadonlySet<string>) =>
  defineFlow<string>(name, {
    crosses: ['result', 'caller', 'argument'],
    stopAt: checksNodeOfPid,
    from: (file, e) => e.kind === 'call' && !ownModules.has(e.module ?? '') && mayReturnRemotePids(file, e) && e.module,
    beyond: (_file, { at: { e } }) =>
      e.kind === 'call' && /^(?:Enum|Stream|List|Keyword|Map)$/.test(e.module ?? '') ? withPath([e.args[0]], []) : undefined,
  });

const lookupFlow = lookupFlowOf('processes of any node', new Set());
const lookupFlowBesideNamesakes = lookupFlowOf('processes of any node, in a project with its own namesake', everydayModules);

/** Traces a pid back to a cluster-wide lookup, and gives the lookup's module. Stops where the pid has passed a check of its node. */
export const clusterLookupFlowIn = (code: Code): ProjectFlow<string> =>
  everydayModules.values().some((module) => code.defines(module)) ? lookupFlowBesideNamesakes : lookupFlow;

/** Traces a pid back to the members of a cluster-wide process group. */
export const groupMemberFlow = defineFlow<true>('members of a group', {
  crosses: ['result', 'caller'],
  stopAt: checksNodeOfPid,
  from: (_file, e, path) => path[0] === 'item' && listsGroupMembers(e),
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

const resolversIn = (file: FileFacts) =>
  registrationsIn(file).flatMap(({ resolver }) => {
    const fun = resolver && definitionOf(file, resolver);
    const name = fun?.kind === 'capture' ? `${fun.module ?? moduleOf(file, fun)?.name}.${fun.name}` : `${file.path} ${fun?.id}`;
    return resolver ? { name, at: { path: file.path, range: resolver.range } } : [];
  });

/** Returns where `:global` is given the conflict resolver whose second or third parameter the value comes from. */
export function resolverGetting(file: FileFacts, pid: Expr, code: Code): Place | undefined {
  const resolvers = functionsWhere(({ resolver }) => resolver !== undefined).flatMap((name) => code.gatherCalling(name, resolversIn));
  const from: Flow<Place>['from'] = (_, e, path) => {
    const clause = parentOf(file, e);
    if (path.length > 0 || clause?.kind !== 'clause' || clause.patterns.length !== 3 || clause.patterns.indexOf(e) < 1) return false;
    const def = parameterAt(file, e)?.owner.def;
    const name = def ? `${moduleOf(file, e)?.name}.${def.name}` : `${file.path} ${parentOf(file, clause)?.id}`;
    return resolvers.find((each) => each.name === name)?.at;
  };
  const stopAt: Flow<Place>['stopAt'] = (_, e) => checksNodeOfPid(file, e);
  return resolvers.length > 0 ? traceBack(file, { from, stopAt }, [[pid, []]]).sources[0]?.found : undefined;
}
