/** Finds the names and calls that reach the registry or the rooms' supervisors of one node only. */

import { type CallSite, callSiteOf, callSitesInFunction, stepAt } from '../../../../analysis/calls/call-graph';
import { hasClusterRegistryName } from '../../../../analysis/nodes/cluster-registry';
import { localStateOf } from '../../../../analysis/servers/local-state';
import { keyOriginsOf, type NamedServer, registryStartOf } from '../../../../analysis/servers/process-names';
import { isInRequest, runsRemotely } from '../../../../analysis/servers/server-calls';
import { serverModules } from '../../../../analysis/servers/servers';
import { lastPart } from '../../../../analysis/sources/project-sources';
import { definitionOf } from '../../../../analysis/values/data-flow';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { exprsAt, type FileFacts, moduleOf, parentOf } from '../../../../elixir/facts';
import { type Call, type Capture, calledName, type Expr, tagOf, tupleItems } from '../../../../elixir/ir';
import { isLocalOnPurpose } from '../../../../lint/local-on-purpose';

import { functionsRunAt } from './called-names';
import { finalUsesOf } from './holders';
import type { Rooms } from './rooms';
import {
  argumentAt,
  callsBelowSites,
  callsInFilesWith,
  isAmong,
  isRunByName,
  ownCallTest,
  pathsTo,
  productionFilesWith,
  sitesOf,
} from './server-code';
import { startsOneOf } from './starts';
import { stopsOf } from './stops';
import { atomsAt } from './targets';
import { type At, keyAt, possibleTie, type Tie, tie } from './tie';

export const wordOf = (constant: string): string => lastPart(constant).replace(/^:/, '');

export const isRegistryName = (file: FileFacts, e: Expr): boolean =>
  tagOf(e) === 'via' && constantOf(file, tupleItems(e, 3)[1]) === 'Registry';

/** Returns the part of a `:via` tuple that names its registry. */
export function registryOfName({ file, e }: At): At | undefined {
  const [, , name] = tupleItems(e);
  const [registry] = tupleItems(name && definitionOf(file, name));
  return registry && { file, e: registry };
}

/** Whether `state-on-one-node` reports the server, or would if its name were local. */
export function isReported({ code }: Pick<Rooms, 'code'>, { server }: NamedServer): boolean {
  const state = localStateOf(code, server);
  return state !== undefined && !state.exemption && !isLocalOnPurpose(code, server, 'state-on-one-node', `process ${server.module}`);
}

export function* registryTies(rooms: Rooms): Iterable<Tie> {
  yield* localNames(rooms);
  yield* sharedNames(rooms);
  for (const call of rooms.registryCalls) if (call.e.module === 'Registry') yield* ofRegistryCall(rooms, call);
  for (const call of rooms.supervisorCalls) if (!hasClusterRegistryName(call.e.module)) yield* ofSupervisorCall(rooms, call);
  for (const site of rooms.starts)
    if (stepAt(site).calls === 'DynamicSupervisor.start_child')
      yield tie(
        site,
        'Start it through the cluster registry, since a restart that finds its key on another node would stop this supervisor.',
        'rename',
      );
  yield* otherReaders(rooms);
}

const isBuilderOf = (servers: readonly NamedServer[], at: At): boolean => servers.some(({ name }) => keyAt(name.at) === keyAt(at));

/** The name of another process stays, so that it still runs on each node. A lookup through the cluster registry finds it there. */
function* localNames(rooms: Rooms): Iterable<Tie> {
  const { code, members, others, mayBeRegistry } = rooms;
  const names = productionFilesWith(code, /:via\b/).flatMap((file) =>
    file.exprs.flatMap((e) => (isRegistryName(file, e) ? { file, e } : [])),
  );
  for (const name of names) {
    const [registry, { path }] = [registryOfName(name), name.file];
    const module = { ...name, e: tupleItems(name.e)[1] as Expr };
    const isOwn = isBuilderOf(members, name);
    if (!isOwn && (!mayBeRegistry(registry, path) || isBuilderOf(others, name) || otherUsesOfName(rooms, name).some(isStart))) continue;
    const isCertain =
      isOwn || atomsAt(code, registry).length > 0 || mayBeRegistry(undefined, '') || members.some(({ server }) => server.path === path);
    if (isCertain)
      yield tie(module, 'Name it through the cluster registry, since `Registry` finds only the processes of this node.', 'rename');
    else
      yield possibleTie(
        module,
        'If this builds or matches the name of the shared process, write the cluster registry in place of `Registry`.',
      );
  }
}

const addressingModules = [...serverModules, ':sys', 'Registry', 'Kernel', 'Logger', 'IO'];

type NameUse = At & { readonly isOption: boolean };

const isStart = ({ e, isOption }: NameUse): boolean => isOption || (e.kind === 'call' && e.name.startsWith('start'));

