/** Finds the listings of a local supervisor whose children have a name in `:global`, as after a move that was made by hand. */

import { type CallSite, callSitesInFunction, libraryEntryOf, stepAt } from '../../../../analysis/calls/call-graph';
import { type NamedServer, namedServersOf } from '../../../../analysis/servers/process-names';
import { type RequestPath, requestsReaching, runsRemotely } from '../../../../analysis/servers/server-calls';
import type { Code } from '../../../../analysis/summaries/project-code';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { callsTo, exprsAt, type FileFacts, functionClauseOf } from '../../../../elixir/facts';
import { clusterNameOf } from '../../../../project/usage/cluster-names';
import { argumentAt, callsBelowSites, callsInFilesWith, sitesOf } from './server-code';
import { modulesStartedAt, startsChild } from './starts';
import { atomsAt } from './targets';
import { callAt, type Tie, tie } from './tie';

export function* globalChildrenTies(code: Code, file: FileFacts): Iterable<Tie> {
  for (const e of callsTo(file, ['DynamicSupervisor.which_children', 'Supervisor.which_children'])) {
    const [site] = sitesOf([{ file, e }]);
    // Only a plain name is local: `{name, node}` chooses the node, and `{:global, name}` is one supervisor for all.
    const name = constantOf(file, e.args[0]);
    // A function that also gives its node's name is about that node.
    if (!site || !name || callsTo(file, ['Kernel.node/0', 'Node.self'], functionClauseOf(file, e)).length > 0) continue;
    const children = childrenOf(code, [name]);
    const room = children.length > 0 && namedServersOf(code).find((each) => children.includes(each.server.module) && isGlobal(code, each));
    if (room && requestsReaching(code, [site]).some((path) => !asksOtherNodes(code, path)))
      yield tie(
        site,
        `This listing covers only this node, but \`${room.server.module}\` may run on any: ask each node if it should cover all.`,
      );
  }
}

const childrenOf = (code: Code, supervisors: readonly string[]): readonly string[] =>
  callsInFilesWith(code, 'start_child')
    .filter(startsChild)
    .flatMap((start) => {
      const call = callAt(code, start);
      return atomsAt(code, call && argumentAt(call, 0)).some((name) => supervisors.includes(name)) ? modulesStartedAt(code, start) : [];
    });

function isGlobal(code: Code, { name: { kind, isKeyed, at } }: NamedServer): boolean {
  const file = kind === 'other' && isKeyed ? code.factsAt(at.path) : undefined;
  return file !== undefined && exprsAt(file, at.range).some((e) => clusterNameOf(file, e)?.registry === ':global');
}

/** Whether a clause on the way may add the children of the other nodes. */
function asksOtherNodes(code: Code, path: RequestPath): boolean {
  const beside = (on: CallSite) => callSitesInFunction(on.function).filter((site) => stepAt(site).clause === stepAt(on).clause);
  return callsBelowSites(code, path.flatMap(beside)).some(
    (site) => libraryEntryOf(code, stepAt(site))?.does === 'lists nodes' || runsRemotely(code, site),
  );
}
