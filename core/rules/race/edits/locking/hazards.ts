/** Finds what can go wrong when code moves into a transaction or under a lock. */
import { libraryEntryOf } from '../../../../analysis/calls/call-graph';
import { isInTask } from '../../../../analysis/processes/entry-points';
import { isRepoCall } from '../../../../analysis/stores/store-calls';
import { definitionOf, precedes, reachedFrom, resultsOf } from '../../../../analysis/values/data-flow';
import { wholeValueVariables } from '../../../../analysis/values/pattern-matching';
import { branchesMatchingResultOf, isResultUsed, listGivenTo } from '../../../../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, functionClauseOf, moduleOf, onceFor, parentOf } from '../../../../elixir/facts';
import {
  atomOrTagOf,
  type Call,
  calledName,
  descendants,
  type Expr,
  isEnumeration,
  keywordValue,
  stringValue,
} from '../../../../elixir/ir';
import { serviceClientModules } from '../../../../libraries/functions';
import { isOneOf } from '../../../../text/one-of';
import { contains } from '../../../../text/positions';
import { transactionOf } from '../../analysis/commits';
import { isUnconstrainedWrite } from './constraints';
import {
  callsTransactionHelper,
  isRaiseThrowOrExit,
  isSlowCall,
  isTransaction,
  transactionAround,
  transactionHelperNames,
} from './effects';
import { isError, resultKindsOf } from './results';
import { definitionCalled, definitionNamed, type EditScope } from './scope';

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

const blockingCallPattern = /^(?:Task|Agent|GenServer|File|Port|:gen_\w+|:global|:e?rpc|:poolboy)\.|\.(?:receive|sleep|cmd|shell|apply)$/;
const externalEffectPattern = /^(?:sends|sends mail|asks another system|tells all nodes|clears cache|another process|calls a server)$/;
/** Recognizes a write by the function's name, which is all we know of a dependency without an entry in `libraries`, such as PaperTrail. */
const writeCallPattern =
  /^(?!Map|List|Keyword|Kernel|undefined|Ecto\.(?:Changeset|Query)|:ets).*\.(?:insert|update|delete|create|destroy|query)/;

/** Follows calls from the expressions that were given to `within`, and classifies what it finds. */
function createWalk(scene: EditScope) {
  const homes = new Map<Expr, FileFacts>();
  const fileOf = (e: Expr) => homes.get(e) as FileFacts;
  const within = (file: FileFacts, code: Expr) => [...descendants(code)].filter((e) => homes.set(e, file));
  const runBy = onceFor((e: Expr) => bodiesRunBy(scene, fileOf(e), e).flatMap((body) => within(body.file, body.e)));
  const leadsTo = (from: readonly Expr[], holds: (e: Expr) => boolean) => [...reachedFrom(from, runBy)].some(holds);
  const writes = (e: Expr) => {
    // A repo's own `insert` counts even if its body shows no write, since an override writes through `super`.
    if (e.kind === 'call' && isRepoCall(e)) return isTransaction(e) || writeCallPattern.test(`Repo.${e.name}`);
    return runBy(e).length === 0 && writeCallPattern.test(calledName(e));
  };
  const waits = (e: Expr) => {
    if (e.kind === 'apply' || (e.kind === 'call' && e.receiver && !isRepoCall(e) && !e.name.startsWith('__'))) return runBy(e).length === 0;
    if (e.kind === 'call' && serviceClientModules.includes(e.module ?? '')) return true;
    const calls = calledName(e);
    return (
      e.kind === 'receive' ||
      isSlowCall(scene, e) ||
      blockingCallPattern.test(calls) ||
      (calls !== '' && externalEffectPattern.test(libraryEntryOf(scene.project.code, { calls })?.does ?? ''))
    );
  };

  return { fileOf, within, runBy, leadsTo, writes, waits };
}

/** `held` are a clause's expressions under a lock or in a transaction. `moved` are those that were in no transaction before. */
interface EnclosingClause {
  readonly file: FileFacts;
  readonly clause: Expr;
  readonly held: readonly Expr[];
  readonly moved: readonly Expr[];
}

