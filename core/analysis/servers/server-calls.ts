/** Finds the calls that start a server or send to it, and the requests that lead to them on the same node. */

import { callsTo, type FileFacts } from '../../elixir/facts';
import { knownBehaviours, moduleSearchWords, splitName } from '../../libraries/functions';
import type { LibraryEffect } from '../../libraries/library';
import { type CallSite, callersOfFunction, callSitesInFunction, leadsToEffect, libraryEntryOf, placeOf, stepAt } from '../calls/call-graph';
import { namesakeOf } from '../nodes/cluster-registry';
import { lifetimeOf } from '../processes/entry-points';
import { callPathsTo, projectCallers } from '../solver/call-paths';
import { roleOf } from '../sources/file-role';
import { lastPart } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import type { Summary } from '../summaries/summary';
import { type PlacedName, type ProcessName, registryCallsOf, targetsOf } from './process-names';
import { messageHandlersOf, type RequestHandler, requestHandlersOf, type Server, serverModules, serversIn } from './servers';

/** A call, cast, update or plain message that the server may receive. */
export interface ServerSend {
  /** The call of `GenServer.call` or its like. */
  readonly call: CallSite;
  /** The call that writes the message: `call` itself, or a caller that passes the message to it. */
  readonly site: CallSite;
  readonly changesState: boolean;
}

const sendingFunctions = serverModules.flatMap((module) =>
  (module === 'Agent' ? ['get', 'update', 'get_and_update', 'cast'] : ['call', 'cast']).map((name) => `${module}.${name}`),
);
const sendingPattern = new RegExp(String.raw`(?:${moduleSearchWords(serverModules).join('|')})(?:\.|, :)(?:call|cast|get|update)`);
const messageFunctions = ['Kernel.send', 'Process.send'];
const sendingOrMessagePattern = new RegExp(String.raw`${sendingPattern.source}|\bsend[( ](?!self\()`);

/** Maps the offset of each send to the id of its target. */
const sendTargetsIn = (file: FileFacts): readonly ReadonlyMap<string, number>[] => [
  new Map(
    callsTo(file, [...sendingFunctions, ...messageFunctions]).flatMap(({ callee, args: [target] }) =>
      target ? [[String(callee.start), target.id] as const] : [],
    ),
  ),
];

/** Returns the sends to the server, from the files that name it, its registry, or a module that builds or looks up its name. */
export function sendsTo(code: Code, server: Server, name: PlacedName): readonly ServerSend[] {
  const lookups = name.kind === 'registry' && name.family !== undefined ? registryCallsOf(code, name.family) : [];
  const holders = [server.path, name.at.path].flatMap((path) => code.gatherIn(path, moduleNamesIn));
  const named = [server.module, ...holders, ...lookups.flatMap((site) => (stepAt(site).args[0]?.options ? [] : site.function.module))];
  const words = new Set([...named, ...(lookups.length > 0 ? [name.family ?? ''] : [])].map(lastPart).filter(Boolean));
  const hasMessages = messageHandlersOf(code, server.module).some(({ changesState }) => changesState);
  const files = [...words].flatMap((word) => code.filesWith([word, hasMessages ? sendingOrMessagePattern : sendingPattern]));
  return [...new Map(files.map((file) => [file.path, file])).values()]
    .flatMap(({ functions }) => functions.flatMap(callSitesInFunction))
    .flatMap((call) => {
      const { calls } = stepAt(call);
      if (hasMessages && messageFunctions.includes(calls)) return messagesAt(code, call, server, name);
      return sendingFunctions.includes(calls) && calls.startsWith('Agent.') === server.isAgent ? sendsAt(code, call, server, name) : [];
    });
}

/**
 * Returns the calls and casts of the server's own module whose tag one of its clauses names, however the target is written: `:CS_lobby`
 * and `:"CS_#{room}"` may be one name.
 */
export function clientSendsTo(code: Code, { module, isAgent }: Server): readonly ServerSend[] {
  const handlers = requestHandlersOf(code, module);
  return code
    .functionsOf(module)
    .flatMap(callSitesInFunction)
    .filter((call) => sendingFunctions.includes(stepAt(call).calls) && stepAt(call).calls.startsWith('Agent.') === isAgent)
    .flatMap((call) => {
      if (isAgent) return { call, site: call, changesState: stepAt(call).calls !== 'Agent.get' };
      return messagesOf(code, call, 1)
        .filter(({ tag = '' }) => handlers.some(({ tags }) => tags.includes(tag)))
        .map(({ site, tag }) => ({ call, site, changesState: handlersFor(handlers, tag).some((each) => each.changesState) }));
    });
}

