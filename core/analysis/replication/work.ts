/** Follows calls and messages to the code that runs because of them, and finds the stores that it changes. */

import { countSteps, withSeparateBudget } from '../../elixir/step-budget';
import { splitName } from '../../libraries/functions';
import { backtickedName as quoted } from '../../text/markdown';
import {
  type CallSite,
  calleesOf,
  callSitesInFunction,
  libraryEntryOf,
  maxCallDepth,
  maySelectClause,
  stepAt,
  summaryKeyOf,
} from '../calls/call-graph';
import { cacheChangedBy } from '../stores/local-caches';
import { type Code, onceForSummary } from '../summaries/project-code';
import type { Step, Summary } from '../summaries/summary';
import { type Handler, handlersTagged } from './handlers';

export interface Work {
  readonly sites: readonly CallSite[];
  readonly handlers: readonly Handler[];
}

export function passesTag(site: CallSite, tags: readonly string[]): boolean {
  countSteps();
  return stepAt(site).args.some(({ constant }) => constant !== undefined && tags.includes(constant));
}

export const constantsPassedBy = (site: CallSite): readonly string[] => stepAt(site).args.flatMap(({ constant }) => constant ?? []);

/** Drops the calls that a function repeats, since they lead to the same work. */
export function withoutRepeats(sites: readonly CallSite[]): readonly CallSite[] {
  const seen = new Set<string>();
  return sites.filter((site) => {
    const key = JSON.stringify([site.function.name, stepAt(site)]);
    return !seen.has(key) && seen.add(key);
  });
}

interface Limits {
  /** Accepts the calls to leave out. */
  readonly skips?: (site: CallSite) => boolean;
  /** How many calls from one module to another are followed in a row. */
  readonly hops?: number;
}

/** Returns `first` with all that it leads to. */
export function workFrom(code: Code, first: Partial<Work>, { skips, hops = maxCallDepth }: Limits = {}): Work {
  const depths = new Map<CallSite, number>();
  const handlers = new Set<Handler>();
  const visited = new Map<Summary, Set<number>>();
  const called = new Set<string>();
  const add = (sites: readonly CallSite[], depth: number): void => {
    countSteps(sites.length);
    for (const site of sites) {
      const steps = visited.get(site.function) ?? new Set();
      if (!steps.has(site.at) && !skips?.(site)) depths.set(site, depth);
      visited.set(site.function, steps.add(site.at));
    }
  };
  const enter = (handler: Handler, depth: number): void => {
    if (handlers.has(handler)) return;
    handlers.add(handler);
    add(handler.sites, depth);
    for (const tag of handler.continues)
      for (const next of handlersTagged(code, handler.module, [tag])) if (next.name === 'handle_continue') enter(next, depth);
  };
  add(first.sites ?? [], 0);
  for (const handler of first.handlers ?? []) enter(handler, 0);
  for (const [site, depth] of depths) {
    for (const handler of receiversOf(code, site)) enter(handler, depth);
    const step = stepAt(site);
    add(remoteCalleesOf(code, step).flatMap(callSitesInFunction), depth);
    const next = isLocalCall(site) ? depth : depth + 1;
    if (next > hops || libraryEntryOf(code, step)) continue;
    for (const callee of calleesOf(code, step)) {
      const selected = clausesSelectedBy(step, callee);
      const key = `${summaryKeyOf(callee)} ${selected}`;
      if (called.has(key)) continue;
      called.add(key);
      add(sitesInClauses(callee, selected), next);
    }
  }
  return { sites: [...depths.keys()], handlers: [...handlers] };
}

const isLocalCall = (site: CallSite): boolean => stepAt(site).calls === `${site.function.module}.${splitName(stepAt(site).calls).name}`;

const clausesSelectedBy = ({ args }: Step, callee: Summary): readonly boolean[] =>
  callee.heads.map((_, clause) => maySelectClause(callee, clause, args));

const sitesInClauses = (fn: Summary, selected: readonly boolean[]): readonly CallSite[] =>
  callSitesInFunction(fn).filter((site) => selected[stepAt(site).clause]);

/** Tests whether `first`, which is code of `module`, leads to some call or handler. */
export type WorkSearch = (code: Code, first: Partial<Work>, module: string) => boolean;

/**
 * Defines a search that tests the work in parts, so that a function which many modules call is followed once. `holds` is given the module
 * only for the part that is not shared.
 */
