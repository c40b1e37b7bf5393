/** Checks that the loser of two simultaneous opens uses the winner's process. Across nodes, that race is the usual case. */

import { type CallSite, callSiteOf, libraryEntryOf, stepAt } from '../../../../analysis/calls/call-graph';
import { outcomesAcrossFiles, outcomesOf } from '../../../../analysis/solver/outcomes';
import { branchesOf, dependenciesOf, resultsOf } from '../../../../analysis/values/data-flow';
import { isLogged } from '../../../../analysis/values/logging';
import { usesOfValue } from '../../../../analysis/values/result-branches';
import { ancestorsOf, firstFound } from '../../../../elixir/facts';
import { atomOrTagOf, callsBelow, type Expr, hasPart, isAtom } from '../../../../elixir/ir';
import { isOneOf } from '../../../../text/one-of';
import { contains } from '../../../../text/positions';
import { hasGeneratedKeys } from './keys';
import { lookupsOf, narrowedTo, type Rooms } from './rooms';
import { callsBefore, callsBelowSites, isAmong, pathsTo, sitesOf } from './server-code';
import { takenTagOf } from './taken-keys';
import { type At, callAt, keyAt, type Tie, tie } from './tie';

/**
 * Only a start behind a check matters. Any other start already gets `:already_started` for a running process, and its callers may rely on
 * that to say that a name is taken.
 */
export const openRaceTies = (rooms: Rooms): readonly Tie[] =>
  rooms.starts.flatMap((start) => [...racesAt(narrowedTo(rooms, start), start)]);

function* racesAt(rooms: Rooms, start: CallSite): Iterable<Tie> {
  const { code, members } = rooms;
  if (members.every((member) => hasGeneratedKeys(code, member))) return;
  const tag = takenTagOf(rooms);
  const isLookup = isAmong(sitesOf(lookupsOf(rooms)));
  for (const { site, path, end } of pathsTo(code, [start], (each) => isBehindCheck(rooms, each, isLookup) || undefined)) {
    const [opening, ...below] = end === 'found' ? path.map((each) => callAt(code, each)) : [];
    if (!opening) continue;
    const isPassedOn = below.every((each) => each && usesOfValue(each.file, each.e).every(({ kind }) => kind === 'returned'));
    const { file, e } = (isPassedOn ? undefined : below.at(-1)) ?? opening;
    const outcomes = outcomesAcrossFiles(code, file, e, { shape: ['error', [tag, undefined]], tag }).map(({ kind }) => kind);
    const branches = branchesAt(opening);
    const isForStarter = branches && (namesStarter(branches.own, branches.otherResults) || doesMoreAfter(opening, branches.own));
    const isIgnored = outcomes.length === 0 && !isForStarter;
    const isRefused = branches?.otherResults.length && branches.otherResults.every(isError);
    if (isIgnored || ((outcomes.includes('named') || isRefused) && !outcomes.includes('unmatched'))) continue;
    const isSameForBoth = branches?.otherResults.every(isSuccess) && !isForStarter && isPassedOn;
    yield tie(
      site,
      `Handle \`{:error, {:${tag}, pid}}\` here, since another node may start the process first.`,
      isSameForBoth && tag === 'already_started' ? 'accept' : undefined,
    );
  }
}

/** Whether a start succeeds if the process runs already, or will after the edit. */
export function acceptsWinner(rooms: Rooms, start: CallSite): boolean {
  const [call, tag] = [callAt(rooms.code, start), takenTagOf(narrowedTo(rooms, start))];
  const outcomes = call ? outcomesOf(call.file, call.e, { shape: ['error', [tag, undefined]], tag }) : [];
  return (
    (outcomes.length > 0 &&
      outcomes.every(({ kind, branch }) => kind === 'named' && branch?.body && resultsOf(branch.body).every(isSuccess))) ||
    openRaceTies(rooms).some((each) => each.cure === 'accept' && keyAt(each) === keyAt(start))
  );
}

/** A server that starts the processes, or a table that lists them, knows only those of its own node. */
function isBehindCheck({ code, servers }: Rooms, site: CallSite, isOfRegistry: (site: CallSite) => boolean): boolean {
  const call = callAt(code, site);
  const isInRoom = servers.some(({ server }) => server.module === site.function.module);
  if (!call || (/^handle_(?:call|cast)$/.test(site.function.name) && !isInRoom)) return true;
  const { file, e } = call;
  const isLookup = (each: CallSite): boolean =>
    isOfRegistry(each) || stepAt(each).calls === 'GenServer.whereis' || stepAt(each).under.includes('catch');
  const readsList = (each: CallSite): boolean =>
    libraryEntryOf(code, stepAt(each))?.does === 'reads cache' || /^Agent\.get|^GenServer\.call|_children$/.test(stepAt(each).calls);
  if ([...ancestorsOf(file, e)].some(({ kind }) => isOneOf(kind, 'if', 'case', 'cond', 'with', 'try', 'binary')))
    return callsBefore(code, site).some((each) => isLookup(each) || (readsList(each) && branchesAt(call) !== undefined));
  // The callee's clauses may branch on the result of a lookup.
  const inputs = [...dependenciesOf(file, e)].flatMap((input) => (input.kind === 'call' && input !== e && callSiteOf(file, input)) || []);
  return callsBelowSites(code, inputs).some(isLookup);
}

/** Returns the innermost branch of an `if`, `case` or `cond` that holds the call, and the results of the other branches. */
function branchesAt({ file, e }: At): { readonly own: Expr; readonly otherResults: readonly Expr[] } | undefined {
  return firstFound(ancestorsOf(file, e), (above) => {
    const branches = above.kind === 'with' ? [] : branchesOf(above);
    const own = branches.find(({ range }) => contains(range, e.range));
    return own && { own, otherResults: branches.filter((each) => each !== own).flatMap(resultsOf) };
  });
}

const isSuccess = (result: Expr): boolean => atomOrTagOf(result) === 'ok' || result.kind === 'variable' || isAtom(result, 'nil');
const isError = (result: Expr): boolean => atomOrTagOf(result) === 'error';

/** Whether the branch of the start has a result such as `{:ok, :created}`, which the loser must not get. */
function namesStarter(own: Expr, otherResults: readonly Expr[]): boolean {
  const isMark = (e: Expr): boolean =>
    e.kind === 'atom' && e.value !== 'ok' && !otherResults.some((other) => hasPart(other, (part) => isAtom(part, e.value)));
  return resultsOf(own).some((result) => result.kind !== 'call' && result.kind !== 'match' && !isError(result) && hasPart(result, isMark));
}

/** What follows a start, such as dealing the cards, may be for its starter alone. */
const doesMoreAfter = ({ file, e }: At, branch: Expr): boolean =>
  callsBelow(branch).some((call) => call.range.end > e.range.end && !isLogged(file, call));