const isSameFamily = (target: ProcessName, name: ProcessName): boolean =>
  target.kind === name.kind && (target.family ?? name.family) === name.family;

/** Any process may get a plain message. So it must go to the server's name, or be one that a client function sends and a clause names. */
function messagesAt(code: Code, call: CallSite, { module }: Server, name: ProcessName): readonly ServerSend[] {
  const handlers = messageHandlersOf(code, module);
  const handled = messagesOf(code, call, 1).filter(({ tag }) => handlersFor(handlers, tag).length > 0);
  const targets = handled.length > 0 ? targetsOfSend(code, call) : [];
  const isClient = call.function.module === module && !call.function.behaviour && stepAt(call).args[0]?.parameter !== undefined;
  return handled
    .filter(({ tag = '' }) =>
      targets.length > 0
        ? targets.some((target) => isSameFamily(target, name))
        : isClient && handlers.some(({ tags }) => tags.includes(tag)),
    )
    .map(({ site, tag }) => ({ call, site, changesState: handlersFor(handlers, tag).some((each) => each.changesState) }));
}

const moduleNamesIn = ({ modules }: FileFacts): readonly string[] => modules.map(({ name }) => name);

/** The target decides if the code shows it. Otherwise the send must be in the server's module, or have a tag that the server matches. */
function sendsAt(code: Code, call: CallSite, server: Server, name: ProcessName): readonly ServerSend[] {
  const { module, path } = call.function;
  const isOwn = module === server.module || (path === server.path && requestHandlersOf(code, module).length === 0);
  const messages = server.isAgent ? [{ site: call, tag: undefined }] : messagesOf(code, call, 1);
  const handlers = requestHandlersOf(code, server.module);
  const handled = messages.filter(({ tag }) => server.isAgent || handlersFor(handlers, tag).length > 0);
  const changes = (tag: string | undefined): boolean =>
    server.isAgent ? stepAt(call).calls !== 'Agent.get' : handlersFor(handlers, tag).some((each) => each.changesState);
  const sends = handled.map(({ site, tag }) => ({ call, site, tag, changesState: changes(tag) }));
  if (sends.every((send) => isOwn && !send.changesState)) return sends;
  const targets = targetsOfSend(code, call);
  const isNamed = targets.some((target) => isSameFamily(target, name));
  if (!isNamed && targets.some(({ kind }) => kind !== 'other' || !isOwn)) return [];
  const isForOther = (tag: string | undefined): boolean =>
    server.isAgent
      ? code.gatherIn(path, serversIn).some((other) => other.isAgent && other.module === module)
      : handlersFor(requestHandlersOf(code, module), tag).length > 0;
  return sends.filter(({ tag }) => isOwn || (!isForOther(tag) && (isNamed || handlers.some(({ tags }) => tags.includes(tag ?? '')))));
}

/** Returns the names that the target of a send may be. Empty if the code does not show them. */
export function targetsOfSend(code: Code, call: CallSite): readonly ProcessName[] {
  const { path, range } = placeOf(call);
  const id = code.gatherIn(path, sendTargetsIn)[0]?.get(String(range.start));
  return id === undefined ? [] : targetsOf(code, path, id);
}

/** Returns the clauses that may handle a message. One that matches any message counts only if none names the tag. */
function handlersFor(handlers: readonly RequestHandler[], tag: string | undefined): readonly RequestHandler[] {
  const named = handlers.filter(({ tags }) => tag === undefined || tags.includes(tag));
  return named.length > 0 ? named : handlers.filter(({ tags }) => tags.length === 0);
}

/** Returns the tag of the message in argument `index`. A message that is a parameter is followed to the callers. */
function messagesOf(code: Code, site: CallSite, index: number, hops = 2): readonly { site: CallSite; tag: string | undefined }[] {
  const { constant, parameter } = stepAt(site).args[index] ?? {};
  if (parameter === undefined || hops === 0 || site.function.behaviour)
    return [{ site, tag: constant?.startsWith(':') ? constant : undefined }];
  return callersOfFunction(code, site.function).flatMap((caller) => messagesOf(code, caller, parameter, hops - 1));
}

