/** Checks that ending a server's restarts loses nothing that the project relies on. */

import { type CallSite, callSitesInFunction, libraryEntryOf, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { type RequestPath, requestsReaching, sendsTo } from '../../../../analysis/servers/server-calls';
import type { Code } from '../../../../analysis/summaries/project-code';
import { hasPart, labelOf, stringValue } from '../../../../elixir/ir';
import { splitName } from '../../../../libraries/functions';
import type { ProjectFacts } from '../../../../project/project';
import type { NamedServer } from './members';
import { Obstacle } from './obstacle';
import { allFilesWith, wordOf } from './registry-uses';
import { callsBefore, callsBelowSites, siteKeyOf } from './server-code';
import type { Start } from './starts';

export function checkNoReloadIsLost(code: Code, member: NamedServer, starts: readonly Start[]): void {
  const load = callsAtStart(code, member).find((site) => mayLoad(code, site));
  if (load && !isStartedByEachRequest(code, sendingSitesOf(code, member), starts))
    throw new Obstacle(
      placeOf(load),
      'A restart may load stored state here. The edit ends restarts, and not every request starts the process.',
    );
}

export const sendingSitesOf = (code: Code, { server, name }: NamedServer): readonly CallSite[] =>
  sendsTo(code, server, name).map(({ site }) => site);

export function isStartedByEachRequest(code: Code, sends: readonly CallSite[], starts: readonly Start[]): boolean {
  const keys = new Set(starts.map(({ site }) => siteKeyOf(site)));
  return isBeforeEachSend(code, sends, (site) => keys.has(siteKeyOf(site)));
}

/** Whether each request makes such a call before it sends to the server. `exempt` matches the names of requests that need not. */
export function isBeforeEachSend(code: Code, sends: readonly CallSite[], is: (site: CallSite) => boolean, exempt?: RegExp): boolean {
  const isPrepared = (path: RequestPath): boolean =>
    exempt?.test(path[0].function.name) || path.some((on) => callsBefore(code, on).some(is));
  // One search for each send, since a search visits a caller only once.
  return sends.every((site) => requestsReaching(code, [site], { throughServers: true }).every(isPrepared));
}

export function checkNoTestExpectsRestart(project: ProjectFacts, { server }: NamedServer): void {
  for (const file of allFilesWith(project, wordOf(server.module))) {
    const tests = file.exprs.filter(
      (e) => e.kind === 'call' && e.name === 'test' && /restart|crash|recover/i.test(stringValue(e.args[0]) ?? ''),
    );
    const e = tests.find((test) => hasPart(test, (part) => part.kind === 'call' && /^(?:exit|stop)$/.test(labelOf(part))));
    if (e) throw new Obstacle({ file, e }, 'This test may expect a restart, and the edit ends restarts.');
  }
}

/** Includes the clauses for the messages that the server sends to itself when it starts. */
function callsAtStart(code: Code, { server }: NamedServer): readonly CallSite[] {
  const sitesOf = (names: RegExp) => code.functionsOf(server.module).flatMap((fn) => (names.test(fn.name) ? callSitesInFunction(fn) : []));
  const first = callsBelowSites(code, sitesOf(/^(?:start_link|init|handle_continue)$/));
  const sent = first
    .map(stepAt)
    .flatMap(({ calls, args }) => (/^(?:Kernel\.send|Process\.send_after|GenServer\.cast)$/.test(calls) ? [args[1]?.constant] : []));
  const isSent = (site: CallSite): boolean => {
    const tag = site.function.heads[stepAt(site).clause]?.[0];
    return tag === ':timeout' || sent.some((each) => each === undefined || tag === undefined || each === tag);
  };
  return [...first, ...callsBelowSites(code, sitesOf(/^handle_(?:info|cast)$/).filter(isSent))];
}

/** The modules of Elixir and OTP that keep nothing across the restart of a process. */
const statelessModules =
  /^(?:Kernel|Process|System|Application|Task|Node|Module|Code|Exception|Supervisor|DynamicSupervisor|Registry|GenServer\.State|:(?:erlang|timer|rand|crypto|math|queue|lists|maps|os|calendar|binary|array|gb_\w+|telemetry))$/;

function mayLoad(code: Code, site: CallSite): boolean {
  const { calls, within } = stepAt(site);
  const { module, name } = splitName(calls);
  if (statelessModules.test(module) || /^start(?:_link)?$/.test(name)) return false;
  const library = libraryEntryOf(code, stepAt(site));
  if (library)
    return /^reads (?:rows|store|cache)|^(?:asks another system|calls a server|runs on other nodes|isolates)$/.test(library.does);
  if (!calls.includes('.')) return code.meaningsOf(calls, within ?? '').length === 0;
  return code.functionsNamed(calls).length === 0;
}
