/** Finds the calls that a server's own process makes. */

import { type CallSite, calleesOf, callSitesInFunction, libraryEntryOf, stepAt, summaryKeyOf } from '../../../../analysis/calls/call-graph';
import { sendsTo } from '../../../../analysis/servers/server-calls';
import type { Code } from '../../../../analysis/summaries/project-code';
import { reachedFrom } from '../../../../analysis/values/data-flow';
import { calledName, hasPart } from '../../../../elixir/ir';
import type { NamedServer } from './members';
import { callAt } from './obstacle';

export const siteKeyOf = ({ function: fn, at }: CallSite): string => `${summaryKeyOf(fn)} ${at}`;

/** Returns the calls, and all that they lead to in the project, except in the callbacks of other servers. */
export function callsBelowSites(code: Code, sites: readonly CallSite[]): readonly CallSite[] {
  const calleesAt = (site: CallSite) => (libraryEntryOf(code, stepAt(site)) ? [] : calleesOf(code, stepAt(site)));
  const functions = reachedFrom(sites.flatMap(calleesAt), (fn) => callSitesInFunction(fn).flatMap(calleesAt));
  return [...sites, ...[...functions].flatMap(callSitesInFunction)];
}

/** Returns the calls that precede a call in its clause, and all that they lead to. */
export const callsBefore = (code: Code, site: CallSite): readonly CallSite[] =>
  callsBelowSites(
    code,
    callSitesInFunction(site.function).filter((each) => each.at < site.at && stepAt(each).clause === stepAt(site).clause),
  );

export function callsOfCallbacks(code: Code, module: string): readonly CallSite[] {
  const callbacks = code.functionsOf(module).filter(({ behaviour }) => behaviour !== undefined);
  return callsBelowSites(code, callbacks.flatMap(callSitesInFunction));
}

/** Whether the argument `index` holds `self()`. */
export function hasOwnPid(code: Code, site: CallSite, index: number): boolean {
  const argument = callAt(code, site)?.e.args[index];
  return argument !== undefined && hasPart(argument, (e) => calledName(e) === 'Kernel.self');
}

/** An Agent runs the functions that its clients send. */
export function callsOfServer(code: Code, { server, name }: NamedServer): readonly CallSite[] {
  if (!server.isAgent) return callsOfCallbacks(code, server.module);
  const clients = new Set([...code.functionsOf(server.module), ...sendsTo(code, server, name).map(({ call }) => call.function)]);
  const isSent = (site: CallSite): boolean => stepAt(site).under.some((runner) => runner.startsWith('Agent.'));
  return callsBelowSites(code, [...clients].flatMap(callSitesInFunction).filter(isSent));
}

/** Adds the calls of the servers that `inside` starts, or addresses by a local name. They run on the node of their caller. */
export function withHelpers(code: Code, inside: readonly CallSite[]): readonly CallSite[] {
  const callsOf = (module: string) => callsOfCallbacks(code, module);
  const helpersAt = (site: CallSite): readonly string[] => {
    const { calls, args } = stepAt(site);
    const isStart = /Supervisor\.start_child$/.test(calls);
    const helper =
      isStart || /^(?:GenServer\.(?:start|start_link|call|cast)|Kernel\.send)$/.test(calls) ? args[isStart ? 1 : 0]?.constant : undefined;
    return helper === undefined ? [] : [helper];
  };
  const helpers = reachedFrom(inside.flatMap(helpersAt), (module) => callsOf(module).flatMap(helpersAt));
  return [...inside, ...[...helpers].flatMap(callsOf)];
}
