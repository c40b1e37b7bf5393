/** Moves all processes of a local `Registry` to `:global`. The edit makes every step, or else names the code that prevents one. */

import { type CallSite, callSiteOf } from '../../../../analysis/calls/call-graph';
import type { PlacedName } from '../../../../analysis/servers/process-names';
import { requestSearchLimits, sendsTo } from '../../../../analysis/servers/server-calls';
import { callPathsTo, projectCallers } from '../../../../analysis/solver/call-paths';
import { packageOf } from '../../../../libraries/functions';
import { suggestFix } from '../../../../lint/edits/code';
import { withoutOwnPath } from '../../../../lint/edits/lists';
import type { RelatedPlace, Suggestion } from '../../../../lint/rule';
import type { ProjectFacts } from '../../../../project/project';
import { distinctBy } from '../../../../text/collections';
import { caveatOf } from './caveat';
import { checkAddressesAreUnique, checkKeysAreUnique, checkMessagesArePortable, checkRowIdsAreUnique, hasGeneratedKeys } from './keys';
import { listingsOf } from './listings';
import { checkLocalTies } from './local-ties';
import { lookupRewrites } from './lookups';
import { membersOf, namedServersOf } from './members';
import { nameRewrites } from './names';
import { Obstacle } from './obstacle';
import { openRaceRewrites } from './open-race';
import {
  checkChangesAreNotRepeated,
  checkNoLocalServerIsBetween,
  checkRepliesAreNotKeptLocally,
  checkStartsSetUpNothingLocal,
  checkStopsAreNotDecidedLocally,
} from './other-nodes';
import { checkUsesOfPids, pidRewrites, whereisCallsOf } from './pids';
import { usesOfRegistry } from './registry-uses';
import { checkNoReloadIsLost, checkNoTestExpectsRestart } from './reloads';
import { restartRewrites, wasPermanent } from './restart';
import { editsOf } from './rewrite';
import { callsBelowSites, callsInFunctionsGivenAt, entriesOfServer, siteKeyOf, withHelpers } from './server-code';
import { checkCallersOfStarts, checkNamesAreNotUsedAfterStops } from './start-callers';
import { startsOfServer } from './starts';
import { checkNoStopIsReset, stopsOf } from './stops';
import { callsToSupervisors, terminationRewrites } from './supervisors';
import { checkTemplates } from './templates';

export interface EditOrObstacle {
  readonly suggestions: readonly Suggestion[];
  readonly obstacle?: RelatedPlace;
}

/** `path` is the file of the finding. */
export function registerOnce(project: ProjectFacts, path: string, name: PlacedName): EditOrObstacle {
  try {
    return { suggestions: suggestionFor(project, path, registryOf(project, name)) };
  } catch (error) {
    if (!(error instanceof Obstacle)) throw error;
    return { suggestions: [], obstacle: { ...error.place, message: error.message } };
  }
}

function registryOf(project: ProjectFacts, { kind, family, at }: PlacedName): string {
  if (kind !== 'registry' || family === undefined) throw new Obstacle(at, 'The edit needs a name in a `Registry` that is a constant.');
  if (project.package) throw new Obstacle(project.package, 'The users of this package may use its registry too.');
  const transport = project.signs.find(({ what }) => packageOf(what)?.transport);
  if (transport) throw new Obstacle(transport, '`:global` does not run over this transport.');
  const [listing] = project.code.callsTo(':global.registered_names');
  if (listing) throw new Obstacle(listing, 'This listing would also get the new names.');
  return family;
}

