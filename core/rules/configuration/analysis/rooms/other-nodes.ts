/** Checks that no node acts on a shared room as if it were still its own. */

import { type CallSite, callSiteOf, callSitesInFunction, stepAt } from '../../../../analysis/calls/call-graph';
import { isInRequest, requestsReaching } from '../../../../analysis/servers/server-calls';
import { clauseKeyOf } from '../../../../analysis/solver/call-paths';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import type { Summary } from '../../../../analysis/summaries/summary';
import { conditionsOf } from '../../../../analysis/values/control-dependence';
import { dependenciesOf, resultsOf } from '../../../../analysis/values/data-flow';
import { ancestorPairsOf, functionClauseOf } from '../../../../elixir/facts';
import { containsAtom, type Expr, hasPart } from '../../../../elixir/ir';
import { laggingCalls, pageCalls } from '../../../../libraries/any-node';
import { knownBehaviours } from '../../../../libraries/functions';
import { isOneOf } from '../../../../text/one-of';
import type { Place } from '../../../../text/positions';
import { functionsRunAt } from './called-names';
import { finalUsesOf } from './holders';
import { anyNodeTest, causeAt, isKnownLocal } from './local-ties';
import { acceptsWinner } from './open-race';
import { narrowedTo, type Rooms } from './rooms';
import { callsBefore, callsBelowSites, isAmong, isRunByName, pathsTo, sitesOf } from './server-code';
import { stopsOf } from './stops';
import { takenTagOf } from './taken-keys';
import { type At, callAt, placeAt, possibleTie, type Tie, tie } from './tie';
import { reportsLocalExit } from './watchers';

export function* otherNodeTies(rooms: Rooms): Iterable<Tie> {
  const worksOnAnyNode = anyNodeTest(rooms);
  const mayBeLocal = (site: CallSite): boolean =>
    ![pageCalls, laggingCalls].some((calls) => calls.test(stepAt(site).calls)) && !worksOnAnyNode(site);
  const stops = stopsOf(rooms);
  yield* startsByEachNode(rooms);
  const changes = rooms.sends.flatMap(({ site, changesState }) => (changesState ? site : []));
  for (const line of [...runByEachNode(rooms, changes, (path) => reportsLocalExit(rooms, path)), ...runByEachNode(rooms, stops)])
    yield {
      ...line,
      message: 'Move this into the shared process or run it on one node, since each node would change or stop the same process.',
    };
  yield* serversBetween(rooms, stops);
  yield* localReadsBeforeStops(rooms, stops, mayBeLocal);
  yield* localLocks(rooms, mayBeLocal);
  yield* repliesKeptLocally(rooms, mayBeLocal);
  yield* localSetUp(rooms, mayBeLocal);
}

/** Only one node gets the key. The others must go on, and start the room again after that node has stopped. */
function* startsByEachNode(rooms: Rooms): Iterable<Tie> {
  const { code, starts, sends } = rooms;
  const pagesReaching = (sites: readonly CallSite[]): ReadonlySet<string> =>
    new Set(pathsTo(code, sites).flatMap(({ site }) => (isInRequest(code, site) ? site.function.module : [])));
  for (const start of starts) {
    const lines = runByEachNode(rooms, [start]);
    if (lines.length === 0) continue;
    const opening = pagesReaching(starts);
    const advice =
      opening.size === 0 || !pagesReaching(sends.map(({ call }) => call)).isSubsetOf(opening)
        ? 'Start this on demand, since each node runs this start, only one gets the key, and no other takes over when that node stops.'
        : !acceptsWinner(rooms, start) &&
          `Accept \`:${takenTagOf(narrowedTo(rooms, start))}\` where this starts the process, since each node runs this start and only one gets the key.`;
    if (advice) yield* lines.map((line) => ({ ...line, message: advice }));
  }
}

/**
 * Returns the calls from which each node reaches one of `sites` by itself: all but those of a request, of a room, and of code that nothing
 * runs. A sweep over a listing of its own node is right.
 */
