/** Checks that no node acts on a shared process as if it were still its own. */

import { type CallSite, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { isInRequest, requestSearchLimits, type ServerSend } from '../../../../analysis/servers/server-calls';
import { callPathsTo, projectCallers } from '../../../../analysis/solver/call-paths';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { type Moved, worksOnAnyNode } from './local-ties';
import { Obstacle } from './obstacle';
import { callsBefore, siteKeyOf } from './server-code';

/** A timer on each node would change the one process once for each node, unless it takes the processes from a listing of its own node. */
export function checkChangesAreNotRepeated(
  code: Code,
  sends: readonly ServerSend[],
  inside: readonly CallSite[],
  localListings: readonly CallSite[],
): void {
  const [own, listings] = [new Set(inside.filter((site) => site.function.behaviour).map(siteKeyOf)), new Set(localListings.map(siteKeyOf))];
  const stopAt = (site: CallSite): boolean | undefined => {
    if (roleOf(site.function.path) !== 'production' || isInRequest(code, site) || own.has(siteKeyOf(site))) return false;
    if (callsBefore(code, site).some((each) => listings.has(siteKeyOf(each)))) return false;
    return /^(?:handle_info|handle_continue|init|start_link)$/.test(site.function.name) || undefined;
  };
  const changes = sends.flatMap(({ site, changesState }) => (changesState ? site : []));
  for (const { site, end } of callPathsTo(changes, { ...projectCallers(code), stopAt, limits: requestSearchLimits }))
    if (end === 'found') throw new Obstacle(placeOf(site), 'Each node may run this, and would then change the same process again.');
}

/** What a page or a controller does for its own user. A name without a module comes from its `use`. */
const pageCalls = /^[^.]+$|^Phoenix\.(?:LiveView|Controller|Channel)\.|\.subscribe$|^(?:Application|System)\.(?:get|fetch)_env/;

/** A node that sees no more users of its own would stop the process for those of all nodes. */
export function checkStopsAreNotDecidedLocally(code: Code, moved: Moved, stops: readonly CallSite[]): void {
  const stopAt = (site: CallSite) => (roleOf(site.function.path) === 'production' ? undefined : false);
  const mayBeLocal = (site: CallSite): boolean => !pageCalls.test(stepAt(site).calls) && !worksOnAnyNode(code, site, moved);
  for (const { site, end } of callPathsTo(stops, { ...projectCallers(code), stopAt, limits: requestSearchLimits })) {
    const read = end === 'excluded' ? undefined : callsBefore(code, site).find(mayBeLocal);
    if (read)
      throw new Obstacle(
        placeOf(read),
        `\`${stepAt(read).calls}\` may see only one node here, and decide to stop a process that all nodes use.`,
      );
  }
}
