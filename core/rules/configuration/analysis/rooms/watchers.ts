/** Finds the processes that take a room's exit for its end. A room also exits if it is the younger of two copies, or seems to if its node is cut off. */

import { type CallSite, callSitesInFunction, libraryEntryOf, stepAt } from '../../../../analysis/calls/call-graph';
import { namesakeOf } from '../../../../analysis/nodes/cluster-registry';
import { isInOwnProcess } from '../../../../analysis/processes/entry-points';
import { defineFlow } from '../../../../analysis/solver/flow';
import { bindingOf } from '../../../../analysis/values/bindings';
import { conditionsAt, testedValuesIn } from '../../../../analysis/values/control-dependence';
import { dependenciesInFileOf } from '../../../../analysis/values/data-flow';
import { ancestorPairsOf, functionClauseOf, moduleOf } from '../../../../elixir/facts';
import { calledName, containsKind, type Expr, tagOf } from '../../../../elixir/ir';
import { pageCalls } from '../../../../libraries/any-node';
import { contains, type Place } from '../../../../text/positions';
import { functionsRunAt } from './called-names';
import { hasLocalPid } from './pids';
import { isNear, type Rooms } from './rooms';
import { argumentAt, callsBelowSites, isAmong, sitesOf, usesOf } from './server-code';
import { trapsExits } from './stops';
import { type At, callAt, placeAt, type Tie, tie } from './tie';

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

/**
 * Whether the path starts at the exit of a process that only this node watches, such as a page. Nothing else that the watcher knows may
 * decide on the way: it may count a user's pages, and misses those of other nodes.
 */
export function reportsLocalExit(rooms: Rooms, path: readonly CallSite[]): boolean {
  const [root] = path as readonly [CallSite];
  const { module, heads } = root.function;
  if (heads[stepAt(root).clause]?.[0] !== ':DOWN') return false;
  const watches = usesOf(rooms.code, /Process\.monitor\b/, (name) => name === 'Process.monitor').filter(
    ({ file, e }) => moduleOf(file, e)?.name === module,
  );
  const isAboutExit = (site: CallSite): boolean => {
    const call = callAt(rooms.code, site);
    return call !== undefined && (site === root || site.function.heads.length === 1) && dependsOnOwnEntry(call);
  };
  return (
    watches.length > 0 &&
    watches.every((watch) => hasLocalPid(rooms, watch)) &&
    path.every((site) => site.function.module !== module || isAboutExit(site))
  );
}

/** Whether the way to the call depends only on the message, and on the entry that the state has under its pid or reference. */
function dependsOnOwnEntry({ file, e }: At): boolean {
  const isOfMessage = (value: Expr | undefined): boolean => {
    const source = bindingOf(file, value)?.source;
    return source?.from === 'parameter' && source.index === 0 && source.clause.def.name === 'handle_info';
  };
  const isOwnEntry = (input: Expr): boolean =>
    input.kind === 'call'
      ? /^Map\.(?:get|fetch|pop)!?$/.test(calledName(input)) && isOfMessage(input.args[1])
      : input.kind === 'access' && isOfMessage(input.key);
  const isPlain = (input: Expr): boolean => {
    const source = bindingOf(file, input)?.source;
    // The second part of the result is the rest of the state.
    if (source?.from === 'value' && /^Map\.pop/.test(calledName(source.expr)))
      return source.path[0]?.step === 'tuple' && source.path[0].index === 0;
    return input.kind === 'call' ? calledName(input) === 'Kernel.elem' : source?.from !== 'parameter' || isOfMessage(input);
  };
  const exits = functionClauseOf(file, e)?.def.clauses.filter(({ clause }) => tagOf(clause.patterns[0]) === 'DOWN') ?? [];
  return (
    exits.every(({ clause: { guard, patterns } }) => !guard && patterns.slice(1).flatMap(testedValuesIn).length === 0) &&
    [...ancestorPairsOf(file, e)]
      .flatMap(([above, below]) => conditionsAt(above, below))
      .flatMap((condition) => dependenciesInFileOf(file, condition, isOwnEntry))
      .every((input) => isOwnEntry(input) || isPlain(input))
  );
}

/**
 * A link to a process of another node also breaks when that node stops, or is cut off. Either side may make it. A room's helper then ends
 * too, and the room with it or without it.
 */
export function* linkTies(rooms: Rooms): Iterable<Tie> {
  const { code, entries, servers } = rooms;
  const linking = /(?:Process|:erlang)\.link\b/;
  const harm = 'would end the shared process or its helper for the users of all nodes';
  const isSpawned = (site: CallSite): boolean => stepAt(site).under.some((runner) => startsProcess.test(runner));
  const processes = [...Map.groupBy(entries, (site) => site.function.module)].map(([module, calls]) => {
    const all = callsBelowSites(code, calls);
    return { module, all, traps: trapsExits(all.filter((site) => !isSpawned(site))) };
  });
  for (const { all, traps } of processes)
    for (const site of traps ? callsBelowSites(code, all.filter(isSpawned)) : all)
      if (linking.test(stepAt(site).calls)) yield tie(site, `Monitor this process or trap exits, since a stop of its node ${harm}.`);

  const isRoomModule = (module: string | undefined): boolean => servers.some(({ server }) => server.module === module);
  const roomsTrap = servers.every(({ server }) => processes.some(({ module, traps }) => traps && module === server.module));
  const starts = processes.flatMap(({ all }) => all.filter((site) => startsProcess.test(namesakeOf(stepAt(site).calls))));
  const isHelper = (pid: At | undefined): boolean | undefined => {
    const { sources = [], ends } = pid ? pidSources.into(pid.file, pid.e, code) : {};
    const helperModules = processes.filter(({ module, traps }) => !traps && !isRoomModule(module)).map(({ module }) => module);
    const isOwnStart = (at: Place) => starts.some((site) => site.function.path === at.path && contains(at.range, placeAt(site).range));
    if (sources.some(({ found, at }) => helperModules.includes(found.module ?? '') || isOwnStart(at))) return true;
    return starts.length > 0 && (sources.length === 0 || ends?.size) ? undefined : false;
  };
  for (const link of roomsTrap && starts.length === 0 ? [] : usesOf(code, /\blink\b/, (name) => linking.test(name))) {
    const [[site], pid] = [sitesOf([link]), argumentAt(link, 0)];
    if (!site || hasLocalPid(rooms, link)) continue;
    // A process that traps exits may link to whom it likes.
    const isOwn = processes.some(({ all }) => isAmong(all)(site));
    const verdicts = [!roomsTrap && isRoom(rooms, pid), !isOwn && isHelper(pid)];
    if (verdicts.some((verdict) => verdict ?? isNear(rooms, site)))
      yield tie(link, `Monitor the process in place of this link, since a stop of this node ${harm}.`);
  }
}

const startsProcess = /\.(?:start(?:_link|_child)?|spawn\w*|async\w*)$/;
