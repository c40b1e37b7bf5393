/** Checks that no node acts on a shared process as if it were still its own. */

import { type CallSite, callSiteOf, callSitesInFunction, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { isInRequest, requestSearchLimits, type ServerSend } from '../../../../analysis/servers/server-calls';
import { callPathsTo, projectCallers } from '../../../../analysis/solver/call-paths';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import type { Summary } from '../../../../analysis/summaries/summary';
import { ancestorsOf } from '../../../../elixir/facts';
import { laggingCalls, pageCalls } from '../../../../libraries/any-node';
import { isOneOf } from '../../../../text/one-of';
import { contains } from '../../../../text/positions';
import { finalUsesOf } from './holders';
import { type Moved, worksOnAnyNode } from './local-ties';
import type { NamedServer } from './members';
import { callAt, Obstacle } from './obstacle';
import { callsBefore, callsBelowSites, siteKeyOf } from './server-code';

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

const mayBeLocal = (code: Code, site: CallSite, moved: Moved): boolean =>
  ![pageCalls, laggingCalls].some((calls) => calls.test(stepAt(site).calls)) && !worksOnAnyNode(code, site, moved);

/** A cache or a lock on each node kept that node's copy in order. It does not see what other nodes do to a shared process. */
export function checkRepliesAreNotKeptLocally(code: Code, moved: Moved, requests: readonly CallSite[]): void {
  const replies = requests.flatMap((site) => callAt(code, site) ?? []).map((call) => ({ ...call, path: [] }));
  for (const { file, by } of finalUsesOf(code, replies)) {
    const site = by?.kind === 'call' ? callSiteOf(file, by) : undefined;
    if (site && roleOf(file.path) === 'production' && mayBeLocal(code, site, moved))
      throw new Obstacle(placeOf(site), 'This gets a reply of the process, and may not see what other nodes change.');
  }
}

/** A server with a local name may be such a cache or lock. `callers` has the calls on the paths to the requests. */
export function checkNoLocalServerIsBetween(
  callers: readonly CallSite[],
  inside: readonly CallSite[],
  others: readonly NamedServer[],
): void {
  const own = new Set(inside.map(siteKeyOf));
  const isLocalServer = ({ module, name }: Summary): boolean =>
    /^handle_(?:call|cast)$/.test(name) && others.some((other) => other.server.module === module && other.name.kind !== 'other');
  const site = callers.find((each) => isLocalServer(each.function) && !own.has(siteKeyOf(each)));
  if (site)
    throw new Obstacle(placeOf(site), `Each node has its own \`${site.function.module}\`, which would not see what the others change.`);
}

/** What goes with a start happened on every node, and now happens on one. `callers` has the calls on the paths to the starts. */
export function checkStartsSetUpNothingLocal(code: Code, moved: Moved, callers: readonly CallSite[]): void {
  const onPath = new Set(callers.map(siteKeyOf));
  for (const site of callers.filter((each) => roleOf(each.function.path) === 'production')) {
    const call = callAt(code, site);
    const choice = call && [...ancestorsOf(call.file, call.e)].filter(({ kind }) => isOneOf(kind, 'if', 'case', 'cond', 'with')).at(-1);
    const goesWith = (each: CallSite): boolean =>
      moved.mended.has(siteKeyOf(site))
        ? stepAt(each).clause === stepAt(site).clause
        : !!choice && contains(choice.range, placeOf(each).range);
    const beside = callSitesInFunction(site.function).filter((each) => goesWith(each) && !onPath.has(siteKeyOf(each)));
    const local = callsBelowSites(code, beside).find((each) => mayBeLocal(code, each, moved));
    if (local)
      throw new Obstacle(placeOf(local), 'This may set up something local, and would now run only on the node that starts the process.');
  }
}

/**
 * A node that sees no more users would stop the process for those of all nodes. One that stops what it lists, as before a deploy, would
 * stop the processes of all nodes. `widened` has the listings that the edit extends to them.
 */
export function checkStopsAreNotDecidedLocally(code: Code, moved: Moved, stops: readonly CallSite[], widened: readonly CallSite[]): void {
  const listings = new Set(widened.map(siteKeyOf));
  const stopAt = (site: CallSite) => (roleOf(site.function.path) === 'production' ? undefined : false);
  for (const { site, end } of callPathsTo(stops, { ...projectCallers(code), stopAt, limits: requestSearchLimits })) {
    const before = end === 'excluded' ? [] : callsBefore(code, site);
    if (before.some((each) => listings.has(siteKeyOf(each))))
      throw new Obstacle(placeOf(site), 'This stops listed processes, and the listing would cover all nodes instead of this one.');
    const read = before.find((each) => laggingCalls.test(stepAt(each).calls) || mayBeLocal(code, each, moved));
    if (read)
      throw new Obstacle(
        placeOf(read),
        `\`${stepAt(read).calls}\` may see only one node here, and decide to stop a process that all nodes use.`,
      );
  }
}
