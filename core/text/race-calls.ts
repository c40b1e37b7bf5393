/** What the two calls of a race are named wherever its steps are shown. */

/** In a crash, call `b` is the retry of call `a`. */
export function callName(side: 'a' | 'b', isRetry: boolean | undefined): string {
  if (!isRetry) return `call ${side}`;
  return side === 'a' ? 'first run' : 'retry';
}

/** Stands in the column of a retry that has no step. */
export const idleRetry = 'returns without a step';
