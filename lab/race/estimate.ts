/** How long a run of races will still take, at the pace that it has had so far. All times are in milliseconds. */

export interface RacePace {
  /** Of the scenarios that have ended, in order. */
  readonly durations: readonly number[];
  /** The scenario that runs: for how long, its runs so far, and the schedules that it knows and has not run. */
  readonly elapsedMs: number;
  readonly runs: number;
  readonly queued: number;
  /** The scenarios after it. */
  readonly waiting: number;
}

const mean = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0) / Math.max(1, numbers.length);

/** Scenarios from tests are ordered with the long ones last, so the latest count for more if they were slower. */
function usualOf(durations: readonly number[]): number {
  return Math.max(mean(durations), mean(durations.slice(-Math.max(3, Math.ceil(durations.length / 4)))));
}

export function timeLeft({ durations, elapsedMs, runs, queued, waiting }: RacePace): number {
  const usual = usualOf(durations);
  // The search finds further schedules as it goes, so a scenario with none in its queue is not about to end.
  const here = Math.max((elapsedMs / Math.max(1, runs)) * queued, usual - elapsedMs, elapsedMs / 8);
  return here + waiting * Math.max(usual, usualOf([...durations, elapsedMs + here]));
}
