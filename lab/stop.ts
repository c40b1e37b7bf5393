/** Why a race or a drill ends before all its scenarios have run. It still reports the results so far. */

export interface Stop {
  readonly why: 'interrupted' | 'time-budget' | 'error';
  readonly message: string;
}

export class OutOfTime extends Error {
  override readonly message = 'the time budget was spent.';
}

export const interrupted: Stop = { why: 'interrupted', message: 'the run was interrupted.' };

/** Returns the `Stop` for an aborted `signal` or an `OutOfTime` error, otherwise `undefined`. */
export function stopOf(error: unknown, signal: AbortSignal | undefined): Stop | undefined {
  if (signal?.aborted) return interrupted;
  return error instanceof OutOfTime ? { why: 'time-budget', message: error.message } : undefined;
}
