/** Checks that a server and its callers share nothing but messages, since they may now run on different nodes. */

import { type CallSite, callSitesInFunction, libraryEntryOf, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { requestsReaching, sendsTo, startsOf } from '../../../../analysis/servers/server-calls';
import { requestHandlersOf } from '../../../../analysis/servers/servers';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { functionClauseOf } from '../../../../elixir/facts';
import { hasPart, labelOf } from '../../../../elixir/ir';
import { splitName } from '../../../../libraries/functions';
import type { NamedServer } from './members';
import { callAt, Obstacle } from './obstacle';
import { wordOf } from './registry-uses';
import { callsBelowSites, callsOfCallbacks, hasOwnPid, siteKeyOf } from './server-code';

/** `inside` has the calls that the servers make, and `others` the project's servers outside the registry. */
export function checkLocalTies(code: Code, registry: string, inside: readonly CallSite[], others: readonly NamedServer[]): void {
  const keys = new Set(inside.map(siteKeyOf));
  const isInside = (site: CallSite): boolean => keys.has(siteKeyOf(site));
  for (const site of inside) {
    const effect = nodeBoundEffectOf(code, site);
    if (effect) throw new Obstacle(placeOf(site), `The process ${effect}, and its callers may now run on other nodes.`);
    const access = accessAt(code, site);
    if (access && access.name !== registry && isShared(code, access, isInside))
      throw new Obstacle(placeOf(site), `The process shares ${access.store} with other code, and each node has its own.`);
  }
  checkCallersHaveNoNames(code, inside);
  for (const { server, name } of others.filter(({ name }) => name.isKeyed && name.kind !== 'other')) {
    const site = [...startsOf(code, server.module), ...sendsTo(code, server, name).map(({ call }) => call)].find(isInside);
    if (site) throw new Obstacle(placeOf(site), `The process uses \`${server.module}\`, whose name stays local to each node.`);
  }
}

const nodeBoundCalls: readonly (readonly [RegExp, string])[] = [
  [/(?:^|\.)(?:local|direct)_broadcast|^:pg2?\.get_local_members/, 'sends to subscribers of its own node'],
  [/^(?:File\.(?:write|cp|copy|rename|touch|mkdir|rm)|:file\.write)/, 'writes a file'],
  [/^(?::counters|:atomics|:digraph)\./, 'uses shared memory'],
  [/^(?:Process|:erlang)\.register$/, 'registers a local name'],
  [/^(?::gen_tcp|:gen_udp|:ssl|Port)\./, 'uses a socket or a port'],
];

function nodeBoundEffectOf(code: Code, site: CallSite): string | undefined {
  const { calls, args } = stepAt(site);
  const isGiven = args[0]?.constant === undefined && args[0]?.from.some((input) => typeof input === 'number') === true;
  if (opensForWriting(code, site)) return 'writes a file';
  if (isGiven && calls.startsWith('File.') && !/write/.test(calls)) return 'reads a file that it is given';
  if (isGiven && calls === 'Process.whereis') return 'looks up a local name';
  return nodeBoundCalls.find(([pattern]) => pattern.test(calls))?.[1];
}

function opensForWriting(code: Code, site: CallSite): boolean {
  const call = /^(?:File\.(?:open|stream)!?|:file\.open)$/.test(stepAt(site).calls) ? callAt(code, site) : undefined;
  const clause = call && functionClauseOf(call.file, call.e)?.clause;
  return clause !== undefined && hasPart(clause, (e) => /^(?:write|append|into)$/.test(labelOf(e)));
}

/** A use of something that each node has for itself. `name` is undefined if the code does not show which one. */
interface Access {
  readonly store: string;
  /** A word that each file with such an access contains. */
  readonly word: string;
  readonly name: string | undefined;
  readonly reads: boolean;
  readonly writes: boolean;
}

/** The functions of each store that change it. Those in the group return data too. */
const stores: ReadonlyMap<string, readonly [store: string, writing: RegExp]> = new Map([
  [':ets', ['an ETS table', /^(?:new|insert|delete.*|.*_delete|update_element|(insert_new|update_counter|take))$/]],
  [':dets', ['a DETS table', /^(?:open_file|close|sync|insert|delete.*|.*_delete|(insert_new|update_counter))$/]],
  [':persistent_term', ['a persistent term', /^(?:put|erase)$/]],
  ['Application', ['a setting', /^(?:put|delete)_/]],
  ['Registry', ['a registry', /^(?:register|unregister.*|put_meta|update_value|start_link)$/]],
  ['File', ['a file', /^(?:write|open|cp|copy|rename|rm)/]],
]);

function accessAt(code: Code, site: CallSite): Access | undefined {
  const step = stepAt(site);
  const { module, name: called } = splitName(step.calls);
  const [name, message] = step.args.map(({ constant }) => constant);
  const [store, writing] = stores.get(module) ?? [];
  if (store && writing) {
    const write = writing.exec(called);
    const which = module === 'Application' ? message : module === 'File' ? undefined : name;
    return { store, word: wordOf(module), name: which, reads: !write || write[1] !== undefined, writes: write !== null };
  }
  const [, does] = /^(reads|fills|clears) cache$/.exec(libraryEntryOf(code, step)?.does ?? '') ?? [];
  if (does && module !== 'GenServer.State')
    return { store: 'a cache', word: wordOf(module), name, reads: does === 'reads', writes: does !== 'reads' };
  const isSend = /^(?:GenServer\.(?:call|cast)|Agent\.(?:get|update|get_and_update|cast)|Kernel\.send)$/.test(step.calls);
  if (!isSend || name === undefined || step.args[0]?.size !== undefined) return undefined;
  const handlers = requestHandlersOf(code, name).filter(({ tags }) => tags.length === 0 || !message || tags.includes(message));
  const isRead = called === 'get' || (called === 'call' && handlers.length > 0 && handlers.every(({ changesState }) => !changesState));
  // A cast may subscribe to the receiver, which then answers with messages.
  const reads =
    /^(?:call|get)/.test(called) || hasOwnPid(code, site, 1) || callsOfCallbacks(code, name).some((each) => sendsToOther(code, each));
  return { store: `the process \`${name}\``, word: wordOf(name), name, reads, writes: !isRead };
}

const sendsToOther = (code: Code, site: CallSite): boolean =>
  /^(?:Kernel|Process)\.send$/.test(stepAt(site).calls) && !hasOwnPid(code, site, 0);

/** Whether the call reads a table, a cache, a named process or a registry other than `registry`. */
export function readsLocalState(code: Code, site: CallSite, registry: string): boolean {
  const access = accessAt(code, site);
  return access?.reads === true && access.name !== registry && !/setting|file|persistent/.test(access.store);
}

/** A process that a request has given a local name cannot be reached by that name from another node. */
function checkCallersHaveNoNames(code: Code, inside: readonly CallSite[]): void {
  const sends = (site: CallSite): boolean =>
    sendsToOther(code, site) || /^(?:Process\.whereis|GenServer\.(?:whereis|call|cast))$/.test(stepAt(site).calls);
  if (!inside.some(sends)) return;
  const named = code
    .filesWith([/(?:Process|:erlang)\.register/])
    .flatMap(({ functions }) => functions.flatMap(callSitesInFunction))
    .find((site) => /^(?:Process|:erlang)\.register$/.test(stepAt(site).calls) && requestsReaching(code, [site]).length > 0);
  if (named) throw new Obstacle(placeOf(named), 'The process may send to this name, which only its own node knows.');
}

/** Whether other code reads what the server writes, or a request writes what the server reads. */
function isShared(code: Code, own: Access, isInside: (site: CallSite) => boolean): boolean {
  return code
    .filesWith([own.word])
    .flatMap(({ path, functions }) => (roleOf(path) === 'production' ? functions.flatMap(callSitesInFunction) : []))
    .some((site) => {
      const other = accessAt(code, site);
      if (other?.store !== own.store || (other.name ?? own.name) !== (own.name ?? other.name)) return false;
      if (own.writes && other.reads) return !isInside(site) || requestsReaching(code, [site]).length > 0;
      return own.reads && other.writes && requestsReaching(code, [site], { throughServers: !isInside(site) }).length > 0;
    });
}

/** Each node has its own timers, and its own origin of the monotonic clock. `callers` has the calls on the paths to the servers. */
export function checkClocksAreNotCompared(code: Code, inside: readonly CallSite[], callers: readonly CallSite[]): void {
  const readsClock = (site: CallSite): boolean => libraryEntryOf(code, stepAt(site))?.does === 'reads monotonic clock';
  const keys = new Set(inside.map(siteKeyOf));
  const modules = new Set(callers.flatMap(({ function: fn }) => (roleOf(fn.path) === 'production' ? fn.module : [])));
  const sites = [...modules].flatMap((module) => code.functionsOf(module).flatMap(callSitesInFunction));
  const outside = callsBelowSites(
    code,
    sites.filter((site) => !keys.has(siteKeyOf(site))),
  );
  const clock = inside.some(readsClock) && outside.find(readsClock);
  if (clock) throw new Obstacle(placeOf(clock), "The process reads the monotonic clock too, and two nodes' values cannot be compared.");
  const hasTimer = inside.some((site) => /^(?:Process|:erlang)\.(?:send_after|start_timer)$/.test(stepAt(site).calls));
  const timer = hasTimer && outside.find((site) => /^(?:Process|:erlang)\.read_timer$/.test(stepAt(site).calls));
  if (timer) throw new Obstacle(placeOf(timer), 'This may read a timer of the process, which only its own node can do.');
}
