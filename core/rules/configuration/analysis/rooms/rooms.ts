/** Describes the rooms of one registry: the servers that run once in the cluster, or will after the edit, and the code around them. */

import { type CallSite, stepAt } from '../../../../analysis/calls/call-graph';
import { namesakeOf } from '../../../../analysis/nodes/cluster-registry';
import { type NamedServer, namedServersOf } from '../../../../analysis/servers/process-names';
import { type ServerSend, sendsTo } from '../../../../analysis/servers/server-calls';
import type { Code } from '../../../../analysis/summaries/project-code';
import { reachedFrom } from '../../../../analysis/values/data-flow';
import { type Call, type Capture, calledName } from '../../../../elixir/ir';
import { distinctBy, groupBy } from '../../../../text/collections';
import {
  argumentAt,
  callsBelowSites,
  callsInCallbacks,
  callsInFilesWith,
  callsInFunctionsGivenAt,
  isAmong,
  pathsTo,
  sitesOf,
  usesOf,
} from './server-code';
import { modulesStartedAt, startsChild, startsOneOf } from './starts';
import { atomsAt } from './targets';
import { mayBeCalledByTemplate } from './templates';
import { type At, callAt, keyAt } from './tie';

export interface Rooms {
  readonly code: Code;
  readonly registry: string;
  readonly members: readonly NamedServer[];
  /** One of `members` for each module. */
  readonly servers: readonly NamedServer[];
  /** The project's named servers that stay on their node. */
  readonly others: readonly NamedServer[];
  /** The calls that may start a room: of `start_child`, or of a `start_link` outside a supervisor. */
  readonly starts: readonly CallSite[];
  readonly supervisors: readonly string[];
  /** The modules that a child specification names to start a room: its own, or one that wraps it. */
  readonly childModules: readonly string[];
  /** The calls of `Registry` or its namesakes that name the registry, or may. */
  readonly registryCalls: readonly At<Call | Capture>[];
  /** The calls of a supervisor that name one of `supervisors`. */
  readonly supervisorCalls: readonly At<Call | Capture>[];
  readonly sends: readonly ServerSend[];
  /** The calls that the rooms make directly, and those of the processes that they start. */
  readonly entries: readonly CallSite[];
  /** The calls on the paths to `sends`, and to `starts`. */
  readonly senders: readonly CallSite[];
  readonly starters: readonly CallSite[];
  /** The files of all this code. Any of them may hold a pid of another node. */
  readonly near: ReadonlySet<string>;
  /** Whether a value that should name a registry may be this one. */
  mayBeRegistry(value: At | undefined, path: string): boolean;
}

/** `isShared` selects the rooms. A server that gets its name from the same code as one of them is a room too. */
export function roomsOf(code: Code, isShared: (named: NamedServer) => boolean): readonly Rooms[] {
  const all = namedServersOf(code);
  const builders = new Set(all.filter(isShared).map(({ name }) => keyAt(name.at)));
  const isMember = ({ name }: NamedServer): boolean => name.family !== undefined && builders.has(keyAt(name.at));
  const others = all.filter((each) => !isMember(each) && !each.name.isShared);
  return [...groupBy(all.filter(isMember), ({ name }) => name.family ?? '')].map(([registry, members]) =>
    describe(code, registry, members, others),
  );
}

function describe(code: Code, registry: string, members: readonly NamedServer[], others: readonly NamedServer[]): Rooms {
  const servers = distinctBy(members, ({ server }) => server.module);
  const { starts, supervisors, childModules } = startsOfRooms(code, servers);
  const sends = servers.flatMap(({ server, name }) => sendsTo(code, server, name));
  const callersOf = (sites: readonly CallSite[]): readonly CallSite[] => pathsTo(code, sites).map(({ site }) => site);
  const [senders, starters] = [callersOf(sends.map(({ call }) => call)), callersOf(starts)];
  const given = [...sends.flatMap(({ call, site }) => [call, site]), ...starts].flatMap((site) => functionsSentAt(code, site));
  const entries = withStartedHelpers(code, [...servers.flatMap(({ server }) => callsInCallbacks(code, server.module)), ...given]);
  const near = new Set([
    ...members.flatMap(({ server, name }) => [server.path, name.at.path]),
    ...[...callsBelowSites(code, entries), ...senders, ...starters].map((site) => site.function.path),
  ]);
  const isOnly = isOnlyRegistry(code, registry);
  const mayBeRegistry = (value: At | undefined, path: string): boolean => {
    const named = atomsAt(code, value);
    return named.length > 0 ? named.includes(registry) : isOnly || near.has(path);
  };
  const registryCalls = usesOf(code, /Registry\b/, (name) => /^Registry\.(?!start_link$|child_spec$)/.test(namesakeOf(name))).filter(
    (call) => mayBeRegistry(argumentAt(call, 0), call.file.path),
  );
  const supervisorCalls = usesOf(code, /_child/, (name) => supervisorFunctions.test(namesakeOf(name))).filter((call) => {
    const named = atomsAt(code, argumentAt(call, 0));
    const isDynamic = namesakeOf(calledName(call.e)).startsWith('Dynamic');
    return named.length > 0 ? named.some((each) => supervisors.includes(each)) : isDynamic && near.has(call.file.path);
  });
  for (const site of callersOf(sitesOf([...registryCalls, ...supervisorCalls]))) near.add(site.function.path);
  return {
    code,
    registry,
    members,
    servers,
    others,
    starts,
    supervisors,
    childModules,
    registryCalls,
    supervisorCalls,
    sends,
    entries,
    senders,
    starters,
    near,
    mayBeRegistry,
  };
}

