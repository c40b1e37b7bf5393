/** A deploy that keeps the node names, as a StatefulSet does. */
import { restart } from './kill';
import type { Scenario } from './scenario';

export const rolling: Scenario = {
  seconds: 16,
  async run(stage) {
    for (const label of stage.byImportance()) {
      if (stage.isDamaged) return;
      stage.step(`${label} stops gracefully`);
      await stage.cluster.stop(label);
      await stage.settle();
      await restart(stage, label);
    }
  },
};
