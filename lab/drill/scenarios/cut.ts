/** A partition: the links go silent, the nodes notice, and the links come back. */

import { enumerated } from '../../../core/text/words';
import type { Label } from '../../history/drill';
import type { Stage } from '../stage';
import { type Scenario, silenceMs } from './scenario';

/** Cuts the holder off on the smallest side, and waits for the others to take over. Returns the largest side. */
export async function partition(stage: Stage): Promise<readonly Label[]> {
  const { cluster } = stage;
  const rest = [...stage.byWeight()];
  const sides = [...stage.history.drill.split].sort((a, b) => a - b).map((size) => rest.splice(0, size).sort());
  const [smallest = [], ...others] = sides;
  // A leader that the database elects is not affected.
  const held = smallest.flatMap((label) => stage.heldBy(label)).filter(({ registry }) => registry !== 'oban');

  const apart = others.map(enumerated).join(', and from ');
  stage.step(`${enumerated(smallest)} ${smallest.length > 1 ? 'are' : 'is'} cut off from ${apart}: the links go silent`);
  cluster.setLinks('silent', sides);
  await stage.hold(silenceMs);
  stage.step('the nodes notice the cut: the links close');
  cluster.setLinks('closed', sides);
  await stage.hold(1000);
  await stage.untilTakenOver(held, others.flat(), stage.takeoverMs);
  await stage.hold(1000);
  return others.at(-1) ?? [];
}

export async function heal(stage: Stage): Promise<void> {
  stage.step('the cut heals');
  stage.cluster.setLinks('open');
  await stage.settle();
}

export const cut: Scenario = {
  seconds: 12,
  async run(stage) {
    await partition(stage);
    await heal(stage);
  },
};
