/**
 * Checks that a room and its callers share nothing but messages, since they may run on different nodes. Each call of the room must do the
 * same on every node, or use something local that no other code uses.
 */

import { type CallSite, callersOfFunction, libraryEntryOf, stepAt } from '../../../../analysis/calls/call-graph';
import type { NamedServer } from '../../../../analysis/servers/process-names';
import { sendsTo, startsOf } from '../../../../analysis/servers/server-calls';
import type { Code } from '../../../../analysis/summaries/project-code';
import { reachedFrom } from '../../../../analysis/values/data-flow';
import { laggingCalls, localCalls, usesRepo } from '../../../../libraries/any-node';
import { splitName } from '../../../../libraries/functions';
import { distinctBy } from '../../../../text/collections';
import { functionsCalled, functionsRunAt, isDynamic, namesCalledAt } from './called-names';
import { isKnownCall } from './known-calls';
import { isOwnPid } from './pids';
import { wordOf } from './registry-uses';
import { resourceTies, storeAt } from './resources';
import type { Rooms } from './rooms';
import {
  argumentAt,
  callsBelowSites,
  callsInCallbacks,
  callsInFilesWith,
  isAmong,
  isRunByName,
  ownCallTest,
  runsOnNodes,
  siteKeyOf,
  sitesOf,
} from './server-code';
import { modulesStartedAt, startsChild } from './starts';
import { requestPattern, targetIndexAt, targetsAt } from './targets';
import { mayBeCalledByTemplate } from './templates';
import { callAt, keyAt, type Tie, tie } from './tie';

/** Returns a test for whether a call works on any node, given that the project's functions which it runs do. */
export function anyNodeTest(rooms: Rooms): (site: CallSite) => boolean {
  const { code, starts, registryCalls, supervisorCalls, sends } = rooms;
  // The calls of the registry and of the supervisors are judged on their own.
  const isOfRooms = isAmong([...starts, ...sitesOf([...registryCalls, ...supervisorCalls]), ...sends.map(({ call }) => call)]);
  return (site) => {
    const step = stepAt(site);
    const isKnown = (calls: string): boolean =>
      functionsCalled(code, calls, step.arity).length > 0 || isKnownCall(code, { ...step, calls });
    if (isOfRooms(site) || namesCalledAt(code, site).every(isKnown)) return true;
    // A tuple of a module and options counts as a call of `start_link`, but may be plain data.
    if (step.calls.endsWith('.start_link') && !callAt(code, site)) return true;
    if (targetIndexAt(site) === undefined || localServerAt(rooms, site)) return false;
    const targets = targetsAt(code, site);
    // The pid of a subscriber often cannot be traced. A server must be, since it may keep state.
    const isShown = targets.length > 0 || !requestPattern.test(step.calls);
    return (
      isShown && targets.every(({ kind, family, isShared }) => kind === 'pid' || kind === 'other' || isShared || family === rooms.registry)
    );
  };
}

/** Returns the server with a local name that a call sends to. */
function localServerAt({ code, others, members }: Rooms, site: CallSite): NamedServer | undefined {
  if (targetIndexAt(site) === undefined) return undefined;
  const targets = targetsAt(code, site);
  const local = others.filter(({ name }) => name.kind !== 'other');
  const isInModule = ({ server }: NamedServer): boolean => server.module === site.function.module;
  const named = local.filter(({ name }) =>
    targets.some(({ kind, family, at }) => (kind === 'atom' ? family === name.family : at && keyAt(at) === keyAt(name.at))),
  );
  if (named.length > 0) return named.find(isInModule) ?? named[0];
  const isClient = requestPattern.test(stepAt(site).calls) && targets.every(({ kind }) => kind === 'registry' || kind === 'computed');
  return isClient && !members.some(isInModule) ? local.find(isInModule) : undefined;
}

