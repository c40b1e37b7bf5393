/** Decides whether a session-level advisory lock that is still held on a pooled connection after a run is a leak. */
import type { LeakedLock, Run, Side } from '../../history/race';
import { sides } from './outcome';

export interface LockLeak extends LeakedLock {
  /** The call that timed out while waiting for an advisory lock, if any. */
  readonly waiter: Side | undefined;
}

/**
 * Returns a leaked lock if a call timed out on an advisory lock, or the lock's owner ran an unlock. Otherwise the lock may be held on
 * purpose.
 */
export function lockLeakOf({ leftLocks = [], steps, answers }: Run): LockLeak | undefined {
  const statementsOf = (side: Side) => steps.filter((step) => step.side === side && step.store === 'sql');
  const waiter = sides.find((side) => 'timeout' in (answers[side] ?? {}) && statementsOf(side).at(-1)?.label.endsWith('advisory lock'));
  const lock = leftLocks.find(({ side }) => waiter !== undefined || statementsOf(side).some(({ unlocks }) => unlocks));
  return lock && { ...lock, waiter };
}
