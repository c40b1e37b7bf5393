/** The time axis of a scene. It is linear, except that long waits in which nothing changes are shortened. */
import type { Scene, TimeRange } from './types';

export interface Scale {
  /** Maps a time to a horizontal position from 0 to 100. */
  percent(at: number): number;
  readonly ticks: readonly number[];
  readonly skipped: readonly TimeRange[];
}

/** Idle periods longer than this are compressed: `idleMarginMs` at each end stays to scale, and the middle shrinks to the same width. */
const idleThresholdMs = 6000;
const idleMarginMs = 1500;

export function scaleOf(scene: Scene, steps: readonly number[]): Scale {
  const { from, to, cuts, lanes, summaries } = scene;
  const spans = [
    ...cuts,
    ...lanes.flatMap(({ states }) => states),
    ...[...summaries, ...lanes.flatMap(({ rows }) => rows)].flatMap((row) => row.spans),
  ];
  const marks = lanes.flatMap((lane) => lane.marks.map(({ at }) => at));
  const moments = [from, to, ...steps, ...marks, ...spans.flatMap((span) => [span.from, span.to])].sort((a, b) => a - b);
  const skipped = moments.flatMap((at, index) => {
    const next = moments[index + 1] ?? at;
    return next - at > idleThresholdMs ? [{ from: at + idleMarginMs, to: next - idleMarginMs }] : [];
  });
  const drawn = (at: number): number =>
    skipped.reduce((sum, gap) => sum - Math.max(0, Math.min(at, gap.to) - gap.from) * (1 - idleMarginMs / (gap.to - gap.from)), at - from);
  const length = Math.max(1, drawn(to));
  const interval =
    [100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 30_000].find((ms) => length / ms <= 10) ?? 60_000 * Math.ceil(length / 540_000);
  const ticks: number[] = [];
  for (let at = Math.ceil(from / interval) * interval; at <= to; at += interval) {
    const gap = skipped.find((stretch) => at > stretch.from && at < stretch.to);
    if (gap) at = (Math.ceil(gap.to / interval) - 1) * interval;
    else if (drawn(at) - drawn(ticks.at(-1) ?? -Infinity) >= 0.8 * interval) ticks.push(at);
  }
  return { percent: (at) => (100 * drawn(Math.min(to, Math.max(from, at)))) / length, ticks, skipped };
}

/**
 * Moves ascending percentages as little as possible to keep them `distance` apart. Uses a smaller gap if they would not fit into 0 to 100.
 */
export function spreadApart(wanted: readonly number[], distance: number): readonly number[] {
  const gap = Math.min(distance, 100 / wanted.length);
  const runs: { count: number; start: number }[] = [];
  const fitted = (count: number, start: number) => ({ count, start: Math.max(0, Math.min(start, 100 - (count - 1) * gap)) });
  for (const position of wanted) {
    let run = fitted(1, position);
    for (let last = runs.at(-1); last && last.start + last.count * gap > run.start; last = runs.at(-1)) {
      runs.pop();
      const count = last.count + run.count;
      run = fitted(count, (last.start * last.count + (run.start - last.count * gap) * run.count) / count);
    }
    runs.push(run);
  }
  return runs.flatMap(({ count, start }) => Array.from({ length: count }, (_, index) => start + index * gap));
}
