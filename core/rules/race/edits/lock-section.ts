/** Puts the code from a row's lock to its update into a transaction, or says what prevents that. */

import { runOf } from '../../../analysis/requests/call-effects';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { dependsOn, precedes } from '../../../analysis/values/data-flow';
import { isDiscarded, statementsAfter } from '../../../analysis/values/result-branches';
import { ancestorsOf, callsIn, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, callsBelow, type Expr, isEnumeration } from '../../../elixir/ir';
import { isMulti } from '../../../libraries/ecto';
import { conflictAt, shortNameOf } from '../../../lint/edits/places';
import { criticalStatementsOf } from '../../../lint/edits/sections';
import type { NoEditReason } from '../../../lint/rule';
import { contains } from '../../../text/positions';
import type { LockContext } from './lock-context';
import { handledRollbackIn } from './locking/conflicts';
import { isTransaction, transactionAround } from './locking/effects';
import type { LockPlacement } from './locking/placement';
import { statementsAround, type TransactionEdits, wrapInTransaction } from './locking/transaction';
import { opensTransaction } from './repo-functions';

/** A longer section probably includes unrelated work, which should not run under a new lock. */
const maxLines = 80;

/** Whether `e` is a function that a step of an `Ecto.Multi` calls. */
function isStepFunction(file: FileFacts, e: Expr): boolean {
  const step = e.kind === 'fn' ? parentOf(file, e) : undefined;
  return step?.kind === 'call' && isMulti(step);
}

/** Runs the operations in a transaction, with the lock where `place` puts it. */
export function enclose(
  context: LockContext,
  given: readonly Expr[],
  place: (statements: readonly Expr[]) => LockPlacement | undefined,
  isReadInStep: boolean,
): TransactionEdits | NoEditReason {
  const { file, use, last } = context;
  const [start] = statementsAround(file, given) ?? [];
  const clause = functionClauseOf(file, last);
  if (!start || !clause || !contains(clause.clause.body.range, start.range))
    return conflictAt(
      file,
      last,
      'The update does not run in the same function body and process as the read or its check, so one transaction cannot hold both.',
    );
  const around = [...ancestorsOf(file, start)];
  const capture = around.find((e) => e.kind === 'fn');
  if (capture?.capture)
    return conflictAt(file, capture, 'A lock needs a statement of its own, which a `&` capture cannot hold: write it as `fn`.');
  const bound = around.find((e) => e.kind === 'fn' && (isStepFunction(file, e) || !runsAtOnce(file, e)));
  const isInStep = bound !== undefined && isStepFunction(file, bound);
  const isOpen = isInStep || isReadInStep || transactionAround(file, start) !== undefined;
  const step = [...ancestorsOf(file, use.update)].find((e) => isStepFunction(file, e) && !around.includes(e));
  const multi = (step && parentOf(file, step)) ?? (context.isDeferred ? last : undefined);
  const runner = multi && callsIn(file, clause).find((call) => isTransaction(call) && dependsOn(file, call, multi));
  if (multi && !runner && !isOpen)
    return conflictAt(
      file,
      multi,
      'This only builds an `Ecto.Multi`, which other code runs, so a lock taken here would end before the update.',
    );
  const operations = runner && !isOpen ? [...given, runner] : given;
  const callback = [...ancestorsOf(file, use.update)].find((e) => e.kind === 'fn' && !around.includes(e) && !runsAtOnce(file, e));
  if (callback)
    return conflictAt(file, callback, 'The update is in a function that may run later or elsewhere, when a lock on the read has ended.');
  const statements = statementsAround(file, operations) ?? [];
  if (!isOpen && !criticalStatementsOf(file, operations, maxLines))
    return conflictAt(
      file,
      start,
      'The code from here to the update is too long to hold a lock: compute the new value next to the update.',
    );
  const placed = place(statements);
  if (!placed)
    return conflictAt(
      file,
      start,
      'The row is bound in a branch of this expression, and a lock has no place between that and its first use.',
    );
  const built = wrapInTransaction({ ...context, ...placed, operations, isInTransaction: isInStep || isReadInStep });
  if (!built) return obstacleIn(context, statements);
  if (built.value && isRepoCall(use.update) && !use.update.module && !(use.read?.module && isRepoCall(use.read)))
    return conflictAt(file, use.update, 'The Repo is a variable here, so the files do not tell in which one the transaction must run.');
  const nested = handledRollbackIn(context.scene, file, built);
  const consequence = 'may roll back its own transaction, and inside a new one the code could not go on after that.';
  return nested ? conflictAt(nested.file, nested.e, `\`${shortNameOf(nested.file, nested.e)}\` ${consequence}`) : built;
}

function runsAtOnce(file: FileFacts, fn: Expr): boolean {
  const call = parentOf(file, fn);
  if (call?.kind !== 'call') return false;
  return (
    isMulti(call) ||
    isTransaction(call) ||
    (isEnumeration(call) && call.module !== 'Stream') ||
    /^(?:then|tap)$/.test(call.name) ||
    transactionAround(file, fn.kind === 'fn' ? (fn.clauses[0]?.body ?? fn) : fn)?.call === call
  );
}

/** Says why `wrapInTransaction` built nothing. */
function obstacleIn({ scene, file, use }: LockContext, statements: readonly Expr[]): NoEditReason {
  const own = transactionAround(file, use.update)?.call;
  if (own && isRepoCall(own) && !opensTransaction(scene, file, own))
    return conflictAt(
      file,
      own,
      `\`${shortNameOf(file, own)}\` is not known to open a transaction, and without one a row lock ends with its query.`,
    );
  const writes = (call: Call): boolean =>
    !contains(call.range, use.update.range) &&
    runOf(scene.project.code, [[call, file]], () => false).effects.some(({ kind }) => kind === 'inserts' || kind === 'changes');
  const calls = [...statements, ...statementsAfter(file, statements.at(-1) as Expr)].flatMap(callsBelow).filter(writes);
  const call = calls.find((each) => isDiscarded(file, each)) ?? calls.find((each) => precedes(file, use.update, each)) ?? use.update;
  return conflictAt(
    file,
    call,
    `If \`${shortNameOf(file, call)}\` failed in a new transaction, it would undo other writes that are kept today.`,
  );
}
