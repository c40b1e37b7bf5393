/** Looks for evidence that the requests for a server with a local name are brought to the node that runs it. */

import { type FileFacts, firstFound } from '../../elixir/facts';
import { stringValue } from '../../elixir/ir';
import { replayHeader } from '../../libraries/fly-rpc';
import { nodeChoosingPattern } from '../../libraries/functions';
import type { Place } from '../../text/positions';
import { type CallSite, callSitesInFunction, defineCallSearch, libraryEntryOf, placeOf, stepAt } from '../calls/call-graph';
import { namesakeOf } from '../nodes/cluster-registry';
import { callPathsTo, projectCallers } from '../solver/call-paths';
import type { Code } from '../summaries/project-code';
import { looksUpOtherKey, type ProcessName, registryCallsOf } from './process-names';
import { isRemoteCall, type RequestPath, requestSearchLimits, runsRemotely, type ServerSend, targetsOfSend } from './server-calls';
import { requestHandlersOf, type Server } from './servers';

export interface ServerUses {
  readonly server: Server;
  readonly name: ProcessName;
  readonly sends: readonly ServerSend[];
  readonly starts: readonly CallSite[];
  readonly requests: readonly RequestPath[];
}

/** Returns the place that routes to this server. Code that routes to another process, even in the same module, does not count. */
export function routingOf(code: Code, uses: ServerUses): Place | undefined {
  const site =
    uses.sends.find(({ call }) => namesNode(call) || targetsOfSend(code, call).some(({ kind }) => kind === 'other'))?.call ??
    uses.starts.find(
      (start) => namesNode(start) || !/^(?:Dynamic)?Supervisor\.|\.start(?:_link)?$/.test(namesakeOf(stepAt(start).calls)),
    ) ??
    remoteUseOf(code, uses) ??
    firstFound(uses.requests, (path) => nodeChoiceOn(code, path));
  return site ? placeOf(site) : code.gather([replayHeader], replaysIn)[0];
}

/** Whether the first argument is `{name, node}`. */
function namesNode(site: CallSite): boolean {
  const [target] = stepAt(site).args;
  return target?.size === 2 && target.constant !== ':global' && target.constant !== ':local';
}

/** Finds a remote call that sends to the server, starts it or looks it up, or that runs a function of its client chosen at run time. */
function remoteUseOf(code: Code, { server, name, sends, starts }: ServerUses): CallSite | undefined {
  const clients = [...new Set([server.module, ...sends.map(({ call }) => call.function.module)])];
  const clientCalls = clients.flatMap((module) => code.functionsOf(module)).flatMap(callSitesInFunction);
  const inRegistry = name.kind === 'registry' && name.family !== undefined ? registryCallsOf(code, name.family) : [];
  const lookups = [
    // Another server in the same registry looks up its own processes.
    ...inRegistry.filter(({ function: { module } }) => clients.includes(module) || requestHandlersOf(code, module).length === 0),
    ...clientCalls.filter((site) => /^(?:GenServer|Process)\.whereis$/.test(stepAt(site).calls)),
  ];
  const remoteCallerOf = (uses: readonly CallSite[]): CallSite | undefined =>
    callPathsTo(uses, { ...projectCallers(code), limits: { ...requestSearchLimits, hops: 3 } }).find(({ site }) => runsRemotely(code, site))
      ?.site;
  const caller =
    remoteCallerOf([...sends.map(({ site }) => site), ...starts]) ??
    (remoteCallerOf(lookups) && remoteCallerOf(lookups.filter((site) => !looksUpOtherKey(code, site, server, name))));
  if (caller) return caller;
  return code
    .filesNaming(server.module)
    .flatMap(({ functions }) => functions.flatMap(callSitesInFunction))
    .find((site) => {
      const { calls, args } = stepAt(site);
      const at = args.findIndex(({ constant }) => clients.includes(constant ?? ''));
      return at >= 0 && args.length > at + 2 && args[at + 1]?.constant === undefined && isRemoteCall(code, calls);
    });
}

const choosesNode = defineCallSearch(nodeChoosingPattern, (code, step) =>
  ['lists nodes', 'finds owner'].includes(libraryEntryOf(code, step)?.does ?? ''),
);

/**
 * Finds a choice of a node on the way from a request to the server. A clause with a remote call chooses the node for that call, which
 * `remoteUseOf` has judged. A request handler that lists the nodes may only show them.
 */
const nodeChoiceOn = (code: Code, path: RequestPath): CallSite | undefined =>
  firstFound(path, (on) => {
    const beside = callSitesInFunction(on.function).filter((site) => stepAt(site).clause === stepAt(on).clause);
    const choice = firstFound(beside, (site) => choosesNode(code, site, on === path[0] ? 0 : 2));
    if (!choice || (on === path[0] && libraryEntryOf(code, stepAt(choice))?.does === 'lists nodes')) return undefined;
    return beside.some((site) => runsRemotely(code, site)) ? undefined : choice;
  });

/** The proxy repeats a request on the machine that this header names. The code does not show which processes that is for. */
const replaysIn = (file: FileFacts): readonly Place[] =>
  file.exprs.flatMap((e) => (replayHeader.test(stringValue(e) ?? '') ? { path: file.path, range: { ...e.range } } : []));
