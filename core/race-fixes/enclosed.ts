/**
 * Finds the writes and blocking calls that an edit puts into a transaction or under a lock. It compares the source before and after, so it
 * works for any candidate.
 */
import { libraryEntryOf } from '../analysis/calls/call-graph';
import { definitionOf, precedes, reachedFrom, resultsOf } from '../analysis/values/data-flow';
import { wholeValueVariables } from '../analysis/values/pattern-matching';
import { branchesMatchingResultOf, isResultUsed, listGivenTo } from '../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, type FunctionClause, functionClauseOf, moduleOf, onceFor, parentOf, textOf } from '../elixir/facts';
import { atomOrTagOf, type Call, calledName, descendants, type Expr, isEnumeration, keywordValue } from '../elixir/ir';
import { serviceClientModules } from '../libraries/functions';
import { isRepoCall } from '../rules/race/analysis/commits';
import { isRaiseThrowOrExit, isTransaction } from '../rules/race/edits/row-lock';
import type { CandidateFile } from './candidate';
import { isTransactionHelper, transactionAround } from './effects';
import { isError, resultKindsOf } from './results';
import { definitionCalled, definitionNamed, fileAt, type RaceProject } from './scene';

export interface ExprSite {
  readonly file: FileFacts;
  readonly e: Expr;
}

/**
 * The newly enclosed expressions, by risk:
 * - `acting`: may write or block.
 * - `aborting`: may fail and abort the transaction, although the code continues.
 * - `undoing`: may raise after a write, which rolls it back.
 * - `slow`: may make the transaction time out.
 */
export type EnclosedRisks = Readonly<Record<'acting' | 'aborting' | 'undoing' | 'slow', readonly ExprSite[]>>;

const blockingCallPattern =
  /^(?:Task|Agent|GenServer|File|Port|:gen_\w+|:global|:e?rpc|:poolboy)\.|\.(?:receive|sleep|cmd|shell|apply|hash_pwd_salt)$/;
const externalEffectPattern = /^(?:sends|sends mail|asks another system|tells all nodes|clears cache|another process|calls a server)$/;
/** Recognizes a write by the function's name, which is all we know of a dependency without an entry in `libraries`, such as PaperTrail. */
const writeCallPattern =
  /^(?!Map|List|Keyword|Kernel|undefined|Ecto\.(?:Changeset|Query)|:ets).*\.(?:insert|update|delete|create|destroy|query)/;

const codeWithoutWhitespace = (file: FileFacts, e: Expr): string => textOf(file, e.range).replace(/\s/g, '');
const clausesIn = (file: FileFacts | undefined): readonly FunctionClause[] => [...new Set(file?.owners.values())];

/**
 * Classifies the code that a candidate newly puts into a transaction or under a lock. `former` is the project before the edit, and `scene`
 * after it. The returned sites refer to `scene`, and may be in called functions in other files.
 */
