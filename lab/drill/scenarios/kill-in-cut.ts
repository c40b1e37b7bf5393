/** Two faults at once: during a partition, the most important node of the largest side is killed. */
import { untilHoldersStable } from '../stage/partition';
import { heal, partition } from './cut';
import { restart } from './kill';
import type { Scenario } from './scenario';

export const killInCut: Scenario = {
  seconds: 20,
  async run(stage) {
    const side = (await partition(stage)).at(-1) ?? [];
    const [victim] = stage.byImportance(side);
    if (victim === undefined) return heal(stage);
    const held = stage.heldBy(victim);
    stage.step(`${victim} is killed during the cut`);
    await stage.cluster.kill(victim);
    await stage.untilTakenOver(held, side, stage.takeoverMs);
    await Promise.all([stage.hold(1000), untilHoldersStable(stage)]);
    stage.cluster.preload(victim);
    await heal(stage);
    await restart(stage, victim);
  },
};
