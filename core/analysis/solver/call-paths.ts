/** The walk from a call up to its callers: through the summaries of the project, or through the IR of one file. */

import { ancestorsOf, exprsIn, type FileFacts, functionClauseOf, moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { noteDepth } from '../../incremental/caps';
import type { LibraryEffect } from '../../libraries/library';
import {
  type CallSite,
  callersOf,
  callersOfFunction,
  maxCallDepth,
  maxFunctionsVisited,
  runsArgumentAs,
  stepAt,
  summaryKeyOf,
} from '../calls/call-graph';
import type { Code } from '../summaries/project-code';
import { usesOfPattern } from '../values/bindings';
import { localCallsOf } from '../values/data-flow';

/** The edges that a walk follows. A site may carry data along, such as the arguments substituted so far. */
export interface CallerEdges<Site> {
  readonly callers: (site: Site) => readonly Site[];
  /** Sites with equal keys have the same callers, which are followed only once. Defaults to the site itself. */
  readonly key?: (site: Site) => unknown;
}

export interface CallerWalk<Site> extends CallerEdges<Site> {
  /** Returns `true` to end the path with a match, `false` to end it without one, or `undefined` to continue to the callers. */
  readonly stopAt?: (site: Site) => boolean | undefined;
  /** `hops`: the maximum path length. `functions`: the maximum number of keys whose callers are followed. Both default to no limit. */
  readonly limits?: { readonly hops?: number; readonly functions?: number };
}

export interface CallPath<Site> {
  readonly site: Site;
  /** The sites from `site` down to the call where the walk started. */
  readonly path: readonly Site[];
  /** Why the path ends at `site`; undefined if it continues, or joins another. */
  readonly end: 'found' | 'excluded' | 'uncalled' | 'limit' | undefined;
}

export interface CallPathVerdict<Site> {
  /** `unknown`: a limit cut off a path that could have changed the answer. */
  readonly answer: 'yes' | 'no' | 'unknown';
  /** The shortest path that proves the answer, or for `unknown` the path that was cut off. Empty if there is no such path. */
  readonly path: readonly Site[];
  /** The nearest matching site, if the answer is yes. */
  readonly found?: Site;
}

/** Edges to the callers in the whole project. The callers of a server callback's clause are the calls that send its message. */
export const projectCallers = (code: Code): Required<CallerEdges<CallSite>> => ({
  callers: (site) => callersOf(code, site),
  key: clauseKeyOf,
});

/** Like `projectCallers`, but ignores which clause a message matches. */
export const projectCallersByFunction = (code: Code): Required<CallerEdges<CallSite>> => ({
  callers: (site) => callersOfFunction(code, site.function),
  key: (site) => site.function,
});

/** Edges from an expression to the same-file calls of the function that contains it. */
export const sameFileCallers = (file: FileFacts): Required<CallerEdges<Expr>> => ({
  callers(e) {
    const def = functionClauseOf(file, e)?.def;
    return def ? localCallsOf(file, def) : [];
  },
  key: (e) => functionClauseOf(file, e)?.def ?? e,
});

/** Edges from an expression to its uses in the file: reads of the variable or attribute that holds it, or calls of its private function. */
export const sameFileUses = (file: FileFacts): CallerEdges<Expr> => ({
  callers(e) {
    for (const holder of ancestorsOf(file, e)) {
      if (holder.kind === 'attribute-write')
        return exprsIn(file, moduleOf(file, e) ?? file).filter((read) => read.kind === 'attribute' && read.name === holder.name);
      const reads = holder.kind === 'match' ? usesOfPattern(file, holder.pattern) : [];
      if (reads.length > 0) return reads;
    }
    return functionClauseOf(file, e)?.def.kind === 'defp' ? sameFileCallers(file).callers(e) : [];
  },
});

export const clauseKeyOf = (site: CallSite): string => `${summaryKeyOf(site.function)} ${stepAt(site).clause}`;

/** Walks breadth-first from the calls up through their callers, yielding each site once. Callers are read lazily. */
export function* callPathsTo<Site>(
  calls: readonly Site[],
  { callers, key, stopAt, limits }: CallerWalk<NoInfer<Site>>,
): Generator<CallPath<Site>> {
  const { hops = Number.POSITIVE_INFINITY, functions = Number.POSITIVE_INFINITY } = limits ?? {};
  const paths = new Map<Site, readonly Site[]>(calls.map((call) => [call, [call]]));
  const followed = new Set<unknown>();
  const follow = (site: Site, path: readonly Site[]): CallPath<Site>['end'] => {
    const stop = stopAt?.(site);
    if (stop !== undefined) return stop ? 'found' : 'excluded';
    const own = key ? key(site) : site;
    if (followed.has(own)) return undefined;
    if (followed.add(own).size > functions) noteDepth(`it follows the callers of only ${functions} functions`);
    if (followed.size > functions || path.length > hops) return 'limit';
    const next = callers(site);
    countSteps(path.length * next.length);
    for (const caller of next) if (!paths.has(caller)) paths.set(caller, [caller, ...path]);
    return next.length === 0 ? 'uncalled' : undefined;
  };
  for (const [site, path] of paths) yield { site, path, end: follow(site, path) };
}

/** Returns the sites of `callPathsTo`, except those that `stopAt` excludes. */
export const sitesLeadingTo = <Site>(calls: readonly Site[], walk: CallerWalk<NoInfer<Site>>): readonly Site[] =>
  [...callPathsTo(calls, walk)].flatMap(({ site, end }) => (end === 'excluded' ? [] : [site]));

/** Whether some call path to the call passes a site that `stopAt` matches. */
export function someCallPath<Site>(call: Site, walk: CallerWalk<NoInfer<Site>>): CallPathVerdict<Site> {
  let cut: CallPath<Site> | undefined;
  for (const way of callPathsTo([call], walk)) {
    if (way.end === 'found') return { answer: 'yes', path: way.path, found: way.site };
    if (way.end === 'limit') cut ??= way;
  }
  return { answer: cut ? 'unknown' : 'no', path: cut?.path ?? [] };
}

/** Whether every call path to the call passes a site that `stopAt` matches. Recursion does not count as a separate path. */
export function everyCallPath<Site>(call: Site, walk: CallerWalk<NoInfer<Site>>): CallPathVerdict<Site> {
  let nearest: CallPath<Site> | undefined;
  for (const way of callPathsTo([call], walk)) {
    if (way.end === 'found') nearest ??= way;
    else if (way.end) return { answer: way.end === 'limit' ? 'unknown' : 'no', path: way.path };
  }
  return nearest ? { answer: 'yes', path: nearest.path, found: nearest.site } : { answer: 'no', path: [] };
}

type StopAt = (site: CallSite) => boolean | undefined;

/** Runs `someCallPath` over the project, at most `hops` calls up. Returns the match, or undefined for both no and unknown. */
export const findOnSomeCallPath = (code: Code, call: CallSite, stopAt: StopAt, hops = maxCallDepth): CallSite | undefined =>
  someCallPath(call, { ...projectCallers(code), stopAt, limits: { hops } }).found;

/** Runs `everyCallPath` over the project, up to `maxFunctionsVisited`. Returns the nearest match, or undefined for both no and unknown. */
export const findOnEveryCallPath = (code: Code, call: CallSite, stopAt: StopAt): CallSite | undefined =>
  everyCallPath(call, { ...projectCallers(code), stopAt, limits: { functions: maxFunctionsVisited } }).found;

/** Whether the call, or one of its callers, is inside a block of kind `what`, such as `Repo.transaction(fn -> … end)`. */
export const mayRunInside = (code: Code, site: CallSite, what: LibraryEffect): boolean =>
  findOnSomeCallPath(code, site, (each) => stepAt(each).under.some((name) => runsArgumentAs(code, name, what)) || undefined) !== undefined;
