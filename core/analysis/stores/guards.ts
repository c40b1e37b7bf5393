/** Finds the locks and transactions that stop another process from writing between a read and the write that depends on it. */

import {
  ancestorPairsOf,
  ancestorsOf,
  type CodeUnit,
  callsIn,
  exprsIn,
  type FileFacts,
  functionClauseOf,
  groupBy,
  moduleOf,
  onceFor,
} from '../../elixir/facts';
import { type Call, calledName, descendants, type Expr } from '../../elixir/ir';
import { libraryFunctionOf, splitName } from '../../libraries/functions';
import { isOfMnesia } from '../../libraries/mnesia';
import { isOneOf } from '../../text/one-of';
import type { Place } from '../../text/positions';
import { type CallSite, callSiteOf, placeOf, runsInOtherProcess, stepAt } from '../calls/call-graph';
import { findOnEveryCallPath } from '../solver/call-paths';
import { type Code, codeAround, onceForSummary } from '../summaries/project-code';
import { utilityModules } from '../summaries/summary';
import { wrapperOf } from '../summaries/wrappers';
import { inputsOf, precedes, reachedFrom } from '../values/data-flow';
import { isLockName } from '../values/name-words';
import { mayExcludeOthers } from './backing';
import { isScopedLock } from './lock-operations';
import {
  isInTransaction,
  type LockKind,
  lockKindOf,
  lockScopeOf,
  lockScopesOfCallee,
  ownLocksOf,
  runsUnderLock,
  transactionAround,
} from './locks';

export interface Guard extends Place {
  readonly message: string;
}

export interface CriticalSection {
  /**
   * The calls that may read the old value. Empty if that value is a parameter, in which case only a caller's lock can protect the write.
   */
  readonly reads: readonly Expr[];
  readonly write: Call;
  /** Whether the write is a dirty Mnesia operation, which a transaction does not protect. */
  readonly isDirty?: boolean;
  /** Whether a lock on rows of this schema protects the write. By default any does. `lock` is given if the write's own clause takes it. */
  readonly isProtectedBy?: ((schema: string, lock?: Expr) => boolean) | undefined;
}

export interface ProjectContext {
  readonly code: Code;
  readonly package?: Place | undefined;
}

export const guardAt = (file: FileFacts, e: Expr, message: string): Guard => ({
  message,
  path: file.path,
  range: e.kind === 'call' ? e.callee : e.range,
});

/** Returns a lock that is held from the read to the write: one that encloses both, is taken before the read, or is held by every caller. */
export function lockProtecting(file: FileFacts, project: ProjectContext | undefined, section: CriticalSection): Guard | undefined {
  const { reads, write, isDirty = false } = section;
  const [code, clause] = [codeAround(file, project), functionClauseOf(file, write)];
  const covers = (e: Expr): boolean => reads.some((read) => [...ancestorsOf(file, read)].includes(e));
  const around = enclosingBlockCalls(file, write).find(
    (runner) => covers(runner) && (isolatesItsBlock(code, file, runner, isDirty) || isStoreTransaction(code, runner, write)),
  );
  if (around) return guardAt(file, around, 'The read and the write run under this lock or transaction.');
  const before = clause && lockBefore(code, file, clause, section);
  if (before) return guardAt(file, before, 'This lock is held from the read to the write.');
  const own = callSiteOf(file, write);
  if (!own || runsInOtherProcess(stepAt(own))) return undefined;
  const isOpen = !project || project.package !== undefined;
  const lockingCaller = (asked: LockDemand): CallSite | undefined =>
    findOnEveryCallPath(code, own, (site) => {
      if (runsInOtherProcess(stepAt(site))) return false;
      // A package's public function has callers that are not seen.
      return site !== own && holdsLock(code, site, asked) ? true : isOpen && !site.function.isPrivate ? false : undefined;
    });
  // The writes of a clause share their callers, so one walk tells for all whether those hold any lock.
  const key = `${stepAt(own).clause} ${isDirty} ${isOpen}`;
  const underAnyLock = lockingCallerMemo(code, own.function, key, () => lockingCaller({ isDirty }));
  // Accept any lock for a wrapper that receives its row: it is checked again at each call, where the order of read and lock is visible.
  const acceptsAny = !section.isProtectedBy || (clause && reads.length === 0 && wrapperOf(clause.def, file));
  const caller = underAnyLock && (acceptsAny ? underAnyLock : lockingCaller(section));
  return caller && { message: 'Every caller holds a lock.', ...placeOf(caller) };
}

