/** Detects clock skew between nodes beyond the measurement error. */

import { certain, type ProbeClue } from './clue';
import type { Cluster } from './cluster';
import type { ClockSample } from './report';

/** The largest offset that is not reported. Clocks under NTP stay within tens of milliseconds. */
const toleranceMs = 500;

export interface Skew extends ClockSample {
  readonly node: string;
  /** The node with the median clock. */
  readonly reference: string;
  readonly clock: 'os' | 'erlang';
}

/** Returns the nodes whose clocks deviate from the median. Samples are comparable only within one probe run. */
export function skewsOf({ reports, member }: Cluster): readonly Skew[] {
  const skews = new Map<string, Skew>();
  for (const clock of ['os', 'erlang'] as const) {
    for (const report of reports) {
      const samples = report.answers.flatMap(({ node, clock: read }) => (read && member(node) ? [{ node, ...read[clock] }] : []));
      samples.sort((a, b) => a.offset - b.offset);
      // Two nodes have no median. Use the first by name, so that every run picks the same reference.
      const median =
        samples.length === 2 ? samples.find(({ node }) => samples.every((other) => node <= other.node)) : samples[samples.length >> 1];
      if (!median) continue;
      for (const sample of samples) {
        const [offset, error] = [sample.offset - median.offset, sample.error + median.error];
        if (Math.abs(offset) - error <= toleranceMs || skews.has(sample.node)) continue;
        skews.set(sample.node, { node: sample.node, reference: median.node, clock, offset, error });
      }
    }
  }
  return [...skews.values()];
}

export const describeOffset = ({ offset }: Skew): string => `${(Math.abs(offset) / 1000).toFixed(1)} s ${offset > 0 ? 'ahead' : 'behind'}`;

export function clockClues(cluster: Cluster): readonly ProbeClue[] {
  return skewsOf(cluster).map((skew) => {
    const what = skew.clock === 'os' ? 'The clock' : 'The Erlang system time, but not the OS clock,';
    const relation = `${describeOffset(skew)}${skew.offset > 0 ? ' of' : ''} that of ${skew.reference}`;
    return certain('clock-skew', `${what} of ${skew.node} is ${relation} (± ${skew.error} ms).`, skew.node);
  });
}
