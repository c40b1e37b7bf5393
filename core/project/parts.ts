/** Finds a project's distributed components (parts) with the detection patterns in `core/libraries`. Used by the review and by hovers. */

import { roleOf } from '../analysis/sources/file-role';
import { type Code, nameSegmentsOf } from '../analysis/summaries/project-code';
import { isLocalLock } from '../analysis/values/lock-arguments';
import { callsTo, collect, type FileFacts } from '../elixir/facts';
import { type Expr, isAtom } from '../elixir/ir';
import { libraryFunctionOf, splitName } from '../libraries/functions';
import { kindsWithDerivedPatterns } from '../libraries/kinds';
import type { AnyCondition, Condition, DetectionPattern, PartKind } from '../libraries/part';
import { backtickedName } from '../text/markdown';
import { contains } from '../text/positions';
import { effectiveSettingOf } from './config';
import { isInSingletonWrapper } from './single';
import { constantsOf, gatherInScope, type SearchScope, type Site, type SiteArgument, siteOf, startSitesOfModule, usesOf } from './sites';
import { type ClusterName, clusterNameOf, nameOfStart, registerFunctions } from './usage/cluster-names';
import { messagesOtherNode } from './usage/remote-targets';

/** One occurrence of a distributed component, such as a registered name, a table, a state machine or a scheduler. */
export interface Part extends Site {
  readonly kind: PartKind;
  readonly trace: DetectionPattern;
  /** The display name, with code in backticks. */
  readonly name: string;
}

/** Finds the parts of a kind and its variants. Skips tests and scripts, except for the current file. */
export function findParts(kind: PartKind, around: SearchScope): readonly Part[] {
  const parts: Part[] = [];
  for (const trace of kind.found ?? []) {
    if (trace.isFallback && parts.length > 0) continue;
    const [agreed, ...others] = new Set(trace.likeTheOthers ? parts.map((part) => part.kind) : []);
    for (const site of sitesOf(trace, around)) {
      if (roleOf(site.path) !== 'production' && site.path !== around.file?.path) continue;
      if ((trace.when && !anyConditionHolds(trace.when, site, around)) || (trace.unless && anyConditionHolds(trace.unless, site, around)))
        continue;
      const variant = agreed && others.length === 0 ? agreed : kind.variants?.find(({ when }) => anyConditionHolds(when, site, around));
      const usual = trace.child || trace.registry ? '{name}' : '{module}';
      const name = [trace.name ?? usual].flat().flatMap((template) => fillTemplate(template, site) ?? [])[0];
      parts.push({ ...site, kind: variant ?? kind, trace, name: name ?? backtickedName(site.within) });
    }
  }
  return parts;
}

/** Expands `{0}`, `{name}` and `{module}` from the site. Returns undefined if any placeholder has no value. */
export function fillTemplate(template: string, { given, within }: Site): string | undefined {
  const pieces = template
    .split(/\{(\w+)\}/)
    .map((piece, at) => (at % 2 === 0 ? piece : piece === 'module' ? backtickedName(within) : given[piece]?.shown));
  return pieces.includes(undefined) ? undefined : pieces.join('');
}

export function anyConditionHolds(when: AnyCondition, site: Site, around: SearchScope): boolean {
  return [when].flat().some((condition) => {
    const constants = constantsFor(condition, site, around);
    const { is, isNot } = condition;
    return constants && (is === undefined || constants.includes(is)) && (isNot === undefined || !constants.includes(isNot));
  });
}

/** Returns the constants to compare with the condition's `is` and `isNot`, or undefined if its presence test fails. */
function constantsFor(condition: Condition, site: Site, { project }: SearchScope): readonly string[] | undefined {
  if ('given' in condition) return site.given[condition.given]?.constants;
  if (!project) return undefined;
  const { config, code, children } = project;
  if ('setting' in condition) {
    const named = config.filter(({ app, keys }) => ` ${app} ${keys.join(' ')}`.endsWith(` ${condition.setting}`));
    const holding = named.flatMap(({ app, keys }) => effectiveSettingOf(config, app, keys) ?? []);
    return holding.length > 0 ? holding.flatMap(({ value }) => constantsOf(value)) : undefined;
  }
  if ('omits' in condition)
    return site.hasAllOptions && !site.given[condition.omits] && !condition.orSetBy.some((word) => code.mentions(word)) ? [] : undefined;
  if ('calls' in condition) {
    const { calls, notFor } = condition;
    const exempt = notFor === undefined ? [] : callsOf(calls, { project }).map(({ given }) => given[0]?.constants.includes(notFor));
    return code.mayCall(calls) && !(exempt.length > 0 && exempt.every(Boolean)) ? [] : undefined;
  }
  if ('mentions' in condition) return code.names(condition.mentions) ? [] : undefined;
  if ('defines' in condition) return definerOf(condition.defines, code) ? [] : undefined;
  return children.get(site.within)?.some((place) => isInSingletonWrapper(project, place)) ? [] : undefined;
}

