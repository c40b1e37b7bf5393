/** Finds Raft clusters whose membership is derived from the currently visible nodes. */

import { runsOnMessage } from '../../analysis/nodes/visible-nodes';
import type { Code } from '../../analysis/summaries/project-code';
import { ancestorsOf, callsTo, type FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { membership, reformedCluster, trackedMembers } from '../../libraries/ra';
import { backtickedName as quoted } from '../../text/markdown';
import { type CustomComponent, enclosingNameOf } from './component';
import { isMadeOfVisibleNodes } from './visible-lists';

export const raftKinds = [reformedCluster, trackedMembers];

export function raftMembersOf(code: Code): readonly CustomComponent[] {
  const calls = code.gather([membership.words], membershipCallsIn);
  return calls.flatMap(({ callee, from, onNodeEvent, ...at }) => {
    const isListed = from.some((id) => isMadeOfVisibleNodes(code, at.path, id));
    const forms = membership.forming.includes(callee) ? isListed : membership.forcing.includes(callee) && (isListed || onNodeEvent);
    if (!forms && !(membership.changing.includes(callee) && (isListed || onNodeEvent))) return [];
    const note = `Calls ${quoted(callee)} ${isListed ? 'with a value derived from the visible nodes' : 'from a handler of `:nodeup` or `:nodedown`'}.`;
    return { ...at, kind: forms ? reformedCluster : trackedMembers, note };
  });
}

function membershipCallsIn(file: FileFacts) {
  return callsTo(file, [...membership.forming, ...membership.forcing, ...membership.changing]).map((call) => ({
    callee: `${call.module}.${call.name}`,
    name: enclosingNameOf(file, call),
    path: file.path,
    range: call.callee,
    from: [...call.args, ...iteratedCollections(file, call)].map(({ id }) => id),
    onNodeEvent: runsOnMessage(file, call, 'nodeup', 'nodedown'),
  }));
}

/** Returns the collections that the enclosing `Enum` calls iterate over. */
const iteratedCollections = (file: FileFacts, call: Call): readonly Expr[] =>
  [...ancestorsOf(file, call)].flatMap((e) => (e.kind === 'call' && e.module === 'Enum' ? e.args.slice(0, 1) : []));
