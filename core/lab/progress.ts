/** The `progress` event of all lab tools, and the phrases of it that all front ends share. See docs/lab/json.md. */

export interface RunProgress {
  readonly type: 'progress';
  /** `finished` of `total` scenarios or tests are done. */
  readonly finished: number;
  readonly total: number;
  /** An estimate for all of them. */
  readonly remainingMs: number;
  /** Races: the runs of the current scenario so far. */
  readonly schedules?: number;
  /** Drills and `verify`: the current step. */
  readonly text?: string;
  /** Tests on two nodes: the name of the current test. */
  readonly test?: string;
}

export const positionText = ({ finished, total, test }: RunProgress): string =>
  `${test ? 'Test' : 'Scenario'} ${Math.min(finished + 1, total)} of ${total}`;

export const timeLeftText = ({ remainingMs }: RunProgress): string =>
  `about ${remainingMs < 90_000 ? `${Math.ceil(remainingMs / 1000)} s` : `${Math.round(remainingMs / 60_000)} min`} left`;