function suggestionFor(project: ProjectFacts, path: string, registry: string): readonly Suggestion[] {
  const { code } = project;
  const uses = usesOfRegistry(project, registry);
  checkTemplates(project);
  const servers = namedServersOf(code);
  const named = membersOf(code, servers, uses);
  const members = distinctBy(named, ({ server }) => server.module);
  const others = servers.filter((each) => !named.includes(each));
  const lookups = uses.lookups.flatMap(({ file, e }) => callSiteOf(file, e) ?? []);

  const starts = members.flatMap(({ server }) => startsOfServer(project, server));
  const sends = members.flatMap(({ server, name }) => sendsTo(code, server, name));
  const requests = sends.map(({ call }) => call);
  const supervised = callsToSupervisors(code, starts);
  const mended = [...lookups, ...[...uses.listings, ...supervised, ...starts].flatMap(({ file, e }) => callSiteOf(file, e) ?? [])];
  const moved = { registry, mended: new Set(mended.map(siteKeyOf)) };
  const callersOf = (sites: readonly CallSite[]): readonly CallSite[] =>
    [...callPathsTo(sites, { ...projectCallers(code), limits: requestSearchLimits })].map(({ site }) => site);

  const entries = members.flatMap((member) => entriesOfServer(code, member));
  const inside = callsBelowSites(code, entries);
  const stops = [
    ...members.flatMap((member) => stopsOf(code, member)),
    ...supervised.flatMap(({ file, e }) => (e.name === 'terminate_child' && callSiteOf(file, e)) || []),
  ];
  checkCallersOfStarts(code, starts, inside);
  checkNamesAreNotUsedAfterStops(code, [...starts.map(({ site }) => site), ...lookups], inside, stops);
  const [senders, starters] = [callersOf(requests), callersOf(starts.map(({ site }) => site))];
  const given = [...senders, ...starters].flatMap((site) => callsInFunctionsGivenAt(code, site));
  const onItsNode = withHelpers(code, [...entries, ...given], others);
  const restarts = members.flatMap((member) => {
    const own = starts.filter(({ module }) => module === member.server.module);
    const rewrites = own.flatMap((start) => restartRewrites(code, start));
    if (rewrites.length > 0) {
      checkNoReloadIsLost(code, member, own);
      checkNoTestExpectsRestart(project, member);
      checkNoStopIsReset(code, member, own, { isPermanent: wasPermanent(rewrites), lookups });
    }
    checkKeysAreUnique(code, member);
    return rewrites;
  });
  checkAddressesAreUnique(code);
  checkLocalTies(project, moved, onItsNode, others);
  checkMessagesArePortable(code, [...requests, ...starts.map(({ site }) => site)]);

  const listings = listingsOf(project, uses, starts, supervised);
  checkChangesAreNotRepeated(code, sends, onItsNode, listings.local);
  checkStopsAreNotDecidedLocally(code, moved, stops, listings.widened);
  checkNamesAreNotUsedAfterStops(code, listings.widened, inside, stops);
  checkRepliesAreNotKeptLocally(code, moved, requests);
  checkNoLocalServerIsBetween(senders, onItsNode, others);
  checkStartsSetUpNothingLocal(code, moved, starters);
  const generated = members.flatMap((member) => (hasGeneratedKeys(code, member) ? member.server.module : []));
  if (generated.length < members.length) checkRowIdsAreUnique(code);
  const rewrites = [
    ...nameRewrites(uses),
    ...uses.lookups.flatMap(lookupRewrites),
    ...restarts,
    ...starts.flatMap((start) => (generated.includes(start.module) ? [] : openRaceRewrites(code, start, lookups))),
    ...terminationRewrites(supervised),
    ...listings.rewrites,
    ...pidRewrites(code, [...callsBelowSites(code, onItsNode), ...senders, ...callersOf(mended)]),
  ];
  checkUsesOfPids(code, [...uses.lookups, ...starts, ...whereisCallsOf(code, registry)]);
  const edits = editsOf(distinctBy(rewrites, ({ file, range }) => `${file.path} ${range.start} ${range.end}`));
  const label = { title: 'Register it once in the cluster', caveat: caveatOf(project, others, listings.local) };
  return suggestFix(label, ...withoutOwnPath(path, edits));
}
