/** Finds caches and ETS tables that other nodes update, by a broadcast or by a remote call to every node. */

import {
  type CallSite,
  calleesOf,
  callSitesInFunction,
  leadsToEffect,
  libraryEntryOf,
  placeOf,
  stepAt,
} from '../../analysis/calls/call-graph';
import { lifetimeOf } from '../../analysis/processes/entry-points';
import { lastPart } from '../../analysis/sources/project-sources';
import { cacheChangedBy } from '../../analysis/stores/local-caches';
import { type Code, onceForSummary } from '../../analysis/summaries/project-code';
import type { Step, Summary } from '../../analysis/summaries/summary';
import { reachedFrom } from '../../analysis/values/data-flow';
import { type FileFacts, findFunction, moduleOf, textOf } from '../../elixir/facts';
import { countSteps as spend } from '../../elixir/step-budget';
import { withBlankProse } from '../../elixir/tokens';
import { functionsWithEffect, libraryFunctions, modulesWithEffect, splitName } from '../../libraries/functions';
import type { LibraryEffect } from '../../libraries/library';
import type { PartKind } from '../../libraries/part';
import { backtickedName as quoted } from '../../text/markdown';
import type { CustomComponent } from './component';

export const syncedCopy: PartKind = {
  id: 'synced-copy',
  heading: 'Caches and tables updated by broadcasts or remote calls',
  purpose: 'database',
  consistency: 'unmerged',
  partition: {
    majority: 'Serves its own copy, and misses the updates and invalidations of the other side.',
    minority: 'The same.',
    heal: 'Missed messages are not sent again. An entry stays stale or missing until it expires, is written again or is reloaded.',
  },
  glance: ['Can miss the other side’s updates', 'Can miss the other side’s updates', 'Stale until it expires or is reloaded'],
  needs: ['An expiry on every entry, or a reload from the source when a node reconnects.'],
};

export const resyncedCopy: PartKind = {
  ...syncedCopy,
  id: 'resynced-copy',
  heading: 'Caches and tables that are also synced on a timer or a reconnect',
  consistency: 'merged',
  partition: { ...syncedCopy.partition, heal: 'The code syncs the copy again. How it treats deletions and conflicts was not traced.' },
  glance: [syncedCopy.glance[0], syncedCopy.glance[1], 'Stale until the next sync'],
  needs: ['A sync that also carries deletions, if entries are ever deleted.'],
};

export const syncedLimit: PartKind = {
  id: 'synced-rate-limit',
  heading: 'Rate limits synced by messages',
  purpose: 'database',
  partition: {
    majority: 'Counts the hits on its own side, so a client that reaches both sides gets the limit on each.',
    minority: 'The same.',
    heal: 'Missed hits are not sent again.',
  },
  glance: ['Can miss the other side’s hits', 'Can miss the other side’s hits', 'Missed hits stay uncounted'],
  needs: [],
};

const countsRateLimitHit = (site: CallSite): boolean =>
  /RateLimit|Throttl/.test(site.function.module) && /(?:throttle|\.hit|\.inc|\.check_rate)$/.test(stepAt(site).calls);

export function syncedCachesOf(code: Code): readonly CustomComponent[] {
  const functions = (words: RegExp) => code.filesWith([words]).flatMap((file) => file.functions);
  const called = functions(remoteCallPattern).flatMap((fn) => callSitesInFunction(fn).filter((site) => runsOnAllNodes(code, site)));
  const heard = functions(/handle_(?:info|cast)/).flatMap((fn) => remoteMessageHandlerCalls(code, fn));
  const passed = functions(remoteCallPattern).flatMap((wrapper) => sitesFannedOutBy(code, wrapper));
  const found: readonly CustomComponent[] = [
    ...[...called, ...passed].flatMap((start) => cachesUpdatedFrom(code, start, 'by a call on the other nodes')),
    ...heard.filter(countsRateLimitHit).map((start) => ({ kind: syncedLimit, name: quoted(start.function.module), ...placeOf(start) })),
    ...heard.flatMap((start) => cachesUpdatedFrom(code, start, `on a message to ${quoted(start.function.module)}`)),
    ...code.gather(['quote', remoteCallPattern], quotedCopiesIn).map((copy) => ({ ...copy, kind: syncedCopy })),
  ];
  const resynced = new Set(
    found.length > 0 ? functions(/nodeup|send_after|send_interval/).flatMap((fn) => cachesResyncedBy(code, fn, found)) : [],
  );
  return found.map((copy) => (copy.kind === syncedCopy && resynced.has(copy.name) ? { ...copy, kind: resyncedCopy } : copy));
}

