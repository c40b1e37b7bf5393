/** Decides whether a server that is found by a key holds state that requests on different nodes are meant to share. */

import { type FileFacts, firstFound, functionClauseOf, parentOf } from '../../elixir/facts';
import { withSeparateBudget } from '../../elixir/step-budget';
import { broadcastPattern, knownBehaviours } from '../../libraries/functions';
import { connectionFunctionPattern } from '../../libraries/http-clients';
import type { Place } from '../../text/positions';
import {
  type CallSite,
  callersOfFunction,
  callSitesInFunction,
  defineCallSearch,
  findInFunction,
  libraryEntryOf,
  maxCallDepth,
  placeOf,
  stepAt,
} from '../calls/call-graph';
import { hasClusterRegistryName } from '../nodes/cluster-registry';
import { instancesOf } from '../processes/instances';
import { clauseKeyOf } from '../solver/call-paths';
import { type Code, onceForName } from '../summaries/project-code';
import { type KeyOrigin, keyOriginsOf, namesOf, type PlacedName, registryCallsOf } from './process-names';
import { routingOf, type ServerUses } from './routing';
import { type RequestPath, requestsReaching, sendsTo, startsOf, targetsOfSend } from './server-calls';
import { messageHandlersOf, requestHandlersOf, type Server, startingFunctionsOf } from './servers';
import { subscriptionOf } from './subscriptions';

/**
 * A server with a local name that has a key, or one in a cluster registry, whose state a request changes.
 * A request starts it, or a broadcast follows, or both.
 */
export interface LocalState {
  readonly name: PlacedName;
  readonly writer: RequestPath;
  readonly starter: RequestPath | undefined;
  readonly broadcast: CallSite | undefined;
  /** What a request on another node meets. `either` if the code does not show whether it starts a missing process. */
  readonly symptom: 'second copy' | 'not found' | 'either';
  /** Why one process on each node is right, if the code shows that. */
  readonly exemption: (Place & { readonly why: 'own key' | 'connection' | 'helper' | 'subscribes' | 'registered' | 'routed' }) | undefined;
}

const localStateMemo = onceForName<LocalState | undefined>();

export const localStateOf = (code: Code, server: Server): LocalState | undefined =>
  localStateMemo(code, JSON.stringify(server), () => withSeparateBudget(() => findLocalState(code, server)));

function findLocalState(code: Code, server: Server): LocalState | undefined {
  // This needs only the server's own file, so it comes first.
  const changesIn = (handlersOf: typeof requestHandlersOf) => handlersOf(code, server.module).some(({ changesState }) => changesState);
  if (!server.isAgent && !changesIn(requestHandlersOf) && !changesIn(messageHandlersOf)) return undefined;
  const names = namesOf(code, server);
  const name = names.find(({ isKeyed }) => isKeyed);
  if (!name || names.some(({ kind }) => kind === 'other')) return undefined;
  const sends = sendsTo(code, server, name);
  const writers = requestsReaching(
    code,
    sends.flatMap(({ site, changesState }) => (changesState ? site : [])),
  );
  // A clean-up or a notification changes the state too, but a user's action shows the problem better.
  const writer = writers.find(([request]) => !/^(?:terminate|handle_info)$/.test(request.function.name)) ?? writers[0];
  if (!writer || (!name.isShared && instancesOf(code, server.module)?.per === 'cluster')) return undefined;
  const starts = startsOf(code, server.module);
  const starters = requestsReaching(code, starts, { throughServers: true });
  const broadcast = broadcastOf(code, server, writers);
  if (starters.length === 0 && (!broadcast || isNeverStarted(code, server, starts))) return undefined;

  const origins = keyOriginsOf(code, server, name);
  const exempt = (why: NonNullable<LocalState['exemption']>['why'], place: Place | undefined) => place && { ...place, why };
  const onDemand = starters.find((path) => startsOnDemand(path, writers));
  const symptom = symptomOf(new Set(origins.map(({ found }) => found)), onDemand !== undefined);
  const uses = { server, name, sends, starts, requests: [...writers, ...starters] };
  const exemption =
    exempt('own key', origins.find(({ found }) => found === 'own')?.at) ??
    exempt('subscribes', subscriptionOf(code, server, broadcast)) ??
    exempt('registered', registrationOf(code, server)) ??
    exempt('connection', broadcast ? undefined : connectionOf(code, server)) ??
    exempt('helper', !broadcast && symptom === 'not found' && isKnownOnlyToStarter(code, uses) ? placeOf(writer[0]) : undefined) ??
    exempt('routed', routingOf(code, uses));
  return { name, writer, starter: onDemand ?? starters[0], broadcast, symptom, exemption };
}

