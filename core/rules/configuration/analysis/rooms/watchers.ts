/** Finds the processes that take a room's exit for its end. A room also exits if it is the younger of two copies, or seems to if its node is cut off. */

import { type CallSite, callSitesInFunction, libraryEntryOf, stepAt } from '../../../../analysis/calls/call-graph';
import { namesakeOf } from '../../../../analysis/nodes/cluster-registry';
import { isInOwnProcess } from '../../../../analysis/processes/entry-points';
import { defineFlow } from '../../../../analysis/solver/flow';
import { functionClauseOf, moduleOf } from '../../../../elixir/facts';
import { calledName, containsKind } from '../../../../elixir/ir';
import { pageCalls } from '../../../../libraries/any-node';
import { functionsRunAt } from './called-names';
import { hasLocalPid } from './pids';
import { isNear, type Rooms } from './rooms';
import { argumentAt, callsBelowSites, callsInCallbacks, isAmong, sitesOf, usesOf } from './server-code';
import { trapsExits } from './stops';
import { type At, type Tie, tie } from './tie';

/** Finds the lookups and starts that give a pid, and the servers that give their own. */
const pidSources = defineFlow<{ readonly module: string | undefined; readonly isSelf: boolean }>('sources of watched pids', {
  from(file, e) {
    const name = namesakeOf(calledName(e));
    if (name === 'Kernel.self') return { module: isInOwnProcess(file, e) ? moduleOf(file, e)?.name : undefined, isSelf: true };
    return /^Registry\.|\.(?:whereis|start_child|which_children)$/.test(name) && { module: undefined, isSelf: false };
  },
});

/** Returns undefined if the code does not show where the pid comes from. */
function isRoom(rooms: Rooms, pid: At | undefined): boolean | undefined {
  const { code, members, near } = rooms;
  const { sources = [] } = pid ? pidSources.into(pid.file, pid.e, code) : {};
  if (sources.length === 0) return undefined;
  return sources.some(({ found, at }) => (found.isSelf ? members.some(({ server }) => server.module === found.module) : near.has(at.path)));
}

/** The calls that change nothing outside the watcher's node. */
const localEffects = /^(?::ets|:timer|:erlang|Process|Kernel|System|Registry|GenServer\.State|Exception)\.|\.whereis$|local_broadcast/;

export function* watcherTies(rooms: Rooms): Iterable<Tie> {
  const { code, entries, starts, sends } = rooms;
  const isOfRooms = isAmong([...starts, ...sends.flatMap(({ call, changesState }) => (changesState ? [] : call))]);
  const hasEffect = (site: CallSite): boolean => {
    const calls = namesakeOf(stepAt(site).calls);
    const isHarmless = localEffects.test(calls) || pageCalls.test(calls) || libraryEntryOf(code, stepAt(site))?.does.startsWith('reads');
    return !isHarmless && !isOfRooms(site) && functionsRunAt(code, site).length === 0;
  };
  const isOfRoom = isAmong(callsBelowSites(code, entries));
  for (const watch of usesOf(code, /Process\.(?:monitor|link)\b/, (name) => /^Process\.(?:monitor|link)$/.test(name))) {
    const [site] = sitesOf([watch]);
    // What a room watches is usually its users.
    if (!site || !(isRoom(rooms, argumentAt(watch, 0)) ?? (!isOfRoom(site) && isNear(rooms, site)))) continue;
    const clause = functionClauseOf(watch.file, watch.e)?.clause;
    const waiting = clause && containsKind(clause, 'receive') ? callSitesInFunction(site.function).filter(({ at }) => at > site.at) : [];
    const handling = code
      .functionsOf(site.function.module)
      .flatMap((fn) => callSitesInFunction(fn).filter((each) => /^:(?:DOWN|EXIT)$/.test(fn.heads[stepAt(each).clause]?.[0] ?? '')));
    for (const each of [...waiting.filter((one) => stepAt(one).clause === stepAt(site).clause), ...handling])
      if (callsBelowSites(code, [each]).some(hasEffect))
        yield tie(
          each,
          'Look the key up before this, since the process that is down may be the younger of two copies, or still run behind a partition.',
        );
  }
}

/** A link to a process of another node also breaks when that node stops, or is cut off. Either side may make it. */
export function* linkTies(rooms: Rooms): Iterable<Tie> {
  const { code, entries, servers } = rooms;
  const linking = /(?:Process|:erlang)\.link\b/;
  const harm = 'would end the shared process for the users of all nodes';
  for (const calls of Map.groupBy(entries, (site) => site.function.module).values()) {
    const ofProcess = callsBelowSites(code, calls);
    for (const site of trapsExits(ofProcess) ? [] : ofProcess)
      if (linking.test(stepAt(site).calls)) yield tie(site, `Monitor this process or trap exits, since a stop of its node ${harm}.`);
  }
  if (servers.every(({ server }) => trapsExits(callsBelowSites(code, callsInCallbacks(code, server.module))))) return;
  for (const link of usesOf(code, /\blink\b/, (name) => linking.test(name))) {
    const [site] = sitesOf([link]);
    if (site && !hasLocalPid(rooms, link) && (isRoom(rooms, argumentAt(link, 0)) ?? isNear(rooms, site)))
      yield tie(link, `Monitor the process in place of this link, since a stop of this node ${harm}.`);
  }
}