export function* localTies(rooms: Rooms): Iterable<Tie> {
  const { code } = rooms;
  const worksOnAnyNode = anyNodeTest(rooms);
  const helpersBelow = (sites: readonly CallSite[]) =>
    callsBelowSites(code, sites).flatMap((site) => localServerAt(rooms, site)?.server.module ?? []);
  const helpers = reachedFrom(helpersBelow(rooms.entries), (module) => helpersBelow(callsInCallbacks(code, module)));
  const isOwn = ownCallTest(code, [...rooms.entries, ...[...helpers].flatMap((module) => callsInCallbacks(code, module))]);
  const isStartedHelper = isAmong(rooms.entries);
  const calls = new Map(callsBelowSites(code, rooms.entries).map((site) => [siteKeyOf(site), site]));
  const startsHelper = (site: CallSite): boolean => modulesStartedAt(code, site).some((module) => code.defines(module));
  const hasChildren = [...calls.values()].some((site) => startsChild(site) && startsHelper(site));
  const managesHelper = (site: CallSite): boolean =>
    startsHelper(site) || (hasChildren && stepAt(site).calls.endsWith('Supervisor.terminate_child'));
  const resources: CallSite[] = [];
  for (const site of calls.values()) {
    if (worksOnAnyNode(site)) continue;
    const helper = localServerAt(rooms, site);
    const ties = helper ? helperTies(code, site, helper, [...calls.values()], isOwn) : [];
    yield* ties;
    // A server that only the rooms use does its work for them, on their node.
    const callbacks =
      helper && ties.length === 0 ? callsInCallbacks(code, helper.server.module).filter((each) => !isStartedHelper(each)) : [];
    for (const each of callsBelowSites(code, callbacks)) calls.set(siteKeyOf(each), each);
    if (!helper && !managesHelper(site)) resources.push(site);
  }
  const inside = [...calls.values()];
  yield* resourceTies(rooms, resources, {
    inside,
    isOwn,
    otherwise: (site) => ({ ...tie(site, unknownCallMessage(site)), cause: causeAt(rooms, site), isUncertain: !isKnownLocal(code, site) }),
  });
  yield* startedHelperTies(rooms, inside, isOwn);
}

/** Returns the local server, registry, table or library that a call uses. Undefined if it is a matter of its own line. */
export function causeAt(rooms: Rooms, site: CallSite): string | undefined {
  const { calls } = stepAt(site);
  if (targetIndexAt(site) !== undefined)
    return localServerAt(rooms, site)?.server.module ?? targetsAt(rooms.code, site).find(({ kind }) => kind === 'registry')?.family;
  if (calls.startsWith('Registry.')) return stepAt(site).args[0]?.constant;
  if (/^(?::ets|:persistent_term)\./.test(calls)) return storeAt(rooms.code, site);
  if (/(?:Presence|Tracker)\./.test(calls)) return 'presences';
  return /broadcast|^(?:Process|Kernel|:erlang)\./.test(calls) ? undefined : splitName(calls).module || calls;
}

/** For a call that is not known to work on any node, whether it is known to use something of its own node. */
export function isKnownLocal(code: Code, site: CallSite): boolean {
  const step = stepAt(site);
  if (targetIndexAt(site) !== undefined) return targetsAt(code, site).length > 0;
  return (
    /cache/.test(libraryEntryOf(code, step)?.does ?? '') ||
    usesRepo(step.calls) ||
    [localCalls, laggingCalls].some((calls) => calls.test(step.calls))
  );
}

function unknownCallMessage(site: CallSite): string {
  const { calls } = stepAt(site);
  if (/\.(?:local|direct)_broadcast|^Registry\.(?:dispatch|lookup|select|match)$/.test(calls))
    return 'Broadcast this to all nodes, since the process may have subscribers on any of them.';
  if (targetIndexAt(site) !== undefined)
    return "Check that this reaches the right process from any node, since a local name means that of the shared process's node.";
  if (laggingCalls.test(calls))
    return 'Keep this in the state of the process, since the listing misses what a caller on another node has just changed.';
  if (/^(?:File|:file|:dets)\./.test(calls))
    return 'Use storage that all nodes share, since the process may run on another node than the one that has this file.';
  const call = isDynamic(site) ? 'the module that is called here' : `\`${splitName(calls).module || calls}\``;
  return `Check that ${call} keeps nothing on its own node, since callers of this process run on others.`;
}

