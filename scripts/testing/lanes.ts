// Schedules the test files of the slow suites to run in parallel.
import { availableParallelism, cpus } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { Suite } from './suites';

interface SuiteMember {
  readonly suite: Suite;
}

const isShort = ({ suite }: SuiteMember): boolean => suite.minutes === undefined;

/**
 * Interleaves the suites, so that I/O-bound files overlap with CPU-bound ones. Long files start earlier, so that none runs alone at the
 * end.
 */
function interleaveSuites<File extends SuiteMember>(files: readonly File[]): File[] {
  const startOf = (file: File): number => {
    const own = files.filter(({ suite }) => suite === file.suite);
    return (own.indexOf(file) / own.length) * (isShort(file) ? 1 : 0.85);
  };
  return [...files].sort((a, b) => startOf(a) - startOf(b));
}

/** Returns a function that tells how many cores were idle on average since this call. */
function measureIdling(): () => number {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const [idle, start] = [idleMs(), performance.now()];
  return () => (idleMs() - idle) / (performance.now() - start);
}

/**
 * Runs cores + 1 files at a time, because tests often wait for nodes and browsers. One more short file may run while at least half a core
 * is idle.
 */
export async function runInLanes<File extends SuiteMember>(files: readonly File[], run: (file: File) => Promise<void>): Promise<void> {
  const waiting = interleaveSuites(files);
  const cores = availableParallelism();
  const lane = async (): Promise<void> => {
    for (let next = waiting.shift(); next; next = waiting.shift()) await run(next);
  };
  const spareLane = async (): Promise<void> => {
    // Skip the extra lane if we cannot use all cores: in a container, the idle ones may not be ours.
    while (cores === cpus().length && waiting.some(isShort)) {
      const idling = measureIdling();
      await delay(2000);
      const next = idling() >= 0.5 ? waiting.find(isShort) : undefined;
      if (!next) continue;
      waiting.splice(waiting.indexOf(next), 1);
      await run(next);
    }
  };
  await Promise.all([...Array.from({ length: cores + 1 }, lane), spareLane()]);
}