function runByEachNode(
  { code, members, entries, registryCalls, supervisorCalls }: Rooms,
  sites: readonly CallSite[],
  isOfOneNode = (_path: readonly CallSite[]) => false,
): readonly (Place & Pick<Tie, 'isUncertain'>)[] {
  const isOfRoom = isAmong(entries.filter((site) => site.function.behaviour));
  const listings = [...registryCalls, ...supervisorCalls].filter(
    ({ e }) => /^(?:Registry|\w*Supervisor)$/.test(e.module ?? '') && /^(?:select|match|which_children)$/.test(e.name),
  );
  const isListing = isAmong(sitesOf(listings));
  const stopAt = (site: CallSite): boolean | undefined => {
    const { name, behaviour } = site.function;
    if (isInRequest(code, site) || isOfRoom(site) || callsBefore(code, site).some(isListing)) return false;
    if (/^handle_(?:call|cast)$/.test(name)) return undefined;
    return (behaviour !== undefined && !knownBehaviours.get(behaviour)?.per) || /^(?:|start_link|child_spec)$/.test(name) || undefined;
  };
  // The line to change is the last on the way that is neither the room's client nor shared with a request.
  const isOwnLine = (site: CallSite): boolean =>
    !members.some(({ server }) => server.module === site.function.module) && requestsReaching(code, [site]).length === 0;
  return pathsTo(code, sites, stopAt)
    .filter(({ path }) => !isOfOneNode(path))
    .flatMap(({ site, end, path }) => {
      const isCertain = end === 'found' || (end === 'uncalled' && isRunByName(code, site.function));
      if (!isCertain && !(end === 'uncalled' && mayBeCallback(code, site.function))) return [];
      const line = path.findLast(isOwnLine) ?? site;
      // Warnings are off in a module of seeds, so its caller is reported too.
      return (roleOf(line.function.path) === 'production' ? [line] : [line, site]).map((each) => ({
        ...placeAt(each),
        isUncertain: !isCertain,
      }));
    });
}

/** `handle_event/3` is that of a page, whichever library defines it. */
const mayBeCallback = (code: Code, { module, name, arity }: Summary): boolean =>
  name.startsWith('handle_') && !(name === 'handle_event' && arity === 3) && code.moduleNamed(module)?.hasUnknownCallbacks === true;

/** A server with a local name may be a cache or a lock that kept its own node's copy in order. One that only sets up new rooms is not. */
function serversBetween({ code, senders, starters, entries, others }: Rooms, stops: readonly CallSite[]): readonly Tie[] {
  const [isOfRoom, starting] = [isAmong(entries), new Set(starters.map(clauseKeyOf))];
  const isLocalServer = ({ module, name }: Summary): boolean =>
    /^handle_(?:call|cast)$/.test(name) && others.some((other) => other.server.module === module && other.name.kind !== 'other');
  return [...senders.filter((site) => !starting.has(clauseKeyOf(site))), ...pathsTo(code, stops).map(({ site }) => site)]
    .filter((site) => isLocalServer(site.function) && !isOfRoom(site))
    .map((site) => ({
      ...possibleTie(site, 'Check that this server need not be the only way to the shared process, since each node has its own.'),
      cause: site.function.module,
    }));
}

/** Returns the calls in a function whose results the expressions depend on. */
const callsBehind = ({ file }: At, values: readonly Expr[]): readonly CallSite[] =>
  values.flatMap((value) => [...dependenciesOf(file, value)]).flatMap((e) => (e.kind === 'call' && callSiteOf(file, e)) || []);

const conditionsAround = ({ file, e }: At): readonly Expr[] => conditionsOf(file, e).map(([condition]) => condition);

/** A node that sees no more users would stop the room for those of all nodes. */
function localReadsBeforeStops({ code }: Rooms, stops: readonly CallSite[], mayBeLocal: (site: CallSite) => boolean): readonly Tie[] {
  const isLocalRead = (site: CallSite): boolean => laggingCalls.test(stepAt(site).calls) || mayBeLocal(site);
  return pathsTo(code, stops, (site) => isInRequest(code, site) || undefined).flatMap(({ site }) => {
    const call = callAt(code, site);
    // The clauses of the callee may branch on an argument.
    const branching = functionsRunAt(code, site).some(({ heads }) => heads.length > 1) ? (call?.e.args ?? []) : [];
    const deciding = call ? callsBehind(call, [...conditionsAround(call), ...branching]) : [];
    const readsAt = (each: CallSite) => callsBelowSites(code, [each]).filter(isLocalRead);
    const known = deciding.find((each) => readsAt(each).some((read) => isKnownLocal(code, read)));
    const read = known ?? deciding.find((each) => readsAt(each).length > 0);
    const message = 'Let the shared process decide when it stops, since this may see only one node and the stop affects the users of all.';
    return read ? { ...tie(read, message), isUncertain: !known } : [];
  });
}

