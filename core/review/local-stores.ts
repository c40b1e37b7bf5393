/** Finds the stores that a node keeps in its own memory, and the calls that write to them. */

import { type CallSite, callSitesInFunction, libraryEntryOf, placeOf, stepAt } from '../analysis/calls/call-graph';
import { entryPointsOf } from '../analysis/processes/entry-points';
import { type RequestPath, requestsReaching } from '../analysis/servers/server-calls';
import { serverModules } from '../analysis/servers/servers';
import type { Code } from '../analysis/summaries/project-code';
import { groupBy } from '../elixir/facts';
import type { ProjectFacts } from '../project/project';
import type { Place } from '../text/positions';
import type { WrittenStore } from './facts';
import { isKeyedByOwnPid } from './pid-keys';

export interface LocalStore extends Pick<WrittenStore, 'kind' | 'children' | 'reader'> {
  readonly name: string;
  /** Undefined for a store that no code declares, such as a persistent term. */
  readonly declared: Place | undefined;
  readonly writes: readonly CallSite[];
  readonly reads?: readonly CallSite[];
  /** Whether each process reads and writes only under its own pid. No other node has a use for such entries. */
  readonly isPerProcess?: boolean;
  /** The paths from a request to a write or, for a supervisor's children, to the call that lists them. */
  readonly requests: readonly RequestPath[];
}

/** Returns the calls of the functions that match, from the files that contain `word`. */
export const callsMatching = (code: Code, word: string, functions: RegExp): readonly CallSite[] =>
  code
    .filesWith([word])
    .flatMap((file) => file.functions.flatMap(callSitesInFunction))
    .filter((site) => functions.test(stepAt(site).calls));

export const writtenBy = (code: Code, writes: readonly CallSite[]): Pick<LocalStore, 'writes' | 'requests'> => ({
  writes,
  requests: requestsReaching(code, writes, { throughServers: true, fromHooks: true }),
});

/** A store that has no constant name, as a table in a server's state, is named after the module that uses it. */
const storeNameAt = (site: CallSite): string => stepAt(site).args[0]?.constant ?? site.function.module;

const tableReads =
  /^:ets\.(?:lookup|lookup_element|member|match|match_object|select|select_reverse|select_count|tab2list|first|last|fold[lr])$/;

export function tablesOf({ code }: ProjectFacts): readonly LocalStore[] {
  const calls = callsMatching(code, ':ets.', /^:ets\./);
  const doing = (effects: RegExp) => calls.filter((site) => effects.test(libraryEntryOf(code, stepAt(site))?.does ?? ''));
  const [writes, reads] = [doing(/^(?:fills cache|isolates)$/), calls.filter((site) => tableReads.test(stepAt(site).calls))];
  const tables = new Map(calls.filter((site) => stepAt(site).calls === ':ets.new').map((site) => [storeNameAt(site), site]));
  return [...tables].map(([name, created]) => {
    const owner = created.function.module;
    const isOwn = (site: CallSite): boolean => storeNameAt(site) === name || storeNameAt(site) === owner;
    const written = writtenBy(code, writes.filter(isOwn));
    const own = reads.filter(isOwn);
    const reader = written.requests.length > 0 ? otherServerRunning(code, own, owner) : undefined;
    const isPerProcess =
      written.requests.length > 0 &&
      written.writes.every((site) => isKeyedByOwnPid(code, site)) &&
      own.every((site) => isKeyedByOwnPid(code, site) || writtenBy(code, [site]).requests.length === 0);
    return { kind: 'table', name, declared: placeOf(created), reader, reads: own, isPerProcess, ...written };
  });
}

const otherServerRunning = (code: Code, calls: readonly CallSite[], owner: string): string | undefined =>
  calls
    .flatMap((call) => entryPointsOf(code, call))
    .find(({ kind, function: fn }) => kind === 'callback' && fn.module !== owner && serverModules.includes(fn.behaviour ?? ''))?.function
    .module;

/** Terms are grouped by the constant start of their key: `Shop.Settings` for `{Shop.Settings, id}`. */
export function persistentTermsOf({ code }: ProjectFacts): readonly LocalStore[] {
  const writes = callsMatching(code, ':persistent_term', /^:persistent_term\.(?:put|erase)$/).filter((site) => !fillsOnMiss(site));
  const reads = groupBy(callsMatching(code, ':persistent_term', /^:persistent_term\.get$/), storeNameAt);
  return [...groupBy(writes, storeNameAt)].map(([name, own]) => ({
    kind: 'term',
    name,
    declared: undefined,
    reads: reads.get(name) ?? [],
    ...writtenBy(code, own),
  }));
}

/** Whether a `put` follows a `get` of its key, and its value depends on the key alone. Any node then computes the same. */
function fillsOnMiss(site: CallSite): boolean {
  const { calls, args, clause } = stepAt(site);
  const [key, value] = args;
  const isOtherInput = (input: number | string) =>
    typeof input === 'number' ? !key?.from.includes(input) : input === ':persistent_term.get';
  if (calls !== ':persistent_term.put' || value?.from.some(isOtherInput)) return false;
  return callSitesInFunction(site.function)
    .slice(0, site.at)
    .some(
      (read) => stepAt(read).calls === ':persistent_term.get' && stepAt(read).clause === clause && storeNameAt(read) === storeNameAt(site),
    );
}

/** Finds the supervisors that get children at run time, and in which a request looks for them. */
export function listedChildrenOf({ code, children }: ProjectFacts): readonly LocalStore[] {
  // A tuple names a supervisor of another node, or one for the whole cluster.
  const callsOf = (name: string) =>
    callsMatching(code, name, new RegExp(String.raw`^(?:Dynamic)?Supervisor\.${name}$`)).filter((site) => !stepAt(site).args[0]?.size);
  const lookups = groupBy(callsOf('which_children'), storeNameAt);
  const starts = groupBy(lookups.size > 0 ? callsOf('start_child') : [], storeNameAt);
  return [...lookups].flatMap(([name, listings]) => {
    const writes = starts.get(name);
    if (!writes) return [];
    return {
      kind: 'children',
      name,
      children: [...new Set(writes.flatMap((start) => childModulesAt(code, start)))],
      declared: children.get(name)?.[0] ?? startOfSupervisor(code, name),
      writes,
      reads: listings,
      requests: writtenBy(code, listings).requests,
    };
  });
}

function startOfSupervisor(code: Code, name: string): Place | undefined {
  const start = callsMatching(code, 'Supervisor', /^(?:Dynamic)?Supervisor\.start_link$/).find((site) =>
    stepAt(site).args.some(({ options }) => options?.name === name),
  );
  return start && placeOf(start);
}

/** The child that the call names, or else the servers that its function names, as in `%{start: {Game, :start_link, []}}`. */
function childModulesAt(code: Code, start: CallSite): readonly string[] {
  const named = stepAt(start).args[1]?.constant;
  if (named !== undefined) return [named];
  return start.function.names.filter((name) => code.moduleNamed(name)?.behaviours.some((each) => serverModules.includes(each)));
}