type LockDemand = Pick<CriticalSection, 'isDirty' | 'isProtectedBy'>;

const lockingCallerMemo = onceForSummary<CallSite | undefined>();

/** The first lock that a clause takes before a read, outside any transaction that ends before the write. */
function lockBefore(code: Code, file: FileFacts, clause: CodeUnit, section: CriticalSection): Expr | undefined {
  const { reads, write } = section;
  const alike = [undefined, ...ancestorsOf(file, write)].flatMap((transaction) => lockCandidatesIn(clause, file).get(transaction) ?? []);
  const isBeforeRead = (e: Expr): boolean => reads.some((read) => e === read || precedes(file, e, read));
  const locks = alike.flatMap((all) => {
    const scopes = all[0] ? lockScopesTakenBy(code, file, all[0], 'held') : [];
    return (someScopeProtects(section, scopes) && all.find((e) => someScopeProtects(section, scopes, e) && isBeforeRead(e))) || [];
  });
  return locks.sort((a, b) => a.id - b.id)[0];
}

/** Returns the `optimistic_lock`, or the call that leads to one, that is applied between `row` and its `update`. */
export function optimisticLockOf(code: Code, file: FileFacts, update: Call, row: Expr): Guard | undefined {
  const start = libraryFunctionOf(update)?.deferred ? update.args.slice(2) : [update];
  const lock = [...reachedFrom(start, (e) => (e === row ? [] : inputsOf(file, e)))].find(
    (e) => lockScopesTakenBy(code, file, e, 'optimistic').length,
  );
  return lock && guardAt(file, lock, 'With `optimistic_lock` the second of two updates fails.');
}

/** Returns the first expression in `body` that takes a `held` lock, directly or in its immediate callee. */
export const lockTakenIn = (code: Code, file: FileFacts, body: Expr): Expr | undefined =>
  [...descendants(body)].find((e) => lockScopesTakenBy(code, file, e, 'held', 0).length > 0);

/** Returns a call around or before the write that is named like a lock or transaction, and may be one. It just lowers the severity. */
export function lockLikeCallAround(code: Code, file: FileFacts, write: Call): Call | undefined {
  const clause = functionClauseOf(file, write);
  const mayBeLock = (call: Call): boolean => mayExcludeOthers(code, callTargetOf(file, call));
  return (
    enclosingBlockCalls(file, write).find((call) => isOnlyNamedLikeLock(file, call) && mayBeLock(call)) ??
    (clause && lockLikeCallsIn(clause, file).find((call) => mayBeLock(call) && precedes(file, call, write)))
  );
}

const isOnlyNamedLikeLock = (file: FileFacts, call: Call): boolean =>
  call.module !== ':global' && isLockName(call.local ? call.name : calledName(call)) && !lockKindOf(file, call);

const lockLikeCallsIn = onceFor((clause: CodeUnit, file: FileFacts) =>
  callsIn(file, clause).filter((call) => !utilityModules.has(call.module ?? '') && isOnlyNamedLikeLock(file, call)),
);

/** Returns the calls whose closure or `do` block contains `e`, innermost first. */
export const enclosingBlockCalls = (file: FileFacts, e: Expr): readonly Call[] =>
  [...ancestorPairsOf(file, e)].flatMap(([above, below]) => (above.kind === 'call' && isOneOf(below.kind, 'fn', 'block') ? above : []));

