/** Finds out what the code does after a `:global.set_lock` has failed. */

import { enclosing, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Call, type Expr, hasPart, statementsOf } from '../../elixir/ir';
import { localCallsOf } from '../values/data-flow';
import { isLogged } from '../values/logging';
import { notFoundBranches } from '../values/not-found-branches';
import { isStatement, type ResultUse, usesOfValue } from '../values/result-branches';

/** Returns the failure branch of a `set_lock`, if it only logs and the following code runs anyway. */
export function logOnlyFailureBranchOf(file: FileFacts, call: Call): Expr | undefined {
  const refused = call.name !== 'trans' ? notFoundBranches(file, { call, absent: 'false' }) : [];
  const branching = refused[0] && enclosing(file, refused[0], 'if', 'case');
  if (!branching || !isStatement(file, branching)) return undefined;
  return refused.flatMap(statementsOf).every((e) => e.kind === 'call' && e.module === 'Logger') ? refused[0] : undefined;
}

/** Whether the code goes on after a failed `:global.set_lock`. A returned result is followed to the callers in the file. */
export function ignoresLockFailure(file: FileFacts, call: Call, hops = 2): boolean {
  const def = functionClauseOf(file, call)?.def;
  const isIgnoredByCaller = () => hops > 0 && !!def && localCallsOf(file, def).some((each) => ignoresLockFailure(file, each, hops - 1));
  const isIgnored = ({ kind }: ResultUse) => kind === 'unused' || (kind === 'returned' && isIgnoredByCaller());
  const logged = logOnlyFailureBranchOf(file, call);
  const branching = logged && enclosing(file, logged, 'if', 'case');
  // Work in the branch for success runs under the lock.
  const isWork = (e: Expr) => e.kind === 'call' && e.range.start >= call.range.end && !isLogged(file, e);
  return branching ? !hasPart(branching, isWork) : usesOfValue(file, call).every(isIgnored);
}
