/**
 * Detects a subscriber that reloads before the notifying transaction commits. Runs a single call with delayed commits: a second call would
 * hide the bug by notifying again.
 */
import type { Run } from '../history/race';
import { type CrossProcessRead, earlyReadOf, mayReadEarly, staleValuesOf } from '../oracles/race/early-read';
import type { Stage } from './runner';

export interface EarlyRead extends CrossProcessRead {
  readonly run: Run;
  readonly differences: readonly string[];
}

/** How long each replay waits for timers. A subscriber that reloads again within a second passes. */
const replayTimerWaitsMs = [0, 0, 1200];

/**
 * Reruns the first call of `serial` alone with delayed commits, and returns the early read if every replay leaves stale data. Skips the
 * runs if the steps of `serial` show no chance of an early read.
 */
export async function findEarlyRead(serial: Run, stage: Stage, beforeRun: () => void): Promise<EarlyRead | undefined> {
  const order = serial.order === 'ab' ? 'a' : 'b';
  if (!mayReadEarly(serial.steps.filter(({ side }) => side === order))) return undefined;
  const alone = (commits: 'first' | 'last', lingerMs = 0) => {
    beforeRun();
    return stage.run({ nodes: serial.nodes, order, commits, lingerMs, restart: true, keepsMemory: false, localPauses: false });
  };
  const isStale = (run: Run, runs: readonly Run[]) =>
    run.observed.length > 0 && earlyReadOf(run) !== undefined && staleValuesOf({ ...stage.history, runs }, run).length > 0;

  const before = await alone('first');
  const replays: Run[] = [];
  for (const lingerMs of replayTimerWaitsMs) {
    replays.push(await alone('last', lingerMs));
    if (!replays.every((run) => isStale(run, [before]))) return undefined;
  }
  // Control runs before and after the replays reveal nondeterministic values, such as timestamps.
  const runs = [before, await alone('first')];
  const [run] = replays;
  const reload = run && replays.every((replay) => isStale(replay, runs)) ? earlyReadOf(run) : undefined;
  return run && reload && { ...reload, run, differences: staleValuesOf({ ...stage.history, runs }, run) };
}
