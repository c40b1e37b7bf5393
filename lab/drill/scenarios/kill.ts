/** Kills the node with the most important roles, names and processes, without warning. */
import type { Label } from '../../history/drill';
import type { Stage } from '../stage/stage';
import type { Scenario } from './scenario';

/** Restarts a node. Call `settle` first, since the boot would restart a lost singleton and hide the loss. */
export async function restart(stage: Stage, label: Label): Promise<void> {
  if (stage.isDamaged) return;
  stage.step(`${label} restarts`);
  await stage.cluster.boot(label);
  await stage.settleAfterJoin();
}

export const kill: Scenario = {
  seconds: 6,
  async run(stage) {
    const [victim] = stage.byImportance();
    if (victim === undefined) return;
    stage.step(`${victim} is killed`);
    await stage.cluster.kill(victim);
    stage.cluster.preload(victim);
    await stage.settle();
    await restart(stage, victim);
  },
};
