/** Records when each source logged anything, recognized or not, to tell a running node from a frozen one. */
import { elapsed } from './time';

/** Beyond these limits nothing is recorded, since a partial record could hide a pause. */
const limits = { seconds: 500_000, sources: 1000 };

/** The number of earlier intervals that a pause is compared with. */
const intervalsCompared = 10;

export interface Pause {
  readonly seconds: number;
  /** Whether the source made similar pauses just before. */
  readonly isUsual: boolean;
}

export interface Activity {
  record(source: string, time: number): void;
  /** Returns the pause between the source's lines around a time. If a log without dates covers several days, returns the longest. */
  pauseAt(source: string, time: number | undefined): Pause | undefined;
}

export function createActivity(): Activity {
  const bySource = new Map<string, number[]>();
  let count = 0;
  const isFull = (): boolean => count > limits.seconds || bySource.size > limits.sources;
  return {
    record(source, time) {
      const [second, times] = [Math.floor(time), bySource.get(source)];
      if (isFull() || times?.at(-1) === second) return;
      count++;
      if (times) times.push(second);
      else bySource.set(source, [second]);
    },
    pauseAt(source, time) {
      const times = (!isFull() && bySource.get(source)) || [];
      const intervalBefore = (index: number): number => elapsed(times[index - 1], times[index]);
      let longest: Pause | undefined;
      for (let index = 1; index < times.length; index++) {
        const [since, seconds] = [elapsed(times[index - 1], time), intervalBefore(index)];
        if (!(since > 0 && since <= seconds && seconds > (longest?.seconds ?? 0))) continue;
        const earlier = Array.from({ length: intervalsCompared }, (_, back) => intervalBefore(index - back - 1));
        longest = { seconds, isUsual: earlier.filter((interval) => seconds <= interval * 1.5 + 1).length > 1 };
      }
      return longest;
    },
  };
}