/** Whether only an uncalled `start_link` starts the server, and no code has its module as a value, which a supervisor could get. */
export const isNeverStarted = (code: Code, { module }: Server, starts: readonly CallSite[]): boolean =>
  starts.length > 0 &&
  starts.every(({ function: fn }) => fn.name === 'start_link' && callersOfFunction(code, fn).length === 0) &&
  code.filesNaming(module).every(({ path }) => !code.gatherIn(path, moduleValuesIn).includes(module));

/** Leaves out a name in a directive or before a dot, which has no parent, a struct's name, and a module's own in its `start_link`. */
const moduleValuesIn = (file: FileFacts): readonly string[] =>
  file.exprs.flatMap((e) => {
    if (e.kind !== 'alias' || [undefined, 'map'].includes(parentOf(file, e)?.kind)) return [];
    const def = functionClauseOf(file, e)?.def;
    return def?.name === 'start_link' && def.module.name === e.name ? [] : e.name;
  });

/** Whether the request starts the server when a page or connection opens, or just before it uses it. */
const startsOnDemand = ([request]: RequestPath, writers: readonly RequestPath[]): boolean =>
  /^(?:mount|handle_params|join|init|websocket_init)$/.test(request.function.name) ||
  writers.some(([other]) => clauseKeyOf(other) === clauseKeyOf(request));

function symptomOf(origins: ReadonlySet<KeyOrigin>, isOnDemand: boolean): LocalState['symptom'] {
  if (origins.has('new')) return origins.has('given') ? 'either' : 'not found';
  return origins.has('given') && isOnDemand ? 'second copy' : 'either';
}

/** Whether one request module starts the server and changes it, and no code finds it by its name. */
function isKnownOnlyToStarter(code: Code, { name, sends, requests }: ServerUses): boolean {
  const lookups = name.kind === 'registry' && name.family !== undefined ? registryCallsOf(code, name.family) : [];
  return (
    new Set(requests.map(([request]) => request.function.module)).size === 1 &&
    lookups.every((site) => stepAt(site).calls === 'Registry.start_link') &&
    sends.every(({ call }) => targetsOfSend(code, call).length === 0)
  );
}

/** Finds a call with which the server's module opens or keeps a connection. */
function connectionOf(code: Code, { module }: Server): Place | undefined {
  const sites = code.functionsOf(module).flatMap(callSitesInFunction);
  const site = sites.find((each) => connectionFunctionPattern.test(stepAt(each).calls));
  return site && placeOf(site);
}

const broadcasts = defineCallSearch(broadcastPattern, (code, step, { function: fn }) => {
  // `use` imports a channel's `broadcast`, so the call has no module.
  const isOfChannel = knownBehaviours.get(fn.behaviour ?? '')?.per === 'connection' && step.calls.startsWith('broadcast');
  return isOfChannel || libraryEntryOf(code, step)?.does === 'tells all nodes';
});
const registersInCluster = defineCallSearch(
  /register/,
  (code, step, { function: fn }) => libraryEntryOf(code, step)?.does === 'registers name' && !hasClusterRegistryName(fn.module),
);

/** Finds a broadcast to all nodes by the server, or by a clause that sends it a change. */
function broadcastOf(code: Code, { module }: Server, writers: readonly RequestPath[]): CallSite | undefined {
  const callbacks = code.functionsOf(module).filter(({ behaviour }) => behaviour !== undefined);
  const handlersFirst = [...callbacks.filter(({ name }) => /^handle_(?:call|cast|event)$/.test(name)), ...callbacks];
  const senders = writers.flatMap((path) => path.slice(-2).reverse());
  return (
    firstFound([1, maxCallDepth], (hops) =>
      firstFound(handlersFirst.flatMap(callSitesInFunction), (site) => broadcasts(code, site, hops)),
    ) ??
    firstFound(senders, (sender) =>
      firstFound(callSitesInFunction(sender.function), (site) =>
        stepAt(site).clause === stepAt(sender).clause ? broadcasts(code, site, 1) : undefined,
      ),
    )
  );
}

function registrationOf(code: Code, server: Server): Place | undefined {
  const site = firstFound(startingFunctionsOf(code, server), (fn) => findInFunction(registersInCluster, code, fn));
  return site && placeOf(site);
}