export function enclosedRisksOf(former: RaceProject, files: readonly CandidateFile[], scene: RaceProject): EnclosedRisks {
  const homes = new Map<Expr, FileFacts>();
  const fileOf = (e: Expr) => homes.get(e) as FileFacts;
  const within = (file: FileFacts, code: Expr) => [...descendants(code)].filter((e) => homes.set(e, file));
  const runBy = onceFor((e: Expr) => bodiesRunBy(scene, fileOf(e), e).flatMap((body) => within(body.file, body.e)));
  const leadsTo = (from: readonly Expr[], holds: (e: Expr) => boolean) => [...reachedFrom(from, runBy)].some(holds);
  const nameOf = (e: Expr) => (e.kind === 'call' && isRepoCall(e) ? `Repo.${e.name}` : calledName(e));
  const writes = (e: Expr) => isTransaction(e) || (runBy(e).length === 0 && writeCallPattern.test(nameOf(e)));
  const waits = (e: Expr) => {
    if (e.kind === 'apply' || (e.kind === 'call' && e.receiver && !isRepoCall(e) && !e.name.startsWith('__'))) return runBy(e).length === 0;
    if (e.kind === 'call' && serviceClientModules.includes(e.module ?? '')) return true;
    const calls = calledName(e);
    return (
      e.kind === 'receive' ||
      blockingCallPattern.test(calls) ||
      (calls !== '' && externalEffectPattern.test(libraryEntryOf(scene.project.code, { calls })?.does ?? ''))
    );
  };

  const changed = files.flatMap(({ path }) => changedClausesIn(fileAt(former, path), fileAt(scene, path)));
  const around = changed.flatMap(({ file, clause }) => within(file, clause));
  const [moved, held] = [changed.flatMap((each) => each.moved), changed.flatMap((each) => each.held)];
  // Skip code that already had its own transaction: its writes behave as before. Its blocking calls still count, through `held`.
  const fresh = [...reachedFrom(moved, (e) => runBy(e).filter((part) => !transactionAround(fileOf(part), part)))];
  const acting = [...fresh.filter((e) => leadsTo([e], writes)), ...[...reachedFrom(held, runBy)].filter((e) => leadsTo([e], waits))];

  const hasConstraint = leadsTo(around, (e) => calledName(e).endsWith('_constraint'));
  const mayAbort = (e: Expr, byRaising: boolean): boolean => {
    if (e.kind !== 'call' || isTransaction(e)) return isTransaction(e);
    if (!writes(e) || scene.isSqlite || atomOrTagOf(keywordValue(e.args.at(-1), 'mode')) === 'savepoint') return false;
    const isGiven = e.args[0] !== undefined && definitionOf(fileOf(e), e.args[0]).kind === 'variable';
    return byRaising || e.name === 'query' || (!/!$|_all$/.test(e.name) && (hasConstraint || isGiven));
  };
  const goesOn = (file: FileFacts, body: Expr, pattern?: Expr) =>
    leadsTo(within(file, body), (e) => writes(e) || (e.kind === 'call' && isRepoCall(e) && e.name !== 'rollback')) ||
    resultsOf(body).some((end) => !passesError(scene, file, end, pattern));
  const aborting = fresh.filter((e) => {
    const file = fileOf(e);
    if (e.kind === 'try')
      return [...e.rescue, ...e.catch].some(({ body }) => goesOn(file, body)) && leadsTo(within(file, e.body), (x) => mayAbort(x, true));
    if (e.kind === 'capture')
      return listGivenTo(file, e) && !e.name.endsWith('!') && (writes(e) || leadsTo([e], (x) => mayAbort(x, false)));
    if (e.kind !== 'call' || !leadsTo([e], (x) => mayAbort(x, false))) return false;
    const mayFail = e.name === 'query' || resultKindsOf(scene, file, e).some(isError);
    return mayFail && (dropsResult(file, e) || errorBranchesOf(scene, file, e).some((each) => goesOn(each.file, each.body, each.pattern)));
  });
  const written = fresh.filter((e) => leadsTo([e], writes));
  const onFailure = written.flatMap((e) => (e.kind === 'call' ? errorBranchesOf(scene, fileOf(e), e) : []));
  const asserts = (e: Expr) => e.kind === 'match' && e.pattern.kind === 'atom' && !leadsTo([e.value], (x) => writes(x) || waits(x));
  const refuses = (e: Expr) => asserts(e) || (isRaiseThrowOrExit(e) && !onFailure.some(({ body }) => resultsOf(body).includes(e)));
  const follows = (e: Expr, write: Expr) => e !== write && fileOf(e) === fileOf(write) && precedes(fileOf(e), write, e);
  const repeatsBoth = (e: Expr) => isEnumeration(e) && [writes, refuses].every((holds) => leadsTo(within(fileOf(e), e), holds));
  const undoing = fresh.filter((e) => repeatsBoth(e) || (leadsTo([e], refuses) && written.some((write) => follows(e, write))));
  const slow = fresh.filter((e) => waits(e) || (isEnumeration(e) && leadsTo(within(fileOf(e), e), writes)));
  const sites = (all: readonly Expr[]) => [...new Set(all)].map((e) => ({ file: fileOf(e), e }));
  const isWritten = (e: Expr) => functionClauseOf(fileOf(e), e)?.def.kind !== 'defdelegate';
  return { acting: sites(acting.filter(isWritten)), aborting: sites(aborting), undoing: sites(undoing), slow: sites(slow) };
}

/**
 * Returns the function clauses that an edit changes. `held` lists a clause's expressions inside a transaction, or all of them if it only
 * takes a lock. `moved` lists those that are newly inside a transaction.
 */
