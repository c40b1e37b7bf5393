/** Walks the project's calls, down from a process and up to its callers. */

import {
  type CallSite,
  callersOfFunction,
  callSiteOf,
  callSitesInFunction,
  placeOf,
  stepAt,
  summaryKeyOf,
} from '../../../../analysis/calls/call-graph';
import { hasClusterRegistryName, isClusterRegistry } from '../../../../analysis/nodes/cluster-registry';
import { isInRequest, requestSearchLimits } from '../../../../analysis/servers/server-calls';
import { type CallPath, callPathsTo, everyCallPath, projectCallers } from '../../../../analysis/solver/call-paths';
import { roleOf } from '../../../../analysis/sources/file-role';
import { lastPart } from '../../../../analysis/sources/project-sources';
import type { Code } from '../../../../analysis/summaries/project-code';
import type { Summary } from '../../../../analysis/summaries/summary';
import { definitionOf, reachedFrom } from '../../../../analysis/values/data-flow';
import { callsTo, type FileFacts, moduleOf } from '../../../../elixir/facts';
import { type Call, type Capture, children } from '../../../../elixir/ir';
import { isOneOf } from '../../../../text/one-of';
import { contains } from '../../../../text/positions';
import { functionsRunAt, isDynamic } from './called-names';
import { mayBeCalledByTemplate } from './templates';
import { type At, callAt } from './tie';

/** A compiled module of seeds counts, since a node may call it. */
export const runsOnNodes = (path: string): boolean =>
  roleOf(path) === 'production' || (roleOf(path) === 'script' && /(?:^|\/)lib\/(?!mix\/).*\.ex$/.test(path));

export const siteKeyOf = ({ function: fn, at }: CallSite): string => `${summaryKeyOf(fn)} ${at}`;

/** Returns a test for whether a call is one of these. */
export function isAmong(sites: readonly CallSite[]): (site: CallSite) => boolean {
  const keys = new Set(sites.map(siteKeyOf));
  return (site) => keys.has(siteKeyOf(site));
}

export const sitesOf = (calls: readonly At<Call | Capture>[]): readonly CallSite[] =>
  calls.flatMap(({ file, e }) => callSiteOf(file, e) ?? []);

/** The calls in the production files that contain the word, except those of a cluster registry. */
export const callsInFilesWith = (code: Code, word: string | RegExp): readonly CallSite[] =>
  code
    .filesWith([word])
    .flatMap(({ path, functions }) => (runsOnNodes(path) ? functions : []))
    .flatMap((fn) => (hasClusterRegistryName(fn.module) ? [] : callSitesInFunction(fn)));

export const productionFilesWith = (code: Code, word: string | RegExp): readonly FileFacts[] =>
  code.filesWith([word]).flatMap(({ path }) => (runsOnNodes(path) && code.factsAt(path)) || []);

/** Returns the calls and captures of the functions in production code, except those of a cluster registry. `word` selects the files. */
export const usesOf = (code: Code, word: string | RegExp, isWanted: (name: string) => boolean): readonly At<Call | Capture>[] =>
  productionFilesWith(code, word).flatMap((file) =>
    [...callsTo(file, [...file.calls.keys()].filter(isWanted)), ...[...file.captures].flatMap(([name, all]) => (isWanted(name) ? all : []))]
      .filter((e) => !isClusterRegistry(file, moduleOf(file, e)))
      .map((e) => ({ file, e })),
  );

export const argumentAt = ({ file, e }: At<Call | Capture>, index: number): At | undefined =>
  e.kind === 'call' && e.args[index] ? { file, e: e.args[index] } : undefined;

/** Walks from the calls up through their callers in production code. */
export const pathsTo = (
  code: Code,
  sites: readonly CallSite[],
  stopAt?: (site: CallSite) => boolean | undefined,
): readonly CallPath<CallSite>[] =>
  callPathsTo(sites, {
    ...projectCallers(code),
    stopAt: (site) => (runsOnNodes(site.function.path) ? stopAt?.(site) : false),
    limits: requestSearchLimits,
  })
    .filter(({ end }) => end !== 'excluded')
    .toArray();

