/** Finds the calls that stop a server on purpose. */

import { type CallSite, callSitesInFunction, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { tagsOf } from '../../../../analysis/replication/state-changes';
import { requestsReaching, sendsTo } from '../../../../analysis/servers/server-calls';
import type { Code } from '../../../../analysis/summaries/project-code';
import { resultsOf } from '../../../../analysis/values/data-flow';
import { functionsIn } from '../../../../elixir/facts';
import { tagOf } from '../../../../elixir/ir';
import type { NamedServer } from './members';
import { Obstacle } from './obstacle';
import { hasOwnPid } from './server-code';

/** `clients` has the calls that address the server. A `stop` in one of their modules may be for it. */
export function stopsOf(code: Code, { server, name }: NamedServer, clients: readonly CallSite[]): readonly CallSite[] {
  const file = code.factsAt(server.path);
  const stoppingTags = (file ? functionsIn(file) : [])
    .flatMap((def) => (def.module.name === server.module && /^handle_(?:call|cast)$/.test(def.name) ? def.clauses : []))
    .flatMap(({ clause }) => (resultsOf(clause.body).some((e) => tagOf(e) === 'stop') ? tagsOf(clause.patterns[0], clause.guard) : []));
  const asked = sendsTo(code, server, name).filter(({ site }) =>
    stepAt(site).args.some(({ constant = '' }) => stoppingTags.includes(constant)),
  );
  const direct = [...new Set([server.module, ...clients.map((site) => site.function.module)])]
    .flatMap((module) => code.functionsOf(module).flatMap(callSitesInFunction))
    .filter((site) => /^(?:(?:GenServer|Agent|:gen_statem)\.stop|Process\.exit)$/.test(stepAt(site).calls) && !hasOwnPid(code, site, 0));
  return [...asked.map(({ site }) => site), ...direct];
}

/** A supervisor restarts a permanent child even after a normal exit, so stopping one is a way to reset it. */
export function checkNoStopIsReset(code: Code, stops: readonly CallSite[]): void {
  const stop = stops.find((site) => requestsReaching(code, [site], { throughServers: true }).length > 0);
  if (stop)
    throw new Obstacle(
      placeOf(stop),
      'The supervisor restarts the process after this stop, and the edit ends restarts. If it should stay stopped, set `restart: :temporary` first.',
    );
}