const fetchEffects: ReadonlySet<LibraryEffect> = new Set(['runs on other nodes', 'reads rows']);

/** Returns the names of the caches that `fn` reloads or exchanges with other nodes, on `:nodeup` or on a repeating timer. */
function cachesResyncedBy(code: Code, fn: Summary, copies: readonly CustomComponent[]): readonly string[] {
  if (fn.name !== 'handle_info') return [];
  const ofModule = code.functionsOf(fn.module).flatMap(({ steps }) => steps);
  return fn.heads.flatMap(([tag], clause) => {
    const schedules = (step: Step): boolean =>
      libraryEntryOf(code, step)?.does === 'repeats' && step.args.some(({ constant }) => constant === tag);
    const timers = ofModule.filter(schedules);
    if (tag === undefined || (tag !== ':nodeup' && timers.length === 0)) return [];
    const sites = sitesReachedFrom(
      code,
      callSitesInFunction(fn).filter((site) => stepAt(site).clause === clause),
    );
    const steps = sites.map(stepAt);
    if (tag !== ':nodeup' && !steps.some(schedules) && !timers.some(({ calls }) => calls.endsWith('interval'))) return [];
    const isToPeer = (step: Step): boolean => /\.(?:send|cast|call)$/.test(step.calls) && step.args[0]?.size === 2;
    const fetches = steps.some((step) => isToPeer(step) || leadsToEffect(code, step, fetchEffects, 0));
    const fills = fetches ? sites.filter((site) => libraryEntryOf(code, stepAt(site))?.does === 'fills cache') : [];
    const sent = sites
      .filter(
        (site) => isToPeer(stepAt(site)) || remoteCallFunctions.has(stepAt(site).calls) || leavesNode(code, site.function, stepAt(site)),
      )
      .map(stepAt);
    const words = [
      tag,
      ...sent.flatMap(({ args }) => args.map(({ constant }) => constant)),
      ...steps.map(({ calls }) => splitName(calls).name),
    ];
    const exchanges = sent.length > 0 && /(?<!a)sync|gossip|entropy|tab2list/.test(words.join());
    return [
      ...fills.flatMap((site) => updatedCacheName(code, site, sites[0] ?? site) ?? []),
      ...copies.flatMap(({ name, path }) => (exchanges && path === fn.path ? name : [])),
    ];
  });
}

const multiNodeCallPattern = /multi_?call|multicast|[as]bcast|eval_everywhere/;
const remoteCallPattern = new RegExp(`${multiNodeCallPattern.source}|rpc|Node\\.spawn`);
const remoteCallFunctions = new Set(functionsWithEffect('runs on other nodes'));

const cachedSummaryCheck = onceForSummary<boolean>();

const listsNodes = (code: Code, fn: Summary): boolean =>
  cachedSummaryCheck(code, fn, 'lists', () => {
    spend(fn.steps.length);
    return fn.steps.some(
      (step) => step.under.every((name) => !remoteCallFunctions.has(name)) && leadsToEffect(code, step, nodeListEffects, 1),
    );
  });
const nodeListEffects: ReadonlySet<LibraryEffect> = new Set(['lists nodes']);

/**
 * Whether the call appears to run on all nodes: it is in a multicall, or in a remote call made by a function that reads the node list
 * without picking one node.
 */
function runsOnAllNodes(code: Code, site: CallSite): boolean {
  const step = stepAt(site);
  const runners = [...step.under, ...(libraryEntryOf(code, step)?.callback ? [step.calls] : [])].filter((name) =>
    remoteCallFunctions.has(name),
  );
  return runners.some((name) => multiNodeCallPattern.test(name)) || (runners.length > 0 && iteratesOverNodes(code, site.function));
}

const iteratesOverNodes = (code: Code, fn: Summary): boolean =>
  cachedSummaryCheck(
    code,
    fn,
    'goes through',
    () => listsNodes(code, fn) && !fn.steps.some(({ calls }) => pickOneElementPattern.test(calls)),
  );