/** Returns the calls, and all that they lead to in the project, except in the callbacks of other servers. */
export function callsBelowSites(code: Code, sites: readonly CallSite[]): readonly CallSite[] {
  const calleesAt = (site: CallSite) => functionsRunAt(code, site);
  const functions = reachedFrom(sites.flatMap(calleesAt), (fn) => callSitesInFunction(fn).flatMap(calleesAt));
  return [...sites, ...[...functions].flatMap(callSitesInFunction)];
}

/** Returns the calls that precede a call in its clause, and all that they lead to. */
export const callsBefore = (code: Code, site: CallSite): readonly CallSite[] =>
  callsBelowSites(
    code,
    callSitesInFunction(site.function).filter((each) => each.at < site.at && stepAt(each).clause === stepAt(site).clause),
  );

/** Returns the calls that a server makes directly. An Agent runs the functions that its module sends. */
export const callsInCallbacks = (code: Code, module: string): readonly CallSite[] =>
  code
    .functionsOf(module)
    .flatMap(callSitesInFunction)
    .filter((site) => isCallback(site.function) || stepAt(site).under.some((runner) => runner.startsWith('Agent.')));

/** A `defdelegate` has no behaviour. */
const isCallback = ({ behaviour, name }: Summary): boolean =>
  behaviour !== undefined || /^(?:init|handle_(?:call|cast|info|continue)|terminate)$/.test(name);

/** Returns the calls in the functions that a call gets as arguments, also inside a message. A server may run them. */
export function callsInFunctionsGivenAt(code: Code, site: CallSite): readonly CallSite[] {
  const { file, e: call } = callAt(code, site) ?? {};
  if (!file || !call) return [];
  const parts = reachedFrom(call.args, (e) => (isOneOf(e.kind, 'tuple', 'list', 'map', 'pair') ? children(e) : [definitionOf(file, e)]));
  return [...parts].flatMap((e) => {
    if (e.kind === 'capture') return callSiteOf(file, e) ?? [];
    return e.kind === 'fn' ? callSitesInFunction(site.function).filter((each) => contains(e.range, placeOf(each).range)) : [];
  });
}

/** Whether a library may run the function by its name, as a scheduler does: `{Module, :function, arguments}` or a capture in the configuration. */
export function isRunByName(code: Code, { module, name }: Summary): boolean {
  const escaped = name.replace(/\W/g, '\\$&');
  return (
    code.filesWith([name, new RegExp(String.raw`\b(?:${lastPart(module)}|__MODULE__)(?:,\s*:${escaped}\s*[,}]|\.${escaped}/\d)`)]).length >
    0
  );
}

/** Returns a test for whether only `entries` lead to a call. */
export function ownCallTest(code: Code, entries: readonly CallSite[]): (site: CallSite) => boolean {
  const [isEntry, isInside] = [isAmong(entries), isAmong(callsBelowSites(code, entries))];
  const callers = ({ function: fn }: CallSite): readonly CallSite[] => [
    ...callersOfFunction(code, fn),
    ...callsInFilesWith(code, `.${fn.name}`).filter(
      (each) => functionsRunAt(code, each).includes(fn) || (isDynamic(each) && stepAt(each).calls.endsWith(`.${fn.name}`)),
    ),
  ];
  const stopAt = (site: CallSite): boolean | undefined => {
    if (isEntry(site) || roleOf(site.function.path) !== 'production') return true;
    return isInside(site) && !isInRequest(code, site) && !mayBeCalledByTemplate(code, site.function) ? undefined : false;
  };
  return (site) => everyCallPath(site, { callers, key: (each) => each.function, stopAt }).answer === 'yes';
}
