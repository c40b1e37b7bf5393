import { countWithNoun } from '../text/words';

/** Returns ` in 1 of 3 runs` for a drill that failed in `verify`, to follow its status. Returns '' for any other check. */
export const describeFailureRate = ({ failedRuns, runs = 0 }: { readonly failedRuns?: number; readonly runs?: number } = {}): string =>
  failedRuns ? ` in ${failedRuns} of ${countWithNoun(runs, 'run')}` : '';
