/** A deploy that brings new node names and empty disks, as a Kubernetes Deployment does. */
import type { Scenario } from './scenario';

export const replace: Scenario = {
  seconds: 16,
  obstacle(traits, stage) {
    if (traits.hasFixedNames) return 'The names of the nodes are fixed, so a node with a new name cannot take the place of one.';
    const views = [...(stage?.watch.latest.values() ?? [])].flatMap((look) => look.views);
    if (views.some(({ kind }) => kind === 'ra'))
      return 'A Raft cluster changes its members only on a command, which the drill cannot give.';
    return undefined;
  },
  async run(stage) {
    const { cluster } = stage;
    for (const old of stage.byImportance()) {
      const label = stage.labels[cluster.members.length];
      if (stage.isDamaged || label === undefined) return;
      stage.step(`${label} boots to replace ${old}`);
      await cluster.boot(label);
      await stage.settleAfterJoin();
      if (stage.isDamaged) return;
      stage.step(`${old} stops gracefully`);
      await cluster.stop(old);
      await stage.settle();
    }
  },
};
