/** A partition: the links go silent, the nodes notice, and the links come back. */

import { enumerated } from '../../../core/text/words';
import type { Holder, Label } from '../../history/drill';
import { longestWindowMs } from '../../oracles/drill/partitions';
import { liveHolders, nameKey, stateOf } from '../../oracles/drill/state';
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
  const kept = new Set(cut.last.flatMap((label) => stage.heldBy(label)).map(nameKey));
  const released = cut.held.filter((holder) => !kept.has(nameKey(holder)));
  if (released.length > 0) await stage.untilTakenOver(released, others, Math.max(reactionMs, stage.takeoverMs / 4));
  await Promise.all([stage.hold(1000), untilSteady(stage)]);
  return sides.at(-1) ?? [];
}

/**
 * Nodes that promote themselves at the same moment can each yield to the other's announcement. Then none of them leads, and a leader that
 * never steps down goes unchallenged. Apart from each other, they promote themselves again.
 */
async function challengeLeader(stage: Stage, side: readonly Label[]): Promise<void> {
  const state = stateOf(stage.timeline);
  const unchallenged = [...liveHolders(state).values()]
    .flatMap((holders) => (holders.length === 1 ? holders : []))
    .filter(({ registry, pid }) => registry === 'role' && !side.includes(pid));
  if (unchallenged.length === 0 || side.length < 2) return;
  const otherSides = state.links.sides.filter((each) => each !== side);
  stage.step(`${enumerated(side)} have no leader, and are cut off from each other too`);
  stage.cluster.setLinks('closed', [...otherSides, ...side.map((label) => [label])]);
  const isChallenged = (role: Holder) => (liveHolders(stateOf(stage.timeline)).get(nameKey(role))?.length ?? 0) > 1;
  if (await stage.until(() => unchallenged.some(isChallenged), reactionMs)) await untilSteady(stage);
}

export async function heal(stage: Stage): Promise<void> {
  stage.step('the cut heals');
  stage.cluster.setLinks('open');
  await stage.settle();
}

export const cut: Scenario = {
  seconds: 13,
  async run(stage) {
    await challengeLeader(stage, await partition(stage));
    await heal(stage);
  },
};
