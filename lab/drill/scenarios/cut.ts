/** A partition: the links go silent, the nodes notice, and the links come back. */

import type { Label } from '../../history/drill';
import { longestWindowMs } from '../../oracles/drill/partitions';
import { notice, reactionMs, silence, untilSteady } from '../partition';
import type { Stage } from '../stage';
import { type Scenario, silenceMs } from './scenario';

/** Cuts the holder off on the smallest side, and waits for the others to take over. Returns the largest side. */
export async function partition(stage: Stage): Promise<readonly Label[]> {
  const { cluster } = stage;
  await stage.untilRolesAreHeld();
  const rest = [...stage.byWeight()];
  const sides = [...stage.history.drill.split].sort((a, b) => a - b).map((size) => rest.splice(0, size).sort());
  const cut = await silence(stage, sides);
  // Even the side that notices last does so within 1.25 times `net_ticktime`.
  await cluster.sleep(Math.min(silenceMs, 1.25 * cluster.tickMs - longestWindowMs(cluster.tickMs)));
  await notice(stage, cut);
  await stage.hold(1000);
  // Some takeovers wait until the holder has let go.
  const others = sides.filter((side) => side !== cut.last).flat();
  await stage.untilTakenOver(cut.held, others, Math.max(reactionMs, stage.takeoverMs / 4));
  await Promise.all([stage.hold(1000), untilSteady(stage)]);
  return sides.at(-1) ?? [];
}

export async function heal(stage: Stage): Promise<void> {
  stage.step('the cut heals');
  stage.cluster.setLinks('open');
  await stage.settle();
}

export const cut: Scenario = {
  seconds: 13,
  async run(stage) {
    await partition(stage);
    await heal(stage);
  },
};