/** Returns the uses of a name, except those that address a process or start one of the project's servers. */
function otherUsesOfName({ code, members, others }: Rooms, name: At): readonly NameUse[] {
  const servers = [...members, ...others].map(({ server }) => server);
  const childModuleOf = (file: FileFacts, e: Expr) => /^[A-Z].*/.exec(constantOf(file, tupleItems(e)[0]) ?? '')?.[0];
  return [...finalUsesOf(code, [{ ...name, path: [] }], (file, by) => childModuleOf(file, by) !== undefined)].flatMap(
    ({ file, by, path }) => {
      // The id of a child specification names nothing.
      if (!by || path.includes('.id')) return [];
      const use = { file, e: by, isOption: path.includes('.name') };
      if (by.kind !== 'call') return by.kind !== 'tuple' || servers.some(({ module }) => module === childModuleOf(file, by)) ? [] : use;
      if (by.name.startsWith('start'))
        return serverModules.includes(by.module ?? '') && servers.some((server) => server.path === file.path) ? [] : use;
      return addressingModules.includes(by.module ?? '') || hasClusterRegistryName(by.module) || by.name === 'assign' ? [] : use;
    },
  );
}

const sharingAdvice = 'give it a name in `Registry` if each node needs its own';

/** Whatever gets its name from the same code as a room becomes cluster-wide too. */
function* sharedNames(rooms: Rooms): Iterable<Tie> {
  const { code, members } = rooms;
  for (const member of members) {
    const { server, name } = member;
    const sharesWith = (other: NamedServer): boolean => other.server.module !== server.module && keyAt(other.name.at) === keyAt(name.at);
    const hasOwnKey = () => keyOriginsOf(code, server, name).some(({ found }) => found === 'own');
    if (!isReported(rooms, member) && (members.some(sharesWith) || !name.isShared) && !hasOwnKey()) yield* ofSharer(rooms, member);
    const file = server.registry ? undefined : code.factsAt(name.at.path);
    const [e] = file ? exprsAt(file, name.at.range) : [];
    if (!file || !e) continue;
    for (const use of otherUsesOfName(rooms, { file, e }).filter((each) => isStart(each) || each.e.kind === 'tuple'))
      yield tie(use, `A process that gets this name runs once in the cluster: ${sharingAdvice}.`);
    const [, key, value] = tupleItems(tupleItems(e)[2]);
    if (value && constantOf(file, key) !== undefined)
      yield tie(
        { file, e },
        'Move the variable part from the value into the key, since this constant key allows one process in the whole cluster.',
      );
  }
}

/** A helper that only the rooms start belongs to them, so it should be shared too. */
function* ofSharer({ code, entries, starts }: Rooms, { server }: NamedServer): Iterable<Tie> {
  const state = localStateOf(code, server);
  const own = starts.filter((site) => startsOneOf(code, site, [server.module]));
  const isOfRooms = ownCallTest(
    code,
    entries.filter((site) => site.function.module !== server.module),
  );
  if (state || own.length === 0 || !own.every(isOfRooms)) {
    const message = `This process shares the function for its name, so it also runs once in the cluster: ${sharingAdvice}.`;
    return yield { ...tie(server, message), isUncertain: !state };
  }
  // The older copy of a room may have started its helper after the younger one did.
  const isLate = (site: CallSite): boolean => pathsTo(code, [site]).some((above) => /^handle_(?!continue)/.test(above.site.function.name));
  for (const site of own.filter((each) => stepAt(each).calls.endsWith('.start_link') && isLate(each)))
    yield possibleTie(
      site,
      'Monitor this helper in place of a link, since after a partition it may be stopped as the younger copy and end the older room.',
    );
}

function* ofRegistryCall(rooms: Rooms, call: At<Call | Capture>): Iterable<Tie> {
  const { file, e } = call;
  const isOfRoom = rooms.members.some(({ server }) => server.module === moduleOf(file, e)?.name);
  const isOfOther = rooms.others.some(({ server, name }) => name.family === rooms.registry && server.module === moduleOf(file, e)?.name);
  const renamed = tie(call, `Call the cluster registry, since \`Registry.${e.name}\` knows only the processes of this node.`, 'rename');
  switch (e.name) {
    case 'lookup':
    case 'whereis_name':
    case 'send':
      return yield renamed;
    case 'register':
    case 'register_name':
      if (isOfRoom && atomsAt(rooms.code, argumentAt(call, 0)).length > 0) return yield renamed;
      if (isBuilderOf(rooms.members, call)) return yield renamed;
      if (!isOfOther) yield tie(call, 'Register this key through the cluster registry, unless only code on this node looks for it.');
      return;
    case 'unregister':
    case 'unregister_name':
      if (!isOfOther) yield renamed;
      return;
    case 'update_value':
    case 'unregister_match':
      return;
    case 'keys':
    case 'values': {
      const pid = e.kind === 'call' ? definitionOf(file, e.args.at(-1) as Expr) : undefined;
      if (calledName(pid) !== 'Kernel.self' && !isRemote(rooms, call))
        yield {
          ...tie(call, `Run \`Registry.${e.name}\` on the node of the pid, since it finds nothing for a process of another node.`),
          needsLocalPid: true,
        };
      return;
    }
    case 'meta':
    case 'put_meta':
    case 'delete_meta':
      return yield tie(call, "Keep this where all nodes see it, since a registry's metadata stays on its node.");
    default:
      yield* listing(rooms, call, /^(?:select|count|match)$/.test(e.name) || (e.name === 'dispatch' && takesFunction(call)));
  }
}

