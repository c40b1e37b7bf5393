/** Display names for the two calls of a race. */

/** Returns a call's display name. In a crash test (`isRetry`), call `b` is the retry of call `a`. */
export function callName(side: 'a' | 'b', isRetry: boolean | undefined): string {
  if (!isRetry) return `call ${side}`;
  return side === 'a' ? 'first run' : 'retry';
}

/** Shown in the retry's column if the retry performed no steps. */
export const idleRetryLabel = 'returns without a step';