const supervisorFunctions = /^(?:Dynamic)?Supervisor\.(?:terminate_child|which_children|count_children)$/;

/** Returns the calls in the functions that a call gets, also from the callers of a function that passes its argument on. */
function functionsSentAt(code: Code, site: CallSite): readonly CallSite[] {
  const passesOn = (each: CallSite): boolean => stepAt(each).args.some(({ from }) => from.some((input) => typeof input === 'number'));
  return pathsTo(code, [site], (each) => (passesOn(each) ? undefined : true))
    .filter((each) => each.site === site || code.functionsNamed(stepAt(each.site).calls).length > 0)
    .flatMap((each) => callsInFunctionsGivenAt(code, each.site));
}

function startsOfRooms(code: Code, servers: readonly NamedServer[]): Pick<Rooms, 'starts' | 'supervisors' | 'childModules'> {
  const modules = servers.map(({ server }) => server.module);
  const sites = callsInFilesWith(code, /\bstart(?:_child|_link)?\b/);
  const children = sites.filter(startsChild).map((site) => {
    const call = callAt(code, site);
    return { site, started: modulesStartedAt(code, site), supervisors: atomsAt(code, call && argumentAt(call, 0)) };
  });
  const starting = sites.filter((site) => !startsChild(site) && startsOneOf(code, site, modules));
  const isWrapper = (module: string): boolean =>
    starting.some((site) => site.function.module === module) ||
    code.functionsNamed(`${module}.child_spec`).some(({ names }) => names.some((name) => modules.includes(name)));
  const childModules = [
    ...new Set([
      ...modules,
      ...children.flatMap(({ started }) => (started.some((module) => modules.includes(module)) ? started : started.filter(isWrapper))),
    ]),
  ];
  const known = children.filter(({ started }) => started.some((module) => childModules.includes(module)));
  const direct = starting.filter(({ function: { module, name } }) => !(name === 'start_link' && childModules.includes(module)));
  const isUnseen = known.length + direct.length === 0;
  const named = known.flatMap(({ supervisors }) => supervisors);
  const possible = children.filter(
    ({ started, supervisors }) => started.length === 0 && (isUnseen || supervisors.some((each) => named.includes(each))),
  );
  return {
    starts: [...[...known, ...possible].map(({ site }) => site), ...direct],
    supervisors: [...known, ...possible].flatMap(({ supervisors }) => supervisors),
    childModules,
  };
}

/** Adds the callbacks of the servers that `entries` start, since those run on the same node. */
function withStartedHelpers(code: Code, entries: readonly CallSite[]): readonly CallSite[] {
  const startedBelow = (sites: readonly CallSite[]) => callsBelowSites(code, sites).flatMap((site) => modulesStartedAt(code, site));
  const helpers = reachedFrom(startedBelow(entries), (module) => startedBelow(callsInCallbacks(code, module)));
  const isEntry = isAmong(entries);
  return [...entries, ...[...helpers].flatMap((module) => callsInCallbacks(code, module)).filter((site) => !isEntry(site))];
}

const isOnlyRegistry = (code: Code, registry: string): boolean =>
  callsInFilesWith(code, /\bRegistry[.,]/)
    .map(stepAt)
    .filter(({ calls }) => /^Registry\.(?:start_link|child_spec)$/.test(calls))
    .every(({ args }) => args[0]?.options?.name === registry);

/** Keeps only the members that the call starts, if the code shows them. */
export function narrowedTo(rooms: Rooms, start: CallSite): Rooms {
  const members = rooms.members.filter(({ server }) => startsOneOf(rooms.code, start, [server.module]));
  return members.length > 0 ? { ...rooms, members } : rooms;
}

/** Returns the calls of the registry that find a process by its key. */
export const lookupsOf = ({ registryCalls }: Rooms): readonly At<Call | Capture>[] => registryCalls.filter(({ e }) => e.name === 'lookup');

/** Whether the call may get a value of the rooms. Any page may: from a broadcast, or as a component from its parent. */
export const mayHoldValues = (rooms: Rooms, site: CallSite): boolean =>
  isNear(rooms, site) ||
  pathsTo(rooms.code, [site]).some(
    ({ site: { function: fn } }) => /Live(?:View|Component)$|Channel$/.test(fn.behaviour ?? '') || mayBeCalledByTemplate(rooms.code, fn),
  );

/** Whether the call is in a file that deals with the rooms, or is reached from one. */
export const isNear = ({ code, near }: Rooms, site: CallSite): boolean =>
  pathsTo(code, [site]).some((above) => near.has(above.site.function.path));