/** Returns the first production module that defines the function, given as `name/arity`. */
export function definerOf(defined: string, code: Code): string | undefined {
  const functions = code.filesWith([defined.replace(/\/\d+$/, '')]).flatMap((file) => file.functions);
  return functions.find(({ path, name, arity }) => `${name}/${arity}` === defined && roleOf(path) === 'production')?.module;
}

function sitesOf({ child, use, registry, calls = [], toOtherNode }: DetectionPattern, around: SearchScope): readonly Site[] {
  if (child) return childStartSitesOf(child, around);
  if (use) return usesOf(use, around);
  if (registry) return registrationSitesOf(registry, around);
  if (toOtherNode) return gatherInScope(around, [/GenServer|:gen_|send|Agent|Supervisor/], remoteMessagesIn);
  return calls.flatMap((mfa) => callsOf(mfa, around));
}

function childStartSitesOf(module: string, around: SearchScope): readonly Site[] {
  const children = around.project?.children.get(module) ?? [];
  const isChild = (start: Site) => children.some(({ path, range }) => start.path === path && contains(range, start.range));
  const starts = startSitesOfModule(module, around).filter((start) => !start.mayBeData || isChild(start));
  const bare = children.filter(({ path, range }) => !starts.some((start) => start.path === path && contains(range, start.range)));
  return [...starts, ...bare.map((place) => ({ ...place, what: module, within: module, given: {} }))];
}

function callsOf(mfa: string, around: SearchScope) {
  const [name = '', count] = mfa.split('/');
  return gatherInScope(around, nameSegmentsOf(name), callSitesIn).filter(
    ({ what, arity }) => what === name && arity === Number(count ?? arity),
  );
}

const detectedFunctions = [
  ...new Set([...registerFunctions, ...kindsWithDerivedPatterns.flatMap(({ found = [] }) => found.flatMap(({ calls = [] }) => calls))]),
];

const callSitesIn = (file: FileFacts) =>
  callsTo(file, detectedFunctions)
    .filter((call) => !isLocalLock(file, call))
    .map(({ module, name, callee, args }) => ({ ...siteOf(file, `${module}.${name}`, callee, args), arity: args.length }));

/** Returns the sites that register a name in `registry`, through a start option or a register call. */
function registrationSitesOf(registry: string, around: SearchScope): readonly Site[] {
  const calls = registerFunctions.filter((full) => splitName(full).module === registry).flatMap((full) => callsOf(full, around));
  const started = gatherInScope(around, nameSegmentsOf(registry), clusterNameSitesIn).filter(({ what }) => what === registry);
  const named = (site: Site, name: SiteArgument | undefined) => (name ? { ...site, given: { ...site.given, name } } : []);
  return [
    ...started.flatMap((site) => named(site, site.given[0])),
    ...calls.flatMap((site) => {
      const row = libraryFunctionOf({ ...splitName(site.what), arity: site.arity }, around.project?.code.versions);
      return named(site, site.given[row?.name ?? -1]);
    }),
  ];
}

const clusterNameSitesIn = (file: FileFacts): readonly Site[] =>
  collect(file.exprs, (e) => nameGivenBy(file, e) ?? []).map(({ registry, at, term }) => siteOf(file, registry, at.range, [term]));

/** Returns the cluster-wide name given by a `name:` option, by `Keyword.put(options, :name, …)`, or to `:gen_server.start_link/4`. */
function nameGivenBy(file: FileFacts, e: Expr): ClusterName | undefined {
  if (e.kind === 'pair') return isAtom(e.key, 'name') ? clusterNameOf(file, e.value) : undefined;
  if (e.kind !== 'call') return undefined;
  const [, key, value] = e.args;
  return e.module === 'Keyword' && /^put(?:_new)?$/.test(e.name) && isAtom(key, 'name')
    ? value && clusterNameOf(file, value)
    : nameOfStart(file, e);
}

const remoteMessagesIn = (file: FileFacts): readonly Site[] =>
  [...file.calls.values()]
    .flat()
    .filter((call) => messagesOtherNode(file, call) && call.args[0] && !clusterNameOf(file, call.args[0]))
    .map(({ name, callee }) => siteOf(file, name, callee, []));
