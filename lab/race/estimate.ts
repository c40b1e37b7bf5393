/** How long a run of races will still take, at the pace that it has had so far. All times are in milliseconds. */

export interface RacePace {
  /** The durations of the finished scenarios, in order. */
  readonly durations: readonly number[];
  /** Time spent on the current scenario. `runs` counts its runs so far, and `queued` its known schedules that have not run. */
  readonly elapsedMs: number;
  readonly runs: number;
  readonly queued: number;
  /** The number of scenarios that have yet to start, per parallel worker. May be fractional. */
  readonly waiting: number;
}

const mean = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0) / Math.max(1, numbers.length);

/** Estimates the next scenario's duration. Long scenarios tend to run last, so the recent mean is used if it exceeds the overall mean. */
function typicalDuration(durations: readonly number[]): number {
  return Math.max(mean(durations), mean(durations.slice(-Math.max(3, Math.ceil(durations.length / 4)))));
}

export function timeLeft({ durations, elapsedMs, runs, queued, waiting }: RacePace): number {
  const usual = typicalDuration(durations);
  // Assume that at least an eighth of the elapsed time remains: the search may find more schedules even if its queue is empty.
  const here = Math.max((elapsedMs / Math.max(1, runs)) * queued, usual - elapsedMs, elapsedMs / 8);
  return here + waiting * Math.max(usual, typicalDuration([...durations, elapsedMs + here]));
}