const takesFunction = ({ file, e }: At<Call | Capture>): boolean =>
  e.kind === 'call' && e.args.length === 3 && /^(?:fn|capture)$/.test(definitionOf(file, e.args[2] as Expr).kind);

/** Whether only remote calls run this, so that the project chooses the node. */
function isRemote({ code }: Rooms, call: At<Call | Capture>): boolean {
  const ends = pathsTo(code, sitesOf([call]), (site) => runsRemotely(code, site) || undefined).filter(({ end }) => end);
  return ends.length > 0 && ends.every(({ end }) => end === 'found');
}

function* ofSupervisorCall(rooms: Rooms, call: At<Call | Capture>): Iterable<Tie> {
  const supervisor = argumentAt(call, 0);
  const isNamed = atomsAt(rooms.code, supervisor).length > 0;
  const written = supervisor && definitionOf(supervisor.file, supervisor.e);
  // `{name, node}` chooses the node.
  if (tupleItems(written, 2).length > 0 || isRemote(rooms, call)) return;
  if (call.e.name !== 'terminate_child') return yield* listing(rooms, call, isNamed);
  const found =
    call.e.module === 'DynamicSupervisor' && (isNamed || tagOf(written) === 'via')
      ? tie(call, 'Call the cluster registry, since this supervisor stops only the children of its own node.', 'rename')
      : tie(
          call,
          "Call the cluster registry's `terminate_child/2` with the supervisor's name, since this stops only a child of this node.",
        );
  yield { ...found, needsLocalPid: true };
}

/** A listing that only the node's own shutdown reads is right as it is. */
function* listing(rooms: Rooms, call: At<Call | Capture>, hasNamesake: boolean): Iterable<Tie> {
  const { code } = rooms;
  const paths = pathsTo(code, sitesOf([call]), (site) => isInRequest(code, site) || undefined);
  const roots = paths.filter(({ end }) => end !== undefined);
  const isShutdown = roots.length > 0 && roots.every(({ site }) => /^Application\.(?:prep_)?stop\//.test(site.function.callback ?? ''));
  if (isShutdown || isRemote(rooms, call)) return;
  const message = `This listing covers only this node: ${hasNamesake ? "call the cluster registry's function of that name" : 'ask each node'} if it should cover all.`;
  const isStop = isAmong(stopsOf(rooms));
  const doubts = roots.flatMap(({ site, end }) => {
    if (end === 'found') return [];
    if (site.function.behaviour || isRunByName(code, site.function))
      return tie(site, 'Each node runs this, so check that it should get the processes of all nodes.');
    // An operator may call it on one node, before a deploy.
    const stops = callsBelowSites(code, callSitesInFunction(site.function)).some(isStop);
    return stops ? tie(site, 'Check that this should stop the processes of all nodes, and is no drain of one.') : [];
  });
  yield { ...tie(call, message, hasNamesake ? 'widen' : undefined), doubts };
}

/** Finds what else learns of the registry's processes: its listeners, a library that gets its name, and a listing of `:global`. */
function* otherReaders({ code, registry }: Rooms): Iterable<Tie> {
  const start = registryStartOf(code, registry)?.site;
  if (start && 'listeners' in (stepAt(start).args[0]?.options ?? {}))
    yield tie(start, "Tell the other nodes what this registry's listeners learn, since they hear only of the processes of their own node.");
  for (const site of callsInFilesWith(code, ':global.registered_names'))
    if (stepAt(site).calls === ':global.registered_names')
      yield tie(site, "Leave out the cluster registry's names here: each key has one of the form `{module, {registry, key}}`.");
  for (const file of productionFilesWith(code, wordOf(registry)))
    for (const e of file.exprs) {
      const call = e.kind === 'alias' && e.name === registry ? parentOf(file, e) : undefined;
      const site =
        call?.kind === 'call' && !/(?:Registry|Supervisor|Application|Process)$/.test(call.module ?? '') && callSiteOf(file, call);
      if (site && !code.defines(registry) && functionsRunAt(code, site).length === 0)
        yield possibleTie(site, "Check what this does with the registry, which lists only its own node's processes.");
    }
}
