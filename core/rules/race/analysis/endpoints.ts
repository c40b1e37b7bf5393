/** Finds dependencies, in both directions, between an endpoint and the other children of its supervisor. */

import {
  type CallSite,
  callersOfFunction,
  leadsToEffect,
  libraryEntryOf,
  maxFunctionsVisited,
  placeOf,
  runsInOtherProcess,
  stepAt,
} from '../../../analysis/calls/call-graph';
import { someCallPath } from '../../../analysis/solver/call-paths';
import { registerDerive } from '../../../analysis/sources/file-queries';
import { lastPart } from '../../../analysis/sources/project-sources';
import type { Code } from '../../../analysis/summaries/project-code';
import type { Step, Summary } from '../../../analysis/summaries/summary';
import { keyOf } from '../../../analysis/values/evaluation/value';
import { collect, type FileFacts, firstFound } from '../../../elixir/facts';
import { descendants, keywordValue, tupleItems } from '../../../elixir/ir';
import { noteDepth } from '../../../incremental/caps';
import { knownBehaviours, splitName } from '../../../libraries/functions';
import type { LibraryEffect } from '../../../libraries/library';
import * as web from '../../../libraries/web-servers';
import { isDependencyOlderThan, type ProjectFacts } from '../../../project/project';
import type { Spec } from '../../../project/start-order';
import type { Place } from '../../../text/positions';
import { namedTablesOf } from './stores';

const usesOneOf = (code: Code, module: string, used: readonly string[]): boolean =>
  code.moduleNamed(module)?.uses.some((use) => used.includes(use.module)) ?? false;

/** Returns the module that handles requests, if the child is an endpoint or a web server. */
export function requestHandlerOf(code: Code, { module, plug }: Spec): string | undefined {
  if (web.webServers.includes(module)) return plug;
  return code.gatherAt(module, routesIn).some((each) => each.module === module && each.isEndpoint) ? module : undefined;
}

/** A module that an endpoint, a router or a socket names. */
interface Route extends Place {
  readonly macro: string;
  /** The module name as written, without the alias prefix of an enclosing `scope`. */
  readonly to: string;
}

const routesIn = (file: FileFacts) =>
  file.modules.map(({ name, uses, body, imports, nameRange }) => ({
    module: name,
    path: file.path,
    isEndpoint: uses.some(({ module }) => module === web.endpoint.module),
    routes: [
      ...imports.map(({ module }): Route => ({ macro: 'import', to: module, path: file.path, range: nameRange })),
      ...collect(
        body.flatMap((e) => [...descendants(e)]),
        (e): readonly Route[] =>
          e.kind !== 'call'
            ? []
            : [...e.args, keywordValue(e.args.at(-1), 'to'), keywordValue(e.args.at(-1), 'on_mount')]
                .flatMap((arg) => (arg?.kind === 'list' ? arg.items : arg))
                .map((arg) => tupleItems(arg)[0] ?? arg)
                .flatMap((arg) => (arg?.kind === 'alias' ? { macro: e.name, to: arg.name, path: file.path, range: e.callee } : [])),
      ),
    ],
  }));
registerDerive(routesIn);

export interface EndpointRoutes {
  readonly module: string;
  readonly routes: readonly Route[];
  /** The files of the endpoint, and of its routers, plugs and sockets. */
  readonly paths: ReadonlySet<string>;
}

export function endpointRoutesOf(code: Code, module: string): EndpointRoutes {
  const [modules, paths, routes] = [new Set([module]), new Set<string>(), [] as Route[]];
  for (const name of modules) {
    for (const found of code.gatherAt(name, routesIn).filter((each) => each.module === name)) {
      paths.add(found.path);
      routes.push(...found.routes);
      for (const { macro, to } of found.routes) if (web.forwarding.includes(macro)) modules.add(to);
    }
  }
  return { module, routes, paths };
}

/** Returns `request`, `LiveView` or `connection` if the endpoint runs `fn` on behalf of such a client. */
function clientKindOf({ module, routes, paths }: EndpointRoutes, fn: Summary): string | undefined {
  if (fn.name === '') return paths.has(fn.path) ? 'request' : undefined;
  const per = /^(?:on_mount|connect)$/.test(fn.name) ? 'connection' : knownBehaviours.get(fn.behaviour ?? '')?.per;
  if (fn.name === 'init' || per === 'job' || per === 'pool') return undefined;
  if (fn.behaviour === web.liveComponent) return routes.some(({ macro }) => macro === 'live') ? per : undefined;
  return fn.module === module || routes.some(({ to }) => `.${fn.module}`.endsWith(`.${to}`)) ? per : undefined;
}