/** Returns the calls that start the module's process at run time, or a supervisor that lists it. */
export function startsOf(code: Code, module: string, hops = 2): readonly CallSite[] {
  const functions = code.filesNaming(module).flatMap((file) => file.functions);
  const naming = functions.filter((fn) => fn.names.includes(module));
  const supervisors = naming.filter((fn) => fn.module !== module && fn.callback === 'Supervisor.init/1').map((fn) => fn.module);
  const isChild = (site: CallSite): boolean => {
    const { constant, from = [] } = stepAt(site).args[1] ?? {};
    if (constant !== undefined) return constant === module;
    const { function: fn } = site;
    const isBuiltFor = (input: number | string): boolean =>
      typeof input === 'string' && (splitName(input).module === module || naming.some((each) => `${each.module}.${each.name}` === input));
    return fn.module === module || supervisors.includes(fn.module) || naming.includes(fn) || from.some(isBuiltFor);
  };
  const direct = functions.flatMap(callSitesInFunction).filter((site) => {
    const step = stepAt(site);
    if (libraryEntryOf(code, { ...step, calls: namesakeOf(step.calls) })?.does === 'starts child') return isChild(site);
    const { module: starter, name } = splitName(step.calls);
    if (!/^start(?:_link)?$/.test(name) || !serverModules.includes(starter)) return false;
    return starter === 'Agent' ? site.function.module === module : step.args.slice(0, 2).some(({ constant }) => constant === module);
  });
  return [...direct, ...(hops > 0 ? supervisors.flatMap((supervisor) => startsOf(code, supervisor, hops - 1)) : [])];
}

const remoteEffects: ReadonlySet<LibraryEffect> = new Set(['runs on other nodes']);

/** Whether the function runs its arguments on another node: a remote call, or a wrapper of one. */
export const isRemoteCall = (code: Code, calls: string): boolean => leadsToEffect(code, { calls }, remoteEffects, 2);

export const runsRemotely = (code: Code, site: CallSite): boolean => stepAt(site).under.some((name) => isRemoteCall(code, name));

/** Whether the call is made directly by a LiveView, channel, WebSocket, plug or job. */
export function isInRequest(code: Code, site: CallSite): boolean {
  const { function: fn } = site;
  if (fn.name === '') return /^(?:get|post|put|patch|delete|match)$/.test(stepAt(site).under[0] ?? '');
  return lifetimeOf({ kind: 'callback', function: fn, through: [] }) !== undefined && (fn.callback !== undefined || isAction(code, fn));
}

/** A parameter named `conn` may be a database connection. An action or a function plug is called only by the library that its module uses. */
const isAction = (code: Code, fn: Summary): boolean =>
  (fn.name === 'call' || code.moduleNamed(fn.module)?.hasUnknownCallbacks === true) &&
  callersOfFunction(code, fn).every((caller) => caller.function === fn);

const isServerCallback = ({ callback, behaviour = '' }: Summary): boolean =>
  knownBehaviours.get(behaviour)?.isProcess === true &&
  (callback !== undefined || knownBehaviours.get(behaviour)?.anyOfArity !== undefined);

/** How far the search for a request goes. A context, a facade and a client function often lie between a request and its server. */
export const requestSearchLimits = { functions: 150, hops: 6 } as const;

/** The calls from a request down to the call that was asked about. */
export type RequestPath = readonly [request: CallSite, ...below: CallSite[]];

const isMountHook = ({ name, arity }: Summary): boolean => name === 'on_mount' && arity === 4;

/** Returns the paths on which requests reach the calls without leaving their node, shortest first. `fromHooks` counts `on_mount/4` too. */
export function requestsReaching(
  code: Code,
  calls: readonly CallSite[],
  { throughServers = false, fromHooks = false } = {},
): readonly RequestPath[] {
  const stopAt = (site: CallSite): boolean | undefined => {
    if (roleOf(site.function.path) !== 'production' || runsRemotely(code, site)) return false;
    if (isInRequest(code, site) || (fromHooks && isMountHook(site.function))) return true;
    return !throughServers && isServerCallback(site.function) ? false : undefined;
  };
  return [...callPathsTo(calls, { ...projectCallers(code), stopAt, limits: requestSearchLimits })].flatMap(({ site, path, end }) =>
    end === 'found' ? [[site, ...path.slice(1)] as const] : [],
  );
}
