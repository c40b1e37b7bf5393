/** Lets the loser of two simultaneous opens use the winner's process. Across nodes, that race is the usual case. */

import { type CallSite, callSiteOf, libraryEntryOf, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { requestSearchLimits } from '../../../../analysis/servers/server-calls';
import { callPathsTo, projectCallers } from '../../../../analysis/solver/call-paths';
import { alreadyStartedResult, outcomesAcrossFiles } from '../../../../analysis/solver/outcomes';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { branchesOf, dependenciesOf, resultsOf } from '../../../../analysis/values/data-flow';
import { isLogged } from '../../../../analysis/values/logging';
import { usesOfValue } from '../../../../analysis/values/result-branches';
import { ancestorsOf, firstFound, parentOf } from '../../../../elixir/facts';
import { atomOrTagOf, type Call, callsBelow, type Expr, hasPart, isAtom } from '../../../../elixir/ir';
import { assignmentCode, doBlock } from '../../../../lint/edits/code';
import { freshName } from '../../../../lint/edits/names';
import { isOneOf } from '../../../../text/one-of';
import { contains } from '../../../../text/positions';
import { type At, callAt, Obstacle } from './obstacle';
import { type CodeAt, type Rewrite, rewrite } from './rewrite';
import { callsBefore, callsBelowSites, siteKeyOf } from './server-code';
import type { Start } from './starts';

/**
 * Only a start behind a check changes. Any other start already gets `:already_started` for a running process, and its callers may rely on
 * that to say that a name is taken.
 */
export function openRaceRewrites(code: Code, start: Start, lookups: readonly CallSite[]): readonly Rewrite[] {
  const outcomes = outcomesAcrossFiles(code, start.file, start.e, alreadyStartedResult).map(({ kind }) => kind);
  const isHandled = outcomes.includes('named') && outcomes.every((kind) => kind === 'named' || kind === 'returned');
  if (isHandled || outcomes.length === 0) return [];
  const keys = new Set(lookups.map(siteKeyOf));
  const stopAt = (site: CallSite) => (roleOf(site.function.path) === 'production' ? isBehindCheck(code, site, keys) || undefined : false);
  return [...callPathsTo([start.site], { ...projectCallers(code), stopAt, limits: requestSearchLimits })].flatMap(({ site, path, end }) => {
    if (end !== 'found') return [];
    const [opening, ...below] = path.map((each) => callAt(code, each));
    const branches = opening && branchesAt(opening);
    const isPassedOn = below.every((each) => each && usesOfValue(each.file, each.e).every(({ kind }) => kind === 'returned'));
    const isSameForBoth = branches?.otherResults.every(isSuccess) && !namesStarter(branches.own, branches.otherResults);
    if (opening && branches && isSameForBoth && isPassedOn && !doesMoreAfter(opening, branches.own)) return acceptWinner(opening);
    if (branches?.otherResults.length && branches.otherResults.every(isError) && !outcomes.includes('unmatched')) return [];
    throw new Obstacle(placeOf(site), 'Another node may start the process first. Handle `{:error, {:already_started, pid}}` here.');
  });
}

/** A server that starts the processes, or a table that lists them, knows only those of its own node. */
function isBehindCheck(code: Code, site: CallSite, lookups: ReadonlySet<string>): boolean {
  const call = callAt(code, site);
  if (!call || /^handle_(?:call|cast)$/.test(site.function.name)) return true;
  const { file, e } = call;
  const isLookup = (each: CallSite): boolean =>
    lookups.has(siteKeyOf(each)) || stepAt(each).calls === 'GenServer.whereis' || stepAt(each).under.includes('catch');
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

/** The pid in the error is `:undefined` if the winner has exited already. */
function acceptWinner(opening: At<Call>): Rewrite {
  const { file, e } = opening;
  const clauses = '{:error, {:already_started, pid}} when is_pid(pid) -> {:ok, pid}\nresult -> result';
  const accepting = (codeAt: CodeAt): string => doBlock(`case ${codeAt(e)}`, clauses);
  const parent = parentOf(file, e);
  if (parent?.kind === 'match') return rewrite({ file, e: parent }, (codeAt) => assignmentCode(codeAt(parent.pattern), accepting(codeAt)));
  if (parent?.kind !== 'case' || parent.subject !== e) return rewrite(opening, accepting);
  const started = freshName(file, e, 'started');
  const head = { ...parent, range: { start: parent.range.start, end: e.range.end } };
  return rewrite({ file, e: head }, (codeAt) => `${assignmentCode(started, accepting(codeAt))}\n\ncase ${started}`);
}
