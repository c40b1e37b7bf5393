/** The walk from a call up to its callers: through the summaries of the project, or through the IR of one file. */

import { ancestorsOf, exprsIn, type FileFacts, functionClauseOf, moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { step } from '../../elixir/step-budget';
import type { Doing } from '../../libraries/library';
import { type CallSite, callersOf, callersOfFunction, depth, keyOf, maxFunctions, runsIn, stepAt } from '../calls/call-graph';
import type { Code } from '../summaries/project-code';
import { usesOfPattern } from '../values/bindings';
import { localCallsOf } from '../values/data-flow';

/** The edges that a walk follows. A site may carry data along, such as the arguments substituted so far. */
export interface Callers<Site> {
  readonly callers: (site: Site) => readonly Site[];
  /** Sites with one key have the same callers, which are followed once. The default is the site itself. */
  readonly key?: (site: Site) => unknown;
}

export interface Walk<Site> extends Callers<Site> {
  /** Ends a way: `true` at a site that is sought, `false` at one that rules the way out. On `undefined` the callers decide. */
  readonly stopAt?: (site: Site) => boolean | undefined;
  /** `hops`: the length of a way. `functions`: how many keys have their callers followed. Both default to no limit. */
  readonly limits?: { readonly hops?: number; readonly functions?: number };
}

export interface Way<Site> {
  readonly site: Site;
  /** From `site` down to the call that was asked about. */
  readonly path: readonly Site[];
  /** Why the way ends at `site`; undefined where it goes on, or joins another. */
  readonly end: 'found' | 'excluded' | 'uncalled' | 'limit' | undefined;
}

export interface Verdict<Site> {
  /** `unknown`: a limit ended a way that could have changed the answer. */
  readonly answer: 'yes' | 'no' | 'unknown';
  /** The shortest way that shows the answer; empty where no single way does. */
  readonly path: readonly Site[];
  /** The nearest site that was sought, if the answer is yes. */
  readonly found?: Site;
}

/** The callers in the whole project. A clause of a server's callback is called by those who send its message. */
export const inProject = (code: Code): Required<Callers<CallSite>> => ({ callers: (site) => callersOf(code, site), key: clauseOf });

/** The callers in the whole project, whatever the clause. */
export const byFunction = (code: Code): Required<Callers<CallSite>> => ({
  callers: (site) => callersOfFunction(code, site.function),
  key: (site) => site.function,
});

/** The calls in the file of the function around an expression. */
export const inFile = (file: FileFacts): Required<Callers<Expr>> => ({
  callers(e) {
    const def = functionClauseOf(file, e)?.def;
    return def ? localCallsOf(file, def) : [];
  },
  key: (e) => functionClauseOf(file, e)?.def ?? e,
});

/** Where the value of an expression goes in its file: the reads of the variable or attribute that holds it, or the calls of its private function. */
export const byUse = (file: FileFacts): Callers<Expr> => ({
  callers(e) {
    for (const holder of ancestorsOf(file, e)) {
      if (holder.kind === 'attribute-write')
        return exprsIn(file, moduleOf(file, e) ?? file).filter((read) => read.kind === 'attribute' && read.name === holder.name);
      const reads = holder.kind === 'match' ? usesOfPattern(file, holder.pattern) : [];
      if (reads.length > 0) return reads;
    }
    return functionClauseOf(file, e)?.def.kind === 'defp' ? inFile(file).callers(e) : [];
  },
});

export const clauseOf = (site: CallSite): string => `${keyOf(site.function)} ${stepAt(site).clause}`;

/** The calls and all that lead to them, each once and the nearest first. The walk is lazy: callers are read only as far as it is consumed. */
export function* waysTo<Site>(calls: readonly Site[], { callers, key, stopAt, limits }: Walk<NoInfer<Site>>): Generator<Way<Site>> {
  const { hops = Number.POSITIVE_INFINITY, functions = Number.POSITIVE_INFINITY } = limits ?? {};
  const paths = new Map<Site, readonly Site[]>(calls.map((call) => [call, [call]]));
  const followed = new Set<unknown>();
  const follow = (site: Site, path: readonly Site[]): Way<Site>['end'] => {
    const stop = stopAt?.(site);
    if (stop !== undefined) return stop ? 'found' : 'excluded';
    const own = key ? key(site) : site;
    if (followed.has(own)) return undefined;
    if (followed.add(own).size > functions || path.length > hops) return 'limit';
    const next = callers(site);
    step(path.length * next.length);
    for (const caller of next) if (!paths.has(caller)) paths.set(caller, [caller, ...path]);
    return next.length === 0 ? 'uncalled' : undefined;
  };
  for (const [site, path] of paths) yield { site, path, end: follow(site, path) };
}

/** The sites of `waysTo` that are not ruled out. */
export const sitesLeadingTo = <Site>(calls: readonly Site[], walk: Walk<NoInfer<Site>>): readonly Site[] =>
  [...waysTo(calls, walk)].flatMap(({ site, end }) => (end === 'excluded' ? [] : [site]));

/** Whether a way to the call passes a site that is sought. */
export function someWay<Site>(call: Site, walk: Walk<NoInfer<Site>>): Verdict<Site> {
  let cut: Way<Site> | undefined;
  for (const way of waysTo([call], walk)) {
    if (way.end === 'found') return { answer: 'yes', path: way.path, found: way.site };
    if (way.end === 'limit') cut ??= way;
  }
  return { answer: cut ? 'unknown' : 'no', path: cut?.path ?? [] };
}

/** Whether every way to the call passes a site that is sought. Recursion adds no way of its own. */
export function everyWay<Site>(call: Site, walk: Walk<NoInfer<Site>>): Verdict<Site> {
  let nearest: Way<Site> | undefined;
  for (const way of waysTo([call], walk)) {
    if (way.end === 'found') nearest ??= way;
    else if (way.end) return { answer: way.end === 'limit' ? 'unknown' : 'no', path: way.path };
  }
  return nearest ? { answer: 'yes', path: nearest.path, found: nearest.site } : { answer: 'no', path: [] };
}

type StopAt = (site: CallSite) => boolean | undefined;

/** The site that `someWay` finds in the project, within the usual limit. */
export const someWayTo = (code: Code, call: CallSite, stopAt: StopAt, hops = depth): CallSite | undefined =>
  someWay(call, { ...inProject(code), stopAt, limits: { hops } }).found;

/** The site that `everyWay` finds in the project, within the usual limit. */
export const onEveryWayTo = (code: Code, call: CallSite, stopAt: StopAt): CallSite | undefined =>
  everyWay(call, { ...inProject(code), stopAt, limits: { functions: maxFunctions } }).found;

/** Whether the call, or one that leads to it, stands in a block such as `Repo.transaction(fn -> … end)`. */
export const isRunBy = (code: Code, site: CallSite, what: Doing): boolean =>
  someWayTo(code, site, (each) => stepAt(each).under.some((name) => runsIn(code, name, what)) || undefined) !== undefined;
