/** Lets the loser of two simultaneous opens use the winner's process. Across nodes, that race is the usual case. */

import { type CallSite, callSitesInFunction, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { requestSearchLimits } from '../../../../analysis/servers/server-calls';
import { callPathsTo, projectCallers } from '../../../../analysis/solver/call-paths';
import { alreadyStartedResult, outcomesAcrossFiles } from '../../../../analysis/solver/outcomes';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { branchesOf, resultsOf } from '../../../../analysis/values/data-flow';
import { isLogged } from '../../../../analysis/values/logging';
import { usesOfValue } from '../../../../analysis/values/result-branches';
import { ancestorPairsOf, parentOf } from '../../../../elixir/facts';
import { atomOrTagOf, type Call, callsBelow, type Expr, isAtom } from '../../../../elixir/ir';
import { assignmentCode, doBlock } from '../../../../lint/edits/code';
import { freshName } from '../../../../lint/edits/names';
import { contains } from '../../../../text/positions';
import { type At, callAt, Obstacle } from './obstacle';
import { type CodeAt, type Rewrite, rewrite } from './rewrite';
import { callsBelowSites, siteKeyOf } from './server-code';
import type { Start } from './starts';

/**
 * Only a start behind a lookup changes. Any other start already gets `:already_started` for a running process, and its callers may rely on
 * that to say that a name is taken.
 */
export function openRaceRewrites(code: Code, start: Start, lookups: readonly CallSite[]): readonly Rewrite[] {
  const keys = new Set(lookups.map(siteKeyOf));
  const looksUp = (site: CallSite): boolean =>
    callsBelowSites(code, [site]).some((each) => keys.has(siteKeyOf(each)) || stepAt(each).calls === 'GenServer.whereis');
  const isBefore = (each: CallSite, site: CallSite): boolean => each.at < site.at && stepAt(each).clause === stepAt(site).clause;
  const isBehindLookup = (site: CallSite): boolean =>
    callSitesInFunction(site.function).some((each) => isBefore(each, site) && looksUp(each));
  const stopAt = (site: CallSite) => (roleOf(site.function.path) === 'production' ? isBehindLookup(site) || undefined : false);
  return [...callPathsTo([start.site], { ...projectCallers(code), stopAt, limits: requestSearchLimits })].flatMap(({ path, end }) => {
    if (end !== 'found') return [];
    const [opening, ...below] = path.map((site) => callAt(code, site));
    const outcomes = outcomesAcrossFiles(code, start.file, start.e, alreadyStartedResult);
    const uses = outcomes.filter(({ kind }) => kind !== 'returned');
    if (outcomes.length === 0 || (uses.length > 0 && uses.every(({ kind }) => kind === 'named'))) return [];
    const isPassedOn = below.every((each) => each && usesOfValue(each.file, each.e).every(({ kind }) => kind === 'returned'));
    if (opening && isPassedOn && treatsBothAlike(opening)) return acceptWinner(opening);
    if (outcomes.some(({ kind }) => kind === 'unmatched'))
      throw new Obstacle(
        placeOf(path[0] as CallSite),
        'This crashes if another node starts the process first. Handle `:already_started` here.',
      );
    return [];
  });
}

/** Whether finding the process is a success too, and nothing follows the start that only its starter may do. */
function treatsBothAlike({ file, e }: At<Call>): boolean {
  const [branching] =
    [...ancestorPairsOf(file, e)].find(([above, below]) => branchesOf(above).some((body) => contains(below.range, body.range))) ?? [];
  const [own, ...others] = [...(branching ? branchesOf(branching) : [])].sort(
    (a, b) => Number(contains(b.range, e.range)) - Number(contains(a.range, e.range)),
  );
  if (!own || branching?.kind === 'with') return false;
  const isSuccess = (result: Expr): boolean => atomOrTagOf(result) === 'ok' || result.kind === 'variable' || isAtom(result, 'nil');
  const doesMore = callsBelow(own).some((call) => call.range.start >= e.range.end && !isLogged(file, call));
  return !doesMore && others.flatMap(resultsOf).every(isSuccess);
}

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
