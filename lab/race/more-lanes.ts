/** Starts extra lanes (parallel workers) while the first keeps running. A lane that fails to start only makes the run slower. */
import { mask } from '../../core/text/mask';
import { LabError } from '../error';
import type { Lab, LabOptions } from '../lab';
import { thisMachine } from '../nodes/machine';
import { sharedStoreOf } from '../nodes/shared-stores';
import { watchChanges } from './changes';
import { type Lanes, laneCount } from './lanes';
import { Runner } from './runner';

interface LaneWorkload {
  readonly lab: Lab;
  /** The first lane. */
  readonly runner: Runner;
  readonly scenarios: number;
  /** The `ebin` directories of the dependencies to instrument with pause points. */
  readonly dependencies: readonly string[];
}

export async function addLanes(
  lanes: Lanes<Runner>,
  { lab, runner, scenarios, dependencies }: LaneWorkload,
  { env, progress }: LabOptions,
): Promise<void> {
  if (laneCount(scenarios, thisMachine()) === 1) return;
  const known = sharedStoreOf(lab, env, true);
  if (!known) await runner.start();
  // The boot may have connected to one.
  const shared = known ?? lab.reachedStore;
  if (shared) return progress?.(`Running one scenario at a time, because more would share ${shared}`);
  const count = laneCount(scenarios, thisMachine(), await lab.connections());
  if (count === 1) return progress?.('Running one scenario at a time, because PostgreSQL has few free connections');
  progress?.(`Running up to ${count} scenarios at a time`);
  for (const twin of Array.from({ length: count - 1 }, () => lab.twin()))
    openLane(twin, dependencies).then(
      (opened) => lanes.add(opened),
      (error: Error) => {
        if (!lab.signal.aborted)
          progress?.(`Running fewer scenarios at a time, because more nodes do not start: ${mask(error.message)}`, 'notice');
        return twin.haltNodes();
      },
    );
}

async function openLane(twin: Lab, dependencies: readonly string[]): Promise<Runner> {
  const runner = await Runner.boot(twin);
  await runner.instrument(dependencies);
  await watchChanges(runner.nodes[0], twin);
  await runner.enableObanLock();
  if (!twin.project.isUntouched()) throw new LabError('another run of this project may have changed their files.');
  await runner.start();
  return runner;
}