export function risksOf(scene: EditScope, changed: readonly EnclosingClause[]): EnclosedRisks {
  const { fileOf, within, runBy, leadsTo, writes, waits } = createWalk(scene);
  const around = changed.flatMap(({ file, clause }) => within(file, clause));
  const [moved, held] = [changed.flatMap((each) => each.moved), changed.flatMap((each) => each.held)];
  // Skip code that already had its own transaction: its writes behave as before. Its blocking calls still count, through `held`.
  const freshFrom = (from: readonly Expr[]) => [
    ...reachedFrom(from, (e) => runBy(e).filter((part) => !transactionAround(fileOf(part), part))),
  ];
  const fresh = freshFrom(moved);
  const acting = [...fresh.filter((e) => leadsTo([e], writes)), ...[...reachedFrom(held, runBy)].filter((e) => leadsTo([e], waits))];

  const hasConstraint = leadsTo(around, (e) => calledName(e).endsWith('_constraint'));
  const mayAbort = (e: Expr, byRaising: boolean): boolean => {
    if (e.kind !== 'call' || isTransaction(e)) return isTransaction(e);
    if (!writes(e) || scene.isSqlite || atomOrTagOf(keywordValue(e.args.at(-1), 'mode')) === 'savepoint') return false;
    const isGiven = e.args[0] !== undefined && definitionOf(fileOf(e), e.args[0]).kind === 'variable';
    if (byRaising || e.name === 'query') return true;
    return !/!$|_all$/.test(e.name) && (hasConstraint || isGiven) && !isUnconstrainedWrite(scene, fileOf(e), e);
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
  const isKept = (e: Expr) => transactionAround(fileOf(e), e)?.call.name === transactionHelperNames.keeping;
  const undoing = freshFrom(moved.filter((e) => !isKept(e))).filter(
    (e) => repeatsBoth(e) || (leadsTo([e], refuses) && written.some((write) => follows(e, write))),
  );
  const slow = fresh.filter((e) => waits(e) || (isEnumeration(e) && leadsTo(within(fileOf(e), e), writes)));
  const sites = (all: readonly Expr[]) => [...new Set(all)].map((e) => ({ file: fileOf(e), e }));
  const isWritten = (e: Expr) => functionClauseOf(fileOf(e), e)?.def.kind !== 'defdelegate';
  return { acting: sites(acting.filter(isWritten)), aborting: sites(aborting), undoing: sites(undoing), slow: sites(slow) };
}

/** Finds a slow call that the expressions run, themselves or through functions of the project. */
export function slowSiteIn(scene: EditScope, file: FileFacts, held: readonly Expr[]): ExprSite | undefined {
  const { fileOf, within, runBy } = createWalk(scene);
  for (const e of held) within(file, e);
  const found = [...reachedFrom(held, runBy)].find((e) => isSlowCall(scene, e) && !(e.kind === 'call' && isInTask(fileOf(e), e)));
  return found && { file: fileOf(found), e: found };
}

/** Describes what the expressions may do after one of their writes has succeeded. A rollback at that point would undo the write. */
export function sequelOfWrites(scene: EditScope, file: FileFacts, moved: readonly Expr[]) {
  const { fileOf, within, runBy, leadsTo, writes } = createWalk(scene);
  for (const e of moved) within(file, e);
  const isOutside = (e: Expr) => !transactionAround(fileOf(e), e);
  const all = [...reachedFrom(moved.filter(isOutside), (e) => runBy(e).filter(isOutside))];
  const isRun = (e: Expr) => writes(e) && !calledName(e).startsWith('Ecto.Multi.');
  const later = all
    .filter((e) => leadsTo([e], isRun))
    .flatMap((write) => {
      const home = fileOf(write);
      const failed = write.kind === 'call' && !write.name.endsWith('!') && isRun(write) ? errorBranchesOf(scene, home, write) : [];
      const isOnFailure = (e: Expr) =>
        failed.some(
          (each) =>
            each.file === home &&
            atomOrTagOf(each.pattern) === 'error' &&
            [each.pattern, each.body].some(({ range }) => contains(range, e.range)),
        );
      const follows = (e: Expr) =>
        contains(e.range, write.range)
          ? isOneOf(e.kind, 'call', 'apply', 'for') || (!isRun(write) && e.kind === 'match')
          : precedes(home, write, e) && !isOnFailure(e);
      return all.filter((e) => e !== write && functionClauseOf(fileOf(e), e) === functionClauseOf(home, write) && follows(e));
    });
  const isInert = (e: Expr) =>
    isOneOf(e.kind, 'atom', 'alias', 'integer', 'variable', 'tuple', 'list', 'map', 'pair', 'block', 'clause', 'if') ||
    stringValue(e) !== undefined ||
    (e.kind === 'match' && e.pattern.kind === 'variable');
  return {
    mayRaise: !later.every(isInert),
    mayReturnError: later.some((e) => atomOrTagOf(e) === 'error'),
    /** A nested transaction that fails takes the outer one with it, whatever that does. */
    mayRollBack: leadsTo(later, isTransaction),
  };
}

/** The bodies that a call can run: of a function, of a closure in a variable, or of the module's own server. */
function bodiesRunBy(scene: EditScope, file: FileFacts, e: Expr): readonly ExprSite[] {
  if (e.kind === 'apply') return [definitionOf(file, e.fun)].flatMap((fun) => (fun.kind === 'fn' ? { file, e: fun } : []));
  if (e.kind !== 'capture' && (e.kind !== 'call' || transactionOf(file, e).length > 0 || callsTransactionHelper(file, e))) return [];
  const isRequest = calledName(e) === 'GenServer.call';
  const callee = isRequest ? definitionNamed(scene, moduleOf(file, e)?.name, 'handle_call', 3) : definitionCalled(scene, e);
  if (!callee || callee.def.kind.startsWith('defmacro')) return [];
  const given = e.kind === 'call' ? e.args : [];
  const args = isRequest ? given.slice(1, 2) : given.filter(() => given.length === callee.def.arity);
  const mayMatch = (pattern: Expr, at: number) => new Set([pattern, args[at]].flatMap((each) => atomOrTagOf(each) ?? [])).size < 2;
  return callee.def.clauses.flatMap(({ clause }) => (clause.patterns.every(mayMatch) ? { file: callee.file, e: clause.body } : []));
}

/** Whether a branch ends with an error tuple, a rollback or an exception. Anything else would commit the aborted transaction. */
function passesError(scene: EditScope, file: FileFacts, end: Expr, pattern?: Expr): boolean {
  if (end.kind === 'tuple' && atomOrTagOf(end) === 'halt') return passesError(scene, file, end.items.at(-1) as Expr, pattern);
  if (end.kind === 'variable') return wholeValueVariables(pattern).some(({ name }) => name === end.name);
  return end.kind !== 'atom' && resultKindsOf(scene, file, end).every(isError);
}

/** The clauses that get the call's error: of a `case` or `with`, or of a function that the result is passed to. */
function errorBranchesOf(scene: EditScope, file: FileFacts, call: Call) {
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
