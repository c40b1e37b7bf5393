/** A partition: the links go silent, the nodes notice, and the links come back. */

import type { Label } from '../../history/drill';
import {
  isolateBriefly,
  letNodesNoticeCut,
  provokeRivalLeader,
  silenceLinks,
  untilHandedOver,
  untilHoldersStable,
} from '../stage/partition';
import type { Stage } from '../stage/stage';
import { type Scenario, silenceMs } from './scenario';

/** Puts the node with the most important roles or names on the smallest side, and waits for a takeover. Returns the sides by size. */
export async function partition(stage: Stage): Promise<readonly (readonly Label[])[]> {
  const { cluster } = stage;
  await stage.untilRolesAreHeld();
  const rest = [...stage.byImportance()];
  const sides = [...stage.history.drill.split].sort((a, b) => a - b).map((size) => rest.splice(0, size).sort());
  const largest = sides.at(-1) ?? [];
  const clients = 2 * largest.length > sides.flat().length ? stage.clients : undefined;
  // A write that the cut interrupts can keep its locks on the minority, and so hide stale reads. The later cuts do interrupt writes.
  await clients?.drainWrites();
  const cut = await silenceLinks(stage, sides);
  clients?.holdWrites(sides.slice(0, -1).flat());
  // Stay silent for at most 0.75 × `net_ticktime`, the earliest time at which a real node would notice the cut.
  await cluster.sleep(Math.min(silenceMs, 0.75 * cluster.tickMs));
  await letNodesNoticeCut(stage, cut);
  await stage.hold(1000);
  await untilHandedOver(stage, cut);
  await Promise.all([stage.hold(1000), untilHoldersStable(stage)]);
  return sides;
}

export async function heal(stage: Stage): Promise<void> {
  stage.step('the cut heals');
  stage.cluster.setLinks('open');
  await stage.settle();
}

export const cut: Scenario = {
  seconds: 13,
  briefCuts: (nodes) => nodes - 1,
  async run(stage) {
    const { clients } = stage;
    const sides = await partition(stage);
    const notYetAlone = sides.flatMap((side) => (side.length > 1 ? side : []));
    await provokeRivalLeader(stage, sides.at(-1) ?? []);
    // Any node may lead a store, so the cut moves on. It does not heal in between, so that a node that lags takes part in an election.
    if (clients)
      for (const label of notYetAlone) if (!stage.isDamaged) await isolateBriefly(stage, label, () => clients.holdWrites([label]));
    await heal(stage);
  },
};
