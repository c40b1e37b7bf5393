/** The locks that a function takes, itself or through other functions of the project. */

import { ancestorsOf, collect, enclosing, exprsIn, type FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { type FunctionReference, hasAnyEffect, libraryFunctionOf, splitName } from '../../libraries/functions';
import { calleesOf, runsInOtherProcess } from '../calls/call-graph';
import { gatherNamed } from '../summaries/descriptions';
import { type Code, onceInCode } from '../summaries/project-code';
import { type Step, type Summary, utilityModules } from '../summaries/summary';
import { usesOfPattern } from '../values/bindings';
import { definitionOf } from '../values/data-flow';
import { type CallTarget, storageKindsOf } from './backing';
import { ignoresLockFailure } from './lock-failures';
import { lockOf, lockPrefilter } from './lock-operations';
import { queryOf } from './queries';

/**
 * - `held`: from here until it is released or the transaction ends.
 * - `scoped`: while a callback runs.
 * - `mnesia`: like `scoped`, but does not protect dirty operations.
 * - `optimistic`: writing this changeset fails if the row has changed.
 * - `release`: an `after` block, which may release a lock.
 */
export type LockKind = 'held' | 'scoped' | 'mnesia' | 'optimistic' | 'release';

export function lockKindOf(file: FileFacts, e: Expr): LockKind | undefined {
  if (e.kind === 'try') return e.after && 'release';
  if (e.kind === 'call' && e.name === 'optimistic_lock') return 'optimistic';
  const lock = lockOf(file, e.kind === 'attribute' ? definitionOf(file, e) : e);
  if (e.kind === 'call' && e.name === 'set_lock' && lock?.waits === false && ignoresLockFailure(file, e)) return undefined;
  return lock && (lock.form !== 'scoped' ? 'held' : lock.grantor === 'mnesia' ? 'mnesia' : 'scoped');
}

/** Returns the enclosing `Repo.transaction`, at whose end row locks are released. For a query in a variable, also looks at its uses. */
export function transactionAround(file: FileFacts, e: Expr): Expr | undefined {
  const match = e.kind === 'string' ? enclosing(file, e, 'match') : undefined;
  const uses = match?.value.kind === 'call' && /^(?:from|lock)$/.test(match.value.name) ? usesOfPattern(file, match.pattern) : [];
  return [e, ...uses].flatMap((at) => [...ancestorsOf(file, at)]).find((above) => above.kind === 'call' && isTransaction(above));
}

const isTransaction = (call: FunctionReference): boolean => hasAnyEffect(call, 'transaction') && !libraryFunctionOf(call)?.deferred;

export const isInTransaction = ({ under }: Step): boolean => under.some((name) => isTransaction(splitName(name)));

/** The schema whose rows a lock is limited to. Empty for any other lock, and where the query does not show one. */
export function lockScopeOf(file: FileFacts, lock: Expr): string {
  const call = enclosing(file, lock, 'call');
  const query = call && /^(?:from|lock)$/.test(call.name) ? queryOf(file, call) : undefined;
  return (query?.isSeen && query.schema) || '';
}

const locksIn = (file: FileFacts) =>
  collect([...file.owners.values()], (own) =>
    collect(exprsIn(file, own), (e) => {
      const kind = lockKindOf(file, e);
      if (!kind) return [];
      const { module, name, arity, clauses } = own.def;
      return {
        name: `${module.name}.${name}`,
        arity,
        clause: clauses.indexOf(own),
        kind,
        scope: lockScopeOf(file, e),
        until: transactionAround(file, e)?.range.end,
        range: e.kind === 'call' ? e.callee : e.range,
      };
    }),
  );

/** The locks that a function takes itself. */
export const ownLocksOf = (code: Code, { module, name, arity }: Summary) =>
  gatherNamed(code, `${module}.${name}`, locksIn).filter((lock) => lock.arity === arity);

const lockScopesMemo = onceInCode<string, readonly string[]>();

/**
 * Returns the scopes of the locks of these kinds that the callee takes, within `hops` further calls. A `held` lock must outlast the call,
 * unless `kinds` also includes `scoped`.
 */
export function lockScopesOfCallee(code: Code, call: CallTarget, kinds: readonly LockKind[], hops = 2): readonly string[] {
  const { module } = splitName(call.calls);
  if (utilityModules.has(module) || (module !== '' && !code.mayReach(call.calls, lockPrefilter, hops))) return [];
  const mustOutlast = kinds.includes('held') && !kinds.includes('scoped');
  const goesOn = (step: Step): boolean => hops > 0 && !runsInOtherProcess(step) && !(mustOutlast && isInTransaction(step));
  const scopesIn = (fn: Summary) => [
    ...ownLocksOf(code, fn).flatMap(({ kind, until, scope }) => (kinds.includes(kind) && !(until && mustOutlast) ? scope : [])),
    ...fn.steps.filter(goesOn).flatMap((step) => lockScopesOfCallee(code, step, kinds, hops - 1)),
  ];
  const key = `${module === '' ? call.within : ''} ${call.calls}/${call.arity} ${kinds} ${hops}`;
  return lockScopesMemo(code, key, () => [...new Set(calleesOf(code, call).flatMap(scopesIn))]);
}

/**
 * Whether a project function appears to run its callback under a lock: it takes a lock, sends its last argument to a server, or uses a
 * server and has an `after` block.
 */
export function runsUnderLock(code: Code, runner: CallTarget, isDirty: boolean): boolean {
  if (lockScopesOfCallee(code, runner, isDirty ? ['held', 'scoped'] : ['held', 'scoped', 'mnesia']).length > 0) return true;
  return calleesOf(code, runner).some(
    (fn) =>
      fn.steps.some(({ calls, args }) => calls === 'GenServer.call' && args[1]?.from.includes(fn.arity - 1)) ||
      (ownLocksOf(code, fn).some(({ kind }) => kind === 'release') && storageKindsOf(code, runner).has('server')),
  );
}