const pickOneElementPattern = /^(?:Enum\.(?:random|at|find|m(?:in|ax)\w*)|Kernel\.hd|List\.first)$/;

const remoteCallEffects: ReadonlySet<LibraryEffect> = new Set(['runs on other nodes']);

/**
 * Whether a project function appears to make a remote call to every node, judging by a multicall, its use of the node list, or its name.
 */
function fansOut(code: Code, fn: Summary): boolean {
  const isForAll = /(?:^|_)(?:all|each|every)_(?:\w{1,40}_)?nodes?|everywhere/.test(fn.name) || iteratesOverNodes(code, fn);
  return (
    fn.arity > 0 &&
    fn.steps.some((step) => (isForAll || multiNodeCallPattern.test(step.calls)) && leadsToEffect(code, step, remoteCallEffects, 2))
  );
}

/**
 * Returns the calls that `wrapper` runs on all nodes: `Cache.drop` in `Cluster.on_all_nodes(fn -> Cache.drop(id) end)` or in
 * `Cluster.multicast(Cache, :drop, [id])`.
 */
function sitesFannedOutBy(code: Code, wrapper: Summary): readonly CallSite[] {
  const isForAll = fansOut(code, wrapper);
  if (!isForAll && !wrapper.steps.some(({ calls }) => remoteCallFunctions.has(calls))) return [];
  return code
    .filesCalling(wrapper)
    .flatMap(({ functions }) => functions.flatMap(callSitesInFunction))
    .filter((site) => stepAt(site).under.includes(`${wrapper.module}.${wrapper.name}`))
    .filter((site) => isForAll || iteratesOverNodes(code, site.function));
}

const subscribeEffects: ReadonlySet<LibraryEffect> = new Set(['listens']);
const broadcastEffects: ReadonlySet<LibraryEffect> = new Set(['tells all nodes']);

/**
 * Returns a callback's calls that handle a message that may come from another node. Skips short-lived processes such as LiveViews and
 * channels, which do not run on every node.
 */
function remoteMessageHandlerCalls(code: Code, fn: Summary): readonly CallSite[] {
  if (!/^handle_(?:info|cast)$/.test(fn.name) || lifetimeOf({ kind: 'callback', function: fn, through: [] }) !== undefined) return [];
  const siblings = code.functionsOf(fn.module);
  const subscribes =
    fn.name === 'handle_info' && siblings.some(({ steps }) => steps.some((step) => leadsToEffect(code, step, subscribeEffects, 2)));
  if (!subscribes && !siblings.some((each) => each.steps.some(isPossiblyRemoteSend) && sendsToPeers(code, each))) return [];
  const isSent = (tag: string, senders: readonly Summary[]): boolean =>
    senders.some((sender) =>
      sender.steps.some((step) => step.args.some(({ constant }) => constant === tag) && leavesNode(code, sender, step)),
    );
  const open = code.gatherIn(fn.path, untaggedInfoClausesIn);
  const heard = fn.heads.map(([tag], clause) => {
    if (tag === undefined) return subscribes && open.includes(`${fn.module} ${clause}`);
    if (tag === ':notification') return subscribes;
    return isSent(tag, subscribes ? code.filesWith([lastPart(tag.replace(/^:/, ''))]).flatMap(({ functions }) => functions) : siblings);
  });
  return callSitesInFunction(fn).filter((site) => heard[stepAt(site).clause]);
}

/**
 * Returns `"Module index"` for each `handle_info/2` clause that matches a non-tuple or `{Module, …}`. Other tuples without an atom tag are
 * excluded, since they are usually replies from tasks or ports.
 */
const untaggedInfoClausesIn = (file: FileFacts): readonly string[] =>
  file.modules.flatMap((module) =>
    (findFunction(module, 'handle_info', 2)?.clauses ?? []).flatMap(({ clause }, index) =>
      clause.patterns[0]?.kind === 'tuple' && clause.patterns[0].items[0]?.kind !== 'alias' ? [] : `${module.name} ${index}`,
    ),
  );

const leavesNode = (code: Code, fn: Summary, step: Step): boolean =>
  /\.(?:broadcast|publish)/.test(step.calls) ||
  leadsToEffect(code, step, broadcastEffects) ||
  (isPossiblyRemoteSend(step) && sendsToPeers(code, fn));