/** A library that runs a request for its caller may be a lock or a cache of one node. */
function localLocks({ code, senders }: Rooms, mayBeLocal: (site: CallSite) => boolean): readonly Tie[] {
  return senders
    .flatMap((site) => callAt(code, site) ?? [])
    .flatMap(({ file, e }) =>
      [...ancestorPairsOf(file, e)].flatMap(
        ([above, below]) => (above.kind === 'call' && below.kind === 'fn' && callSiteOf(file, above)) || [],
      ),
    )
    .filter(mayBeLocal)
    .map((site) => ({
      ...tie(site, 'Use a lock or cache that all nodes share, since this one does not hold back requests from other nodes.'),
      isUncertain: !isKnownLocal(code, site),
    }));
}

function* repliesKeptLocally(rooms: Rooms, mayBeLocal: (site: CallSite) => boolean): Iterable<Tie> {
  const { code, sends } = rooms;
  const replies = sends.flatMap(({ call }) => (/\.(?:call|get\w*)$/.test(stepAt(call).calls) && callAt(code, call)) || []);
  for (const { file, by, path } of finalUsesOf(
    code,
    replies.map((call) => ({ ...call, path: [] })),
  )) {
    const site = by?.kind === 'call' && !path.includes('result') ? callSiteOf(file, by) : undefined;
    if (site && roleOf(file.path) === 'production' && mayBeLocal(site))
      yield {
        ...tie(site, 'Check that this does not keep the reply on one node, where it would miss what other nodes change.'),
        cause: causeAt(rooms, site),
        isUncertain: !isKnownLocal(code, site),
      };
  }
}

/** What goes with a start happened on every node, and now happens on one. */
function* localSetUp(rooms: Rooms, mayBeLocal: (site: CallSite) => boolean): Iterable<Tie> {
  const { code, starts, starters, registryCalls } = rooms;
  const [isStart, isOnPath, isOfRegistry] = [isAmong(starts), isAmong(starters), isAmong(sitesOf(registryCalls))];
  const isLookup = (site: CallSite): boolean => isOfRegistry(site) || stepAt(site).calls === 'GenServer.whereis';
  for (const { site, path } of pathsTo(code, starts)) {
    const call = callAt(code, site);
    if (!call) continue;
    const tellsIfNew = !path.slice(1).some((below) => hidesWhoStarted(code, below));
    const isAboutStart = (each: CallSite): boolean => (isOnPath(each) ? tellsIfNew : callsBelowSites(code, [each]).some(isLookup));
    const isInput = isAmong(callsBehind(call, [...call.e.args, ...conditionsAround(call)]));
    for (const each of callSitesInFunction(site.function)) {
      const beside = stepAt(each).clause === stepAt(site).clause && !isOnPath(each) && !isInput(each) ? callAt(code, each) : undefined;
      if (!beside || !(isStart(site) || callsBehind(beside, conditionsAround(beside)).some(isAboutStart))) continue;
      const local = callsBelowSites(code, [each]).find(mayBeLocal);
      if (local)
        yield {
          ...tie(each, 'Check that no other node needs what this sets up or reads, since only one node starts the process.'),
          cause: causeAt(rooms, local),
          isUncertain: !isKnownLocal(code, local),
        };
    }
  }
}

/** Whether the function around the call has the same result for a process that it starts and one that runs already. */
function hidesWhoStarted(code: Code, site: CallSite): boolean {
  const call = callAt(code, site);
  const clause = call && functionClauseOf(call.file, call.e)?.clause;
  if (!clause) return false;
  const findsRunning =
    containsAtom(clause, 'already_started') || callsBefore(code, site).some((each) => /\.(?:lookup|whereis)$/.test(stepAt(each).calls));
  const isMark = (e: Expr): boolean => e.kind === 'atom' && !isOneOf(e.value, 'ok', 'error', 'nil');
  const results = resultsOf(clause.body).filter((result) => result.kind !== 'call');
  return findsRunning && !results.some((result) => hasPart(result, isMark));
}