export interface ChildUse extends Place {
  /** The name of the process or table. */
  readonly name: string;
  /** Whether the child is essential: a repo, PubSub, or a job queue that requests use. */
  readonly isVital: boolean;
}

/** Finds a place where a request, channel or LiveView would fail while the child is not running. */
export function findChildUse(project: ProjectFacts, served: EndpointRoutes, spec: Spec): ChildUse | undefined {
  const { code } = project;
  const name = childNameOf(spec);
  const isOfEndpoint = spec.module === web.pubSubChild && (pubSubOf(project, served.module) ?? name) === name;
  const channel = isOfEndpoint ? served.routes.find(({ macro }) => macro === 'channel') : undefined;
  if (channel) return { name, isVital: true, path: channel.path, range: channel.range };
  const isOwn = code.defines(spec.module);
  if (!isOwn && spec.name === undefined && spec.module !== web.jobsChild) return undefined;
  const tables = namedTablesOf(code, spec.module);
  const isUsed = isOwn && usesOneOf(code, spec.module, web.usedProcesses);
  const isUse = (call: Step): boolean => {
    const { module, name: called } = splitName(call.calls);
    const library = libraryEntryOf(code, call);
    const first = call.args[0]?.constant;
    if (/^(?:start(?:_link)?|child_spec|whereis|cast|new|info|config)$/.test(called)) return false;
    if (isOfEndpoint && module === served.module && library?.topic !== undefined) return true;
    if (module === spec.module && isUsed) return code.functionsNamed(call.calls).length === 0;
    if (module === spec.module && name === web.jobsChild) return library !== undefined;
    if (module === spec.module && !isOwn) return call.args.some(({ constant }) => constant === name);
    return first !== undefined && web.takingNames.test(module) && (first === name || (module === ':ets' && tables.includes(first)));
  };
  const words = [name, ...tables, ...(isOfEndpoint ? [served.module] : [])].map((each) => lastPart(each).replace(/^:/, ''));
  const functions = [...new Set(words.flatMap((word) => code.filesWith([word])))].flatMap((file) => file.functions);
  const uses = functions.flatMap((fn): readonly (readonly [Summary, Place])[] => {
    if (callsWhereis(fn)) return [];
    const at = fn.steps.findIndex((call) => isUse(call) && !toleratesMissingProcess(call));
    if (at >= 0) return [[fn, placeOf({ function: fn, at })]];
    // A function that only builds `{:via, Registry, {Name, key}}` also counts as a use.
    const isVia = /Registry$/.test(spec.module) && fn.answer?.constant === ':via' && fn.names.includes(name);
    return isVia ? [[fn, { path: fn.path, range: fn.places.name }]] : [];
  });
  const isRepo = usesOneOf(code, spec.module, web.repos);
  const isJobs = spec.module === web.jobsChild || usesOneOf(code, spec.module, [web.jobsChild]);
  // For a job queue, look for a use in a request first: on shutdown sockets close at once, but requests run until the web server has
  // drained.
  return firstFound(isJobs ? [true, false] : [false], (onlyRequests) => {
    const isClient = (fn: Summary): boolean =>
      onlyRequests ? clientKindOf(served, fn) === 'request' : clientKindOf(served, fn) !== undefined;
    const place = firstUseReachedByClient(code, uses, isClient);
    return place && { ...place, name, isVital: onlyRequests || isRepo || spec.module === web.pubSubChild };
  });
}

export const childNameOf = ({ name, module }: Spec): string => name ?? module;

function pubSubOf({ config }: ProjectFacts, endpoint: string): string | undefined {
  const setting = config.filter(({ keys }) => keys[0] === endpoint && keys[1] === 'pubsub_server').at(-1);
  return setting && keyOf(setting.evaluated);
}

export const callsWhereis = ({ steps }: Summary): boolean => steps.some(({ calls }) => /(?:^|\.)whereis$/.test(calls));

/**
 * Whether the caller survives a missing process: the call runs in another process, or is caught. `GenServer` and `Agent` calls exit and
 * need `catch`; for others `rescue` is enough.
 */