function changedClausesIn(before: FileFacts | undefined, file: FileFacts | undefined) {
  if (!before || !file) return [];
  const missingIn = (other: FileFacts, own: FileFacts) => {
    const kept = new Set(clausesIn(other).map(({ clause }) => codeWithoutWhitespace(other, clause)));
    return clausesIn(own).filter(({ clause, def }) => !kept.has(codeWithoutWhitespace(own, clause)) && !isTransactionHelper(def.name));
  };
  const enclosedIn = (own: FileFacts, clause: FunctionClause) => [...descendants(clause.clause)].filter((e) => transactionAround(own, e));
  const replaced = missingIn(file, before);
  return missingIn(before, file).map((own) => {
    const earlier = replaced.filter(({ def }) => def.name === own.def.name).flatMap((clause) => enclosedIn(before, clause));
    const known = new Set(earlier.map((e) => codeWithoutWhitespace(before, e)));
    const enclosed = enclosedIn(file, own);
    const locks = enclosed.length === 0 && /\block(?:_row!)?[(:]|advisory_xact/.test(textOf(file, own.clause.range));
    const moved = enclosed.filter((e) => !known.has(codeWithoutWhitespace(file, e)));
    return { file, clause: own.clause, held: locks ? [...descendants(own.clause)] : enclosed, moved };
  });
}

/** The bodies that a call can run: of a function, of a closure in a variable, or of the module's own server. */
function bodiesRunBy(scene: RaceProject, file: FileFacts, e: Expr): readonly ExprSite[] {
  if (e.kind === 'apply') return [definitionOf(file, e.fun)].flatMap((fun) => (fun.kind === 'fn' ? { file, e: fun } : []));
  if (e.kind !== 'capture' && (e.kind !== 'call' || isRepoCall(e) || isTransactionHelper(e.name))) return [];
  const isRequest = calledName(e) === 'GenServer.call';
  const callee = isRequest ? definitionNamed(scene, moduleOf(file, e)?.name, 'handle_call', 3) : definitionCalled(scene, e);
  if (!callee || callee.def.kind.startsWith('defmacro')) return [];
  const given = e.kind === 'call' ? e.args : [];
  const args = isRequest ? given.slice(1, 2) : given.filter(() => given.length === callee.def.arity);
  const mayMatch = (pattern: Expr, at: number) => new Set([pattern, args[at]].flatMap((each) => atomOrTagOf(each) ?? [])).size < 2;
  return callee.def.clauses.flatMap(({ clause }) => (clause.patterns.every(mayMatch) ? { file: callee.file, e: clause.body } : []));
}

/** Whether a branch ends with an error tuple, a rollback or an exception. Anything else would commit the aborted transaction. */
function passesError(scene: RaceProject, file: FileFacts, end: Expr, pattern?: Expr): boolean {
  if (end.kind === 'tuple' && atomOrTagOf(end) === 'halt') return passesError(scene, file, end.items.at(-1) as Expr, pattern);
  if (end.kind === 'variable') return wholeValueVariables(pattern).some(({ name }) => name === end.name);
  return end.kind !== 'atom' && resultKindsOf(scene, file, end).every(isError);
}

/** The clauses that get the call's error: of a `case` or `with`, or of a function that the result is passed to. */
function errorBranchesOf(scene: RaceProject, file: FileFacts, call: Call) {
  const tagsOf = (e: Expr): readonly string[] =>
    e.kind === 'match' ? [e.pattern, e.value].flatMap(tagsOf) : [atomOrTagOf(e) ?? []].flat();
  const taker = parentOf(file, call);
  const callee = taker?.kind === 'call' && taker.args[0] === call ? definitionCalled(scene, taker) : undefined;
  const heads = callee?.def.clauses.map(({ clause: { patterns, body } }) => ({ file: callee.file, pattern: patterns[0] as Expr, body }));
  const branches = heads ?? branchesMatchingResultOf(file, call).map((branch) => ({ ...branch, file }));
  const named = branches.filter(({ pattern }) => tagsOf(pattern).includes('error'));
  return named.length > 0 ? named : branches.filter(({ pattern }) => tagsOf(pattern).length === 0);
}

/** Whether the call's result is unused, only tested, or returned from a loop body, so that an error does not stop the code. */
function dropsResult(file: FileFacts, call: Call): boolean {
  const [round, loop] = [...ancestorsOf(file, call)].filter((e) => e.kind === 'fn' || e.kind === 'for' || e.kind === 'call');
  if (round?.kind === 'call' && /^(?:match\?|elem)$/.test(round.name)) return true;
  const bodies = round?.kind === 'fn' && loop && isEnumeration(loop) ? round.clauses.map(({ body }) => body) : [];
  return !isResultUsed(file, call) || (round?.kind === 'for' ? [round.body] : bodies).flatMap(resultsOf).includes(call);
}
