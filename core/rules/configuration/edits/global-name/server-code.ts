/** Finds the calls that a server's own process makes. */

import { type CallSite, callSiteOf, callSitesInFunction, placeOf, stepAt, summaryKeyOf } from '../../../../analysis/calls/call-graph';
import { sendsTo } from '../../../../analysis/servers/server-calls';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { definitionOf, reachedFrom } from '../../../../analysis/values/data-flow';
import { children } from '../../../../elixir/ir';
import { isOneOf } from '../../../../text/one-of';
import { contains } from '../../../../text/positions';
import { functionsRunAt } from './called-names';
import type { NamedServer } from './members';
import { callAt } from './obstacle';
import { targetsAt } from './targets';

export const siteKeyOf = ({ function: fn, at }: CallSite): string => `${summaryKeyOf(fn)} ${at}`;

/** The calls in the production files that contain the word. */
export const callsInFilesWith = (code: Code, word: string | RegExp): readonly CallSite[] =>
  code.filesWith([word]).flatMap(({ path, functions }) => (roleOf(path) === 'production' ? functions.flatMap(callSitesInFunction) : []));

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

const callsInCallbacks = (code: Code, module: string): readonly CallSite[] =>
  code.functionsOf(module).flatMap((fn) => (fn.behaviour === undefined ? [] : callSitesInFunction(fn)));

/** Returns the calls that a server makes directly. An Agent runs the functions that its clients send. */
export function entriesOfServer(code: Code, { server, name }: NamedServer): readonly CallSite[] {
  if (!server.isAgent) return callsInCallbacks(code, server.module);
  const clients = new Set([...code.functionsOf(server.module), ...sendsTo(code, server, name).map(({ call }) => call.function)]);
  return [...clients].flatMap(callSitesInFunction).filter((site) => stepAt(site).under.some((runner) => runner.startsWith('Agent.')));
}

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

/** Returns the module that the call starts as a server without a name. */
export function helperStartedAt(site: CallSite): string | undefined {
  const { calls, arity, args } = stepAt(site);
  return /^GenServer\.start(?:_link)?$/.test(calls) && arity === 2 ? args[0]?.constant : undefined;
}

export const serverNamed = (servers: readonly NamedServer[], atom: string | undefined): NamedServer | undefined =>
  servers.find(({ name }) => name.kind === 'atom' && name.family === atom);

/** Adds the callbacks of the servers that `entries` start, or address by a constant name. They run on the node of their caller. */
export function withHelpers(code: Code, entries: readonly CallSite[], others: readonly NamedServer[]): readonly CallSite[] {
  const helpersBelow = (sites: readonly CallSite[]): readonly string[] =>
    callsBelowSites(code, sites).flatMap(
      (site) => helperStartedAt(site) ?? targetsAt(code, site).flatMap(({ family }) => serverNamed(others, family)?.server.module ?? []),
    );
  const helpers = reachedFrom(helpersBelow(entries), (module) => helpersBelow(callsInCallbacks(code, module)));
  return [...entries, ...[...helpers].flatMap((module) => callsInCallbacks(code, module))];
}