const toleratesMissingProcess = (call: Step): boolean =>
  runsInOtherProcess(call) || call.under.includes('catch') || (call.under.includes('rescue') && !/^(?:GenServer|Agent)\./.test(call.calls));

/** Returns the first of `uses` that a client reaches along a call path that does not handle a missing process. */
function firstUseReachedByClient(
  code: Code,
  uses: readonly (readonly [Summary, Place])[],
  isClient: (fn: Summary) => boolean,
): Place | undefined {
  const isUnprepared = (site: CallSite): boolean =>
    !runsInOtherProcess(stepAt(site)) && !stepAt(site).under.includes('catch') && !callsWhereis(site.function);
  const followed = new Set<Summary>();
  const mayFollow = (fn: Summary): boolean =>
    !followed.has(fn) && followed.add(fn).size <= 4 * maxFunctionsVisited && fn.callback === undefined && fn.name !== '';
  const callers = (fn: Summary) => callersOfFunction(code, fn).flatMap((site) => (isUnprepared(site) ? site.function : []));
  const use = uses.find(
    ([start]) => someCallPath(start, { callers, stopAt: (fn) => isClient(fn) || (mayFollow(fn) ? undefined : false) }).found,
  )?.[1];
  if (!use && followed.size > 4 * maxFunctionsVisited) noteDepth(`it follows the callers of only ${4 * maxFunctionsVisited} functions`);
  return use;
}

const anyFunctionMayReach = (code: Code, module: string, names: readonly string[], word: RegExp, hops = 3): boolean =>
  names.some((name) => code.mayReach(`${module}.${name}`, word, hops));

/** Whether the child may need the endpoint as soon as it runs: for its URL, its secret, or a broadcast. */
export function needsEndpoint(project: ProjectFacts, served: EndpointRoutes, { module, mentions }: Spec): boolean {
  const { code } = project;
  const ownsPubSub = isDependencyOlderThan(project, web.endpoint.package, web.endpoint.ownsPubSubBefore);
  if (ownsPubSub && (usesOneOf(code, module, web.trackers) || anyFunctionMayReach(code, module, ['start_link', 'init'], /PubSub|pubsub/)))
    return true;
  if (web.draining.test(module)) return true;
  if (mentions.some((each) => each === served.module || each.startsWith(`${served.module}.`))) return true;
  if (mentions.some((each) => /\.[a-z]/.test(each) && code.mayReach(each, web.usingEndpoint, 3))) return true;
  if (module === web.jobsChild || usesOneOf(code, module, [web.jobsChild]))
    return code
      .gather([web.jobsChild, 'Worker'], workersIn)
      .some((name) => anyFunctionMayReach(code, name, ['perform', 'process'], web.usingEndpoint, 6));
  const later = anyFunctionMayReach(code, module, ['init'], /\bsend\(self/, 1) ? ['handle_info'] : [];
  return anyFunctionMayReach(code, module, ['start_link', 'init', 'handle_continue', ...later], web.usingEndpoint);
}

const workersIn = ({ modules }: FileFacts): readonly string[] =>
  modules.filter(({ uses }) => uses.some(({ module }) => module.endsWith('Worker'))).map(({ name }) => name);

/** Whether the child is assumed to depend on no other child: a repo, or a library's child other than the job queue. */
export const needsNoOtherChild = (code: Code, { module }: Spec): boolean =>
  code.defines(module) ? usesOneOf(code, module, web.repos) : module !== web.jobsChild;

const slowEffects: ReadonlySet<LibraryEffect> = new Set(['reads rows', 'changes rows', 'inserts rows', 'asks another system']);

export const isSlowToStart = (code: Code, { module }: Spec): boolean =>
  code
    .functionsNamed(`${module}.init`)
    .some(({ steps }) => steps.some((call) => !runsInOtherProcess(call) && leadsToEffect(code, call, slowEffects)));

export const isDrainer = (code: Code, { module }: Spec): boolean =>
  web.draining.test(module) || anyFunctionMayReach(code, module, ['terminate'], web.draining);

/** Whether an application seems to drain requests in `prep_stop/1`, which runs before any child is stopped. */
export const drainsInPrepStop = (code: Code): boolean =>
  code
    .filesWith(['prep_stop'])
    .some(({ modules }) => modules.some(({ name }) => anyFunctionMayReach(code, name, ['prep_stop'], web.draining)));
