/** Checks the code that leads to a start, or to another use of the names. */

import { type CallSite, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { isInRequest, requestSearchLimits } from '../../../../analysis/servers/server-calls';
import { callPathsTo, projectCallers } from '../../../../analysis/solver/call-paths';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { Obstacle } from './obstacle';
import { callsBefore, siteKeyOf } from './server-code';
import type { Start } from './starts';

/** `inside` has the calls of the registry's servers, which run once in the cluster. */
export function checkCallersOfStarts(code: Code, starts: readonly Start[], inside: readonly CallSite[]): void {
  const keys = new Set(inside.flatMap((site) => (site.function.behaviour ? siteKeyOf(site) : [])));
  const stopAt = (site: CallSite): boolean | undefined => {
    if (roleOf(site.function.path) !== 'production' || isInRequest(code, site) || keys.has(siteKeyOf(site))) return false;
    return /^(?:|start_link|start_phase|child_spec)$/.test(site.function.name) || undefined;
  };
  const sites = starts.map(({ site }) => site);
  for (const { site, end } of callPathsTo(sites, { ...projectCallers(code), stopAt, limits: requestSearchLimits })) {
    const { module, name, behaviour } = site.function;
    // A key that every node starts by itself would fail to start on all but the first.
    if (end === 'found' || end === 'limit' || (end === 'uncalled' && (behaviour !== undefined || code.isNamedAsValue(module, name))))
      throw new Obstacle(placeOf(site), 'Each node may start a process from here, without a request.');
  }
}

/** `:global` frees a name some time after its process has exited. `uses` has the starts, lookups and listings. */
export function checkNamesAreNotUsedAfterStops(
  code: Code,
  uses: readonly CallSite[],
  inside: readonly CallSite[],
  stops: readonly CallSite[],
): void {
  const [stopping, own] = [new Set(stops.map(siteKeyOf)), new Set(inside.map(siteKeyOf))];
  // The exits that a server itself handles are those of its users.
  const handlesExit = (site: CallSite): boolean =>
    /^:(?:DOWN|EXIT)$/.test(site.function.heads[stepAt(site).clause]?.[0] ?? '') && !own.has(siteKeyOf(site));
  const stopAt = (site: CallSite): boolean | undefined => {
    if (roleOf(site.function.path) !== 'production') return false;
    return handlesExit(site) || callsBefore(code, site).some((each) => stopping.has(siteKeyOf(each)) || isStop(each)) || undefined;
  };
  for (const { site, end } of callPathsTo(uses, { ...projectCallers(code), stopAt, limits: requestSearchLimits }))
    if (end === 'found') throw new Obstacle(placeOf(site), 'This may run just after a process has stopped, while its name is still taken.');
}

const isStop = (site: CallSite): boolean =>
  /Supervisor\.terminate_child$|^(?:GenServer|Agent|:gen_statem)\.stop$|^Process\.exit$/.test(stepAt(site).calls);
