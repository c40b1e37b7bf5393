/** The locks that a function takes, itself or through other functions of the project. */

import { ancestorsOf, collect, exprsIn, type FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { doesAny, libraryFunctionOf, splitName } from '../../libraries/functions';
import { calleesOf, runsElsewhere } from '../calls/call-graph';
import { gatherNamed } from '../summaries/descriptions';
import { type Code, onceInCode } from '../summaries/project-code';
import { plain, type Step, type Summary } from '../summaries/summary';
import { definitionOf } from '../values/data-flow';
import { type Asked, backingOf } from './backing';
import { lockOf } from './lock-operations';

/**
 * `held`: from here until it is released or the transaction ends. `scoped`: while a function that it is given runs. `mnesia`: the same, but not for
 * dirty operations. `optimistic`: the write of this changeset fails if the row has changed. `release`: an `after` block, which may give a lock back.
 */
export type LockKind = 'held' | 'scoped' | 'mnesia' | 'optimistic' | 'release';

/** Stands in the text of each function that takes a lock. */
const lockText = /lock|mutex|trans|isolat|activity|insert_new|FOR (?:NO KEY )?UPDATE|"(?:WATCH|(?:SET)?NX)"|:exclusive/i;

export function lockKindOf(file: FileFacts, e: Expr): LockKind | undefined {
  if (e.kind === 'try') return e.after && 'release';
  if (e.kind === 'call' && e.name === 'optimistic_lock') return 'optimistic';
  const lock = lockOf(file, e.kind === 'attribute' ? definitionOf(file, e) : e);
  return lock && (lock.form !== 'scoped' ? 'held' : lock.keeper === 'mnesia' ? 'mnesia' : 'scoped');
}

/** The `Repo.transaction` around an expression, with which its row locks end. */
export const transactionAround = (file: FileFacts, e: Expr): Expr | undefined =>
  [...ancestorsOf(file, e)].find(
    (above) => above.kind === 'call' && !libraryFunctionOf(above)?.deferred && isTransaction(above) && runsCode(above),
  );

const isTransaction = (call: Parameters<typeof doesAny>[0]): boolean => doesAny(call, 'transaction');

const runsCode = ({ args }: Call): boolean => args[0]?.kind === 'fn';

const locksIn = (file: FileFacts) =>
  collect([...file.owners.values()], (own) =>
    collect(exprsIn(file, own), (e) => {
      const kind = lockKindOf(file, e);
      if (!kind) return [];
      const { module, name, arity, clauses } = own.def;
      const isEnclosed = transactionAround(file, e) !== undefined;
      return {
        name: `${module.name}.${name}`,
        arity,
        clause: clauses.indexOf(own),
        kind,
        isEnclosed,
        range: e.kind === 'call' ? e.callee : e.range,
      };
    }),
  );

/** The locks that a function takes itself. */
export const locksOf = (code: Code, { module, name, arity }: Summary) =>
  gatherNamed(code, `${module}.${name}`, locksIn).filter((lock) => lock.arity === arity);

const known = onceInCode<string, boolean>();

/** Whether a function of the project takes such a lock, within `hops` further calls. A `held` lock must outlast the call. */
export function leadsToLock(code: Code, call: Asked, kinds: readonly LockKind[], hops = 2): boolean {
  const { module } = splitName(call.calls);
  if (plain.has(module) || (module !== '' && !code.mayReach(call.calls, lockText, hops))) return false;
  const mustOutlast = !kinds.includes('scoped');
  const goesOn = (step: Step): boolean =>
    !runsElsewhere(step) &&
    !(
      mustOutlast &&
      kinds.includes('held') &&
      step.under.some((name) => isTransaction(splitName(name)) && !libraryFunctionOf(splitName(name))?.deferred)
    );
  return known(code, `${module === '' ? call.within : ''} ${call.calls}/${call.arity} ${kinds} ${hops}`, () =>
    calleesOf(code, call).some(
      (fn) =>
        locksOf(code, fn).some(({ kind, isEnclosed }) => kinds.includes(kind) && !(kind === 'held' && isEnclosed && mustOutlast)) ||
        (hops > 0 && fn.steps.some((step) => goesOn(step) && leadsToLock(code, step, kinds, hops - 1))),
    ),
  );
}

/** Whether a function of the project runs the code that it is given under a lock, also one that a server of the project keeps. */
export function runsUnderLock(code: Code, runner: Asked, isDirty: boolean): boolean {
  if (leadsToLock(code, runner, isDirty ? ['held', 'scoped'] : ['held', 'scoped', 'mnesia'])) return true;
  return calleesOf(code, runner).some(
    (fn) =>
      fn.steps.some(({ calls, args }) => calls === 'GenServer.call' && args[1]?.from.includes(fn.arity - 1)) ||
      (locksOf(code, fn).some(({ kind }) => kind === 'release') && backingOf(code, runner).has('server')),
  );
}