/** Whether the step sends a message that may leave the node: to `{name, node}` or a computed target, not to `self()` or a local name. */
const isPossiblyRemoteSend = ({ calls, args: [to] }: Step): boolean =>
  /\.[as]bcast$/.test(calls) ||
  (/\.(?:send|cast)$/.test(calls) && (to?.size === 2 || (to?.from.some((source) => source !== 'Kernel.self') ?? false)));

const sendsToPeers = (code: Code, fn: Summary): boolean =>
  cachedSummaryCheck(code, fn, 'sends', () =>
    fn.steps.some(({ calls }) => multiNodeCallPattern.test(calls) || libraryFunctions.get(calls)?.visible !== undefined),
  ) || listsNodes(code, fn);

/** The maximum call depth to follow from a message handler to the cache update. */
const maxCallDepth = 3;

function cachesUpdatedFrom(code: Code, start: CallSite, how: string): readonly CustomComponent[] {
  const names = new Set(sitesReachedFrom(code, [start]).flatMap((site) => updatedCacheName(code, site, start) ?? []));
  return [...names].map((name) => ({ kind: syncedCopy, name, note: `Changed ${how}.`, ...placeOf(start) }));
}

function sitesReachedFrom(code: Code, first: readonly CallSite[]): readonly CallSite[] {
  const depths = new Map<Summary, number>(first.map(({ function: fn }) => [fn, 0]));
  const reached = reachedFrom(first, (site) => {
    const depth = (depths.get(site.function) ?? 0) + 1;
    const callees = depth > maxCallDepth ? [] : calleesOf(code, stepAt(site)).filter((callee) => !depths.has(callee));
    for (const callee of callees) depths.set(callee, depth);
    return callees.flatMap((callee) => callSitesInFunction(callee).filter((inner) => takesMessage(inner, stepAt(site))));
  });
  return [...reached];
}

/** Whether the call site is reachable by the sent message. In a server callback, only clauses with a matching tag or with none are. */
function takesMessage(site: CallSite, { args }: Step): boolean {
  const tag = site.function.callback === undefined ? undefined : site.function.heads[stepAt(site).clause]?.[0];
  return tag === undefined || args.some(({ constant }) => constant === tag);
}

/** Returns the display name of the cache that a call updates. Filling a cache after a miss does not count. */
function updatedCacheName(code: Code, site: CallSite, start: CallSite): string | undefined {
  const { calls } = stepAt(site);
  const known = libraryEntryOf(code, stepAt(site));
  const isTableChange = /^:ets\.(?:update_(?:counter|element)|select_replace)$/.test(calls);
  if (!isTableChange && (!known || !/^(?:fills|clears) cache$/.test(known.does) || known.onMiss)) return undefined;
  const { module, steps } = site.function;
  if (splitName(calls).module === 'GenServer.State') return /Cache/.test(module) ? `the state of ${quoted(module)}` : undefined;
  const refills = known?.does === 'fills cache' && steps.some((step) => libraryEntryOf(code, step)?.does === 'reads cache');
  if (refills && module !== start.function.module) return undefined;
  const name = isTableChange ? stepAt(site).args[0]?.constant : cacheChangedBy(code, site)?.split(' ').at(-1);
  if (name === undefined) return `a table or cache of ${quoted(module)}`;
  return calls.startsWith(':persistent_term') ? `persistent terms under ${quoted(name)}` : quoted(name);
}

const cacheUpdatePattern = new RegExp(String.raw`(?:${modulesWithEffect('clears cache').join('|')})\.(?:put|insert|del|update|clear)`);

/** Finds `quote` blocks that contain both a cache update and a multi-node call. Searches their text, since quoted code has no facts. */
function quotedCopiesIn(file: FileFacts) {
  return file.exprs.flatMap((e) => {
    const text = e.kind === 'quote' ? withBlankProse(textOf(file, e.range)) : '';
    const call = /(?:rpc|GenServer)\.(?:multi_?call|multicast|abcast|eval_everywhere)\(/.exec(text);
    if (!call || !cacheUpdatePattern.test(text)) return [];
    const start = e.range.start + call.index;
    const name = `caches defined by ${quoted(moduleOf(file, e)?.name ?? file.path)}`;
    return { name, note: 'Changed by a call on the other nodes.', path: file.path, range: { start, end: start + call[0].length } };
  });
}