/** A server with a local name is a store or a bus of one node, if other code uses it too, or if it keeps what the room asks for later. */
function helperTies(
  code: Code,
  site: CallSite,
  { server, name }: NamedServer,
  inside: readonly CallSite[],
  isOwn: (site: CallSite) => boolean,
): readonly Tie[] {
  const { module } = server;
  const naming =
    name.kind === 'atom'
      ? callsInFilesWith(code, wordOf(name.family ?? '')).filter((each) => stepAt(each).args[0]?.constant === name.family)
      : [];
  const sends = sendsTo(code, server, name);
  const uses = [...naming.filter((each) => targetIndexAt(each) !== undefined), ...sends.map(({ call }) => call)];
  const isStartedElsewhere = name.isKeyed && !inside.some((each) => modulesStartedAt(code, each).includes(module));
  const isShared = isStartedElsewhere || uses.some((use) => !isOwn(use) && isCalled(code, use));
  const isStore =
    name.kind === 'atom' && !/\.(?:cast|update|send)$/.test(stepAt(site).calls) && sends.some(({ changesState }) => changesState);
  if (!isShared && !isStore) return [];
  const clients = inside.filter((each) => each.function.module !== module && functionsRunAt(code, each).includes(site.function));
  const isPerProcess = callersOfFunction(code, site.function).length > 0 && uses.every((use) => isForCallerItself(code, use));
  return (site.function.module === module && clients.length > 0 ? clients : [site]).map((each) => ({
    cause: module,
    isUncertain: isPerProcess,
    ...tie(
      each,
      `Make \`${module}\` cluster-wide or move its state, since ${isShared ? 'code on another node uses another one' : 'the process may start on another node next time'}.`,
    ),
  }));
}

/** Whether each caller of the client function passes its own pid first, so that the entries of different processes may never meet. */
const isForCallerItself = (code: Code, { function: fn }: CallSite): boolean =>
  !fn.behaviour &&
  callersOfFunction(code, fn).every((caller) => {
    const call = callAt(code, caller);
    const pid = call && argumentAt(call, 0);
    return !runsOnNodes(caller.function.path) || (pid !== undefined && isOwnPid(code, pid));
  });

/** Whether anything may run the call. */
const isCalled = (code: Code, { function: fn }: CallSite): boolean =>
  fn.name === '' ||
  fn.behaviour !== undefined ||
  callersOfFunction(code, fn).length > 0 ||
  isRunByName(code, fn) ||
  code.moduleNamed(fn.module)?.hasUnknownCallbacks === true ||
  mayBeCalledByTemplate(code, fn);

/** A process with a local name that a room starts exists only on the room's node. */
function* startedHelperTies({ code, others }: Rooms, inside: readonly CallSite[], isOwn: (site: CallSite) => boolean): Iterable<Tie> {
  const started = new Set(inside.flatMap((site) => modulesStartedAt(code, site)));
  const local = others.filter(({ server, name }) => started.has(server.module) && name.kind !== 'other');
  for (const { server, name } of distinctBy(local, ({ server }) => server.module)) {
    const uses = [
      ...sendsTo(code, server, name).map(({ call }) => call),
      ...startsOf(code, server.module, 0).filter((site) => site.function.name !== 'start_link'),
    ];
    if (uses.some((use) => !isOwn(use) && isCalled(code, use)))
      yield tie(
        server,
        'Name this through the cluster registry too, since the shared process starts it on one node and other code looks for it on any.',
      );
  }
}
