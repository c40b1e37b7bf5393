/** Finds the calls that a server's own process makes. */

import { type CallSite, calleesOf, callSitesInFunction, libraryEntryOf, stepAt, summaryKeyOf } from '../../../../analysis/calls/call-graph';
import { sendsTo } from '../../../../analysis/servers/server-calls';
import type { Code } from '../../../../analysis/summaries/project-code';
import { reachedFrom } from '../../../../analysis/values/data-flow';
import type { NamedServer } from './members';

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

/** An Agent runs the functions that its clients send. */
export function callsOfServer(code: Code, { server, name }: NamedServer): readonly CallSite[] {
  const own = code.functionsOf(server.module);
  if (!server.isAgent) return callsBelowSites(code, own.filter(({ behaviour }) => behaviour !== undefined).flatMap(callSitesInFunction));
  const clients = new Set([...own, ...sendsTo(code, server, name).map(({ call }) => call.function)]);
  const isSent = (site: CallSite): boolean => stepAt(site).under.some((runner) => runner.startsWith('Agent.'));
  return callsBelowSites(code, [...clients].flatMap(callSitesInFunction).filter(isSent));
}