/** The expressions in a clause that may take a lock, by enclosing transaction. They are grouped by callee, so each is analysed once. */
const lockCandidatesIn = onceFor((clause: CodeUnit, file: FileFacts) => {
  const calleeOf = (e: Expr) =>
    e.kind === 'capture' || (e.kind === 'call' && !utilityModules.has(e.module ?? '')) ? JSON.stringify(callTargetOf(file, e)) : undefined;
  const keyOf = (e: Expr) => (lockKindOf(file, e) === 'held' ? `held ${lockScopeOf(file, e)}` : calleeOf(e));
  const byTransaction = groupBy(exprsIn(file, clause).filter(keyOf), (e) => transactionAround(file, e));
  return new Map([...byTransaction].map(([transaction, all]) => [transaction, [...groupBy(all, keyOf).values()]]));
});

const callTargetOf = (file: FileFacts, e: Extract<Expr, { kind: 'call' | 'capture' }>) => ({
  calls: e.module === undefined ? e.name : calledName(e),
  arity: e.kind === 'call' ? e.args.length : e.arity,
  within: moduleOf(file, e)?.name ?? '',
});

/** The scopes of the locks that an expression takes, itself or in the function that it calls. */
function lockScopesTakenBy(code: Code, file: FileFacts, e: Expr, kind: LockKind, hops?: number): readonly string[] {
  if (lockKindOf(file, e) === kind) return [lockScopeOf(file, e)];
  return e.kind === 'call' || e.kind === 'capture' ? lockScopesOfCallee(code, callTargetOf(file, e), [kind], hops) : [];
}

const someScopeProtects = ({ isProtectedBy }: LockDemand, scopes: readonly string[], lock?: Expr): boolean =>
  scopes.some((scope) => scope === '' || (isProtectedBy?.(scope, lock) ?? true));

function isolatesItsBlock(code: Code, file: FileFacts, runner: Call, isDirty: boolean): boolean {
  const kind = lockKindOf(file, runner);
  return kind ? kind === 'scoped' || (kind === 'mnesia' && !isDirty) : runsUnderLock(code, callTargetOf(file, runner), isDirty);
}

/** Whether `runner` belongs to the same unknown dependency as the write. If so, it is assumed to be that store's transaction. */
const isStoreTransaction = (code: Code, runner: Call, write: Call): boolean =>
  runner.module !== undefined &&
  `${write.module}.`.startsWith(`${runner.module}.`) &&
  !isOfMnesia(calledName(runner)) &&
  !libraryFunctionOf(runner) &&
  code.functionsNamed(calledName(runner)).length === 0;

/** Whether a lock is held at a call: one around it, or one that its clause has taken before. */
function holdsLock(code: Code, site: CallSite, section: LockDemand): boolean {
  const [{ function: fn, at }, { isDirty = false }] = [site, section];
  const { under, clause } = stepAt(site);
  const isRunner = (name: string): boolean => {
    if (isScopedLock(splitName(name))) return !(isDirty && isOfMnesia(name));
    const runner = fn.steps.slice(at + 1).find(({ calls }) => calls === name);
    return runner !== undefined && runsUnderLock(code, runner, isDirty);
  };
  const isOpen = isInTransaction(stepAt(site));
  const isHeld = (from: number, until = Infinity): boolean => from < placeOf(site).range.start && placeOf(site).range.start < until;
  const own = ownLocksOf(code, fn).filter((lock) => lock.kind === 'held' && lock.clause === clause && isHeld(lock.range.start, lock.until));
  const earlier = fn.steps.slice(0, at).filter((step) => step.clause === clause && (isOpen || !isInTransaction(step)));
  if (under.some(isRunner) || own.some(({ scope }) => someScopeProtects(section, [scope]))) return true;
  return earlier.some((step) => someScopeProtects(section, lockScopesOfCallee(code, step, ['held'])));
}