export function defineWorkSearch(holds: (code: Code, part: Work, module?: string) => boolean): WorkSearch {
  const memo = onceForSummary<boolean>();
  const holdsBehind = (code: Code, step: Step): boolean =>
    calleesOf(code, step).some((callee) => {
      const selected = clausesSelectedBy(step, callee);
      const part = (): Work => workFrom(code, { sites: sitesInClauses(callee, selected) }, { hops: maxCallDepth - 1 });
      return memo(code, callee, `${selected}`, () => withSeparateBudget(() => holds(code, part())));
    });
  return (code, first, module) => {
    const own = workFrom(code, first, { hops: 0 });
    const outgoing = own.sites.filter((site) => !isLocalCall(site) && !libraryEntryOf(code, stepAt(site)));
    return holds(code, own, module) || outgoing.some((site) => holdsBehind(code, stepAt(site)));
  };
}

/** Returns the functions that a remote call names, if their arguments are passed in. A summary has a step only for a literal list. */
export function remoteCalleesOf(code: Code, { calls, args }: Step): readonly Summary[] {
  const at = calls.includes('rpc.') ? args.findIndex(({ constant }) => /^[A-Z]/.test(constant ?? '')) : -1;
  const [module, name, list] = at < 0 ? [] : args.slice(at);
  return name?.constant && list?.parameter !== undefined ? code.functionsNamed(`${module?.constant}.${name.constant.slice(1)}`) : [];
}

/** Returns the clauses that match a message in the call: those of the server that it names, or else of the calling module. */
function receiversOf(code: Code, site: CallSite): readonly Handler[] {
  const step = stepAt(site);
  const { does, callback } = libraryEntryOf(code, step) ?? {};
  if (does?.endsWith('cache') || (!callback && !step.args.some(({ constant }) => constant?.startsWith(':')))) return [];
  const named = callback || does === 'sends' ? step.args.find(({ constant }) => /^[A-Z]/.test(constant ?? ''))?.constant : undefined;
  const tagged = (tags: readonly (string | undefined)[]): readonly Handler[] =>
    handlersTagged(code, named ?? site.function.module, tags).filter(({ name }) => !callback || name === callback);
  const matching = tagged(constantsPassedBy(site));
  return matching.length === 0 && callback && named ? tagged([undefined]) : matching;
}

export const stateNameOf = (server: string): string => `the state of ${quoted(server)}`;

/** A call that changes a table, a cache, a persistent term or an Agent. */
export interface StoreChange {
  /** The store's display name, which also identifies it. */
  readonly name: string;
  /** The store's id in `local-caches.ts`, if it has one. */
  readonly cache: string | undefined;
  /** False if the store's name is computed. */
  readonly isIdentified: boolean;
  readonly site: CallSite;
  readonly removes: boolean;
}

/** Returns the changes that the work makes. Outside `modules`, a fill beside a read is taken to follow a miss, and does not count. */
export const storeChangesIn = (code: Code, { sites }: Work, ...modules: readonly string[]): readonly StoreChange[] =>
  sites.flatMap((site): StoreChange | [] => {
    countSteps();
    const { calls, args } = stepAt(site);
    const first = args[0]?.constant;
    if (/^Agent\.(?:update|cast|get_and_update)$/.test(calls))
      return first === undefined || first === ':global' || first === ':via'
        ? []
        : { name: stateNameOf(first), cache: undefined, isIdentified: true, site, removes: false };
    const known = libraryEntryOf(code, stepAt(site));
    const isTableChange = /^:ets\.(?:update_(?:counter|element)|select_replace)$/.test(calls);
    if (!isTableChange && (!known || !/^(?:fills|clears) cache$/.test(known.does) || known.onMiss)) return [];
    if (splitName(calls).module === 'GenServer.State') return [];
    const refills = known?.does === 'fills cache' && site.function.steps.some((step) => libraryEntryOf(code, step)?.does === 'reads cache');
    if (refills && !modules.includes(site.function.module)) return [];
    const cache = isTableChange ? first && `:ets ${first}` : cacheChangedBy(code, site);
    const written = cache?.split(' ').at(-1);
    const prefix = calls.startsWith(':persistent_term') ? 'persistent terms under ' : '';
    const name = written === undefined ? `a table or cache of ${quoted(site.function.module)}` : `${prefix}${quoted(written)}`;
    return { name, cache, isIdentified: cache !== undefined, site, removes: known?.does === 'clears cache' };
  });

/** Whether the call removes every entry of a store. */
export const emptiesStore = ({ site, removes }: StoreChange): boolean => removes && stepAt(site).arity <= 1;
