/** The nodes start one after another. */
import type { Label } from '../../history/drill';
import type { Stage } from '../stage/stage';
import type { Scenario } from './scenario';

/** Boots the nodes sequentially. A node that waits for a quorum does not block the next one. */
export async function bootOneByOne(stage: Stage, labels: readonly Label[]): Promise<void> {
  const { cluster } = stage;
  for (const [index, label] of labels.entries()) {
    if (index > 0) await cluster.sleep(stage.traits.bootGapMs);
    stage.step(`${label} boots`);
    await cluster.start([label]);
    if (index === 0 && cluster.member(label).state === 'boot-failed') return;
  }
}

export const boot: Scenario = { seconds: 6, form: bootOneByOne };
