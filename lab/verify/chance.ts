/** Whether a drill's passes may be luck, given how often it failed at the old commit, and how many runs would tell. */
import { limits } from '../../core/text/limits';

/** A change that does nothing may be called a fix in at most one of this many tries. */
const oneIn = 20;

/** A few runs overstate a rare failure, so a rerun is planned for this rate at most. */
const highestPlannedRate = 1 / 4;

/**
 * Fisher's exact test, one-sided. If both versions fail equally often, each of their runs is as likely to be among the failed ones. The
 * passes may be luck unless it is unlikely that all of those fall to the old version.
 */
export function mayBeChance(failed: number, oldRuns: number, newRuns: number): boolean {
  let odds = 1;
  for (let index = 0; index < failed; index++) odds *= (oldRuns + newRuns - index) / (oldRuns - index);
  return odds < oneIn;
}

/**
 * Returns the `--repeat` with which a real fix of a failure of this rate is recognised in 19 of 20 tries, or else the highest `--repeat` if
 * that succeeds in most. Undefined if the failure is too rare even for that.
 */
export function repeatFor(observedRate: number): number | undefined {
  const rate = Math.min(observedRate, highestPlannedRate);
  const { most } = limits.repeat;
  for (let runs = 1; runs <= most; runs++) if (riskOfTooFewFailures(rate, runs) <= 1 / oneIn) return runs;
  return riskOfTooFewFailures(rate, most) < 1 / 2 ? most : undefined;
}

/** Sums the binomial distribution over the numbers of failures that prove nothing. */
function riskOfTooFewFailures(rate: number, runs: number): number {
  let [risk, probability] = [0, (1 - rate) ** runs];
  for (let failed = 0; failed <= runs && mayBeChance(failed, runs, runs); failed++) {
    risk += probability;
    probability *= ((runs - failed) / (failed + 1)) * (rate / (1 - rate));
  }
  return risk;
}
