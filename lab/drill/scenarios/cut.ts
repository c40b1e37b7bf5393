/** A partition: the links go silent, the nodes notice, and the links come back. */

import type { Label } from '../../history/drill';
import { letNodesNoticeCut, provokeRivalLeader, silenceLinks, untilHandedOver, untilHoldersStable } from '../stage/partition';
import type { Stage } from '../stage/stage';
import { type Scenario, silenceMs } from './scenario';

/** Puts the node with the most important roles or names on the smallest side, and waits for a takeover. Returns the largest side. */
export async function partition(stage: Stage): Promise<readonly Label[]> {
  const { cluster } = stage;
  await stage.untilRolesAreHeld();
  const rest = [...stage.byImportance()];
  const sides = [...stage.history.drill.split].sort((a, b) => a - b).map((size) => rest.splice(0, size).sort());
  const cut = await silenceLinks(stage, sides);
  // Stay silent for at most 0.75 × `net_ticktime`, the earliest time at which a real node would notice the cut.
  await cluster.sleep(Math.min(silenceMs, 0.75 * cluster.tickMs));
  await letNodesNoticeCut(stage, cut);
  await stage.hold(1000);
  await untilHandedOver(stage, cut);
  await Promise.all([stage.hold(1000), untilHoldersStable(stage)]);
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
    await provokeRivalLeader(stage, await partition(stage));
    await heal(stage);
  },
};
